package driver

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/rogpeppe/go-internal/diff"

	"github.com/deliverylint/deliverylint"
	"github.com/deliverylint/deliverylint/internal/base/phrase"
	"github.com/deliverylint/deliverylint/internal/base/relpath"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/cli/report"
	"github.com/deliverylint/deliverylint/internal/result/obligation"
)

// printFixNotes prints the fix of each finding with its assumptions, or
// the reason why it has none. It does not repeat a list of assumptions, so that a new one stands out.
func printFixNotes(w io.Writer, opts options, list []deliverylint.Finding) {
	var previous []string
	for _, f := range list {
		if safe := f.FixesOf(deliverylint.ApplicabilitySafe); len(safe) > 0 {
			f.Fixes = safe[:1] // the others are not applied
		}
		notes := report.FixNotes(&f)
		isRepeated := len(f.Fixes) == 1 && len(f.Fixes[0].Assumptions) > 1 && slices.Equal(notes, previous)
		if previous = notes; isRepeated {
			notes = []string{notes[0] + ", with the same assumptions as above"}
		}
		text := strings.Join(notes, "\n    ")
		fmt.Fprintf(w, "%s:%d:%d: %s: %s\n", opts.Paths().Show(f.Pos.Filename), f.Pos.Line, f.Pos.Column, f.Name(), text)
	}
}

// runFix applies the fixes of what was found, or prints them, and reports what is
// left.
func runFix(ctx context.Context, env Env, opts options, out *deliverylint.Report) (int, error) {
	patch := out.Patch
	paths := opts.Paths()
	for _, d := range patch.Dropped {
		f := d.Finding
		fmt.Fprintf(env.Stderr, "%s:%d:%d: the fix for %s is left out: %s\n",
			paths.Show(f.Pos.Filename), f.Pos.Line, f.Pos.Column, f.Name(), d.Reason)
	}
	for _, f := range patch.Hidden {
		printWarnings(env.Stderr, []string{fmt.Sprintf("%s:%d:%d: %s was not fixed, but is no longer reported after the other fixes; check it by hand: %s",
			paths.Show(f.Pos.Filename), f.Pos.Line, f.Pos.Column, f.Name(), f.Message)})
	}
	if opts.diff {
		printWarnings(env.Stderr, out.Warnings)
		for _, p := range report.MergeErrors(out.Errors) {
			fmt.Fprintf(env.Stderr, "%s:%d: %s (not checked)\n", paths.Show(p.File), p.Line, p.Message)
		}
		printFixNotes(env.Stderr, opts, out.Findings)
		printUnproven(env.Stderr, paths, patch)
		if len(patch.New) == 0 && len(out.Findings) > 0 {
			fmt.Fprintln(env.Stderr, "there is no patch:", whyUnchanged(out))
		}
		if !opts.unsafeFixes {
			printNextStep(env.Stderr, opts, out)
		}
		printRemainingSteps(env.Stderr, patch)
		return exitCode(opts, out), printDiff(env, opts.pipedPaths(), patch)
	}
	if err := patch.Write(); err != nil {
		return exitFailed, fmt.Errorf("the fixes were not applied: %w", err)
	}
	printFixNotes(env.Stderr, opts, patch.Fixed)
	printUnproven(env.Stderr, paths, patch)
	printFixTotals(env.Stderr, patch)
	if len(patch.New) == 0 && len(out.Findings) > 0 {
		defer fmt.Fprintln(env.Stderr, "-fix changed nothing:", whyUnchanged(out))
	}
	if len(patch.Unstarted) > 0 {
		opts.isUnfinished = true
		defer fmt.Fprintf(env.Stderr, "not finished: nothing calls %s, so each change that has an event fails with an error\n", strings.Join(patch.Unstarted, " or "))
	}
	opts.hasLeftOutFix = len(patch.Dropped) > 0
	opts.hasStepsToFinish = len(patch.Steps) > 0
	defer printRemainingSteps(env.Stderr, patch) // after the report, where the user looks last
	if patch.After != nil {
		return printResult(env, opts, patch.After)
	}
	opts.fix = false
	after, err := deliverylint.Run(ctx, opts.lintConfig())
	if err != nil {
		return exitFailed, err
	}
	return printResult(env, opts, &after)
}

