package plan

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file chooses the claim that lets only one delivery of a message do the work. It prefers what
// the work has already: the row of a worker, a claim, a key of the inserted row, or a status. An inbox comes last.
// claimsteps.go words it. A mark is the write by which today's check knows that the work is done.

// addClaim plans the repair of a write that has no duplicate check, or one that fails.
func (p *planner) addClaim() {
	switch write := p.ops.Cited().Of(facts.TableWrite | facts.KeyWrite).Last(); {
	case write == nil, p.f.Remedy != "": // the general plan applies
	case p.f.Retried:
		p.keepKeyAcrossAttempts(write)
	case p.f.Category == category.UnstableKey && (write.Claims() || write.Upserts()):
		p.deriveKey(write)
	default:
		p.applyOnce(write)
	}
}

// applyOnce chooses the claim for a write that has no check to build on.
func (p *planner) applyOnce(write *facts.Operation) {
	if write.Kind == facts.KeyWrite {
		p.claimByScript(write)
		return
	}
	if done := p.feedMark(); done != nil && done != write {
		p.finishRowWithWork(done, write)
		return
	}
	if own := p.ownClaim(); own != nil && own != write && !(own.Upserts() && p.f.Claim.HoldsData) {
		p.claimByRecord(own, write, nil)
		return
	}
	repeated := p.beside(write).Of(facts.TableWrite).Where(func(w *facts.Operation) bool {
		// The others need claims of their own, and have their own findings.
		mayJoin := usesRedis(w) == usesRedis(write) && len(p.callsBetween(w, write)) == 0 && isBackground(w) == isBackground(write)
		return w != write && isRepeated(w) && mayJoin
	})
	prefersKey := len(repeated) == 0 || p.f.Category == category.UnstableKey
	if write.Inserts() && prefersKey {
		p.claimByKey(write, nil)
	} else {
		p.claimByInbox(write, repeated)
	}
}

// feedMark returns the write that finishes the row from which a worker has its message, or nil.
func (p *planner) feedMark() *facts.Operation {
	marks := p.flow.FeedMarks().Where(func(op *facts.Operation) bool { return !followsError(op) && !setsRunning(op) })
	return cmp.Or(marks.Cited().Last(), marks.Last())
}

// ownClaim returns the insert that the finding names as the handler's claim, or nil.
func (p *planner) ownClaim() *facts.Operation {
	if p.f.Claim == nil {
		return nil
	}
	return p.ops.Of(facts.TableWrite).Where(func(op *facts.Operation) bool {
		return op.IsBelow(p.f.Claim.Pos) && (op.Inserts() || op.Upserts())
	}).First()
}

// mendCheck plans the repair of a duplicate check that is not atomic with its work.
func (p *planner) mendCheck() {
	check, lookup := p.f.Check, p.checkLookup()
	if check == nil { // an insert lacks a key, or its outcome is not tested
		p.mendIgnoredClaim(lookup)
		return
	}
	effect := p.checkedEffect()
	if effect == nil {
		if check.UnseenEffect {
			p.claimInHandlers()
		}
		return
	}
	if !check.MarksFirst {
		effect = p.sourceOf(effect)
	}
	mark, done := p.markOf(lookup, effect), p.feedMark()
	isStored := check.Record == finding.StoredMessage && mark != nil
	switch {
	case isStored && check.MarksFirst && (setsRunning(mark) || effect.Kind&facts.Outside != 0):
		p.leaseRow(mark)
	case isStored:
		p.finishRowWithWork(mark, effect)
	case check.Record == finding.StoredMessage: // the general plan applies, since any other would add a record
	case check.UnseenEffect && !effect.IsBelow(check.Effect):
		p.claimInHandlers()
	case p.f.Category == category.MarkBeforeEffect && p.isDetachedAfterChange(effect):
		p.replaceGoroutine(effect) // no transaction spans a goroutine
	case effect.Kind&facts.Outside != 0, usesRedis(effect) && mark != nil && usesSQL(mark):
		p.leaseOutsideWork(mark)
	case check.MarksFirst && p.coversRequest(mark, effect):
		p.leaseOutsideWork(mark)
	case done != nil && done != effect:
		p.finishRowWithWork(done, effect)
	case check.Record == finding.CacheEntry:
		p.claimBehindCache(effect)
	case mark == nil:
		p.claimOtherwise(mark, effect)
	case mark == effect && mark.Inserts():
		p.claimByKey(mark, lookup)
	case mark.Inserts(), mark.Upserts() && mark != effect && !setsState(mark) && check.Table != "":
		// An upsert becomes a claim only if the check skips the work for any row that exists.
		p.claimByRecord(mark, effect, lookup)
	case check.MarksFirst && mark.IsConditional() && mark.CountsRows() && !setsRunning(mark): // it is a claim already
		p.commitMarkWithWork(mark, effect)
	case setsLastingState(mark):
		p.claimByStatus(mark, effect)
	case canLock(lookup, mark):
		p.claimByLock(lookup, mark, effect)
	default:
		p.claimOtherwise(mark, effect)
	}
}

