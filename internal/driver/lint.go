package driver

import (
	"context"
	"fmt"
	"os"

	"github.com/deliverylint/deliverylint/internal/baseline"
	"github.com/deliverylint/deliverylint/internal/finding"
	"github.com/deliverylint/deliverylint/internal/report"
	"github.com/deliverylint/deliverylint/internal/runner"
)

func runLint(ctx context.Context, env Env, args []string) (int, error) {
	opts, err := parseOptions(env, "deliverylint", args, usage)
	if err != nil {
		return exitFailed, err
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
	out, err := runner.Analyze(ctx, opts.Config)
	if err != nil {
		return exitFailed, err
	}
	for _, err := range out.FixErrors {
		fmt.Fprintln(env.Stderr, err)
	}
	for _, warning := range out.Warnings {
		fmt.Fprintln(env.Stderr, "warning:", report.Printable(warning))
	}
	if _, err := os.Stat(opts.Abs(baseline.FileName)); err == nil && opts.Baseline == "" && len(out.Findings) > 0 {
		fmt.Fprintf(env.Stderr, "note: add -baseline %s to hide the findings listed there\n", baseline.FileName)
	}
	if opts.fix {
		return runFix(ctx, env, opts, out)
	}
	if out, err = out.Filter(ctx, opts.Config); err != nil {
		return exitFailed, err
	}
	return printResult(env, opts, out)
}

func printResult(env Env, opts options, out *runner.Result) (int, error) {
	if err := writeOutputs(env, opts, out); err != nil {
		return exitFailed, err
	}
	if format := opts.outputs.standard(); format == "text" || format == "" {
		fmt.Fprintln(env.Stderr, summary(out))
		printFixSummary(env.Stderr, out.Findings)
	}
	printVerdicts(env.Stderr, opts, out.Verdicts)
	if opts.stats {
		printStats(env.Stderr, out.Stats, out.Verdicts.Sites)
	}
	return exitCode(opts, out), nil
}

func exitCode(opts options, out *runner.Result) int {
	switch {
	case len(out.Problems) > 0:
		return exitFailed
	case len(out.Findings) > 0, opts.strict && unresolved(out.Verdicts.Sites) > 0:
		return exitFindings
	}
	return exitClean
}

func summary(out *runner.Result) string {
	text := "no findings"
	if n := len(out.Findings); n > 0 {
		failures := 0
		for _, f := range out.Findings {
			if f.Tier == finding.Error {
				failures++
			}
		}
		text = fmt.Sprintf("%s (%s, %s)", count(n, "finding"), count(failures, "error"), count(n-failures, "warning"))
	}
	text += " in " + count(out.Packages, "package")
	if out.Baselined > 0 {
		text += fmt.Sprintf("; %d in the baseline", out.Baselined)
	}
	if out.Unchanged > 0 {
		text += fmt.Sprintf("; %d where nothing changed", out.Unchanged)
	}
	if n := len(out.Problems); n > 0 {
		text += fmt.Sprintf("; %s that kept code from being analysed", count(n, "problem"))
	}
	return text
}

func count(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}
