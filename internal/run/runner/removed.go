package runner

import (
	"fmt"
	"go/token"
	"path/filepath"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check/protection"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/category"
	"github.com/deliverylint/deliverylint/internal/know/finding"
	"github.com/deliverylint/deliverylint/internal/know/rulename"
	"github.com/deliverylint/deliverylint/internal/run/match"
)

// This file turns the protections that a change has removed into findings.

// A removal is a loss, with the changed line that is taken to have caused it.
type removal struct {
	protection.Loss
	at protection.Call
}

// addRemovals reports the protections of the base revision that out lacks. out must hold only the new findings.
func (out *Result) addRemovals(c *comparison, pairs match.Pairing) {
	if len(c.addedProblems) > 0 || c.timedOut { // the protection may be in the broken code
		return
	}
	losses, hidden := withSiteLosses(c.losses, pairs)
	if c.merged != nil && c.fork != nil { // the other branch answers for its own removals
		theirs, _ := withSiteLosses(c.mergedLosses, c.fork.pairWith(c.merged.Result))
		losses = slices.DeleteFunc(losses, func(l protection.Loss) bool {
			return slices.ContainsFunc(theirs, func(m protection.Loss) bool { return l.Before == m.Before && l.After == m.After })
		})
	}
	diff := newDiffReader(c.base.Revision)
	ordinary := slices.Concat(out.Findings, hidden)
	var settled, failing, notes []removal
	for _, l := range losses {
		switch r := (removal{l, diff.locate(l)}); {
		case diff.accepts(r), slices.ContainsFunc(ordinary, r.isToldBy):
			settled = append(settled, r)
		case r.IsNote:
			notes = append(notes, r)
		default:
			failing = append(failing, r)
		}
	}
	out.explained = slices.Clone(settled)
	slices.SortStableFunc(failing, func(a, b removal) int { return ir.Btoi(a.IsGeneral) - ir.Btoi(b.IsGeneral) })
	report := func(list []removal) (found []finding.Finding) {
		for _, r := range list {
			if f := r.finding(); !slices.ContainsFunc(settled, r.repeats) && out.applySettings(&f) {
				settled, found = append(settled, r), append(found, f)
			}
		}
		finding.Fingerprint(found)
		return found
	}
	out.Findings = append(out.Findings, report(failing)...)
	out.Notes = slices.Concat(out.Notes, report(notes))
}

// foldConsequences keeps one of the findings that a single edit has caused by removing a
// protection, such as a claim that several handlers share. The others become notes.
func (out *Result) foldConsequences(cfg Config) {
	for _, edit := range slicex.Group(out.explained, func(r removal) ir.Position { return r.at.Pos }) {
		isCaused := func(f finding.Finding) bool {
			tells := func(r removal) bool { return !r.InRelay && r.isToldBy(f) }
			return f.Category != finding.RemovedCategory && slices.ContainsFunc(edit, tells)
		}
		first := slices.IndexFunc(out.Findings, func(f finding.Finding) bool { return f.Tier == finding.Error && isCaused(f) })
		if first < 0 {
			first = slices.IndexFunc(out.Findings, isCaused)
		}
		var kept []finding.Finding
		for i, f := range out.Findings {
			if i == first || !isCaused(f) {
				kept = append(kept, f)
				continue
			}
			pos := out.Findings[first].Pos
			f.Message += fmt.Sprintf(" (same cause as %s:%d)", cfg.show(pos.Filename), pos.Line)
			out.Notes = append(slices.Clip(out.Notes), f)
		}
		out.Findings = kept
	}
}

// withSiteLosses returns the protections that flows and sites have lost, and the new findings
// that a comment or setting hides.
func withSiteLosses(ofFlows []protection.Loss, pairs match.Pairing) (losses []protection.Loss, hidden []finding.Finding) {
	losses = slices.DeleteFunc(slices.Clone(ofFlows), func(l protection.Loss) bool { return l.IsUnread })
	for was, is := range pairs.All {
		switch {
		case was != nil && was.Verdict == verdict.Unsafe:
		case is.Verdict == verdict.Unsafe && is.Suppressed:
			f := asFinding(is)
			f.Rule, f.Category = is.Rule, is.Category
			hidden = append(hidden, *f)
		case was != nil:
			if l, ok := protection.Unproven(was, is); ok {
				losses = append(losses, l)
			}
		}
	}
	return losses, hidden
}