// coversRequest reports whether mark, which may be nil, sets a state that keeps other deliveries away from a request
// before effect. In the transaction of effect, they would not see that state.
func (p *planner) coversRequest(mark, effect *facts.Operation) bool {
	isUpdate := mark != nil && mark.Kind == facts.TableWrite && !mark.Inserts()
	return isUpdate && len(p.callsBetween(mark, effect).Of(facts.Request)) > 0
}

// claimOtherwise is for a check whose mark, which may be nil, cannot become a claim. If the mark precedes
// the work, a second claim would not prevent the loss.
func (p *planner) claimOtherwise(mark, effect *facts.Operation) {
	switch {
	case !p.f.Check.MarksFirst:
		p.applyOnce(effect)
	case mark != nil && mark.Kind == facts.TableWrite && mark.Library == effect.Library:
		p.commitMarkWithWork(mark, effect)
	}
}

// markOf returns the write that changes the answer of the check before an effect, or nil. lookup may be nil.
func (p *planner) markOf(lookup, effect *facts.Operation) *facts.Operation {
	writes := p.beside(effect).Of(facts.TableWrite | facts.KeyWrite)
	cited := writes.Cited().Where(func(op *facts.Operation) bool { return op != effect })
	atFinding := cited.Where(func(op *facts.Operation) bool { return op.IsBelow(p.f.Pos) })
	checked := writes.Where(func(op *facts.Operation) bool { return lookup != nil && lookup.HasTableOf(op) })
	early := writes.Where(func(op *facts.Operation) bool { return p.f.Check.MarksFirst && op != effect && p.isAtFinding(op) })
	return cmp.Or(atFinding.First(), checked.Cited().First(), checked.First(), cited.First(), early.First())
}

// addKey adds the step that creates a unique key for an insert, unless the table has it, and returns its columns.
// They are those by which lookup finds the row, or else a blank. lookup may be nil.
func (p *planner) addKey(insert, lookup *facts.Operation) (key string) {
	var columns []string
	if lookup != nil && lookup.HasTableOf(insert) {
		columns = identifyingColumns(lookup)
	}
	if len(columns) == 0 {
		p.askForKey(insert)
		return keyBlank
	}
	var state string
	if i := slices.IndexFunc(columns, heuristic.StateColumn.Matches); i >= 0 && len(columns) > 1 {
		state = columns[i] // finished rows may share a key
		columns = slices.Delete(columns, i, i+1)
	}
	if p.addsSeveralRows(insert, lookup) { // the lookup finds them all, as it does the debit and the credit of a transfer
		columns = append(columns, "<the columns that tell the rows of one message apart>")
	}
	key = strings.Join(columns, ", ")
	slices.Sort(columns)
	isSame := func(k []string) bool { return slices.Equal(slices.Sorted(slices.Values(k)), columns) }
	if t := facts.Of(p.pkg).Table(insert.Table); t == nil || !slices.ContainsFunc(t.Keys, isSame) {
		p.makeLookupUnique(insert, lookup, key, state)
	}
	return when(state == "", key) // a conflict clause would have to repeat the condition of the index
}

