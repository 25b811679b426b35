package driver

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"go/token"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint"
	"github.com/deliverylint/deliverylint/internal/base/atomicfile"
	"github.com/deliverylint/deliverylint/internal/base/hint"
	"github.com/deliverylint/deliverylint/internal/fix/scaffold"
	"github.com/deliverylint/deliverylint/internal/fix/wire"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
	"github.com/deliverylint/deliverylint/internal/run/runner"
)

// planWired returns the package and the edits of scaffold outbox -wire. The module
// type-checks with them.
func (o *scaffoldOptions) planWired(ctx context.Context, env Env) (*scaffold.Plan, error) {
	if o.Kind != "outbox" {
		return nil, errors.New("-wire applies only to scaffold outbox")
	}
	target, err := scaffold.Locate(o.Dir)
	if err != nil {
		return nil, err
	}
	in := wire.Input{Outbox: target, Driver: cmp.Or(o.Driver, target.ExistingDriver())}
	in.Regenerates = o.Force || target.IsMarked()
	before, err := runner.Inspect(ctx, o.moduleConfig(target), target.Root, func(m *runner.Module) {
		in.Packages, in.Siblings, in.Program = wire.Packages(m.Loaded, target), wire.Siblings(m.Loaded), m.Program.Program
		for _, relay := range m.Program.Recovery.OutboxRelays() {
			in.Relays = append(in.Relays, relay.Func.Pos.Start())
		}
		for _, f := range m.Analyze(nil).Findings {
			if wire.StartsFrom(f) {
				in.Findings = append(in.Findings, f.Pos)
			}
		}
	})
	if err != nil {
		return nil, err
	}
	if o.ignoreRelays {
		in.Relays = nil
	}
	var warnings []string
	if len(before) > 0 {
		warnings = []string{"Warning: code with errors is not wired: " + problemText(before[0])}
	}
	wiring, err := wire.NewPlan(in)
	var declined *wire.NothingWiredError
	if errors.As(err, &declined) {
		for _, line := range slices.Concat(warnings, declined.Obstacles) {
			fmt.Fprintln(env.Stderr, o.shorten(line))
		}
		return nil, fmt.Errorf("%w; to relay through a publisher of your own, pass -broker custom in place of -wire, and call Enqueue", err)
	}
	if err != nil {
		return nil, err
	}
	o.Driver, o.Clients, o.Parts, o.Uses = wiring.Driver, wiring.Clients, wiring.Parts, wiring.Uses
	if target.ExistingDriver() == "" {
		o.DB = cmp.Or(o.DB, wiring.DB)
	}
	plan, err := scaffold.NewPlan(o.Options)
	if err != nil {
		return nil, err
	}
	plan.Edits, plan.Notes = append(plan.Edits, wiring.Files...), slices.Concat(plan.Notes, warnings, wiring.Notes)
	if !o.Force {
		if err := plan.KeepExisting(); err != nil {
			return nil, err
		}
	}
	if len(plan.Files)+len(plan.Edits)+len(plan.Obsolete) == 0 {
		return plan, nil
	}
	plan.Rules = []string{rulename.PublishOutsideTx}
	after, err := o.preview(ctx, plan)
	if err == nil && len(after) == 0 && len(warnings) > 0 { // the code has called what is generated only now
		plan.Notes[slices.Index(plan.Notes, warnings[0])] = "Some code compiles only with the new package. " +
			"Run the command again to wire it too."
	}
	for _, p := range after {
		if !slices.ContainsFunc(before, func(old runner.Problem) bool { return old.File == p.File && old.Message == p.Message }) {
			return nil, fmt.Errorf("nothing was written, because the wired code would not compile: %s", problemText(p))
		}
	}
	return plan, err
}

func (o *scaffoldOptions) moduleConfig(target scaffold.Target) runner.Config {
	return runner.Config{Dir: target.Root, Patterns: []string{"./..."}, Tags: o.tags, SettingsFile: o.settingsFile}
}

// preview analyzes the module as plan would leave it, and returns its errors. It starts the notes
// of plan with how many findings of its rules will have a fix, and drops the rules that are off.
func (o *scaffoldOptions) preview(ctx context.Context, plan *scaffold.Plan) ([]runner.Problem, error) {
	rules := plan.Rules
	target, err := scaffold.Locate(o.Dir)
	if err != nil {
		return nil, err
	}
	cfg := o.moduleConfig(target)
	cfg.Overlay = map[string][]byte{}
	for _, name := range plan.Obsolete {
		cfg.Overlay[name] = []byte("package " + filepath.Base(filepath.Dir(name)) + "\n")
	}
	for _, f := range plan.Files {
		cfg.Overlay[f.Name] = f.Data
	}
	for _, f := range plan.Edits {
		cfg.Overlay[f.Name] = f.Data
	}
	var findings []finding.Finding
	isOn := map[string]bool{}
	problems, err := runner.Inspect(ctx, cfg, cfg.Dir, func(m *runner.Module) {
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
	// A rule of the inbox also has fixes that use the module's own table. A wired outbox serves its whole
	// rule, some of whose findings get a fix only after the steps before it.
	if served := idsOfCallers(findings, target); o.Kind == "inbox" && len(served) < fixable {
		plan.Findings, plan.FixesNothing = served, len(served) == 0
	}
	return problems, err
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

func problemText(p runner.Problem) string {
	return fmt.Sprintf("%s: %s", token.Position{Filename: p.File, Line: p.Line, Column: p.Column}, p.Message)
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
