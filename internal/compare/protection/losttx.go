package protection

import (
	"cmp"
	"fmt"
	"go/token"
	"slices"

	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// This file finds split transactions, and outbox rows, claims and locks that are gone.

const split = "they commit separately"

// IsSplit reports whether the steps at l.Path and l.Related no longer share a transaction.
func (l Loss) IsSplit() bool { return l.After == split }

// compareTransaction reports a step that has left the transaction of its partners.
func (c *comparison) compareTransaction(was, is *Step) {
	for _, i := range was.Partners {
		partner, other := &c.old.Steps[i], c.successor(i)
		if other == nil || !hasLeft(is, other) || c.sharesWithLike(is, other) {
			continue
		}
		l := Loss{
			Rule:   rulename.CheckThenAct,
			Before: fmt.Sprintf("%s shared a transaction with %s", is, other), After: split,
			Related: c.now.callsOf(other),
		}
		switch {
		case was.Role == outbox && partner.Role == outbox && was.Target == partner.Target, was.Role == read && partner.Role == read:
			continue
		case was.Role == read, partner.Role == read:
			if !covers(is, other) && !covers(other, is) || c.gains((*Step).appliesOnce) {
				continue
			}
			l.Harm = "the write is not locked"
			if was.Role == mark || partner.Role == mark {
				l.Rule = rulename.OutboxRelay
			}
		case was.Role == outbox, partner.Role == outbox:
			l.Rule, l.Harm = rulename.PublishOutsideTx, "a crash separates event and change"
		case was.isClaim(), partner.isClaim():
			l.Harm = "a crash loses or repeats work"
		default:
			l.Harm, l.IsNote = "a crash applies only one", !was.mayClaim() && !partner.mayClaim()
			l.IsGeneral = true
		}
		if is.Role == change && is.Auxiliary && len(other.Partners) > 0 { // only a log has left
			l.IsNote = true
		}
		if is.Place == paths.Undecided {
			l.After, l.IsNote = "that is not verified", true
		}
		c.report(is, l)
	}
}

// covers reports whether lock is on the table of write, or is an advisory lock beside a change.
func covers(lock, write *Step) bool {
	return lock.Locks && (sameTable(lock.Target, write.Target) || lock.Target == "" && write.Role == change)
}

// hasLeft reports whether s is not in the transaction of other, and is the one that moved.
func hasLeft(s, other *Step) bool {
	switch {
	case other.Place == paths.Inside:
		return s.Tx != other.Tx && len(s.Partners) <= len(other.Partners)
	case other.Place == paths.Outside:
		return s.Place == paths.Outside
	}
	return s.Place == paths.Undecided && (s.Role == inbox || s.Role == outbox) // both are out of sight
}

// sharesWithLike reports whether s shares its transaction with a step like other.
func (c *comparison) sharesWithLike(s, other *Step) bool {
	return slices.ContainsFunc(s.Partners, func(i int) bool { return c.now.Steps[i].String() == other.String() })
}

// mayHaveMoved reports whether a step that is missing may live on in another form, or in unread code.
func (c *comparison) mayHaveMoved(was *Step) bool {
	for j, i := range c.backward {
		if i >= 0 {
			continue // the step is not new
		}
		if s := &c.now.Steps[j]; s.Role == was.Role || s.Role.writes() && (s.Verb == was.Verb || s.Table == "") {
			return true
		}
	}
	return c.now.Unread > c.old.Unread
}

// missingOutbox reports an outbox row that is gone while its change remains.
func (c *comparison) missingOutbox(was *Step) {
	if was.Role != outbox || c.mayHaveMoved(was) {
		return
	}
	var changed *Step
	for _, i := range was.Partners {
		if c.old.Steps[i].Role != change {
			continue
		}
		if changed = c.successor(i); changed == nil { // the event may have gone with its change
			return
		}
	}
	if changed == nil || c.isMerged(was, changed) {
		return
	}
	c.report(changed, Loss{
		Rule:   rulename.PublishOutsideTx,
		Before: fmt.Sprintf("%s was stored with %s", changed, was), After: "that event is not stored",
		Harm: "consumers miss the change", Former: c.old.callsOf(was),
	})
}

// isMerged reports whether another outbox write beside the step changed may now store the event of was.
func (c *comparison) isMerged(was, changed *Step) bool {
	return slices.ContainsFunc(changed.Partners, func(j int) bool {
		if c.now.Steps[j].Role != outbox {
			return false
		}
		before := c.old.Steps[c.backward[j]].Consts
		return slices.Equal(before, was.Consts) || !slices.Equal(before, c.now.Steps[j].Consts)
	})
}

// missingClaim reports a claim that is gone while the work that it guarded remains.
func (c *comparison) missingClaim(was *Step) {
	if !was.isClaim() || c.mayHaveMoved(was) {
		return
	}
	if c.gainsClaim() || c.gainsExclusion() || c.gains((*Step).appliesOnce) { // another guard may replace it
		return
	}
	sharesTx := func(s *Step) bool { return s.Role.isEffect() && was.Tx > 0 && s.Tx == was.Tx }
	follows := func(s *Step) bool { // by its name, which a step on another branch may share
		return s.Role.isEffect() && slices.ContainsFunc(was.Sequels, func(q Sequel) bool {
			return q.Name == s.String() && (q.OnDuplicate == skipped || was.Handled)
		})
	}
	guarded := cmp.Or(c.remaining(sharesTx), c.remaining(follows))
	isLike := func(s Step) bool { return s.String() == was.String() }
	if guarded == nil || slices.ContainsFunc(c.now.Steps, isLike) && !c.losesPartner(was, guarded) {
		return
	}
	// A key outside the database may be a lock, a rate limit, or a shortcut in front of a unique key.
	isDispensable := was.Verb != verbInsert && (!was.Handled || c.remaining((*Step).detectsDuplicate) != nil)
	c.report(guarded, Loss{
		Rule:   rulename.MissingInbox,
		Before: fmt.Sprintf("%s guarded %s", was, guarded), After: "that claim is gone",
		Harm: harmRepeated, Former: c.old.callsOf(was), IsNote: isDispensable,
	})
}

// losesPartner reports whether was had a transaction, and that of s has no step like it.
func (c *comparison) losesPartner(was, s *Step) bool {
	return was.Tx > 0 && s.Place == paths.Inside && !c.sharesWithLike(s, was)
}

// compareLock reports a statement that no longer locks. is is nil if the statement is gone.
func (c *comparison) compareLock(was, is *Step) {
	switch {
	case !was.Locks, is != nil && (is.Locks || is.Opaque > was.Opaque), c.gainsExclusion(), c.gainsClaim():
		return
	case is == nil && !c.gains(func(s *Step) bool { return s.String() == was.String() }) && was.Target != "": // nothing is read any more
		return
	case is == nil && (was.Role != read || was.Place != paths.Inside): // the lock has gone with the only statement that it covered
		return
	case is == nil && c.now.Unread > c.old.Unread:
		return
	}
	var written *Step
	for i := range c.old.Steps {
		before, after := &c.old.Steps[i], c.successor(i)
		switch {
		case after == nil, !before.Role.writes(), before.Tx != was.Tx:
		case was.Place == paths.Outside && before != was: // the lock ended with its statement
		case was.Place == paths.Inside && before != was && !slices.Contains(was.Partners, i): // they are on different branches
		case gainsCondition(before, after):
			return
		case before == was && slices.ContainsFunc(after.Conditions, func(k Condition) bool { return after.sets(k.Column) && !slices.Contains(was.Conditions, k) }):
			// A write that picked its row under a lock has become a compare-and-set.
			return
		case written == nil, after.Target == was.Target:
			written = after
		}
	}
	if written == nil || is == nil && slices.ContainsFunc(written.Partners, func(j int) bool { return c.now.Steps[j].Locks && c.now.Steps[j].Target == was.Target }) {
		return
	}
	l := Loss{
		Rule:   rulename.CheckThenAct,
		Before: fmt.Sprintf("%s ran under a lock", written), After: "the lock is not taken",
		Harm: "concurrent runs act on the same state", Former: c.old.callsOf(was), Clue: "for update",
	}
	if written.Role == mark {
		l.Rule = rulename.OutboxRelay
	}
	c.report(cmp.Or(is, written), l)
}

// StoresEventWithout reports whether the call at pos stores an event only in transactions that
// are known to write none of the tables.
func StoresEventWithout(flows []Flow, pos token.Position, tables []string) (found bool) {
	isAt := func(c Call) bool { return c.IsOnLine(pos) }
	for _, f := range flows {
		for _, event := range f.Steps {
			if event.Role != outbox || !slices.ContainsFunc(f.callsOf(&event), isAt) {
				continue
			}
			mayJoin := func(s Step) bool {
				isUnknown := s.Table == "" && s.Role != outbox
				mayShareTx := s.Tx == event.Tx || s.Place == paths.Undecided
				return s.Role.writes() && mayShareTx && (isUnknown || slices.Contains(tables, s.Table))
			}
			if event.Place != paths.Inside || slices.ContainsFunc(f.Steps, mayJoin) {
				return false
			}
			found = true
		}
	}
	return found
}
