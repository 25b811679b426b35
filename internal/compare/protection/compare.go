package protection

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"strings"
)

// A Loss is a protection that the old revision had and the new one lacks.
type Loss struct {
	// Rule is the rule that guards against the same harm.
	Rule string
	// Before and After are clauses that describe the revisions, and Harm one for the consequence.
	Before, After, Harm string
	// Remedy says how to restore the protection, if the message does not make that plain.
	Remedy string
	// Subject names the step that has lost the protection, and Path leads to it.
	Subject string
	Path    []Call
	// Related holds other places at which the change may have been made, and Former such
	// places of the old revision.
	Related, Former []Call
	// Partners holds the paths of the steps that share its transaction.
	Partners []Call
	// IsUnread reports whether the step can no longer be read, so that nothing is known of its
	// protections. Only Subject and Former are then set.
	IsUnread bool
	// Clue is a word that the causing edit has probably touched, or "". NeedsClue reports whether
	// it is a word of the step's statement, so that an edit without it is not the cause.
	Clue      string
	NeedsClue bool
	// NewState is a state that the old flow does not name, and Moves are the ways in which a key may have
	// only followed a renamed field. Nothing is lost if the declarations of the change show either.
	NewState string
	Moves    []Move
	// Table is set if the change is in the definition of that table.
	Table string
	// IsNote reports whether such a change is too often harmless to fail a build.
	IsNote bool
	// IsTransition reports whether a guard admits a further state, which its author has often meant to do.
	IsTransition bool
	// IsGeneral reports whether the loss leaves its cause or purpose open, so that any other
	// report of the same edit says more.
	IsGeneral bool
	// FailsOpen reports whether the step is a claim whose failure now lets the work run, so that no message is lost.
	FailsOpen bool
	// InRelay reports whether the step itself is intact, and only the relay that it relies on is in doubt.
	InRelay bool
}

// A Move is a field that a key has lost, with the path of one that it has gained.
type Move struct {
	From string
	To   []string
	// NewTypes lists the types that the code of the key has come to use.
	NewTypes []string
}

// Message describes l in one sentence of at most 24 words.
func (l Loss) Message() string {
	return fmt.Sprintf("%s, and now %s: %s", l.Before, l.After, l.Harm)
}

// Overwrites reports whether the harm is that newer state is overwritten.
func (l Loss) Overwrites() bool {
	return l.Harm == harmOverwrites || l.Harm == harmNewest || l.Harm == harmLateStep
}

// The consequences that several kinds of loss share.
const (
	harmLost       = "a crash or failure loses the event"
	harmRepeated   = "a duplicate is applied again"
	harmNewest     = "an out-of-order message looks new"
	harmLateStep   = "an out-of-order message can do that too"
	harmOverwrites = "a late change overwrites newer state"
)

// A comparison finds the losses of one flow.
type comparison struct {
	old, now *Flow
	matching
	losses []Loss
	// withOthers pairs old with further new flows, by their index; see [comparison.compareOmitted].
	withOthers map[int]*comparison
}

// Losses returns the protections that the change removes. A loss in shared code is listed for each flow.
// It stops early if ctx is done.
func (ch *Change) Losses(ctx context.Context) []Loss {
	old, now := ch.old, ch.now
	losses := slices.Concat(stoppedRelays(old, now), changedPolls(old, now), sharedScopes(ch.claims()), weakenedDeclarations(old, now))
	losses = append(losses, copiedRelays(old, now)...)
	for i, j := range ch.flows().forward {
		if ctx.Err() != nil {
			return nil
		}
		switch {
		case j < 0:
			losses = append(losses, compareWithCaller(&old[i], now)...)
		case reflect.DeepEqual(&old[i], &now[j]): // most flows are as they were, and matching their steps is costly
		case !now[j].isPartOf(&old[i]):
			c := &comparison{old: &old[i], now: &now[j], matching: matchSteps(&old[i], &now[j]), withOthers: map[int]*comparison{}}
			for step := range c.old.Steps {
				if was, is := &c.old.Steps[step], c.successor(step); is == nil && c.now.omits(c.old.callsOf(was)) {
					c.compareOmitted(step, now)
				} else {
					c.compareStep(was, is)
				}
			}
			c.compareMarks()
			c.compareDedupeKeys()
			losses = append(losses, c.losses...)
		}
	}
	applyLabels(losses, slices.Concat(now, old))
	return slices.DeleteFunc(losses, func(l Loss) bool { return l.IsUnread && isStillHandled(l, now) })
}

// isStillHandled reports whether some handler makes the write that one flow has lost sight of. A receive loop
// includes the steps of its only handler, but not those of several, which are compared by themselves.
func isStillHandled(l Loss, now []Flow) bool {
	return slices.ContainsFunc(find(now, func(s *Step) bool { return s.Handled && s.String() == l.Subject }), func(at located) bool {
		calls := at.calls()
		return len(calls) < len(l.Former) && slices.EqualFunc(calls, l.Former[len(l.Former)-len(calls):], Call.sharesFunc)
	})
}

