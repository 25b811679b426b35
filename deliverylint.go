// Package deliverylint finds the places in a Go module where a message can be
// lost, applied twice or overwrite newer state.
//
// [Run] analyzes whole modules, as the deliverylint command does:
//
//	report, err := deliverylint.Run(ctx, deliverylint.Config{Dir: "services/orders"})
//	if err != nil {
//		return err
//	}
//	for _, e := range report.Errors {
//		fmt.Println("not analyzed:", e)
//	}
//	for _, f := range report.Findings {
//		fmt.Printf("%s: %s (%s)\n", f.Pos, f.Message, f.Name())
//	}
//
// The fields of [Config] correspond to the command's flags. Run needs the go command
// on PATH. It prints nothing, and it edits no files. It caches results only if
// Config.CacheDir is set. If you cancel the context, Run stops while it is loading
// packages, or before it starts on the next module.
//
// # Reading a report
//
// A [Report] without findings may still have left code unchecked. Before you trust such
// a report, look at its Gaps, Errors and Warnings, and at the Sites whose verdict is unknown.
//
// A Report is plain data with absolute file names. You can encode it with encoding/json,
// but the result differs from the format that "deliverylint -f json" prints.
//
// Later versions may add fields and constants to this package. Name the fields in your
// struct literals, and give your switch statements a default case.
//
// # Applying fixes
//
// The fixes of different findings can conflict, so do not apply their edits one by one.
// Set Config.Fix instead. Run then combines the fixes, analyzes the fixed code, and
// returns the changed files in Report.Patch for you to review. [Patch.Write] changes
// either all of these files or none of them. Patch.Steps lists the work that is left
// for you, such as applying a migration.
//
// # Other drivers
//
// [Analyzers] returns the rules as go/analysis analyzers that use a module's settings.
// Such an analyzer sees one package at a time, so it finds less than Run does.
//
// Each rule also has a package of its own, such as
// [github.com/deliverylint/deliverylint/analyzers/earlyack], whose Analyzer runs that rule
// without settings. The Analyzer reports the categories that are on by default. If the
// whole rule is off by default, the Analyzer reports all of the rule's categories. To add
// categories, set the analyzer's flag "also" to a list such as "before-write", or to "all".
//
// [github.com/deliverylint/deliverylint/nogo.Analyzer] runs all rules under Bazel.
package deliverylint

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"golang.org/x/tools/go/analysis"

	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/run/runner"
)

// Config specifies a run. The zero value analyzes ./... in the working directory
// with each module's own settings.
type Config struct {
	// Dir is the directory that patterns and file names are relative to.
	Dir string
	// ShellDir is the directory from which the commands in the report are to be run. They get -C if
	// it is not Dir, which is the default. They also repeat the tags, the settings file and the choice of rules.
	ShellDir string
	// Patterns name the packages or Go files to report on. The rest of their
	// modules is read too. A pattern of the form FILE:LINE, or at least 8 characters of a
	// fingerprint, names a finding. Only the named findings are then reported and fixed.
	Patterns []string
	// Changed treats Patterns as changed files, and reports on the packages that
	// contain them, and on their imports and importers.
	Changed bool
	// Tags are build tags.
	Tags []string
	// Tests includes test files. Their code is type-checked but not linted.
	Tests bool
	// Env holds KEY=value entries that are added to the environment of go and git.
	Env []string
	// AllFunctions also analyzes the functions that reach no known library.
	AllFunctions bool

	// SettingsFile replaces each module's .deliverylint.yml.
	SettingsFile string
	// Enable, if not empty, lists the only rules or rule/category names to run.
	// The name "all" stands for every one. Disable lists names to skip. Both override the settings.
	Enable, Disable []string
	// Also lists names to run in addition to those that the settings or Enable select.
	Also []string
	// Doubtful, if not "", overrides the setting of that name.
	Doubtful Doubtful

	// Baseline is a file of known findings to omit.
	Baseline string
	// NewFrom omits findings that touch no line changed since this git revision.
	NewFrom string
	// Compare omits the findings that the code has at this git revision too, even if they
	// have moved, and fills [Report.Comparison] and [Report.Gone].
	// Modules without a relevant change are not analyzed.
	Compare string
	// RequireRepaired names findings of that revision for [Report.Unrepaired], each by FILE:LINE
	// or by at least 8 characters of its fingerprint. Run fails if a name matches none.
	RequireRepaired []string
	// ErrorsOnly omits findings of tier [TierWarning].
	ErrorsOnly bool

	// CacheDir is a directory in which to keep results between runs. By default
	// there is no cache.
	CacheDir string

	// Fix selects the fixes to combine into [Report.Patch].
	Fix FixMode
	// SkipPlans saves the time for planning the repair of findings that have no fix. Their
	// Plan may then be nil, and their NoFix may name only the first obstacle.
	SkipPlans bool
	// Timeout, if positive, limits the time of the analysis. The report then has the
	// results of the rules that finished, the findings that the others have made so far, errors
	// that name those, and no patch. If there is none of these, Run fails with an error that wraps [context.DeadlineExceeded].
	Timeout time.Duration
	// Progress, if not nil, receives a description of the current work, and ""
	// after each module. Calls are not concurrent.
	Progress func(status string)
}

// A Doubtful says what becomes of the findings that rest on a guess from a name or on a possible callee.
type Doubtful string

