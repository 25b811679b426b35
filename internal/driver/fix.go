package driver

import (
	"bytes"
	"context"
	"fmt"
	"go/types"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/rogpeppe/go-internal/diff"

	"github.com/deliverylint/deliverylint/analyzers"
	"github.com/deliverylint/deliverylint/internal/engine"
	"github.com/deliverylint/deliverylint/internal/finding"
	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/load"
	"github.com/deliverylint/deliverylint/internal/report"
	"github.com/deliverylint/deliverylint/internal/settings"
)

// fixable are the packages of the user's own that are sound, as what fixes are
// made on. Of a package and its test variant the first has the files.
func fixable(res *load.Result, program *engine.Result, set *settings.Settings, overlay map[string][]byte) []*fix.Package {
	read := func(name string) ([]byte, error) {
		if text, ok := overlay[name]; ok {
			return text, nil
		}
		return os.ReadFile(name)
	}
	known := func(path string) *types.Package {
		if res.Partial[path] {
			return nil
		}
		return res.Types[path]
	}
	facts, inbox := program.FixFacts(), inboxes(res, set)
	var out []*fix.Package
	for _, p := range res.Packages {
		if p.Target && p.Main && p.ForTest == "" && p.Types != nil && p.Info != nil && len(p.Broken) == 0 {
			out = append(out, &fix.Package{Fset: res.Fset, Files: p.Files, Types: p.Types, Info: p.Info, Read: read, Known: known, Facts: facts, Inbox: inbox})
		}
	}
	beside := fix.ByFile(out)
	for _, p := range out {
		p.Beside = beside
	}
	return out
}

// inboxes are those that the settings name, or else those that the module's packages
// declare.
func inboxes(res *load.Result, set *settings.Settings) []*types.Func {
	var out []*types.Func
	if set.Config != nil {
		for _, f := range set.Config.Inbox.Functions {
			pkg := res.Types[f.Symbol.Package]
			if pkg == nil || f.Symbol.Type != "" {
				continue
			}
			if fn, ok := pkg.Scope().Lookup(f.Symbol.Name).(*types.Func); ok && fix.IsInbox(fn) {
				out = append(out, fn)
			}
		}
	}
	if len(out) > 0 {
		return out
	}
	var main []*types.Package
	for _, p := range res.Packages {
		if p.Main && p.ForTest == "" && p.Types != nil {
			main = append(main, p.Types)
		}
	}
	return fix.Inboxes(main)
}

// offer gives each finding its fixes, or the reason why it has none. The crash of a fix
// generator is printed, but does not fail the run: the findings are still complete.
func offer(stderr io.Writer, pkgs []*fix.Package, list []finding.Finding) {
	byFile := fix.ByFile(pkgs)
	rules := map[string]rule{}
	for _, r := range analyzers.All() {
		rules[r.Name] = r
	}
	for i := range list {
		f := &list[i]
		switch p, fixer := byFile(f.Pos.Filename), rules[f.Rule].Fix; {
		case f.Rule == finding.DirectiveRule:
			f.NoFix = &finding.NoFix{Reason: "-fix does not edit comments", Next: "correct or remove the comment"}
		case fixer == nil:
			f.NoFix = &finding.NoFix{Reason: "the rule has no fixes", Next: fix.ByHand(f)}
		case p == nil:
			f.NoFix = &finding.NoFix{Reason: "only non-test code of the main module is edited, in packages without errors", Next: fix.ByHand(f)}
		default:
			if err := p.Suggest(fixer, f); err != nil {
				fmt.Fprintf(stderr, "%s: %v\n", f.Pos, err)
			}
		}
	}
}

// selectFixes returns a copy of list in which each finding has at most the one fix that
// the run may apply. A safe fix is preferred.
func selectFixes(list []finding.Finding, unsafe bool) []finding.Finding {
	list = slices.Clone(list)
	for i := range list {
		fixes := list[i].FixesOf(finding.Safe)
		if unsafe {
			fixes = append(fixes, list[i].FixesOf(finding.Unsafe)...)
		}
		list[i].Fixes = fixes[:min(len(fixes), 1)]
	}
	return list
}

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

// fix applies the fixes of what was found, or prints them, and reports what is
// left.
func (out *outcome) fix(ctx context.Context, env Env, opts options) (int, error) {
	shown, err := out.narrowed(ctx, env, opts)
	if err != nil {
		return exitFailed, err
	}
	plan, left, err := out.plan(ctx, env, opts, selectFixes(shown.findings, opts.unsafeFixes))
	if err != nil {
		return exitFailed, err
	}
	paths := opts.paths()
	for _, d := range plan.Dropped {
		f := d.Finding
		fmt.Fprintf(env.Stderr, "%s:%d:%d: the fix for %s is left out: %s\n",
			paths.Show(f.Pos.Filename), f.Pos.Line, f.Pos.Column, f.Name(), d.Why)
	}
	if opts.diff {
		for _, p := range out.problems {
			fmt.Fprintf(env.Stderr, "%s:%d: %s (not analysed)\n", paths.Show(p.File), p.Line, p.Message)
		}
		printFixNotes(env.Stderr, paths, shown.findings)
		if !opts.unsafeFixes {
			printFixSummary(env.Stderr, shown.findings)
		}
		return shown.code(), printDiff(env, paths, plan)
	}
	if err := plan.Write(); err != nil {
		return exitFailed, fmt.Errorf("the fixes were not applied: %w", err)
	}
	printFixNotes(env.Stderr, paths, plan.Fixed)
	if n := len(plan.Fixed); n > 0 {
		fmt.Fprintf(env.Stderr, "%s fixed in %s\n", count(n, "finding"), count(len(plan.New), "file"))
	}
	if left, err = left.narrowed(ctx, env, opts); err != nil {
		return exitFailed, err
	}
	return left.report(env, opts)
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

// rounds bounds how often a plan is made anew without the fixes that did not
// help.
const rounds = 3

// plan puts the fixes of a list of findings together and analyses what they make of the code: what was
// fixed has to be gone, and nothing may be new. It returns what is left then.
func (out *outcome) plan(ctx context.Context, env Env, opts options, list []finding.Finding) (*fix.Plan, *outcome, error) {
	var failed []fix.Dropped
	for range rounds {
		plan := fix.NewPlan(out.sources, list)
		plan.Dropped = append(plan.Dropped, failed...)
		if len(plan.Fixed) == 0 {
			return plan, out, nil
		}
		opts.overlay = plan.New
		left, err := lint(ctx, env, opts)
		if err != nil {
			return nil, nil, err
		}
		bad := fix.Unhelpful(plan.Fixed, out.findings, left.findings)
		if len(bad) == 0 {
			return plan, left, nil
		}
		list = slices.Clone(list)
		for i := range list {
			if bad[list[i].Fingerprint] {
				failed = append(failed, fix.Dropped{Finding: list[i], Why: "after it there would be a finding still"})
				list[i].Fixes = nil
			}
		}
	}
	plan := fix.NewPlan(nil, nil)
	plan.Dropped = failed
	return plan, out, nil
}
