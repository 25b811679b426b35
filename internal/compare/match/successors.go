package match

import (
	"go/token"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// KeepsWrite reports whether the function of a duplicate check still makes one of its writes.
func (p Pairing) KeepsWrite(check *Site) bool {
	if !slices.ContainsFunc(check.objects, func(table string) bool { return p.Work.Now.Writes(check.Home, table) }) {
		return false
	}
	// Only the writes of a handler are sites, and show their columns.
	writes := p.Near(check, rulename.MissingInbox, SharesObject)
	return len(writes) == 0 || slices.ContainsFunc(writes, check.MayLiveOnIn)
}

// Near returns the new sites of a rule that are in the flow of old and satisfy keep.
func (p Pairing) Near(old *Site, rule string, keep test) []*Site {
	var list []*Site
	for _, now := range p.Now {
		if now.Rule != rule {
			continue
		}
		renamed := bothUnnamed(old, now) && p.Work.Now.WritesFrom(now.Footprint.Entries, old)
		if (SameFlow(old, now) || renamed) && keep(old, now) {
			list = append(list, now)
		}
	}
	return list
}

// isChanged reports whether the change has added now to the flow of old, or altered its verdict.
func isChanged(old, now *Site) bool {
	return !now.Persists() || !SameFlow(old, now.Other) || Absorbs(old, now)
}

// Absorbs reports whether now, which has a counterpart, has gained an effect or a caller that may stand for
// the write at old. That happens if two writes move into one method, or one is replaced by an existing method.
func Absorbs(old, now *Site) bool {
	if now.Kind != verdict.Write || !SharesObject(old, now) {
		return false
	}
	gainsCaller := !old.IsUntouched() && len(now.Calls) > len(now.Other.Calls)
	return gainsCaller || !sameEffects(now.Other, now)
}

// Successors returns the sites that now decide what the finding at old was about.
// remains reports whether its work is still done.
func (p Pairing) Successors(old *Site, remains bool) []*Site {
	if sends := p.sendsAbove(old); len(sends) > 0 {
		return sends
	}
	if writes := p.writesInsteadOfCheck(old); len(writes) > 0 {
		return writes
	}
	if now := old.Other; now != nil && p.continues(old, now) && !p.belongsToOther(old, now) {
		return append(p.partsOf(old), now)
	}
	if publishes := p.publishesThrough(old); len(publishes) > 0 {
		return publishes
	}
	// A repair may replace the call, as an outbox write replaces a publish.
	replacements := p.Near(old, old.Rule, func(old, now *Site) bool {
		return isChanged(old, now) && p.continues(old, now) && !p.belongsToOther(old, now)
	})
	if len(replacements) > 0 || !remains {
		return withTopicOf(old, replacements)
	}
	return p.Near(old, old.Rule, func(old, now *Site) bool { return takesOver(old, now) && p.continuesCode(old, now) })
}

// sendsAbove returns the calls of a generated relay that have led to a finding in its publisher.
// A correct publisher is no site, so they show the repair.
func (p Pairing) sendsAbove(old *Site) (sends []*Site) {
	if !old.InPublisher {
		return nil
	}
	for _, send := range p.Old {
		if send.Rule == old.Rule && !send.InPublisher && send.Other != nil && slices.Contains(old.Calls, send.Site) {
			sends = append(sends, send.Other)
		}
	}
	return sends
}

// withTopicOf returns those replacements of a publish that have its topic, or all if none has.
// One function may register many handlers as closures, and each has a finding of its own.
func withTopicOf(old *Site, replacements []*Site) []*Site {
	isOther := func(now *Site) bool {
		return !now.names(old) && !slices.ContainsFunc(old.topics(), func(topic string) bool {
			_, routingKey, _ := strings.Cut(topic, "/") // the relay may supply the exchange
			return routingKey != "" && slices.Contains(now.Footprint.Constants, routingKey)
		})
	}
	if own := slices.DeleteFunc(slices.Clone(replacements), isOther); len(own) > 0 && old.Kind == verdict.Publish {
		return own
	}
	return replacements
}

// partsOf returns the new sites that may share the work of old with its counterpart: the other
// branch of a write that was split, or the replacement of a function that was left unused.
func (p Pairing) partsOf(old *Site) []*Site {
	isUnused := len(old.Other.Reasons) > 0 && old.Other.Reasons[0].Code == verdict.Unreachable
	return p.Near(old, old.Rule, func(old, now *Site) bool {
		if isUnused {
			return now.Other == nil && mayIntersect(old.topics(), now.topics())
		}
		isRewritten := now.Other == nil || !sameCall(old, old.Other) && !sameCall(now.Other, now)
		isBranch := old.Rule == rulename.AssignState && SharesObject(old, now) && old.MayLiveOnIn(now)
		return isRewritten && isBranch && now.Verdict == verdict.Unknown
	})
}

// publishesThrough returns the publishes that a producer's faulty setting had affected. A correct
// setting is no site, so they show the repair. Those that keep a doubt of their own count only if all do.
func (p Pairing) publishesThrough(old *Site) []*Site {
	if old.Kind == verdict.Publish {
		return nil
	}
	var changed, unchanged []*Site
	for _, now := range p.Now {
		isAffected := now.Rule == old.Rule && now.Kind == verdict.Publish && (slices.ContainsFunc(old.Calls, now.IsOnLine) || rewritesPublish(old, now))
		switch {
		case !isAffected:
		case !now.Persists():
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
func rewritesPublish(old, now *Site) bool {
	isEdited := func(call token.Position) bool { return call.Line == 0 }
	if old.Rule != rulename.PublishUnconfirmed || now.Other != nil || !slices.ContainsFunc(old.Calls, isEdited) {
		return false
	}
	isOldCall := func(is token.Position) bool {
		return slices.ContainsFunc(old.Calls, func(was token.Position) bool { return was.Filename == is.Filename && was.Line == is.Line })
	}
	return slices.ContainsFunc(now.Calls, isOldCall) || SharesObject(old, now)
}

// writesInsteadOfCheck returns the writes that the faulty duplicate check at old was to protect,
// if the change has given them another protection.
func (p Pairing) writesInsteadOfCheck(old *Site) []*Site {
	if old.Rule != rulename.CheckThenAct {
		return nil
	}
	writes := p.Near(old, rulename.MissingInbox, SharesObject)
	isAltered := func(w *Site) bool { return !w.Persists() || !sameEffects(w.Other, w) }
	switch {
	case leavesWritesInDoubt(old, writes):
		return writes
	case !slices.ContainsFunc(writes, old.MayLiveOnIn): // the work is gone
		return nil
	case !slices.ContainsFunc(writes, isAltered): // what was true of them before proves no repair
		return nil
	case old.Other == nil:
		return append(p.Near(old, old.Rule, isChanged), writes...)
	case old.Category == category.MarkBeforeEffect && (!OnlyWrites(old.Result) || len(withObjects(old.Footprint.Work)) < 2): // no transaction shows its repair
		return nil
	case old.Other.Verdict == verdict.Unknown && !slices.ContainsFunc(writes, needsCheck):
		return writes
	}
	return nil
}

// leavesWritesInDoubt reports whether the faulty check at old is gone, and one of its writes is not
// known to be safe. Another check of the handler may be flawless without covering that write.
func leavesWritesInDoubt(old *Site, writes []*Site) bool {
	isGone := old.Other == nil || !sameCall(old, old.Other)
	return isGone && old.Category != category.MarkBeforeEffect &&
		slices.ContainsFunc(writes, func(w *Site) bool { return w.Verdict != verdict.Safe })
}

// continues reports whether now has the effect of old, in the code that old has become.
func (p Pairing) continues(old, now *Site) bool {
	switch {
	case old.Rule == rulename.MissingInbox, old.Rule == rulename.AssignState:
		return old.MayLiveOnIn(now)
	case old.Kind == verdict.Publish && now.isRelaySend() && now.Home != old.Home: // it sends the events of all findings
		return false
	case old.Kind == verdict.Publish:
		return mayIntersect(old.topics(), now.topics()) && p.continuesCode(old, now)
	}
	return true
}

// isRelaySend reports whether s is the publish of a relay.
func (s *Site) isRelaySend() bool {
	isRelay := func(why verdict.Reason) bool { return why.Code == verdict.Relay || why.Code.DoubtsRelay() }
	return s.Rule == rulename.PublishOutsideTx && !OnlyWrites(s.Result) && slices.ContainsFunc(s.Reasons, isRelay)
}

// RunsBelow reports whether s is in the named function, or in code that runs for its messages.
func (s *Site) RunsBelow(function string) bool {
	isFunction := func(name string) bool { return ir.DeclaredName(name) == function }
	return s.Home == function || slices.ContainsFunc(s.Footprint.Entries, isFunction) || slices.Contains(s.Footprint.Callers, function)
}

// MayLiveOnIn reports whether a write of the new revision may store what s did.
func (s *Site) MayLiveOnIn(write *Site) bool {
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
func (p Pairing) continuesCode(old, now *Site) bool {
	switch {
	case SameCode(old, now), old.Kind != verdict.Publish: // the other sites belong to a handler
		return true
	case old.orphaned: // it was renamed
		return now.orphaned && (SharesObject(old, now) || p.Work.Now.WritesFrom([]string{now.Home}, old))
	}
	return len(now.Footprint.Work) > 0 && p.Work.Now.does(old.Home, now.Footprint.Work) // it moved further down
}

// belongsToOther reports whether now has replaced another site than old.
func (p Pairing) belongsToOther(old, now *Site) bool {
	switch {
	case now.names(old), now.Other == old && (old.Kind != verdict.Publish || sameCall(old, now)):
		return false
	case now.Other != nil && Absorbs(old, now) && !SharesObject(old, now.Other): // the call has gained the write of old
		return false
	case now.Other != nil && now.Other != old && !now.Persists() && sameCall(now.Other, now):
		return true
	}
	return slices.ContainsFunc(p.Old, func(rival *Site) bool {
		isGone := rival != old && rival.Rule == old.Rule && rival.IsFinding() && !rival.Persists()
		return isGone && SameCode(rival, now) && (now.names(rival) || !SameCode(old, now))
	})
}

// IsOutnumbered reports whether the function of old has lost more publishes than it has
// replacements, and nothing shows that old is among the replaced ones.
func (p Pairing) IsOutnumbered(old *Site, successors []*Site) bool {
	isOwn := func(now *Site) bool { return now.names(old) || sameCall(old, now) }
	if old.Kind != verdict.Publish || len(old.topics()) == 0 || slices.ContainsFunc(successors, isOwn) {
		return false
	}
	lost := map[string]bool{}
	for _, s := range p.Old {
		if s.Home == old.Home && s.Rule == old.Rule && s.IsFinding() && !s.Persists() {
			lost[strings.Join(s.topics(), " ")] = true
		}
	}
	added := p.Near(old, old.Rule, func(old, now *Site) bool { return isChanged(old, now) && p.continuesCode(old, now) })
	return len(lost) > len(added)
}

// topics returns the known topics to which s publishes.
func (s *Site) topics() (list []string) {
	for _, o := range withObjects(s.Footprint.Operations) {
		if o.Verb == "publish" {
			list = append(list, o.Object)
		}
	}
	return list
}

// names reports whether s is given a topic of old as a constant.
func (s *Site) names(old *Site) bool { return intersect(s.Footprint.Constants, old.topics()) }

// mayIntersect reports whether the lists have a common element, or one of them is unknown.
func mayIntersect(a, b []string) bool { return len(a) == 0 || len(b) == 0 || intersect(a, b) }

// takesOver reports whether an unchanged site now covers the write at which old was reported.
func takesOver(old, now *Site) bool {
	switch {
	case old.Kind != now.Kind, now.Verdict == verdict.Unsafe:
		return false
	case old.Kind == verdict.Publish: // the write has joined the transaction of its event
		return intersect(old.Footprint.Operations, now.Footprint.Operations)
	}
	return old.Kind == verdict.Ack // its failure no longer leads to an ack
}

// needsCheck reports whether a write may be repeated unless a test of stored data prevents it.
func needsCheck(write *Site) bool {
	selfContained := []verdict.Code{verdict.Idempotent, verdict.UniqueKey, verdict.ConditionalWrite, verdict.Claimed}
	return slices.ContainsFunc(write.Reasons, func(why verdict.Reason) bool { return !slices.Contains(selfContained, why.Code) })
}

// HasSibling reports whether another site of the flow accounts for the work that remains, as
// after the deletion of one of two publishes.
func (p Pairing) HasSibling(old *Site) bool {
	if old.Kind == verdict.Ack { // a write has such a site only while its failure is mishandled
		return false
	}
	return len(p.Near(old, old.Rule, SharesWork)) > 0
}

// SharesWork reports whether two sites have a durable effect in common.
func SharesWork(a, b *Site) bool { return intersect(a.Footprint.Work, b.Footprint.Work) }

// IsVacuous reports whether a site is safe only because there is nothing to protect.
func IsVacuous(why verdict.Reason) bool {
	return why.Code == verdict.NoPriorWrite || why.Code == verdict.NoEffects
}