// compareWithCaller compares a flow whose entry point has gained a caller, as it does if that
// caller did not compile before. Only the conditions of its statements mean the same in both.
func compareWithCaller(old *Flow, now []Flow) []Loss {
	var nearest *Flow
	for j := range now {
		if f := &now[j]; old.isPartOf(f) && (nearest == nil || len(f.Calls) < len(nearest.Calls)) {
			nearest = f
		}
	}
	if nearest == nil {
		return nil
	}
	c := &comparison{old: old, now: nearest, matching: matchSteps(old, nearest)}
	for step := range old.Steps {
		was, is := &old.Steps[step], c.successor(step)
		if is != nil && strings.HasSuffix(functions(c.now, is), functions(old, was)) {
			c.compareConditions(was, is)
		}
	}
	return c.losses
}

func (c *comparison) compareStep(was, is *Step) {
	c.compareLock(was, is)
	if is == nil {
		c.missingOutbox(was)
		c.missingClaim(was)
		c.unreadWrite(was)
		return
	}
	c.compareTransaction(was, is)
	c.compareConditions(was, is)
	c.compareConflict(was, is)
	c.compareCollisions(was, is)
	c.compareInputs(was, is)
	c.compareKeys(was, is)
	c.compareGuards(was, is)
	c.compareVersions(was, is)
	c.compareAnswers(was, is)
	c.compareSequels(was, is)
	c.compareClaimFailures(was, is)
	c.compareRetries(was, is)
	c.compareOutages(was, is)
	c.compareContextEnds(was, is)
	c.compareReports(was, is)
	c.compareRelayFaults(was, is)
	c.compareStorage(was, is)
	c.compareFeed(was, is)
	c.compareReturns(was, is)
	c.compareOverlap(was, is)
	// Flows of different entry points are paired by their shape, which says nothing of their keys and states.
	if c.old.Entry == c.now.Entry {
		c.compareAdmissions(was, is)
		c.compareIdentity(was, is)
		c.comparePartition(was, is)
		c.compareLookup(was, is)
		c.compareMessageID(was, is)
		c.compareFollowUp(was, is)
		c.compareSuccess(was, is)
	}
}

// successor returns what became of an old step, or nil.
func (c *comparison) successor(step int) *Step {
	if c.forward[step] < 0 {
		return nil
	}
	return &c.now.Steps[c.forward[step]]
}

func (c *comparison) report(at *Step, l Loss) {
	l.Subject, l.Path = at.String(), c.now.callsOf(at)
	for _, j := range at.Partners {
		l.Partners = append(l.Partners, c.now.callsOf(&c.now.Steps[j])...)
	}
	c.losses = append(c.losses, l)
}

// unreadWrite reports a write that is missing while the flow has gained code that cannot be read.
func (c *comparison) unreadWrite(was *Step) {
	if !was.Role.writes() || was.Target == "" || c.gains(func(s *Step) bool { return s.Target == was.Target }) {
		return
	}
	if c.now.Unread > c.old.Unread || c.gains(func(s *Step) bool { return s.Role.writes() && s.Target == "" }) {
		c.losses = append(c.losses, Loss{IsUnread: true, Subject: was.String(), Former: c.old.callsOf(was)})
	}
}

// gains reports whether a step satisfies has that is new, or did not before.
func (c *comparison) gains(has func(*Step) bool) bool {
	for j, i := range c.backward {
		if has(&c.now.Steps[j]) && (i < 0 || !has(&c.old.Steps[i])) {
			return true
		}
	}
	return false
}

// remaining returns the successor of the first old step that has one and satisfies match, or nil.
func (c *comparison) remaining(match func(*Step) bool) *Step {
	for i := range c.old.Steps {
		if is := c.successor(i); is != nil && match(&c.old.Steps[i]) {
			return is
		}
	}
	return nil
}

// gainsExclusion reports whether the flow has a new way to keep out a concurrent run.
func (c *comparison) gainsExclusion() bool {
	return c.now.Isolated && !c.old.Isolated || c.gains(func(s *Step) bool { return s.Locks })
}

// gainsClaim reports whether the flow has a new way to skip a duplicate.
func (c *comparison) gainsClaim() bool {
	return c.gains((*Step).isClaim) || c.gains((*Step).stopsDuplicate)
}

// gainsCondition reports whether a write compares a further state or version, or may do so.
func gainsCondition(was, is *Step) bool {
	return is.Opaque > was.Opaque || slices.ContainsFunc(is.Conditions, func(k Condition) bool { return !slices.Contains(was.Compared, normalize(k.Column)) })
}
