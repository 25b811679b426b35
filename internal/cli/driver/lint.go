package driver

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	"github.com/deliverylint/deliverylint"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/cli/report"
	"github.com/deliverylint/deliverylint/internal/run/baseline"
	"github.com/deliverylint/deliverylint/internal/run/runner"
)

func runLint(ctx context.Context, env Env, args []string) (int, error) {
	env.cancel = nil // Run applies -timeout itself, so that it can report what was decided
	opts, err := parseOptions(env, args)
	if err != nil {
		return exitFailed, err
	}
	if opts.outputs.standard() == "github" {
		env.Stderr = report.GitHubLog(env.Stderr)
	}
	if opts.quiet {
		env.Stderr = io.Discard
	}
	if opts.version {
		return runVersion(ctx, env, nil)
	}
	if err := runner.CheckDir(opts.Dir); err != nil {
		return exitFailed, err
	}
	if err := opts.outputs.writable(opts.Dir); err != nil {
		return exitFailed, err
	}
	start := time.Now()
	out, err := opts.lint(ctx)
	if format := opts.outputs.standard(); errors.Is(err, context.DeadlineExceeded) && format != "" && format != "text" {
		// No rule has finished. A program that reads the output still gets a report, but files keep their earlier ones.
		opts.outputs = outputs{{format: format, file: standard}}
		err = errors.Join(err, writeOutputs(env, opts, &deliverylint.Report{Errors: []deliverylint.Error{{Message: err.Error()}}}))
	}
	if err != nil {
		return exitFailed, err
	}
	// The findings of a comparison are new. A baseline could hide one, since an entry stands for all callers of its code.
	mayUseBaseline := opts.Baseline == "" && opts.Compare == ""
	if _, err := os.Stat(opts.Abs(baseline.FileName)); err == nil && mayUseBaseline && len(out.Findings) > 0 {
		fmt.Fprintf(env.Stderr, "note: add -baseline %s to hide the findings listed there\n", baseline.FileName)
	}
	if out.Patch != nil {
		return runFix(ctx, env, opts, &out)
	}
	if opts.unsafeFixes && !opts.fix {
		opts.suggestions, err = opts.suggest(ctx, out.Findings, start)
		if ctx.Err() != nil {
			return exitFailed, ctx.Err()
		}
		if err != nil { // the findings are still complete
			out.Warnings = append(out.Warnings, "some fixes were not tried, and so are not attached: "+runner.OneLine(err))
		}
	}
	return printResult(env, opts, &out)
}

// lint runs the analysis. With -plan it also tries the fixes without applying them, so that
// a finding whose fix does not help gets a plan.
func (o *options) lint(ctx context.Context) (deliverylint.Report, error) {
	cfg := o.lintConfig()
	out, err := deliverylint.Run(ctx, cfg)
	if err != nil || !o.plan || o.fix {
		return out, err
	}
	if slices.ContainsFunc(out.Findings, func(f deliverylint.Finding) bool { return len(f.Fixes) > 0 }) {
		trial := cfg
		trial.Fix = deliverylint.FixUnsafe
		if tried, err := deliverylint.Run(ctx, trial); err == nil && tried.Patch != nil {
			out.Findings = tried.Findings
		}
	}
	if cfg.Compare != "HEAD" && len(out.Findings) > 0 {
		o.adoptChecks(ctx, out.Findings)
	}
	return out, ctx.Err()
}

// adoptChecks ends the plan of each uncommitted finding with the check that a comparison with HEAD gives it.
// That analyzes nothing if the work tree is clean. If it fails, as outside a repository, the plans stay as they are.
func (o *options) adoptChecks(ctx context.Context, list []deliverylint.Finding) {
	cfg := o.lintConfig()
	cfg.Compare, cfg.NewFrom, cfg.RequireRepaired, cfg.Changed, cfg.Patterns = "HEAD", "", nil, false, nil
	for _, f := range list { // the patterns of the checks, since a comparison takes no names of findings
		for _, pattern := range o.PatternsAround(f.Package, f.Pos.Filename) {
			cfg.Patterns = slicex.AppendNew(cfg.Patterns, pattern)
		}
	}
	added, err := deliverylint.Run(ctx, cfg)
	if err != nil {
		return
	}
	for _, f := range list {
		i := slices.IndexFunc(added.Findings, func(g deliverylint.Finding) bool { return g.Fingerprint == f.Fingerprint })
		if i >= 0 && f.Plan != nil && added.Findings[i].Plan != nil {
			steps := added.Findings[i].Plan.Steps
			f.Plan.Steps[len(f.Plan.Steps)-1] = steps[len(steps)-1]
		}
	}
}

// showsPlans reports whether the output says why a finding has no fix, and how to repair it.
func (o *options) showsPlans() bool {
	return o.plan || o.diff || slices.ContainsFunc(o.outputs, func(out output) bool { return out.format == "json" })
}

// lintConfig translates the flags for the public API.
func (o *options) lintConfig() deliverylint.Config {
	cfg := deliverylint.Config{
		Dir: o.Dir, ShellDir: o.ShellDir, Patterns: o.Patterns, Changed: o.Changed, Tags: split(o.Tags), Tests: o.Tests, Env: o.Env, AllFunctions: o.All,
		SettingsFile: o.SettingsFile, Enable: o.Enable, Also: o.Also, Disable: o.Disable, Doubtful: deliverylint.Doubtful(o.Doubtful),
		Baseline: o.Baseline, NewFrom: o.NewFrom, Compare: o.Compare, ErrorsOnly: o.tier == string(deliverylint.TierError), Progress: o.Progress,
		RequireRepaired: o.RequireRepaired, CacheDir: o.CacheDir, Timeout: o.timeout, SkipPlans: !o.showsPlans(),
	}
	switch {
	case o.fix && o.unsafeFixes:
		cfg.Fix = deliverylint.FixUnsafe
	case o.fix:
		cfg.Fix = deliverylint.FixSafe
	}
	return cfg
}

func printWarnings(w io.Writer, warnings []string) {
	for _, warning := range warnings {
		fmt.Fprintln(w, "warning:", report.Printable(warning))
	}
}

func printResult(env Env, opts options, out *deliverylint.Report) (int, error) {
	if err := writeOutputs(env, opts, out); err != nil {
		return exitFailed, err
	}
	if opts.outputs.standard() != "json" {
		report.WriteGaps(env.Stderr, out.Gaps, report.Options{Paths: opts.Paths(), Width: opts.columns, Unknown: opts.unknown})
		printWarnings(env.Stderr, out.Warnings)
	}
	if opts.stats {
		printStats(env.Stderr, out.Stats, out.Sites)
	}
	printClosing(env.Stderr, opts, out)
	return exitCode(opts, out), nil
}

func exitCode(opts options, out *deliverylint.Report) int {
	switch {
	case len(out.Errors) > 0:
		return exitFailed
	case opts.exitZero:
		return exitClean
	case len(out.Findings) > 0, len(out.Unrepaired) > 0, opts.failsStrict(out), opts.strict && isInconclusive(out):
		return exitFindings
	}
	return exitClean
}
