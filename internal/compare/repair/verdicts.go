package repair

import (
	"cmp"
	"go/token"
	"path"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/compare/match"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// This file reads the fate of a finding from the verdicts of the sites that have taken its place.

// ByVerdicts returns what became of the finding at the old site i, as far as verdicts show it, or false if it is still reported.
func ByVerdicts(p match.Pairing, i int) (Fate, bool) {
	old := p.Old[i]
	if old.Persists() || old.Twin != nil {
		return Fate{}, false
	}
	remains := p.Work.KeepWork(old)
	var fates []Fate
	successors := p.Successors(old, remains)
	for _, now := range successors {
		fate := fateAt(now, remains || p.Work.WriterOf(old) != "")
		if old.Category == category.NoAcks && fate.Status == NotProven && isConfirmed(now) {
			fate = withEvidence(now, Repaired, "the publish waits for the broker, although its error is not returned")
		}
		switch acks, added := acksAfterFailure(p, old, now), tradedFor(p, old, now); {
		case fate.Status != Repaired:
		case len(acks) > 0:
			fate = withEvidence(acks[0], NotProven, "the mark no longer outlasts a failure, but the message may still be acknowledged when "+acks[0].Callee+" fails").
				blockedBy(acks...).toDo("have the message delivered again when " + acks[0].Callee + " fails")
		case added != nil:
			fate = withEvidence(added, NotProven, "the change adds a finding of "+added.Rule+"/"+added.Category+" to the same work").blockedBy(added)
		case now.IdleRelay != "":
			fate = withEvidence(now, NotProven, "the event is stored in the outbox, but nothing in the module starts its relay").toDo(startRelay)
		case p.Work.LoseWrites(old, now) && !movesToJob(p, old, now):
			fate = withEvidence(now, NotProven, "the code is safe, but no longer makes the same write").toDo("make each write of the old code again, in the repaired code")
		case p.IsOutnumbered(old, successors):
			fate = withEvidence(now, NotProven, "the function has fewer events than it had, so this one may be gone").toDo("store one event for each publish of the old code")
		}
		fates = append(fates, fate)
	}
	if len(fates) == 0 {
		return fateWithoutSuccessor(p, old, remains), true
	}
	fate := slices.MinFunc(fates, func(a, b Fate) int { return cmp.Or(cmp.Compare(a.Status, b.Status), weakness(a.Code)-weakness(b.Code)) })
	for _, other := range fates { // name them all at once, or else each run would uncover one more
		fate.blockers = slices.Concat(fate.blockers, other.blockers)
	}
	fate.Places = slicex.Map(successors, func(s *match.Site) token.Position { return s.Site })
	fate.KeepsCheck = old.Rule == rulename.CheckThenAct && old.Other != nil && old.Other.Verdict == verdict.Unknown
	return fate, true
}

// isConfirmed reports whether the only doubt about a publish is what its caller does with the error.
// publishunconfirmed gets to that question only if the producer waits for the broker.
func isConfirmed(publish *match.Site) bool {
	isOther := func(why verdict.Reason) bool {
		return why.Code != verdict.LoggedAfterWrite && why.Code != verdict.StoredCopy
	}
	return publish.Kind == verdict.Publish && publish.Verdict == verdict.Unknown && !slices.ContainsFunc(publish.Reasons, isOther)
}

// acksAfterFailure returns the new sites at which the message may be acknowledged although the code of now
// has failed. That matters if old lost the message by marking it, since a mark that is rolled
// back helps only a redelivery. A site that the user has accepted does not count.
func acksAfterFailure(p match.Pairing, old, now *match.Site) (acks []*match.Site) {
	if old.Category != category.MarkBeforeEffect {
		return nil
	}
	goesOn := func(why verdict.Reason) bool {
		return why.Code == verdict.ErrorIgnored || why.Code == verdict.OptionalStep
	}
	for _, ack := range p.Now {
		if ack.Rule != rulename.EarlyAck || ack.Suppressed {
			continue
		}
		followsFailure := ack.Category == category.OnFailure || ack.Category == category.GivenUp || slices.ContainsFunc(ack.Reasons, goesOn)
		if followsFailure && (slices.Contains(ack.Calls, now.Site) || slices.Contains(now.Calls, ack.Site)) {
			acks = append(acks, ack)
		}
	}
	return acks
}

// tradedFor returns a new finding that defeats the repair of old at now, or nil.
func tradedFor(p match.Pairing, old, now *match.Site) *match.Site {
	if old.Kind == verdict.Publish {
		return nil
	}
	lostMessages := func(s *match.Site) bool {
		return s.Rule == rulename.EarlyAck && s.IsFinding() && match.SameFlow(s, old)
	}
	for _, added := range p.Now {
		switch {
		case !added.IsFinding(), added.Persists(), !match.SameFlow(now, added):
		case added.Category == category.MarkBeforeEffect && old.Rule == rulename.EarlyAck: // the redelivery is skipped
			return added
		case !match.SameCode(now, added) && !match.SharesWork(now, added):
		case added.Rule == rulename.CheckThenAct && match.SameHarm(old.Rule, added.Rule): // the new check has a fault of its own
			return added
		case added.Rule == rulename.EarlyAck && !slices.ContainsFunc(p.Old, lostMessages): // as by a missing commit
			return added
		}
	}
	return nil
}

// fateWithoutSuccessor returns the fate of a finding that no new site decides. That alone does
// not show that its code is gone.
func fateWithoutSuccessor(p match.Pairing, old *match.Site, remains bool) Fate {
	writer, newWriter := p.Work.WriterOf(old), p.Work.NewWriterOf(old)
	moved := slices.IndexFunc(p.Now, func(now *match.Site) bool {
		return now.Kind == verdict.Write && match.SharesObject(old, now) && old.MayLiveOnIn(now) && (now.Other == nil || match.Absorbs(old, now))
	})
	// The call of a function that is declared as notify is no site, but the publish inside it is.
	accepted := slices.IndexFunc(p.Now, func(now *match.Site) bool {
		return now.Rule == old.Rule && slices.ContainsFunc(old.Calls, now.IsOnLine) && fateAt(now, true).Status == Suppressed
	})
	// An acknowledgement that is part of a finding is no site of its own.
	otherLosses := p.Near(old, rulename.EarlyAck, func(_, now *match.Site) bool { return now.Verdict == verdict.Unsafe })
	// A producer has no site once its option is right, but may have one for another option.
	producerDoubts := slices.DeleteFunc(slices.Clone(p.Now), func(now *match.Site) bool {
		return now.Kind != verdict.Producer || now.Rule != old.Rule || now.Home != old.Home || now.Reasons[0].Code != verdict.CategoryOff
	})
	switch {
	case old.Site.Line > 0 && accepted >= 0:
		return fateAt(p.Now[accepted], true)
	case remains && old.Kind == verdict.Ack && len(otherLosses) > 0:
		return Fate{Status: NotProven, Evidence: "it is no longer reported, but the consumer cannot be shown to be safe while " + otherLosses[0].Callee + " has a finding, even a suppressed one", Function: newWriter}.
			blockedBy(otherLosses...).toDo("fix the suppressed finding at " + otherLosses[0].Callee + " too")
	case old.Kind == verdict.Producer && len(producerDoubts) > 0:
		return stillUnconfirmed(producerDoubts[0])
	case remains && old.Other == nil && !p.HasSibling(old):
		return Fate{Status: NotProven, Evidence: "it is no longer reported, but no rule decides the new form of its code, so it needs a review: a wrong fix would get this answer too", Function: newWriter, needsReview: true}
	case old.Rule == rulename.CheckThenAct && p.KeepsWrite(old): // a repair often deletes the check or its mark
		return Fate{Status: NotProven, Evidence: "the check has changed and a write remains, but nothing shows that this fixes it"}
	case (remains || old.Kind == verdict.Publish) && old.IsUntouched(): // a sibling does the same work, or a declaration hides this call
		return Fate{Status: NotProven, Evidence: "it is no longer reported, but no rule gives a verdict on the unchanged " + old.Callee, needsReview: true}
	case old.Kind == verdict.Publish && writer != "" && !p.Work.GainWork(): // nothing is meant to replace it
		return Fate{Status: Removed, Evidence: old.Callee + " is gone, so the write has no event any more"}
	case old.Kind == verdict.Publish && writer != "":
		return Fate{Status: NotProven, Evidence: old.Callee + " is gone and the write remains, but nothing shows that its event is sent", Function: cmp.Or(newWriter, writer)}.
			toDo("store the event in the transaction of the write, in a table whose rows a relay of this module selects, sends and marks")
	case old.Kind == verdict.Write && moved >= 0:
		return withEvidence(p.Now[moved], NotProven, "the write may have moved here, but nothing shows that this fixes it")
	case newWriter != "":
		return Fate{Status: NotProven, Evidence: "the write may have moved to " + path.Base(ir.DeclaredName(newWriter)), Function: newWriter}
	case old.Kind == verdict.Publish, len(old.Footprint.Operations) == 0:
		return Fate{Status: Removed, Evidence: old.Callee + " is gone"}
	}
	gone := slices.DeleteFunc(slices.Clone(old.Footprint.Operations), func(o verdict.Operation) bool {
		return p.Work.Now.Writes(old.Home, o.Object)
	})
	if len(gone) == 0 {
		return Fate{Status: Removed, Evidence: "this write is gone, although the function still writes to its table"}
	}
	return Fate{Status: Removed, Evidence: "the code is gone (" + strings.Join(slicex.Map(gone, verdict.Operation.String), ", ") + ")"}
}

// stillUnconfirmed returns the fate of a producer that the site s of another option keeps from reporting a failure.
func stillUnconfirmed(s *match.Site) Fate {
	return withEvidence(s, NotProven, "the producer still has a fault: "+s.Reasons[0].Detail).
		toDo("remove that option, so that a publish returns the broker's answer")
}

// fateAt returns the fate of a finding by one of its successors.
func fateAt(now *match.Site, remains bool) Fate {
	switch {
	case now.ReportedAs != "":
		return withEvidence(now, NotProven, "the fault remains, and is now reported as "+now.ReportedAs).toDo("fix that finding, which settles this one too")
	case now.Suppressed:
		return withEvidence(now, Suppressed, "it is suppressed, not repaired")
	case now.Verdict == verdict.Unsafe:
		return withEvidence(now, NotProven, "the code is now reported as "+now.Rule+"/"+now.Category).blockedBy(now).toDo(remedyOf(now.Result))
	case now.Reasons[0].Code == verdict.Unreachable:
		return switchedOff
	}
	var fate Fate
	for _, why := range now.Reasons {
		if why.IfHandler != 0 { // if the function is no handler, there was nothing to repair
			why = why.IfHandler.Reason()
		}
		switch {
		case !why.IsSafe():
			return withReason(now, NotProven, why)
		case why.Code.Basis() == verdict.Annotation:
			return withReason(now, Suppressed, why)
		case fate.Status == Repaired && weakness(fate.Code) <= weakness(why.Code): // it has its evidence
		case why.Code == verdict.NotRedelivered:
			fate = withEvidence(now, NotProven, "the consumer no longer redelivers, so a failure loses the message instead").
				toDo("acknowledge after the work as before, and skip duplicates instead")
		case !match.IsVacuous(why):
			fate = withReason(now, Repaired, why)
		case remains:
			fate = withEvidence(now, NotProven, "the write remains, but the rule no longer relates it to "+now.Callee)
		default:
			fate = withReason(now, Removed, why)
		}
	}
	return fate
}

// weakness orders the evidence for a repair. A protection says more than a harmless write beside it.
func weakness(code verdict.Code) int {
	protections := []verdict.Code{verdict.AtomicCheck, verdict.Claimed, verdict.UniqueKey, verdict.ConditionalWrite}
	if i := slices.Index(protections, code); i >= 0 {
		return i
	}
	return len(protections)
}

// withEvidence returns a fate whose evidence is at s.
func withEvidence(s *match.Site, status Status, evidence string) Fate {
	return Fate{Status: status, Evidence: evidence, Pos: s.Site, Function: s.Home}
}

// withReason returns a fate whose evidence is one of the reasons of s.
func withReason(s *match.Site, status Status, why verdict.Reason) Fate {
	if status == NotProven && why.Detail == "" {
		why.Detail = s.Callee
	}
	return Fate{
		Status: status, Evidence: why.String() + " [" + why.ID() + "]", Pos: s.Site, Code: why.Code, Function: s.Home,
		doubtful: why.Pos, needsReview: why.NeedsReview, remedy: remedyFor(s.Rule, why),
	}
}

// movesToJob reports whether the handler at now leaves the work that old could lose to a job: it
// writes a table that a worker writes too, and that worker calls a safe handler which does the work.
func movesToJob(p match.Pairing, old, now *match.Site) bool {
	sharesQueue := func(worker string) bool {
		return slices.ContainsFunc(p.Work.Now[now.Home], func(w verdict.Operation) bool {
			return p.Work.Now.Writes(worker, w.Object) && !p.Work.Old.Writes(now.Home, w.Object)
		})
	}
	return old.Kind == verdict.Ack && slices.ContainsFunc(p.Now, func(job *match.Site) bool {
		if job.Kind != verdict.Ack || fateAt(job, true).Status != Repaired {
			return false
		}
		return p.Work.Now.WritesFrom([]string{job.Home}, old) && slices.ContainsFunc(job.Footprint.Callers, sharesQueue)
	})
}