// addsSeveralRows reports whether the code may insert further rows into the table of insert after one lookup.
func (p *planner) addsSeveralRows(insert, lookup *facts.Operation) bool {
	isSibling := func(op *facts.Operation) bool { return op != insert && op.Inserts() && op.HasTableOf(insert) }
	return insert.InLoop() && !lookup.InLoop() || slices.ContainsFunc(p.beside(insert), isSibling)
}

// identifyingColumns returns the columns by which lookup finds a row, including any state that it tests.
// It returns nil if no unique key can stand for its condition.
func identifyingColumns(lookup *facts.Operation) []string {
	filter := lookup.Filter()
	names := filter.Names
	for _, c := range filter.Comparisons {
		switch {
		case c.Op == "=", c.Op == "in", heuristic.StateColumn.Matches(columnName(c.Name)):
			continue
		case c.From == sqltext.FromNull: // deleted_at IS NULL: rows with a NULL in their key never conflict
			if i := slices.Index(names, c.Name); i >= 0 { // another test of the column has its own entry
				names = slices.Delete(names, i, i+1)
			}
		default: // created_at > $2: a duplicate may have another value
			return nil
		}
	}
	return distinct(slicex.Map(names, columnName))
}

// leaseOutsideWork plans the check around an effect that no transaction covers. mark may be nil.
func (p *planner) leaseOutsideWork(mark *facts.Operation) {
	p.prepareForLease()
	switch {
	case mark == nil || mark.Kind != facts.TableWrite:
		p.leaseByKey()
	case setsRunning(mark):
		p.leaseByState(mark)
	default:
		p.storeJobWithMark(mark)
	}
}

// mendIgnoredClaim plans the repair of an insert whose outcome is not tested. lookup may be nil.
func (p *planner) mendIgnoredClaim(lookup *facts.Operation) {
	cited := p.ops.Cited().Of(facts.Work)
	adds := func(op *facts.Operation) bool { return op.Inserts() || op.Upserts() }
	switch insert := cited.Where(adds).First(); {
	case insert == nil, p.f.Category != category.ClaimIgnored, p.f.Remedy != "" && p.f.Claim == nil: // the general plan applies
	case len(cited) > 1:
		p.claimByRecord(insert, cited.Last(), nil)
	case p.f.Claim != nil && len(p.workAfter(insert).Of(facts.TableWrite)) > 0:
		p.claimByRecord(insert, p.workAfter(insert).Of(facts.TableWrite).First(), nil)
	default:
		p.claimByKey(insert, lookup)
	}
}

// checkedEffect returns the work that the finding's check protects, or nil. It prefers work below the call
// that the check names, and falls back on a write that accumulates.
func (p *planner) checkedEffect() *facts.Operation {
	check, cited := p.f.Check, p.ops.Cited().Of(facts.Work)
	isEffect := func(op *facts.Operation) bool { return op.IsBelow(check.Effect) }
	added := p.ops.Of(facts.TableWrite).Where((*facts.Operation).Accumulates)
	// The finding may cite only the commit of these writes.
	committed := added.Where(func(w *facts.Operation) bool { return check.StoredEffect && w.InTx() })
	return cmp.Or(cited.Where(isEffect).Last(), p.ops.Of(facts.Work).Where(isEffect).First(),
		committed.First(), cited.Last(), added.First())
}

// canLock reports whether lookup, which may be nil, is a query of the table of mark that takes no lock yet.
func canLock(lookup, mark *facts.Operation) bool {
	return lookup != nil && usesSQL(lookup) && lookup.HasTableOf(mark) && !lookup.Locks()
}

// checkLookup returns the read that the finding's check makes, or nil. The finding's first chain leads to it.
func (p *planner) checkLookup() *facts.Operation {
	if len(p.f.Chains) == 0 || len(p.f.Chains[0]) == 0 {
		return nil
	}
	start := p.f.Chains[0][0].Pos
	return p.ops.Of(facts.TableRead).Where(func(op *facts.Operation) bool { return op.IsBelow(start) }).First()
}
