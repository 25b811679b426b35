package protection

import (
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// This file finds errors and row counts that no longer decide, and steps that have changed places.

func (c *comparison) compareSequels(was, is *Step) {
	for _, before := range was.Sequels {
		i := slices.IndexFunc(is.Sequels, before.is)
		if i < 0 {
			continue
		}
		after := is.Sequels[i]
		if before.OnDuplicate == skipped && after.OnDuplicate == runs {
			c.ignoredDuplicate(is, after)
		}
		switch followed := before.OnFailure != unrelated && !before.Earlier; {
		case (before.OnFailure == skipped || before.OnFailure == narrowed) && after.OnFailure == runs:
			c.ignoredFailure(is, after)
		case before.OnFailure == skipped && after.OnFailure == sometimes && after.Role == ack && c.losesRejection(was, is):
			c.ignoredFailure(is, after)
		case followed && after.Earlier && after.OnFailure == unrelated:
			c.swapped(is, after)
		}
	}
	if was.NoRowFails && is.CountDropped && !c.gainsClaim() && !c.gainsExclusion() {
		isVersion := func(k Condition) bool {
			return heuristic.VersionColumn.Matches(k.Column) && !directionOf(k.Op).orders()
		}
		c.report(is, Loss{
			Rule:   rulename.CheckThenAct,
			Before: fmt.Sprintf("%s failed if it changed no row", is), After: "its row count is discarded",
			Harm: "a rejected change counts as done", IsNote: !slices.ContainsFunc(is.Conditions, isVersion),
		})
	}
}

// losesRejection reports whether a failure of the step has fewer ways to ask for a redelivery.
// That tells a branch which now falls through from a new one that gives up on purpose.
func (c *comparison) losesRejection(was, is *Step) bool {
	// A rejection that a success may now reach too is no remedy, but it still follows a failure.
	isLost := func(i int) bool { return !slices.Contains(is.Rejections, c.forward[i]) }
	return c.now.remedies(is, reject) < c.old.remedies(was, reject) && slices.ContainsFunc(was.Rejections, isLost)
}

// remedies counts the steps with the given role that run only if s fails.
func (f *Flow) remedies(s *Step, role Role) (n int) {
	for _, i := range s.Remedies {
		if f.Steps[i].Role == role {
			n++
		}
	}
	return n
}

// compareFeed reports a claim in a WITH query on which the other writes of that query no longer depend.
func (c *comparison) compareFeed(was, is *Step) {
	if !was.Feeds || is.Feeds || is.Conflict != sqltext.ConflictNothing {
		return
	}
	for i := range c.now.Steps {
		if s := &c.now.Steps[i]; s.Role.writes() && !s.appliesOnce() && slices.Equal(s.Path, is.Path) {
			c.ignoredDuplicate(is, Sequel{Role: s.Role, Name: s.String()})
		}
	}
}

// ignoredDuplicate reports that next now runs although s took no effect.
func (c *comparison) ignoredDuplicate(s *Step, next Sequel) {
	commitsEarlierWork := next.Role == commit && c.followsChangeInTx(s)
	if !next.Role.isEffect() && !commitsEarlierWork || c.gainsClaim() {
		return
	}
	c.report(s, Loss{
		Rule:   rulename.CheckThenAct,
		Before: fmt.Sprintf("%s was skipped if %s took no effect", next.Name, s), After: "it runs",
		Harm: harmRepeated, Related: []Call{next.At},
	})
}

// followsChangeInTx reports whether the transaction of s has made another change before it.
func (c *comparison) followsChangeInTx(s *Step) bool {
	for i := 0; &c.now.Steps[i] != s; i++ {
		if c.now.Steps[i].Role == change && slices.Contains(s.Partners, i) {
			return true
		}
	}
	return false
}

// ignoredFailure reports that next now runs although s failed.
func (c *comparison) ignoredFailure(s *Step, next Sequel) {
	if slices.ContainsFunc(s.Remedies, func(j int) bool { return c.backward[j] < 0 }) || c.gainsOutbox() { // such as a dead letter
		return
	}
	l := Loss{Before: fmt.Sprintf("a failure of %s prevented %s", s, next.Name), After: "it does not", Related: []Call{next.At}}
	switch {
	case next.Role == ack && s.AckNeedsCommit: // the message comes again
		l = s.onlyAborts()
	case (next.Role == commit || next.Role == success) && s.FailsCommit && len(s.Partners) > 0: // the rest is rolled back too
		l = s.onlyAborts()
	case s.Role == outbox && next.Role >= ack:
		l.Rule, l.Harm = rulename.PublishOutsideTx, "the change lacks its event"
	case next.Role == mark && !s.Role.writes():
		l.Rule, l.Harm = rulename.OutboxRelay, "the event is never sent"
	case s.Role == inbox && next.Role.isEffect():
		l.Rule, l.Harm = rulename.CheckThenAct, harmRepeated
		l.FailsOpen, l.IsNote = true, c.now.isShortcut(s)
	case next.Role == ack && s.IsForwarded: // a dead letter that the code had already keeps the message
		return
	case next.Role == ack:
		l.Rule, l.Harm = rulename.EarlyAck, "the message is lost"
		l.IsNote = s.Auxiliary || s.Role == inbox || c.isTakenOver(s) // the work itself is done
	case next.Role == commit && len(s.Partners) > 0:
		l.Rule, l.Harm, l.IsNote = rulename.CheckThenAct, "the rest commits without it", true
	default:
		return
	}
	c.report(s, l)
}

// isTakenOver reports whether a new write, whose failure prevents the acknowledgement, now stores a state
// that s stores too. s may be left with details, as when a claim replaces the update that started a job.
func (c *comparison) isTakenOver(s *Step) bool {
	preventsAck := func(q Sequel) bool { return q.Role == ack && q.OnFailure == skipped }
	isShared := func(k Condition) bool { return s.sets(k.Column) }
	isClaim := func(other *Step) bool {
		return other.Target == s.Target && slices.ContainsFunc(other.Conditions, isShared) &&
			slices.ContainsFunc(other.Sequels, preventsAck)
	}
	// The last write of the row stores the result, which no claim replaces.
	for i := len(c.now.Steps) - 1; &c.now.Steps[i] != s; i-- {
		later := &c.now.Steps[i]
		writesAgain := later.Target == s.Target && slices.Equal(later.Sets, s.Sets) && !slices.Contains(s.Remedies, i)
		if writesAgain && functions(c.now, later) == functions(c.now, s) {
			return c.gains(isClaim)
		}
	}
	return false
}

func (c *comparison) gainsOutbox() bool {
	return c.gains(func(s *Step) bool { return s.Role == outbox })
}

// swapped reports that next now runs before s instead of after it.
func (c *comparison) swapped(s *Step, next Sequel) {
	l := Loss{Before: fmt.Sprintf("%s followed %s", next.Name, s), After: "it comes first", Harm: harmLost, Related: []Call{next.At}}
	rollsBack := slices.ContainsFunc(s.Sequels, func(q Sequel) bool { return q.Role == commit && q.OnFailure == skipped })
	marksAfterSuccess := slices.ContainsFunc(s.Sequels, func(q Sequel) bool { return q.Name == next.Name && q.OnFailure == skipped })
	switch {
	case next.Role == mark && s.IsRelayed && marksAfterSuccess: // the early write is a claim, which compareRelayFaults judges
		return
	case next.Role == mark && !s.Role.writes() && !rollsBack:
		l.Rule = rulename.OutboxRelay
	case next.Role == ack && !c.gainsOutbox():
		l.Rule, l.IsNote = rulename.EarlyAck, s.Auxiliary
	default:
		return
	}
	c.report(s, l)
}
