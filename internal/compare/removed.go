package compare

import (
	"bytes"
	"cmp"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/hint"
	"github.com/deliverylint/deliverylint/internal/base/relpath"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/compare/analyzed"
	"github.com/deliverylint/deliverylint/internal/compare/match"
	"github.com/deliverylint/deliverylint/internal/compare/protection"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// This file turns the protections that a change has removed into findings.

// A removal is a loss, with the changed line that is taken to have caused it.
type removal struct {
	protection.Loss
	at protection.Call
	// isAccepted reports whether a comment accepts it.
	isAccepted bool
	// comment is where such a comment would go.
	comment finding.CommentPlace
}

// addRemovals reports the protections of the base revision that res lacks. res must hold only the new findings.
// accepted holds the old ones whose new callers the user has accepted.
func (res *Result) addRemovals(accepted []finding.Finding) {
	c := res.c
	if c.TimedOut {
		return
	}
	losses := res.losses
	if c.Merged != nil && c.Fork != nil { // the other branch answers for its own removals
		theirs, _ := withSiteLosses(c.Fork, c.MergedLosses, c.Fork.PairWith(c.Merged.Tree))
		losses = slices.DeleteFunc(slices.Clone(losses), func(l protection.Loss) bool {
			return slices.ContainsFunc(theirs, func(m protection.Loss) bool { return l.Before == m.Before && l.After == m.After })
		})
	}
	diff := newDiffReader(c.Base.Revision)
	var settled, failing, notes []removal
	for _, l := range losses {
		r := removal{Loss: l, at: diff.locate(l)}
		r.IsNote = r.IsNote && !diff.passesOver(r)
		r.isAccepted = diff.accepts(r)
		r.comment = diff.places[r.at.Pos.File][r.at.Pos.Line]
		switch {
		case c.NowMayLack(l.Path[0].Pos.File): // the protection may be in the broken code
		case diff.introduces(r): // the base had nothing to lose: the state is new, or the field is only renamed
		case r.isAccepted, slices.ContainsFunc(res.hidden, r.isToldBy), slices.ContainsFunc(accepted, r.isToldBy):
			settled = append(settled, r)
		case r.isInSQL() && !r.IsNote: // the findings in the Go code do not name the migration
			failing = append(failing, r)
		case slices.ContainsFunc(res.Findings, r.isToldBy):
			settled = append(settled, r)
		case r.IsNote:
			notes = append(notes, r)
		default:
			failing = append(failing, r)
		}
	}
	slices.SortStableFunc(failing, func(a, b removal) int { return a.vagueness() - b.vagueness() })
	report := func(list []removal) (found []finding.Finding) {
		for _, r := range list {
			if f := r.finding(); !slices.ContainsFunc(settled, r.repeats) && c.ApplySettings(&f) {
				settled, found = append(settled, r), append(found, f)
			}
		}
		finding.Fingerprint(found)
		return found
	}
	res.Findings = append(res.Findings, report(failing)...)
	res.removals = slices.Clone(settled)
	for _, r := range failing {
		if r.isInSQL() { // one finding stands for all the inserts that relied on a key
			res.removals = append(res.removals, r)
		}
	}
	res.Notes = slices.Concat(res.Notes, report(notes))
}

// FoldConsequences keeps one of the findings that a single edit has caused by removing a
// protection, such as a claim that several handlers share. The others become notes.
// For an edit of a migration it keeps the finding there, or none if a comment there accepts the edit.
func (res *Result) FoldConsequences(list []finding.Finding) (left, notes []finding.Finding) {
	c := res.c
	edits := slicex.Group(res.removals, func(r removal) ir.Position { return r.at.Pos })
	inSQL := slicex.Count(edits, func(edit []removal) bool { return edit[0].isInSQL() })
	for _, edit := range edits {
		isOnlyCause := edit[0].isInSQL() && inSQL == 1 && c.ChangesOnlySQL
		links := make([]link, len(list))
		for i, f := range list {
			if isOnlyCause && isAboutGuards(edit[0].Rule) && isAboutGuards(f.Rule) {
				links[i] = otherHarm
			}
			for _, r := range edit {
				links[i] = max(links[i], r.linkTo(f))
			}
		}
		if len(links) == 0 {
			break
		}
		closest := representative(list, links)
		cause := list[closest].Pos
		if r := edit[0]; r.isInSQL() {
			atEdit := slices.IndexFunc(list, func(f finding.Finding) bool { return r.at.IsOnLine(f.Pos) })
			if atEdit >= 0 || r.isAccepted {
				closest, cause = atEdit, r.at.Pos.Start()
			}
		}
		var kept []finding.Finding
		for i, f := range list {
			if i == closest || links[i] == unlinked {
				kept = append(kept, f)
				continue
			}
			f.Message += fmt.Sprintf(" (same cause as %s:%d)", c.Show(cause.Filename), cause.Line)
			f.SameEditAs = cause
			notes = append(notes, f)
		}
		list = kept
	}
	return list, notes
}

// representative returns the index of the finding that stands for all linked ones: an error if
// there is one, and the most closely linked among equals.
func representative(list []finding.Finding, links []link) int {
	best := slices.Index(links, slices.Max(links))
	for i, f := range list {
		if links[i] != unlinked && f.Tier == finding.Error && (list[best].Tier != finding.Error || links[i] > links[best]) {
			best = i
		}
	}
	return best
}

// withSiteLosses returns the protections that flows and sites have lost since r, and the new findings
// that a comment or setting hides.
func withSiteLosses(r *analyzed.Commit, ofFlows []protection.Loss, pairs match.Pairing) (losses []protection.Loss, hidden []finding.Finding) {
	losses = slices.DeleteFunc(slices.Clone(ofFlows), func(l protection.Loss) bool { return l.IsUnread })
	for was, is := range pairs.All {
		switch {
		case was != nil && was.Verdict == verdict.Unsafe:
		case is.Verdict == verdict.Unsafe && is.Suppressed:
			f := AsFinding(is)
			f.Rule, f.Category = is.Rule, is.Category
			hidden = append(hidden, *f)
		case was != nil:
			mayBeOptional := func(why verdict.Reason) bool { return lacksIgnoredCall(r, why) || ignoresOpenClaim(ofFlows, why) }
			if l, ok := protection.Unproven(was, is, pairs.GainsWork(was, is) || slices.ContainsFunc(is.Reasons, mayBeOptional)); ok {
				losses = append(losses, l)
			}
		}
	}
	return losses, hidden
}

// lacksIgnoredCall reports whether why is about the ignored error of a call that r does not make in that file.
func lacksIgnoredCall(r *analyzed.Commit, why verdict.Reason) bool {
	if why.Code != verdict.ErrorIgnored || !r.Adds(why.Pos) {
		return false
	}
	return !bytes.Contains(r.Files[r.Lines.Origin(why.Pos.Filename)], []byte(why.Detail+"("))
}

// ignoresOpenClaim reports whether why is about the ignored error of a claim that one of the losses shows to fail open.
func ignoresOpenClaim(losses []protection.Loss, why verdict.Reason) bool {
	return why.Code == verdict.ErrorIgnored && slices.ContainsFunc(losses, func(l protection.Loss) bool {
		return l.FailsOpen && slices.ContainsFunc(l.Path, func(c protection.Call) bool { return c.IsOnLine(why.Pos) })
	})
}

// isInSQL reports whether the change that caused r is in a migration.
func (r removal) isInSQL() bool { return !relpath.IsGoFile(r.at.Pos.File) }

// step returns the innermost call of the step that has lost its protection.
func (r removal) step() protection.Call { return r.Path[len(r.Path)-1] }

// A link says how closely a new finding describes a removal.
type link uint8

const (
	unlinked  link = iota
	otherHarm      // it is a further consequence
	sameHarm
	sameRule
)

func (r removal) linkTo(f finding.Finding) link {
	isSite := func(c protection.Call) bool { return c.IsOnLine(f.Pos) }
	isStep := func(s finding.Step) bool { return r.step().IsOnLine(s.Pos) || r.at.IsOnLine(s.Pos) }
	isAtStep := slices.ContainsFunc(f.Flow, isStep) || slices.ContainsFunc(slices.Concat(r.Path, r.Related), isSite)
	for _, call := range slices.Concat(f.Chains...) { // the edit may be in a helper that several findings share
		isAtStep = isAtStep || r.Rule == f.Rule && r.at.IsOnLine(call.Pos)
	}
	// A broken claim is reported at the work that it protected.
	isAtWork := match.SameHarm(r.Rule, rulename.MissingInbox) && slices.ContainsFunc(r.Partners, isSite)
	hasStepOn := func(calls []protection.Call) bool {
		return slices.ContainsFunc(f.Flow, func(s finding.Step) bool {
			return slices.ContainsFunc(calls, func(c protection.Call) bool { return c.IsOnLine(s.Pos) })
		})
	}
	// Without its outbox row, a change is the first half of a finding at a direct publish.
	isFirstHalf := r.Rule == rulename.PublishOutsideTx && hasStepOn(r.Path)
	switch {
	case f.Category == finding.RemovedCategory && !isSite(r.at): // another edit
		return unlinked
	case r.Rule == f.Rule && (isAtStep || isAtWork || isFirstHalf):
		return sameRule
	case match.SameHarm(r.Rule, f.Rule) && (isAtStep || isAtWork):
		return sameHarm
	case r.Table != "" && f.Category == category.CheckOutsideTx && hasStepOn(slices.Concat(r.Path, r.Partners)):
		return otherHarm // the key has backed up a lookup
	case !isAtStep:
		return unlinked
	case f.Rule == rulename.AssignState && r.Overwrites(), f.Rule == rulename.PublishUnconfirmed && r.IsUnconfirmed():
		return sameHarm
	case isAboutGuards(r.Rule) && isAboutGuards(f.Rule): // one condition rejects duplicates and late messages
		return otherHarm
	case f.Category == category.OutboxOutsideTx && r.IsSplit(): // a write leaves its event, claim and lock together
		return otherHarm
	}
	return unlinked
}

// isToldBy reports whether the new finding f already describes r.
func (r removal) isToldBy(f finding.Finding) bool {
	if r.InRelay && (f.Category == category.NoRelay || f.Category == category.MarkBeforeConfirm) {
		return true
	}
	return r.linkTo(f) >= sameHarm
}

func isAboutGuards(rule string) bool {
	return rule == rulename.AssignState || rule == rulename.CheckThenAct || rule == rulename.MissingInbox
}

// vagueness orders the removals of one edit, of which only the first is reported.
func (r removal) vagueness() int {
	switch {
	case r.IsGeneral:
		return 2
	case r.Rule == rulename.CheckThenAct: // a lost event or an overwrite says more than a race
		return 1
	}
	return 0
}

// repeats reports whether r and other are about one edit.
func (r removal) repeats(other removal) bool {
	onPath := slices.ContainsFunc(other.Path, func(c protection.Call) bool { return c.Pos.Start() == r.step().Pos.Start() })
	sameFunc := r.at.Package == other.at.Package && r.at.Function == other.at.Function
	sameLine := r.at.IsOnLine(other.at.Pos.Start())
	switch {
	case r.InRelay && (other.InRelay || other.Rule == rulename.OutboxRelay): // every event has the same doubt
		return true
	case other.InRelay && !r.IsNote && !r.IsGeneral: // the finding of any other relay may have settled that doubt
		return false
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

func (r removal) finding() finding.Finding {
	f := finding.Finding{
		Rule: r.Rule, Category: finding.RemovedCategory, Tier: finding.Warning, Evidence: finding.Proven,
		Pos: r.at.Pos.Start(), End: r.at.Pos.End(), Package: r.at.Package, Function: r.at.Function, Callee: r.Subject,
		Message: r.Message(), Comment: r.comment,
		Flow: []finding.Step{
			{Pos: r.step().Pos.Start(), Message: "before: " + r.Before},
			{Pos: r.at.Pos.Start(), Message: "after: " + r.After, Crash: true},
		},
	}
	opener := "//"
	if filepath.Ext(f.Pos.Filename) != ".go" {
		opener = "-- "
	}
	f.Remedy = cmp.Or(r.Remedy, "restore the protection")
	next := fmt.Sprintf("%s, or accept its removal with %sdeliverylint:ignore %s REASON", f.Remedy, opener, f.Name())
	if r.IsTransition {
		f.Remedy = "if the transition is meant, accept it with the comment; otherwise restore the guard"
		next = fmt.Sprintf("accept the transition with %sdeliverylint:ignore %s REASON, or restore the guard", opener, f.Name())
	}
	f.NoFix = &finding.NoFix{Reason: "-fix does not undo a change", Next: hint.Say(next)}
	f.Group = finding.Group{Kind: finding.ByFunction, Subject: f.Package + "." + f.Function, Problem: f.Name()}
	f.Rank = finding.Rank{Likely: !r.IsNote, Reasons: []string{"the previous revision had the protection"}}
	return f
}
