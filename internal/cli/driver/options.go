package driver

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/deliverylint/deliverylint/internal/base/relpath"
	"github.com/deliverylint/deliverylint/internal/cli/report"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/run/runner"
)

// options are the flags of a run.
type options struct {
	runner.Config
	format      string
	formatGiven bool
	outputs     outputs
	tier        string
	context     int
	quiet       bool
	stats       bool
	unknown     bool
	sites       bool
	strict      bool
	exitZero    bool
	fix, diff   bool
	unsafeFixes bool
	// suggestions is set once -unsafe-fixes without -fix has tried the fixes.
	suggestions *report.Suggestions
	// isUnfinished is set once -fix has added a relay that nothing starts.
	isUnfinished bool
	// hasLeftOutFix is set once -fix has left out a fix that the report offers.
	hasLeftOutFix bool
	// hasStepsToFinish is set once -fix has left steps for the user, which end the output.
	hasStepsToFinish bool
	plan, full       bool
	version          bool
	timeout          time.Duration
	cache            string
	// columns is the width of the terminal, or 0.
	columns int
}

// pipedPaths formats the names of files for the next program of a pipeline, which does not
// follow -C. If -C leaves the directory in which the command was started, they are as usual.
func (o *options) pipedPaths() relpath.Paths {
	paths := o.Paths()
	if start := runner.RepoDir(o.ShellDir); relpath.Within(start, o.Dir) {
		paths.Dir = start
	}
	return paths
}

// parseOptions reads flags and patterns.
func parseOptions(env Env, args []string) (options, error) {
	var o options
	set := flag.NewFlagSet("deliverylint lint", flag.ContinueOnError)
	o.register(set)
	if err := o.parse(env, set, args, lintUsage); err != nil {
		return o, err
	}
	set.Visit(func(f *flag.Flag) { o.formatGiven = o.formatGiven || f.Name == "f" })
	return o, o.check()
}

// parseView reads the flags of a command that shows what is in the code: what is read,
// and the format of what it prints.
func parseView(env Env, name, help string, args []string, formats ...string) (options, error) {
	var o options
	set := flag.NewFlagSet(name, flag.ContinueOnError)
	o.registerReading(set)
	set.StringVar(&o.format, "f", "text", "")
	if err := o.parse(env, set, args, printing(help)); err != nil {
		return o, err
	}
	if !slices.Contains(formats, o.format) {
		return o, fmt.Errorf("%s prints %s only", strings.TrimPrefix(name, "deliverylint "), strings.Join(formats, " and "))
	}
	return o, nil
}

// parseFlags returns the arguments that are not flags. Flags may follow them too.
func parseFlags(env Env, set *flag.FlagSet, args []string, usage func(io.Writer)) (words []string, err error) {
	set.SetOutput(io.Discard)
	for len(args) > 0 && err == nil {
		err = set.Parse(args)
		args = set.Args()
		for len(args) > 0 && (args[0] == "-" || !strings.HasPrefix(args[0], "-")) {
			words, args = append(words, args[0]), args[1:]
		}
	}
	if err == flag.ErrHelp {
		usage(env.Stdout)
	}
	return words, err
}

// resolve returns the file that name denotes in dir.
func resolve(dir, name string) string { return runner.Config{Dir: dir}.Abs(name) }

// parse reads the flags of a set and patterns.
func (o *options) parse(env Env, set *flag.FlagSet, args []string, usage func(io.Writer)) error {
	o.Env, o.columns = env.Environ, env.knownWidth()
	var err error
	if o.Patterns, err = parseFlags(env, set, args, usage); err != nil {
		return flagError(set, err)
	}
	o.Progress = newProgress(env, o.quiet).show
	o.Patterns = runner.SlashPatterns(o.Patterns)
	o.Dir, o.ShellDir = resolve(env.Dir, o.Dir), env.Dir
	o.Config = o.WithoutLinks()
	if o.timeout < 0 {
		return errors.New("-timeout must not be negative")
	}
	if o.timeout > 0 && env.cancel != nil {
		time.AfterFunc(o.timeout, func() { env.cancel(fmt.Errorf("timed out after %s", o.timeout)) })
	}
	o.CacheDir, err = env.cacheDir(o.cache)
	return err
}