// The choices. Withheld findings are only counted, in [Report.Withheld].
const (
	DoubtfulAuto     Doubtful = "auto" // withhold them in a large module
	DoubtfulShow     Doubtful = "show"
	DoubtfulWithhold Doubtful = "withhold"
)

// A FixMode selects the fixes of a [Patch].
type FixMode uint8

const (
	FixNone   FixMode = iota // make no patch
	FixSafe                  // only safe fixes
	FixUnsafe                // unsafe fixes too
)

// Run analyzes the packages that cfg names. It needs the go command, does not
// print or edit files, and may be called concurrently.
//
// Run returns an error if cfg, the settings or the baseline are invalid, if no
// package could be loaded, or if ctx is done. If only part of the code could be
// analyzed, it succeeds and lists the rest in [Report.Errors].
func Run(ctx context.Context, cfg Config) (Report, error) {
	report, err := run(ctx, cfg)
	if ctx.Err() != nil { // err may only say that a subprocess was killed
		return Report{}, ctx.Err()
	}
	return report, err
}

func run(ctx context.Context, cfg Config) (Report, error) {
	rc, err := cfg.runnerConfig()
	if err != nil {
		return Report{}, err
	}
	limited := ctx
	if cfg.Timeout > 0 {
		var cancel context.CancelFunc
		limited, cancel = runner.WithTimeout(ctx, cfg.Timeout)
		defer cancel()
	}
	return runner.Bounded(limited, rc, func(rc runner.Config) (Report, error) { return analyze(ctx, limited, cfg, rc) })
}

// analyze does the work of [Run]. limited is ctx with the timeout.
func analyze(ctx, limited context.Context, cfg Config, rc runner.Config) (Report, error) {
	rc, err := rc.ResolveNames(limited)
	if err != nil {
		return Report{}, err
	}
	all, err := runner.Analyze(limited, rc)
	if err != nil && runner.TimedOut(limited) {
		return Report{}, fmt.Errorf("%w: no rule finished for any package%s", context.Cause(limited), runner.StoppedAt(err))
	}
	if err != nil {
		return Report{}, err
	}
	if err := all.SelectNamed(rc); err != nil {
		return Report{}, err
	}
	shown, err := all.Filter(ctx, rc)
	if err != nil {
		return Report{}, err
	}
	c := converter{rc, rc.Flags()}
	out := c.report(shown)
	if cfg.Fix == FixNone {
		return out, nil
	}
	plan, after, err := all.PlanFixes(limited, rc, shown.Findings, cfg.Fix == FixUnsafe)
	if runner.TimedOut(limited) { // the fixes have not been verified
		out.Errors = append(out.Errors, Error{Message: context.Cause(limited).Error() + ": no fix was made"})
		return out, nil
	}
	if err != nil {
		return Report{}, err
	}
	out = c.report(shown) // some fixes may have been withdrawn
	out.Patch = c.patch(plan)
	if cfg.NewFrom == "" || len(plan.New) == 0 {
		if after, err = after.Filter(ctx, rc); err != nil {
			return Report{}, err
		}
		out.Patch.After = new(c.report(after))
	}
	return out, nil
}

func (cfg Config) runnerConfig() (runner.Config, error) {
	if cfg.Fix > FixUnsafe {
		return runner.Config{}, fmt.Errorf("invalid FixMode %d", cfg.Fix)
	}
	repairs := runner.FixesAndPlans
	if cfg.SkipPlans {
		repairs = runner.OnlyFixes
	}
	dir, err := filepath.Abs(cfg.Dir)
	if err == nil && cfg.ShellDir != "" {
		cfg.ShellDir, err = filepath.Abs(cfg.ShellDir)
	}
	return runner.Config{
		Dir: dir, ShellDir: cfg.ShellDir, Patterns: runner.SlashPatterns(cfg.Patterns), Changed: cfg.Changed,
		Tags: strings.Join(cfg.Tags, ","), Tests: cfg.Tests, Env: append(os.Environ(), cfg.Env...), All: cfg.AllFunctions,
		SettingsFile: cfg.SettingsFile, Enable: cfg.Enable, Also: cfg.Also, Disable: cfg.Disable, Doubtful: catalog.Doubtful(cfg.Doubtful),
		Baseline: cfg.Baseline, NewFrom: cfg.NewFrom, Compare: cfg.Compare, RequireRepaired: cfg.RequireRepaired, ErrorsOnly: cfg.ErrorsOnly,
		KeepSources: cfg.Fix != FixNone, Progress: cfg.Progress, CacheDir: cfg.CacheDir, Repairs: repairs, CheckPromises: true,
	}.WithoutLinks(), err
}

// AnalyzerConfig selects the settings and rules of [Analyzers]. Its fields have
// the same meaning as in [Config].
type AnalyzerConfig struct {
	Dir, SettingsFile string
	Enable, Disable   []string
}

// Analyzers returns the enabled rules with the settings of the module in cfg.Dir,
// for a driver such as multichecker. They see only a package and its imports, so
// they find less than [Run].
func Analyzers(cfg AnalyzerConfig) ([]*analysis.Analyzer, error) {
	dir, err := filepath.Abs(cfg.Dir)
	if err != nil {
		return nil, err
	}
	if err := runner.CheckDir(dir); err != nil {
		return nil, err
	}
	s, err := runner.Config{Dir: dir, SettingsFile: cfg.SettingsFile, Enable: cfg.Enable, Disable: cfg.Disable}.Settings()
	if err != nil {
		return nil, err
	}
	return s.Analyzers(), nil
}
