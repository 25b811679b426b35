package driver

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/rogpeppe/go-internal/diff"

	"github.com/deliverylint/deliverylint/internal/finding"
	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/report"
	"github.com/deliverylint/deliverylint/internal/runner"
)

// printFixSummary prints how many findings can be fixed, and with which command.
func printFixSummary(w io.Writer, list []finding.Finding) {
	var safe, unsafe, none int
	for _, f := range list {
		switch {
		case len(f.FixesOf(finding.Safe)) > 0:
			safe++
		case len(f.Fixes) > 0:
			unsafe++
		case f.Rule != finding.DirectiveRule:
			none++
		}
	}
	if safe > 0 {
		fmt.Fprintf(w, "%d with a safe fix: apply with -fix\n", safe)
	}
	if unsafe > 0 {
		fmt.Fprintf(w, "%d with an unsafe fix: review with -fix -unsafe-fixes -diff\n", unsafe)
	}
	if none > 0 {
		fmt.Fprintf(w, "%d without a fix: see `deliverylint explain RULE`; `deliverylint scaffold` writes an outbox or inbox\n", none)
	}
}

// printFixNotes prints the assumptions of the findings that have only unsafe fixes, and
// the reasons of those that have none.
func printFixNotes(w io.Writer, paths report.Paths, list []finding.Finding) {
	for _, f := range list {
		if len(f.FixesOf(finding.Safe)) == 0 {
			fmt.Fprintf(w, "%s:%d:%d: %s: %s\n", paths.Show(f.Pos.Filename), f.Pos.Line, f.Pos.Column,
				f.Name(), strings.Join(report.FixNotes(&f), "\n    "))
		}
	}
}

// runFix applies the fixes of what was found, or prints them, and reports what is
// left.
func runFix(ctx context.Context, env Env, opts options, out *runner.Result) (int, error) {
	shown, err := out.Filter(ctx, opts.Config)
	if err != nil {
		return exitFailed, err
	}
	plan, left, err := out.PlanFixes(ctx, opts.Config, shown.Findings, opts.unsafeFixes)
	if err != nil {
		return exitFailed, err
	}
	paths := opts.Paths()
	for _, d := range plan.Dropped {
		f := d.Finding
		fmt.Fprintf(env.Stderr, "%s:%d:%d: the fix for %s is left out: %s\n",
			paths.Show(f.Pos.Filename), f.Pos.Line, f.Pos.Column, f.Name(), d.Why)
	}
	if opts.diff {
		for _, p := range out.Problems {
			fmt.Fprintf(env.Stderr, "%s:%d: %s (not analysed)\n", paths.Show(p.File), p.Line, p.Message)
		}
		printFixNotes(env.Stderr, paths, shown.Findings)
		if !opts.unsafeFixes {
			printFixSummary(env.Stderr, shown.Findings)
		}
		return exitCode(opts, shown), printDiff(env, paths, plan)
	}
	if err := plan.Write(); err != nil {
		return exitFailed, fmt.Errorf("the fixes were not applied: %w", err)
	}
	printFixNotes(env.Stderr, paths, plan.Fixed)
	if n := len(plan.Fixed); n > 0 {
		fmt.Fprintf(env.Stderr, "%s fixed in %s\n", count(n, "finding"), count(len(plan.New), "file"))
	}
	if left, err = left.Filter(ctx, opts.Config); err != nil {
		return exitFailed, err
	}
	return printResult(env, opts, left)
}

// printDiff prints what would change, as patch reads it.
func printDiff(env Env, paths report.Paths, plan *fix.Plan) error {
	for _, name := range slices.Sorted(maps.Keys(plan.New)) {
		shown := filepath.ToSlash(paths.Show(name))
		text := diff.Diff(diffName("a/"+shown), plan.Old[name], diffName("b/"+shown), plan.New[name])
		if _, line, ok := bytes.Cut(text, []byte("\n")); ok && bytes.HasPrefix(text, []byte("diff ")) {
			text = line
		}
		if _, err := env.Stdout.Write(text); err != nil {
			return fmt.Errorf("writing the diff: %w", err)
		}
	}
	return nil
}

// diffName formats a file name for a diff header as git does: C-quoted if it contains
// special characters, and followed by a tab if it contains a space.
func diffName(name string) string {
	var quoted strings.Builder
	for _, c := range []byte(name) {
		if c < ' ' || c == 0x7f || c == '"' || c == '\\' {
			fmt.Fprintf(&quoted, `\%03o`, c)
		} else {
			quoted.WriteByte(c)
		}
	}
	switch {
	case quoted.Len() > len(name):
		return `"` + quoted.String() + `"`
	case strings.Contains(name, " "):
		return name + "\t"
	}
	return name
}
