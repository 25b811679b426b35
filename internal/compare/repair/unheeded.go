package repair

import (
	"go/token"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/compare/match"
	"github.com/deliverylint/deliverylint/internal/compare/protection"
	"github.com/deliverylint/deliverylint/internal/know/directive"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// This file decides which work a repair must skip when its conditional write refuses a message.
// Only the user knows whether a late message belongs in a history, so a comment can accept such a step.

// unheededGuard doubts the conditional write at pos for work that its refusal does not stop.
func (r *repair) unheededGuard(pos token.Position) doubt {
	for _, work := range r.workToSkip(pos) {
		if slices.ContainsFunc(work.OwnPath, r.hasComment) {
			continue
		}
		comment := "//" + directive.Prefix + "ignore " + r.old.Rule + "/" + finding.RemovedCategory + " REASON"
		return doubt{
			At:  work.OwnPath[0].Pos.Start(),
			Why: work.Description + "; if that is intended, put `" + comment + "` above this call; otherwise " + howToSkip(work),
		}
	}
	return doubt{}
}

// acceptedWork returns a clause for each step that unheededGuard would doubt without its comment.
func (r *repair) acceptedWork() (clauses []string) {
	if !isAboutGuard(r.old) {
		return nil
	}
	for _, pos := range r.Places {
		for _, work := range r.workToSkip(pos) {
			if slices.ContainsFunc(work.OwnPath, r.hasComment) {
				clauses = slicex.AppendNew(clauses, "a comment suppresses the finding that "+work.Description)
			}
		}
	}
	return clauses
}

// workToSkip returns the work that a refusal of the conditional write at pos should stop, but does not.
func (r *repair) workToSkip(pos token.Position) (list []protection.Unheeded) {
	// Behind an inbox, a condition such as seats >= $2 is a rule of the business, and no duplicate check.
	if isAboutDuplicates(r.old) && r.Code != verdict.ConditionalWrite && protection.FollowsClaim(r.flows, pos) {
		return nil
	}
	for _, work := range r.Flows.UnheededWork(pos) {
		if r.mustSkip(work) {
			list = append(list, work)
		}
	}
	return list
}

// howToSkip says how a refused message can skip work. A mere test of the row count would lose that work
// after a crash, since the write then refuses the redelivery too.
func howToSkip(work protection.Unheeded) string {
	switch {
	case work.Relation == protection.OnlyOnRefusal:
		return "correct the test, or skip this call for a duplicate, which is refused too"
	case work.IsWrite:
		return "commit it with that write, and only if a row has changed"
	case work.IsExternal:
		return "leave it to a job that commits with that write, and only if a row has changed"
	}
	return "store it in an outbox with that write, and only if a row has changed"
}

// mustSkip reports whether it is a flaw of r that a refused message causes work.
func (r *repair) mustSkip(work protection.Unheeded) bool {
	old := r.old
	switch {
	case old.Rule == rulename.AssignState: // a late message must not be treated as if it had been applied
		return r.Code == verdict.ConditionalWrite
	case work.IsWrite: // each write has its own verdict about duplicates
		return isAboutDuplicates(old) && slices.ContainsFunc(work.Path, r.repeatsAt)
	case old.Rule == rulename.MissingInbox: // a duplicate may repeat its answer or finish the work, but make no other publish or external call
		return work.Relation != protection.Answer && work.Relation != protection.Unfinished
	default: // the old check kept a duplicate from such work, so the repair must too
		return old.Category == category.CheckOutsideTx && !match.OnlyWrites(old)
	}
}

// repeatsAt reports whether a call is reported because a redelivery repeats it.
func (r *repair) repeatsAt(c protection.Call) bool {
	return slices.ContainsFunc(r.Now.Findings, func(f finding.Finding) bool {
		return f.Rule == rulename.MissingInbox && c.IsOnLine(f.Pos)
	})
}