// register adds all flags of a run.
func (o *options) register(set *flag.FlagSet) {
	o.registerReading(set)
	set.StringVar(&o.format, "f", "text", "")
	set.Func("o", "", o.outputs.add)
	set.StringVar(&o.tier, "tier", string(finding.Warning), "")
	set.StringVar(&o.NewFrom, "new-from", "", "")
	set.StringVar(&o.Compare, "compare", "", "")
	set.Func("require-repaired", "", func(list string) error {
		o.RequireRepaired = append(o.RequireRepaired, strings.Split(list, ",")...) // an empty name is an error
		return nil
	})
	set.StringVar(&o.Baseline, "baseline", "", "")
	set.Func("c", "", func(text string) (err error) {
		if o.context, err = strconv.Atoi(text); err != nil {
			return errors.New("want a number of lines of context; use -config for a settings file")
		}
		return nil
	})
	set.BoolVar(&o.quiet, "q", false, "")
	set.BoolVar(&o.unknown, "unknown", false, "")
	set.BoolVar(&o.sites, "sites", false, "")
	set.BoolVar(&o.strict, "strict", false, "")
	set.BoolVar(&o.exitZero, "exit-zero", false, "")
	set.BoolVar(&o.stats, "stats", false, "")
	set.BoolVar(&o.fix, "fix", false, "")
	set.BoolVar(&o.unsafeFixes, "unsafe-fixes", false, "")
	set.BoolVar(&o.plan, "plan", false, "")
	set.BoolVar(&o.full, "full", false, "")
	set.BoolVar(&o.diff, "diff", false, "")
	set.BoolVar(&o.version, "version", false, "")
}

// registerReading adds the flags that say what is read and which rules run.
func (o *options) registerReading(set *flag.FlagSet) {
	set.StringVar(&o.Dir, "C", ".", "")
	set.StringVar(&o.Tags, "tags", "", "")
	set.BoolVar(&o.Tests, "test", false, "")
	set.Func("enable", "", func(list string) error { o.Enable = split(list); return nil })
	set.Func("also", "", func(list string) error { o.Also = append(o.Also, split(list)...); return nil })
	set.Func("disable", "", func(list string) error { o.Disable = split(list); return nil })
	set.StringVar((*string)(&o.Doubtful), "doubtful", "", "")
	set.StringVar(&o.SettingsFile, "config", "", "")
	set.BoolVar(&o.All, "all", false, "")
	set.StringVar(&o.cache, "cache", "on", "")
	set.Func("timeout", "", func(text string) (err error) {
		if o.timeout, err = time.ParseDuration(text); err != nil {
			return errors.New("want a duration with a unit, such as 90s or 5m")
		}
		return nil
	})
	set.BoolVar(&o.Changed, "changed", false, "")
}

func (o *options) check() error {
	if o.tier != string(finding.Error) && o.tier != string(finding.Warning) {
		return fmt.Errorf("unknown tier %q (known: error, warning)", o.tier)
	}
	if o.diff && !o.fix {
		return errors.New("-diff shows what -fix would change: give both")
	}
	if o.diff && len(o.outputs) > 0 {
		return errors.New("-diff prints the changes in the place of a report: leave -o out")
	}
	if o.formatGiven || len(o.outputs) == 0 {
		o.outputs = append(outputs{{o.format, standard}}, o.outputs...)
	}
	carriesFixes := slices.ContainsFunc(o.outputs, func(out output) bool { return report.CarriesFixes(out.format) })
	if o.unsafeFixes && !o.fix && !carriesFixes {
		return errors.New("-unsafe-fixes needs -fix, or a sarif or rdjson report")
	}
	hasDetails := slices.ContainsFunc(o.outputs, func(out output) bool { return out.format == "text" || out.format == "json" })
	if (o.unknown || o.sites) && !hasDetails {
		return errors.New("-unknown and -sites need a text or json report: use -f text")
	}
	if o.plan && (o.diff || !hasDetails) {
		return errors.New("-plan needs a text or json report: use -f text, without -diff")
	}
	return o.outputs.check(o.Dir)
}

// split reads a comma-separated list.
func split(list string) []string {
	return strings.FieldsFunc(list, func(r rune) bool { return r == ',' || r == ' ' })
}
