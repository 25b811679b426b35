package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint"
	"github.com/deliverylint/deliverylint/internal/base/phrase"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file writes the part of an entry that says how to repair it. An entry of the text format shows
// the first finding of a group. Its repair ends with a command that names findings of that group:
//
//	fix: ... (apply: deliverylint -fix orders.go:42)    if the finding has a fix
//	fix: ... (steps: deliverylint -plan orders.go:42)   if it has none

// preferredFix returns the fix that -fix would choose: the first safe one, or else the first, or nil.
func preferredFix(f *deliverylint.Finding) *deliverylint.Fix {
	if safe := f.FixesOf(deliverylint.ApplicabilitySafe); len(safe) > 0 {
		return &safe[0]
	}
	if len(f.Fixes) > 0 {
		return &f.Fixes[0]
	}
	return nil
}

// repair says in a few words what to do about f.
func repair(f *deliverylint.Finding) string {
	if fix := preferredFix(f); fix != nil {
		return fix.Message
	}
	return repairByHand(f)
}

func repairByHand(f *deliverylint.Finding) string {
	return cmp.Or(f.Advice, "see deliverylint explain "+f.Rule)
}

// addRepair says how to repair the first finding of a group, and which command applies the fix or lists the steps.
func (e *entry) addRepair(group []deliverylint.Finding) {
	switch f := e.f; {
	case f.Name() == finding.BaselineName: // its advice is a command, which could not be pasted if it were wrapped
		e.lines = append(e.lines, "  fix: "+Printable(f.Advice))
	case e.opts.Plans:
		e.addPlan()
	case preferredFix(f) != nil:
		e.addFixCommand(group)
		e.lines = append(e.lines, e.fixPreview...)
		if f.FixSetting != nil {
			e.addFixSetting(group, "to enable a fix without a migration")
		}
	case f.Rule == finding.DirectiveRule, f.Category == finding.RemovedCategory: // these have no plan
		e.add("fix", repair(f))
	default:
		e.addRepairLine("(steps: " + e.command(e.arguments(group[:1]), "-plan") + ")")
		if f.FixSetting != nil {
			e.addFixSetting(group, "to enable a fix")
		} else if f.FixHint != nil {
			e.addFixHint(group)
		}
	}
}

// addFixCommand adds the repair with a -fix command, which names the findings of the group that have the
// rule of the first, and whose fixes need the same flags.
func (e *entry) addFixCommand(group []deliverylint.Finding) {
	shown := preferredFix(e.f)
	alike := slices.DeleteFunc(slices.Clone(group), func(f deliverylint.Finding) bool {
		fix := preferredFix(&f)
		return fix == nil || f.Rule != e.f.Rule || fix.Applicability != shown.Applicability
	})
	e.addRepairLine("(apply: " + e.fixCommand(shown, alike...) + ")")

	scope := describeFixScope(len(alike), len(group), neededIDs(alike))
	if scope == "" {
		return
	}
	if len(e.fixPreview) > 0 {
		scope += " The next lines describe only the fix for " + e.line(e.f.Pos) + "."
	}
	e.addContinuation(scope)
}

// describeFixScope says which findings a command fixes: fixed of the total in a group, and the
// others that they depend on, by ID. It returns "" in the obvious case of a single finding.
func describeFixScope(fixed, total int, others []string) string {
	var sentences []string
	switch {
	case fixed < total:
		sentences = append(sentences, fmt.Sprintf("The command fixes %d of these %d findings.", fixed, total))
	case total > 1:
		sentences = append(sentences, fmt.Sprintf("The command fixes these %d findings.", total))
	}
	if len(others) > 0 {
		sentences = append(sentences, fmt.Sprintf("This also fixes %s (by ID: %s), because the fixes need each other.",
			phrase.Count(len(others), "other finding"), phrase.Abbreviate(others)))
	}
	return strings.Join(sentences, " ")
}

// neededIDs returns the sorted IDs of the findings outside list that must be fixed together with it.
func neededIDs(list []deliverylint.Finding) (ids []string) {
	for _, f := range list {
		for _, needed := range f.FixedWith {
			if !slices.ContainsFunc(list, func(g deliverylint.Finding) bool { return g.Fingerprint == needed }) {
				ids = append(ids, finding.ID(needed))
			}
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(ids)))
}

// addFixSetting shows the setting that gives the first finding of the group a fix.
func (e *entry) addFixSetting(group []deliverylint.Finding, label string) {
	setting := e.f.FixSetting
	alike := slices.DeleteFunc(slices.Clone(group), func(f deliverylint.Finding) bool {
		return f.FixSetting == nil || *f.FixSetting != *setting
	})
	command := e.command(e.arguments(alike), "-fix", "-unsafe-fixes")
	e.add(label, fmt.Sprintf("if %s, add this to %s:", setting.Condition, e.opts.Paths.Show(setting.File)))
	e.lines = append(e.lines, indent+Printable(setting.Text), indent+"then run: "+Printable(command))
	e.addContinuation("caution: " + setting.Risk)
}

// addFixHint shows the steps that give the first finding of the group a fix.
func (e *entry) addFixHint(group []deliverylint.Finding) {
	hint := e.f.FixHint
	for i, step := range e.opts.withSettingsFile(hint.Steps, e.f) {
		text := phrase.LowerFirst(step.Text)
		if i == 0 {
			e.add("to enable a fix", text)
		} else {
			e.addContinuation("then " + text)
		}
		e.lines = append(e.lines, e.codeLines(step.Code, indent)...)
	}
	alike := slices.DeleteFunc(slices.Clone(group), func(f deliverylint.Finding) bool {
		return f.FixHint == nil || f.FixHint.SettingsFile != hint.SettingsFile || !slices.Equal(f.FixHint.Steps, hint.Steps)
	})
	e.lines = append(e.lines, indent+"then run: "+Printable(e.command(e.arguments(alike), "-fix", "-unsafe-fixes")))
}

// addContinuation adds indented prose below the last line.
func (e *entry) addContinuation(text string) {
	e.lines = append(e.lines, Wrap(Printable(text), indent, indent, e.opts.width())...)
}

// addRepairLine adds the repair and a command, which stays on one line so that it can be copied.
func (e *entry) addRepairLine(command string) {
	if e.repeatsRepair {
		e.add("fix", "as above")
	} else {
		e.add("fix", repair(e.f))
	}
	e.appendCommand(command)
}

// appendCommand adds a command to the last line, or below it if it does not fit there.
func (e *entry) appendCommand(command string) {
	if last := &e.lines[len(e.lines)-1]; columns(*last+" "+command) <= e.opts.width() {
		*last += " " + Printable(command)
	} else {
		e.lines = append(e.lines, indent+Printable(command))
	}
}