// step returns the innermost call of the step that has lost its protection.
func (r removal) step() protection.Call { return r.Path[len(r.Path)-1] }

// isToldBy reports whether the new finding f comes from the same mistake as r.
func (r removal) isToldBy(f finding.Finding) bool {
	isAt := func(c protection.Call, pos token.Position) bool {
		return c.Pos.File == pos.Filename && c.Pos.Line == pos.Line
	}
	isSite := func(c protection.Call) bool { return isAt(c, f.Pos) }
	hasStep := slices.ContainsFunc(f.Flow, func(s finding.Step) bool {
		return isAt(r.step(), s.Pos) || isAt(r.at, s.Pos)
	})
	switch {
	case r.InRelay && (f.Category == category.NoRelay || f.Category == category.MarkBeforeConfirm):
		return true
	case match.SameHarm(r.Rule, f.Rule): // a broken claim is reported at the work that it protected
		return hasStep || slices.ContainsFunc(slices.Concat(r.Path, r.Related, r.Partners), isSite)
	case isAboutGuards(r.Rule) && isAboutGuards(f.Rule): // one condition rejects duplicates and late messages
		return hasStep || slices.ContainsFunc(slices.Concat(r.Path, r.Related), isSite)
	case f.Category == category.OutboxOutsideTx: // a write leaves its event, claim and lock together
		return r.IsSplit() && (hasStep || slices.ContainsFunc(r.Path, isSite))
	}
	return false
}

func isAboutGuards(rule string) bool {
	return rule == rulename.AssignState || rule == rulename.CheckThenAct || rule == rulename.MissingInbox
}

// repeats reports whether r and other are about one edit.
func (r removal) repeats(other removal) bool {
	onPath := slices.ContainsFunc(other.Path, func(c protection.Call) bool { return c.Pos.Start() == r.step().Pos.Start() })
	sameFunc := r.at.Package == other.at.Package && r.at.Function == other.at.Function
	sameLine := r.at.Pos.File == other.at.Pos.File && r.at.Pos.Line == other.at.Pos.Line
	switch {
	case r.InRelay && (other.InRelay || other.Rule == rulename.OutboxRelay): // every event has the same doubt
		return true
	case r.IsNote, r.IsGeneral: // it adds nothing to a more definite report
		return sameLine || onPath || sameFunc
	case sameLine: // one edit may take away several protections
		return true
	case r.IsSplit() && other.IsSplit(): // they have a step in common
		isShared := func(path []protection.Call) bool {
			return slices.Equal(path, other.Path) || slices.Equal(path, other.Related)
		}
		return isShared(r.Path) || isShared(r.Related)
	case match.SameHarm(r.Rule, other.Rule), r.Overwrites() && other.Overwrites():
		return slices.Equal(r.Path, other.Path) || slices.Equal(r.Path, other.Related)
	}
	return false
}

// applySettings sets the tier of f, and reports whether its job is to report it.
func (out *Result) applySettings(f *finding.Finding) bool {
	i := slices.IndexFunc(out.covered, func(c coverage) bool { return c.Packages[f.Package] })
	if i < 0 || !finding.IsRemovedName(f.Name()) || out.turnsOff(f) {
		return false
	}
	out.covered[i].settings.Retier(f)
	return true
}

func (r removal) finding() finding.Finding {
	f := finding.Finding{
		Rule: r.Rule, Category: finding.RemovedCategory, Tier: finding.Warning, Evidence: finding.Proven,
		Pos: r.at.Pos.Start(), End: r.at.Pos.End(), Package: r.at.Package, Function: r.at.Function, Callee: r.Subject,
		Message: r.Message(),
		Flow: []finding.Step{
			{Pos: r.step().Pos.Start(), Message: "before: " + r.Before},
			{Pos: r.at.Pos.Start(), Message: "after: " + r.After, Crash: true},
		},
	}
	opener := "//"
	if filepath.Ext(f.Pos.Filename) != ".go" {
		opener = "-- "
	}
	f.Remedy = "restore the protection"
	next := fmt.Sprintf("%s, or accept its removal with %sdeliverylint:ignore %s REASON", f.Remedy, opener, f.Name())
	f.NoFix = &finding.NoFix{Reason: "-fix does not undo a change", Next: next}
	f.Group = finding.Group{Kind: finding.ByFunction, Subject: f.Package + "." + f.Function, Problem: f.Name()}
	f.Rank = finding.Rank{Likely: !r.IsNote, Reasons: []string{"the previous revision had the protection"}}
	return f
}