// whyUnchanged says why none of the findings was fixed.
func whyUnchanged(out *deliverylint.Report) string {
	switch {
	case len(out.Patch.Dropped) > 0:
		return "the fixes were left out"
	case slices.ContainsFunc(out.Findings, func(f deliverylint.Finding) bool { return len(f.Fixes) > 0 }):
		return "the available fixes need -unsafe-fixes"
	case slices.ContainsFunc(out.Findings, func(f deliverylint.Finding) bool { return f.FixSetting != nil }):
		return `a fix needs one setting first, which a run without -fix shows under "to enable a fix"`
	case slices.ContainsFunc(out.Findings, func(f deliverylint.Finding) bool { return f.FixHint != nil }):
		return `a fix needs another step first, which a run without -fix shows under "to enable a fix"`
	}
	return "no finding has an automatic fix; -plan says what each one needs"
}

// printRemainingSteps lists what the user has to do after the fixes.
func printRemainingSteps(w io.Writer, patch *deliverylint.Patch) {
	if len(patch.Steps) > 0 {
		fmt.Fprintf(w, "To finish the fix:\n  - %s\n", strings.Join(patch.Steps, "\n  - "))
	}
}

func printUnproven(w io.Writer, paths relpath.Paths, patch *deliverylint.Patch) {
	for _, u := range patch.Unproven {
		f := u.Finding
		fmt.Fprintf(w, "%s:%d:%d: the fix for %s is not verified: %s\n",
			paths.Show(f.Pos.Filename), f.Pos.Line, f.Pos.Column, f.Name(), u.Reason)
	}
	for _, alike := range slicex.Group(patch.Unproven, func(u deliverylint.UnprovenFix) obligation.Kind { return kindOfRepair(u.Finding) }) {
		kind := kindOfRepair(alike[0].Finding)
		facts := obligation.Facts{Categories: slicex.Map(alike, func(u deliverylint.UnprovenFix) string { return u.Finding.Category })}
		fmt.Fprintf(w, "    to do: review the %s, and test it: %s\n", kind, kind.Unchecked(facts).Test)
	}
}

func kindOfRepair(f deliverylint.Finding) obligation.Kind {
	return obligation.KindOfCategory(f.Rule, f.Category)
}

// printFixTotals counts a finding as fixed only if its operation is now safe, and each relay is started.
func printFixTotals(w io.Writer, patch *deliverylint.Patch) {
	unproven, files := len(patch.Unproven), phrase.Count(len(patch.New), "file")
	switch fixed := len(patch.Fixed) - unproven; {
	case len(patch.Unstarted) > 0:
		fmt.Fprintf(w, "%s edited in %s\n", phrase.Count(len(patch.Fixed), "finding"), files)
	case fixed > 0 && unproven > 0:
		fmt.Fprintf(w, "%s fixed and %d edited but not verified in %s\n", phrase.Count(fixed, "finding"), unproven, files)
	case fixed > 0:
		fmt.Fprintf(w, "%s fixed in %s\n", phrase.Count(fixed, "finding"), files)
	case unproven > 0:
		fmt.Fprintf(w, "%s edited but not verified in %s\n", phrase.Count(unproven, "finding"), files)
	}
}

// printDiff prints what would change, as patch reads it.
func printDiff(env Env, paths relpath.Paths, patch *deliverylint.Patch) error {
	for _, name := range slices.Sorted(maps.Keys(patch.New)) {
		shown := paths.Show(name)
		from := diffName("a/" + shown)
		if patch.Old[name] == nil {
			from = "/dev/null"
		}
		text := diff.Diff(from, patch.Old[name], diffName("b/"+shown), patch.New[name])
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
