package protection

import (
	"fmt"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/query/recovery"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// A located is a step with its flow.
type located struct {
	flow *Flow
	step *Step
}

func (l located) calls() []Call { return l.flow.callsOf(l.step) }

// find returns the steps that satisfy match.
func find(flows []Flow, match func(*Step) bool) (found []located) {
	for i := range flows {
		for j := range flows[i].Steps {
			if s := &flows[i].Steps[j]; match(s) {
				found = append(found, located{&flows[i], s})
			}
		}
	}
	return found
}

// relays reports whether s sends a row that is marked afterwards.
func (s *Step) relays() bool {
	return !s.Role.writes() && slices.ContainsFunc(s.Sequels, func(q Sequel) bool { return q.Role == mark && q.OnFailure != unrelated })
}

// markedBy returns the sequel that marks the row of s, a step that relays.
func (s *Step) markedBy() Sequel {
	return s.Sequels[slices.IndexFunc(s.Sequels, func(q Sequel) bool { return q.Role == mark })]
}

// sharesRelay reports whether two sends may belong to one relay: one package marks their rows with the same operation.
func (l located) sharesRelay(other located) bool {
	a, b := l.step.markedBy(), other.step.markedBy()
	return a.Name == b.Name && a.At.Package == b.At.Package
}

// notIn returns the sends of the relays that others lacks.
func notIn(sends, others []located) []located {
	return slices.DeleteFunc(slices.Clone(sends), func(l located) bool { return slices.ContainsFunc(others, l.sharesRelay) })
}

// stoppedRelays returns a loss if the code of a relay remains but is no longer started, while
// events are still stored. The relays of other services do not make up for it, but a new one may.
func stoppedRelays(old, now []Flow) []Loss {
	isStarted := func(s *Step) bool { return s.relays() && !s.Dead }
	isIdle := func(s *Step) bool { return s.relays() && s.Dead }
	isStore := func(s *Step) bool { return s.Role == outbox && !s.Dead }
	wasStarted, started, stores := find(old, isStarted), find(now, isStarted), find(now, isStore)
	was, idle := notIn(wasStarted, started), notIn(find(now, isIdle), started)
	switch {
	case len(was) == 0, len(idle) == 0, len(find(now, isIdle)) <= len(find(old, isIdle)):
		return nil
	case len(notIn(started, wasStarted)) > 0: // it was replaced
		return nil
	case len(stores) == 0, len(started) > 0 && len(stores) < len(find(old, isStore)): // its events may be gone too
		return nil
	}
	l := Loss{
		Rule:   rulename.OutboxRelay,
		Before: "a relay sent the rows of the outbox", After: "nothing starts it", Harm: "the events are never published",
		Subject: idle[0].step.String(), Path: idle[0].calls(), Former: was[0].calls(),
	}
	for _, s := range stores {
		l.Related = append(l.Related, s.calls()...)
	}
	return []Loss{l}
}

// kindOfMark computes [Step.Marks] for the write at the end of path.
func (x *extractor) kindOfMark(path []ir.Call) recovery.MarkKind {
	isElsewhere := func(c ir.Call) bool { return !slices.Contains(path, c) }
	isOnPath := func(m recovery.Statement) bool { return !slices.ContainsFunc(m.Path, isElsewhere) }
	for _, r := range x.relaysOn(path) {
		if i := slices.IndexFunc(r.Marks(), isOnPath); i >= 0 {
			return x.Recovery.StepsOf(r).KindOf(i)
		}
	}
	return recovery.OtherMark
}

// marks returns the steps of f that mark rows of a table, and have one of the given kinds.
func (f *Flow) marks(table string, kinds ...recovery.MarkKind) (steps []*Step) {
	for i := range f.Steps {
		if s := &f.Steps[i]; s.Target == table && slices.Contains(kinds, s.Marks) {
			steps = append(steps, s)
		}
	}
	return steps
}

// compareMarks reports a relay that has come to complete rows which it has not sent. It counts the marks
// of each kind, since those that share a helper look alike.
func (c *comparison) compareMarks() {
	for i := range c.now.Steps {
		is := &c.now.Steps[i]
		if !is.Marks.MayCoverUnsent() {
			continue
		}
		gained := func(kinds ...recovery.MarkKind) int {
			return len(c.now.marks(is.Target, kinds...)) - len(c.old.marks(is.Target, kinds...))
		}
		keyed := c.old.marks(is.Target, recovery.MarksSent, recovery.MarksUnsure, recovery.MarksGroup)
		l := Loss{Rule: rulename.OutboxRelay, Before: fmt.Sprintf("%s needed a successful send", is), Harm: "the event is never sent"}
		switch {
		case gained(is.Marks) <= 0, len(keyed) == 0:
			continue
		case is.Marks == recovery.MarksGroup && !slices.ContainsFunc(keyed, is.swapsKeyOf): // its operand is only harder to trace
			continue
		case is.Marks == recovery.MarksRange && gained(recovery.MarksSent, recovery.MarksUnsure, recovery.MarksGroup) >= 0: // it prunes old rows
			continue
		case is.Marks == recovery.MarksGroup, is.Marks == recovery.MarksRange:
			l.Before, l.After = fmt.Sprintf("%s named the sent rows", is), "it may cover others"
			l.Harm, l.Clue = "their events are never sent", "where"
		case gained(recovery.MarksUnsure) < 0: // a mark that several paths shared has been copied to each
			continue
		case gained(recovery.MarksSkipped, recovery.MarksInvalid, recovery.MarksFailed) <= 0: // the same rows are given up elsewhere
			continue
		case is.Marks == recovery.MarksFailed:
			l.After = "it also follows a failed one"
		default:
			mayKeepCopy := c.gains(func(s *Step) bool { return s.Verb == verbInsert })
			l.After, l.IsNote = "it also runs without one", is.Marks == recovery.MarksInvalid || mayKeepCopy
		}
		c.report(is, l)
	}
}

// swapsKeyOf reports whether the mark s picks its rows by another column, where was had their key.
func (s *Step) swapsKeyOf(was *Step) bool {
	isGone := func(column string) bool {
		return strings.HasSuffix(column, "id") && !slices.Contains(s.Compared, column)
	}
	return was.Marks != recovery.MarksGroup && s.Opaque == 0 && len(s.Compared) > 0 && slices.ContainsFunc(was.Compared, isGone)
}
