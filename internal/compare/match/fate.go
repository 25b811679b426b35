package match

import (
	"cmp"
	"go/token"
	"path"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// A Status says why a finding is no longer reported. The lowest needs most attention.
type Status uint8

const (
	NotProven  Status = iota // the operation remains, and is not known to be safe
	Suppressed               // a comment, setting or answer hides it
	Repaired                 // the code shows that the operation is safe
	Removed                  // the operation is gone
)

func (s Status) String() string {
	return [...]string{"not-proven", "suppressed", "repaired", "removed"}[s]
}

// A Fate is what became of a finding.
type Fate struct {
	Status Status
	// Evidence is the reason for the status, and Pos its place in the new revision, if any.
	Evidence string
	Pos      token.Position
	// Code is that of the reason which Evidence quotes, if it quotes one.
	Code verdict.Code
	// Function is the one that has the code now, if that is known, and Places are all the sites that decide.
	Function string
	Places   []token.Position
	// KeepsCheck reports whether a duplicate check remains undecided, so that only its writes decide.
	KeepsCheck bool
}

// SwitchedOff is the fate of a finding in code that has become dead.
var SwitchedOff = Fate{Status: Removed, Evidence: "no program runs the code any more", Code: verdict.Unreachable}

// Fate returns what became of the finding at the old site i, or false if it is still reported.
func (p Pairing) Fate(i int) (Fate, bool) {
	old := p.old[i]
	if old.persists() || old.twin != nil {
		return Fate{}, false
	}
	remains := p.inv.keepWork(old)
	var fates []Fate
	successors := p.successors(old, remains)
	for _, now := range successors {
		fate := fateAt(now, remains || p.inv.writerOf(old) != "")
		if old.Category == category.NoAcks && fate.Status == NotProven && isConfirmed(now) {
			fate = now.fate(Repaired, "the publish waits for the broker, although its error is not returned")
		}
		switch ack, added := p.ackAfterFailure(old, now), p.tradedFor(old, now); {
		case fate.Status != Repaired:
		case ack != nil:
			fate = ack.fate(NotProven, "the mark no longer outlasts a failure, but the message may still be acknowledged when "+ack.Callee+" fails")
		case added != nil:
			fate = added.fate(NotProven, "the change adds a finding of "+added.Rule+"/"+added.Category+" to the same work")
		case now.IdleRelay != "":
			fate = now.fate(NotProven, "the event is stored in the outbox, but nothing in the module starts its relay")
		case p.inv.loseWrites(old, now) && !p.movesToJob(old, now):
			fate = now.fate(NotProven, "the code is safe, but no longer makes the same write")
		case p.isOutnumbered(old, successors):
			fate = now.fate(NotProven, "the function has fewer events than it had, so this one may be gone")
		}
		fates = append(fates, fate)
	}
	if len(fates) == 0 {
		return p.fateWithoutSuccessor(old, remains), true
	}
	fate := slices.MinFunc(fates, func(a, b Fate) int { return cmp.Or(cmp.Compare(a.Status, b.Status), weakness(a.Code)-weakness(b.Code)) })
	fate.Places = slicex.Map(successors, func(s *site) token.Position { return s.Site })
	fate.KeepsCheck = old.Rule == rulename.CheckThenAct && old.other != nil && old.other.Verdict == verdict.Unknown
	return fate, true
}

// isConfirmed reports whether the only doubt about a publish is what its caller does with the error.
// publishunconfirmed gets to that question only if the producer waits for the broker.
func isConfirmed(publish *site) bool {
	isOther := func(why verdict.Reason) bool {
		return why.Code != verdict.LoggedAfterWrite && why.Code != verdict.StoredCopy
	}
	return publish.Kind == verdict.Publish && publish.Verdict == verdict.Unknown && !slices.ContainsFunc(publish.Reasons, isOther)
}

// ackAfterFailure returns a new site at which the message may be acknowledged although the code of now
// has failed, or nil. That matters if old lost the message by marking it, since a mark that is rolled
// back helps only a redelivery. A site that the user has accepted does not count.
func (p Pairing) ackAfterFailure(old, now *site) *site {
	if old.Category != category.MarkBeforeEffect {
		return nil
	}
	goesOn := func(why verdict.Reason) bool {
		return why.Code == verdict.ErrorIgnored || why.Code == verdict.OptionalStep
	}
	for _, ack := range p.now {
		if ack.Rule != rulename.EarlyAck || ack.Suppressed {
			continue
		}
		followsFailure := ack.Category == category.OnFailure || ack.Category == category.GivenUp || slices.ContainsFunc(ack.Reasons, goesOn)
		if followsFailure && (slices.Contains(ack.Calls, now.Site) || slices.Contains(now.Calls, ack.Site)) {
			return ack
		}
	}
	return nil
}

// tradedFor returns a new finding that defeats the repair of old at now, or nil.
func (p Pairing) tradedFor(old, now *site) *site {
	if old.Kind == verdict.Publish {
		return nil
	}
	lostMessages := func(s *site) bool { return s.Rule == rulename.EarlyAck && s.isFinding() && sameFlow(s, old) }
	for _, added := range p.now {
		switch {
		case !added.isFinding(), added.persists(), !sameFlow(now, added):
		case added.Category == category.MarkBeforeEffect && old.Rule == rulename.EarlyAck: // the redelivery is skipped
			return added
		case !sameCode(now, added) && !intersect(now.Footprint.Work, added.Footprint.Work):
		case added.Rule == rulename.CheckThenAct && SameHarm(old.Rule, added.Rule): // the new check has a fault of its own
			return added
		case added.Rule == rulename.EarlyAck && !slices.ContainsFunc(p.old, lostMessages): // as by a missing commit
			return added
		}
	}
	return nil
}

// fateWithoutSuccessor returns the fate of a finding that no new site decides. That alone does
// not show that its code is gone.
func (p Pairing) fateWithoutSuccessor(old *site, remains bool) Fate {
	writer, newWriter := p.inv.writerOf(old), p.inv.newWriterOf(old)
	moved := slices.IndexFunc(p.now, func(now *site) bool {
		return now.Kind == verdict.Write && sharesObject(old, now) && old.mayLiveOnIn(now) && (now.other == nil || absorbs(old, now))
	})
	// The call of a function that is declared as notify is no site, but the publish inside it is.
	accepted := slices.IndexFunc(p.now, func(now *site) bool {
		return now.Rule == old.Rule && slices.ContainsFunc(old.Calls, now.isOnLine) && fateAt(now, true).Status == Suppressed
	})
	// An acknowledgement that is part of a finding is no site of its own.
	otherLosses := p.near(old, rulename.EarlyAck, func(_, now *site) bool { return now.Verdict == verdict.Unsafe })
	switch {
	case old.Site.Line > 0 && accepted >= 0:
		return fateAt(p.now[accepted], true)
	case remains && old.Kind == verdict.Ack && len(otherLosses) > 0:
		return Fate{Status: NotProven, Evidence: "it is no longer reported, but the consumer cannot be shown to be safe while " + otherLosses[0].Callee + " has a finding, even an accepted one", Function: newWriter}
	case remains && old.other == nil && !p.hasSibling(old):
		return Fate{Status: NotProven, Evidence: "the finding is gone and its work remains, but no rule shows that work to be safe", Function: newWriter}
	case old.Rule == rulename.CheckThenAct && p.keepsWrite(old): // a repair often deletes the check or its mark
		return Fate{Status: NotProven, Evidence: "the check has changed and a write remains, but nothing shows that this repairs it"}
	case (remains || old.Kind == verdict.Publish) && old.isUntouched(): // a sibling does the same work, or a declaration hides this call
		return Fate{Status: NotProven, Evidence: old.Callee + " remains, but is no longer checked"}
	case old.Kind == verdict.Publish && writer != "" && !p.inv.gainWork(): // nothing is meant to replace it
		return Fate{Status: Removed, Evidence: old.Callee + " is gone, so the write has no event any more"}
	case old.Kind == verdict.Publish && writer != "":
		return Fate{Status: NotProven, Evidence: old.Callee + " is gone and the write remains, but nothing shows that its event is sent", Function: cmp.Or(newWriter, writer)}
	case old.Kind == verdict.Write && moved >= 0:
		return p.now[moved].fate(NotProven, "the write may have moved here, but nothing shows that this repairs it")
	case newWriter != "":
		return Fate{Status: NotProven, Evidence: "the write may have moved to " + path.Base(ir.DeclaredName(newWriter)), Function: newWriter}
	case old.Kind == verdict.Publish, len(old.Footprint.Operations) == 0:
		return Fate{Status: Removed, Evidence: old.Callee + " is gone"}
	}
	gone := slices.DeleteFunc(slices.Clone(old.Footprint.Operations), func(o verdict.Operation) bool {
		return p.inv.Now.writes(old.function, o.Object)
	})
	if len(gone) == 0 {
		return Fate{Status: Removed, Evidence: "this write is gone, although the function still writes to its table"}
	}
	return Fate{Status: Removed, Evidence: "the code is gone (" + strings.Join(slicex.Map(gone, verdict.Operation.String), ", ") + ")"}
}

// keepsWrite reports whether the function of a duplicate check still makes one of its writes.
func (p Pairing) keepsWrite(check *site) bool {
	if !slices.ContainsFunc(check.objects, func(table string) bool { return p.inv.Now.writes(check.function, table) }) {
		return false
	}
	// Only the writes of a handler are sites, and show their columns.
	writes := p.near(check, rulename.MissingInbox, sharesObject)
	return len(writes) == 0 || slices.ContainsFunc(writes, check.mayLiveOnIn)
}

// near returns the new sites of a rule that are in the flow of old and satisfy keep.
func (p Pairing) near(old *site, rule string, keep test) []*site {
	var list []*site
	for _, now := range p.now {
		if now.Rule != rule {
			continue
		}
		renamed := bothUnnamed(old, now) && p.inv.Now.writesFrom(now.Footprint.Entries, old)
		if (sameFlow(old, now) || renamed) && keep(old, now) {
			list = append(list, now)
		}
	}
	return list
}

// isChanged reports whether the change has added now to the flow of old, or altered its verdict.
func isChanged(old, now *site) bool {
	return !now.persists() || !sameFlow(old, now.other) || absorbs(old, now)
}

// absorbs reports whether now, which has a counterpart, has gained an effect or a caller that may stand for
// the write at old. That happens if two writes move into one method, or one is replaced by an existing method.
func absorbs(old, now *site) bool {
	if now.Kind != verdict.Write || !sharesObject(old, now) {
		return false
	}
	gainsCaller := !old.isUntouched() && len(now.Calls) > len(now.other.Calls)
	return gainsCaller || !sameEffects(now.other, now)
}

// successors returns the sites that now decide what the finding at old was about.
// remains reports whether its work is still done.
func (p Pairing) successors(old *site, remains bool) []*site {
	if writes := p.writesInsteadOfCheck(old); len(writes) > 0 {
		return writes
	}
	if now := old.other; now != nil && p.continues(old, now) && !p.belongsToOther(old, now) {
		return append(p.partsOf(old), now)
	}
	if publishes := p.publishesThrough(old); len(publishes) > 0 {
		return publishes
	}
	// A repair may replace the call, as an outbox write replaces a publish.
	replacements := p.near(old, old.Rule, func(old, now *site) bool {
		return isChanged(old, now) && p.continues(old, now) && !p.belongsToOther(old, now)
	})
	if len(replacements) > 0 || !remains {
		return replacements
	}
	return p.near(old, old.Rule, func(old, now *site) bool { return takesOver(old, now) && p.continuesCode(old, now) })
}

// partsOf returns the new sites that may share the work of old with its counterpart: the other
// branch of a write that was split, or the replacement of a function that was left unused.
func (p Pairing) partsOf(old *site) []*site {
	isUnused := len(old.other.Reasons) > 0 && old.other.Reasons[0].Code == verdict.Unreachable
	return p.near(old, old.Rule, func(old, now *site) bool {
		if isUnused {
			return now.other == nil && mayIntersect(old.topics(), now.topics())
		}
		isRewritten := now.other == nil || !sameCall(old, old.other) && !sameCall(now.other, now)
		isBranch := old.Rule == rulename.AssignState && sharesObject(old, now) && old.mayLiveOnIn(now)
		return isRewritten && isBranch && now.Verdict == verdict.Unknown
	})
}

// publishesThrough returns the publishes that a producer's faulty setting had affected. A correct
// setting is no site, so they show the repair. Those that keep a doubt of their own count only if all do.
func (p Pairing) publishesThrough(old *site) []*site {
	if old.Kind == verdict.Publish {
		return nil
	}
	var changed, unchanged []*site
	for _, now := range p.now {
		isAffected := now.Rule == old.Rule && now.Kind == verdict.Publish && (slices.ContainsFunc(old.Calls, now.isOnLine) || rewritesPublish(old, now))
		switch {
		case !isAffected:
		case !now.persists():
			changed = append(changed, now)
		case now.Verdict != verdict.Safe:
			unchanged = append(unchanged, now)
		}
	}
	if len(changed) == 0 {
		return unchanged
	}
	return changed
}

// rewritesPublish reports whether now is a publish through the producer at old, on a line that the change has edited.
// It still passes one of the old calls, or else has the same topic.
func rewritesPublish(old, now *site) bool {
	isEdited := func(call token.Position) bool { return call.Line == 0 }
	if old.Rule != rulename.PublishUnconfirmed || now.other != nil || !slices.ContainsFunc(old.Calls, isEdited) {
		return false
	}
	isOldCall := func(is token.Position) bool {
		return slices.ContainsFunc(old.Calls, func(was token.Position) bool { return was.Filename == is.Filename && was.Line == is.Line })
	}
	return slices.ContainsFunc(now.Calls, isOldCall) || sharesObject(old, now)
}

// writesInsteadOfCheck returns the writes that the faulty duplicate check at old was to protect,
// if the change has given them another protection.
func (p Pairing) writesInsteadOfCheck(old *site) []*site {
	if old.Rule != rulename.CheckThenAct {
		return nil
	}
	writes := p.near(old, rulename.MissingInbox, sharesObject)
	isAltered := func(w *site) bool { return !w.persists() || !sameEffects(w.other, w) }
	switch {
	case leavesWritesInDoubt(old, writes):
		return writes
	case !slices.ContainsFunc(writes, old.mayLiveOnIn): // the work is gone
		return nil
	case !slices.ContainsFunc(writes, isAltered): // what was true of them before proves no repair
		return nil
	case old.other == nil:
		return append(p.near(old, old.Rule, isChanged), writes...)
	case old.Category == category.MarkBeforeEffect && (!OnlyWrites(old.Result) || len(withObjects(old.Footprint.Work)) < 2): // no transaction shows its repair
		return nil
	case old.other.Verdict == verdict.Unknown && !slices.ContainsFunc(writes, needsCheck):
		return writes
	}
	return nil
}

// leavesWritesInDoubt reports whether the faulty check at old is gone, and one of its writes is not
// known to be safe. Another check of the handler may be flawless without covering that write.
func leavesWritesInDoubt(old *site, writes []*site) bool {
	isGone := old.other == nil || !sameCall(old, old.other)
	return isGone && old.Category != category.MarkBeforeEffect &&
		slices.ContainsFunc(writes, func(w *site) bool { return w.Verdict != verdict.Safe })
}

// continues reports whether now has the effect of old, in the code that old has become.
func (p Pairing) continues(old, now *site) bool {
	switch {
	case old.Rule == rulename.MissingInbox, old.Rule == rulename.AssignState:
		return old.mayLiveOnIn(now)
	case old.Kind == verdict.Publish:
		return mayIntersect(old.topics(), now.topics()) && p.continuesCode(old, now)
	}
	return true
}

// mayLiveOnIn reports whether a write of the new revision may store what s did.
func (s *site) mayLiveOnIn(write *site) bool {
	if is := write.Footprint.Operations; len(is) == 1 && is[0].Verb == "delete" {
		return slices.Contains(s.Footprint.Operations, is[0])
	}
	isInsert := func(o verdict.Operation) bool { return o.Verb == "insert" && s.hasObject(o.Object) } // it lists no columns
	hasUnknown := len(s.Footprint.Columns) == 0 || len(write.Footprint.Columns) == 0
	keepsInsert := slices.ContainsFunc(s.Footprint.Operations, isInsert) && slices.ContainsFunc(write.Footprint.Operations, isInsert)
	return mayShareObject(s, write) && (hasUnknown || keepsInsert || sharesColumn(s, write))
}

// continuesCode reports whether the function of now may have taken over from that of old.
// A shared entry point alone does not show that, since it may dispatch to unrelated features.
func (p Pairing) continuesCode(old, now *site) bool {
	switch {
	case sameCode(old, now), old.Kind != verdict.Publish: // the other sites belong to a handler
		return true
	case old.orphaned: // it was renamed
		return now.orphaned && (sharesObject(old, now) || p.inv.Now.writesFrom([]string{now.function}, old))
	}
	return len(now.Footprint.Work) > 0 && p.inv.Now.does(old.function, now.Footprint.Work) // it moved further down
}

// belongsToOther reports whether now has replaced another site than old.
func (p Pairing) belongsToOther(old, now *site) bool {
	switch {
	case now.names(old), now.other == old && (old.Kind != verdict.Publish || sameCall(old, now)):
		return false
	case now.other != nil && now.other != old && !now.persists() && sameCall(now.other, now):
		return true
	}
	return slices.ContainsFunc(p.old, func(rival *site) bool {
		isGone := rival != old && rival.Rule == old.Rule && rival.isFinding() && !rival.persists()
		return isGone && sameCode(rival, now) && (now.names(rival) || !sameCode(old, now))
	})
}

// isOutnumbered reports whether the function of old has lost more publishes than it has
// replacements, and nothing shows that old is among the replaced ones.
func (p Pairing) isOutnumbered(old *site, successors []*site) bool {
	isOwn := func(now *site) bool { return now.names(old) || sameCall(old, now) }
	if old.Kind != verdict.Publish || len(old.topics()) == 0 || slices.ContainsFunc(successors, isOwn) {
		return false
	}
	lost := map[string]bool{}
	for _, s := range p.old {
		if s.function == old.function && s.Rule == old.Rule && s.isFinding() && !s.persists() {
			lost[strings.Join(s.topics(), " ")] = true
		}
	}
	added := p.near(old, old.Rule, func(old, now *site) bool { return isChanged(old, now) && p.continuesCode(old, now) })
	return len(lost) > len(added)
}

// topics returns the known topics to which s publishes.
func (s *site) topics() (list []string) {
	for _, o := range withObjects(s.Footprint.Operations) {
		if o.Verb == "publish" {
			list = append(list, o.Object)
		}
	}
	return list
}

// names reports whether s is given a topic of old as a constant.
func (s *site) names(old *site) bool { return intersect(s.Footprint.Constants, old.topics()) }

// mayIntersect reports whether the lists have a common element, or one of them is unknown.
func mayIntersect(a, b []string) bool { return len(a) == 0 || len(b) == 0 || intersect(a, b) }

// takesOver reports whether an unchanged site now covers the write at which old was reported.
func takesOver(old, now *site) bool {
	switch {
	case old.Kind != now.Kind, now.Verdict == verdict.Unsafe:
		return false
	case old.Kind == verdict.Publish: // the write has joined the transaction of its event
		return intersect(old.Footprint.Operations, now.Footprint.Operations)
	}
	return old.Kind == verdict.Ack // its failure no longer leads to an ack
}

// needsCheck reports whether a write may be repeated unless a test of stored data prevents it.
func needsCheck(write *site) bool {
	selfContained := []verdict.Code{verdict.Idempotent, verdict.UniqueKey, verdict.ConditionalWrite, verdict.Claimed}
	return slices.ContainsFunc(write.Reasons, func(why verdict.Reason) bool { return !slices.Contains(selfContained, why.Code) })
}

// hasSibling reports whether another site of the flow accounts for the work that remains, as
// after the deletion of one of two publishes.
func (p Pairing) hasSibling(old *site) bool {
	if old.Kind == verdict.Ack { // a write has such a site only while its failure is mishandled
		return false
	}
	return len(p.near(old, old.Rule, func(old, now *site) bool { return intersect(old.Footprint.Work, now.Footprint.Work) })) > 0
}

// fateAt returns the fate of a finding by one of its successors.
func fateAt(now *site, remains bool) Fate {
	switch {
	case now.Suppressed:
		return now.fate(Suppressed, "it is accepted, not repaired")
	case now.Verdict == verdict.Unsafe:
		return now.fate(NotProven, "the code is now reported as "+now.Rule+"/"+now.Category)
	case now.Reasons[0].Code == verdict.Unreachable:
		return SwitchedOff
	}
	var fate Fate
	for _, why := range now.Reasons {
		if why.IfHandler != 0 { // if the function is no handler, there was nothing to repair
			why = why.IfHandler.Reason()
		}
		switch {
		case !why.IsSafe():
			return now.fateFor(NotProven, why)
		case why.Code.Basis() == verdict.Annotation:
			return now.fateFor(Suppressed, why)
		case fate.Status == Repaired && weakness(fate.Code) <= weakness(why.Code): // it has its evidence
		case why.Code == verdict.NotRedelivered:
			fate = now.fate(NotProven, "the consumer no longer redelivers, so a failure loses the message instead")
		case !isVacuous(why):
			fate = now.fateFor(Repaired, why)
		case remains:
			fate = now.fate(NotProven, "the write remains, but the rule no longer relates it to "+now.Callee)
		default:
			fate = now.fateFor(Removed, why)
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

// isVacuous reports whether a site is safe only because there is nothing to protect.
func isVacuous(why verdict.Reason) bool {
	return why.Code == verdict.NoPriorWrite || why.Code == verdict.NoEffects
}

// fate returns a fate whose evidence is at s.
func (s *site) fate(status Status, evidence string) Fate {
	return Fate{Status: status, Evidence: evidence, Pos: s.Site, Function: s.function}
}

// fateFor returns a fate whose evidence is one of the reasons of s.
func (s *site) fateFor(status Status, why verdict.Reason) Fate {
	return Fate{Status: status, Evidence: why.String() + " [" + why.ID() + "]", Pos: s.Site, Code: why.Code, Function: s.function}
}
