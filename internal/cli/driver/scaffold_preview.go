package driver

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint"
	"github.com/deliverylint/deliverylint/internal/base/atomicfile"
	"github.com/deliverylint/deliverylint/internal/base/hint"
	"github.com/deliverylint/deliverylint/internal/fix/scaffold"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/run/runner"
)

// preview analyzes the module as plan would leave it. It starts the notes
// of plan with how many findings of its rules will have a fix, and drops the rules that are off.
func (o *scaffoldOptions) preview(ctx context.Context, plan *scaffold.Plan) {
	rules := plan.Rules
	target, err := scaffold.Locate(o.Dir)
	if err != nil {
		return
	}
	cfg := runner.Config{Dir: target.Root, Patterns: []string{"./..."}, Tags: o.tags, SettingsFile: o.settingsFile}
	cfg.Overlay = plan.Overlay()
	var findings []finding.Finding
	isOn := map[string]bool{}
	// The inbox does not depend on the module, so it is written even if that does not load.
	_, _ = runner.Inspect(ctx, cfg, cfg.Dir, func(m *runner.Module) {
		findings = append(findings, m.WithFixes(cfg, rules)...)
		for _, rule := range m.Settings.Rules() {
			isOn[rule.Name] = true
		}
	})
	// -enable would override the settings that turn one of the rules off.
	if on := slices.DeleteFunc(slices.Clone(rules), func(rule string) bool { return !isOn[rule] }); len(on) > 0 {
		plan.Rules = on
	}
	total := len(findings)
	findings = slices.DeleteFunc(findings, func(f finding.Finding) bool { return len(f.Fixes) == 0 })
	fixable := len(findings)
	if total > 0 {
		note := fmt.Sprintf("With this %s, -fix -unsafe-fixes can fix %d of %d findings of %s.", o.Kind, fixable, total, strings.Join(rules, " and "))
		showPlans := o.flags.Line(hint.Lint.With("-plan"))
		if plan.FixesNothing = fixable == 0; plan.FixesNothing {
			note += " " + showPlans + " names the obstacles."
		} else if fixable < total {
			note += " " + showPlans + " names the obstacles to the others."
		}
		plan.Notes = slices.Insert(plan.Notes, 0, note)
	}
	// A rule of the inbox also has fixes that use the module's own table.
	if served := idsOfCallers(findings, target); len(served) < fixable {
		plan.Findings, plan.FixesNothing = served, len(served) == 0
	}
}

// idsOfCallers returns the IDs of the findings whose fixes use the package at target.
func idsOfCallers(findings []finding.Finding, target scaffold.Target) (ids []string) {
	uses := func(e finding.Edit) bool {
		return strings.Contains(e.NewText, strconv.Quote(target.ImportPath)) ||
			strings.Contains(e.NewText, target.Package+".Once(") || strings.Contains(e.NewText, target.Package+".Do(")
	}
	for _, f := range findings {
		if slices.ContainsFunc(f.Fixes, func(fix finding.Fix) bool { return slices.ContainsFunc(fix.Edits, uses) }) {
			ids = append(ids, finding.ID(f.Fingerprint))
		}
	}
	return ids
}

// printEdits prints the changes to existing files as a patch.
func (o *scaffoldOptions) printEdits(env Env, edits []atomicfile.File) error {
	patch := &deliverylint.Patch{Old: map[string][]byte{}, New: map[string][]byte{}}
	for _, f := range edits {
		patch.Old[f.Name], patch.New[f.Name] = f.Old, f.Data
	}
	cfg := runner.Config{Dir: o.base}
	return printDiff(env, cfg.Paths(), patch)
}
