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

// completionOf computes [Step.Marks] for the write at the end of path.
func (x *extractor) completionOf(path []ir.Call) recovery.Completion {
	isOnPath := func(m recovery.Statement) bool { return includes(path, m.Path) }
	for _, r := range x.relaysOn(path) {
		if i := slices.IndexFunc(r.Marks(), isOnPath); i >= 0 {
			return x.Recovery.StepsOf(r).CompletionOf(i)
		}
	}
	return recovery.Completion{}
}

// markFault returns the fault under which the comparison counts the mark s: the first of these that it has.
func (s *Step) markFault() recovery.Fault {
	for _, fault := range []recovery.Fault{
		recovery.MarksRange, recovery.MarksSomeFailed, recovery.MarksGroup, recovery.MarksSkipped, recovery.MarksInvalid,
		recovery.MayMarkUnsent, recovery.MayMarkFailed,
	} {
		if s.Marks.Faults.Has(fault) {
			return fault
		}
	}
	return recovery.NoFault
}

// marks returns the steps of f that complete rows of a table, and are counted under one of the given faults.
func (f *Flow) marks(table string, faults ...recovery.Fault) (steps []*Step) {
	for i := range f.Steps {
		if s := &f.Steps[i]; s.Target == table && s.Marks.Completes && slices.Contains(faults, s.markFault()) {
			steps = append(steps, s)
		}
	}
	return steps
}

// compareMarks reports a relay that has come to complete rows which it has not sent. It counts the marks
// with each fault, since those that share a helper look alike.
func (c *comparison) compareMarks() {
	unsure := []recovery.Fault{recovery.MayMarkUnsent, recovery.MayMarkFailed}
	byKey := append([]recovery.Fault{recovery.NoFault, recovery.MarksGroup}, unsure...)
	for i := range c.now.Steps {
		is := &c.now.Steps[i]
		fault := is.markFault()
		if fault == recovery.NoFault || slices.Contains(unsure, fault) {
			continue
		}
		gained := func(faults ...recovery.Fault) int {
			return len(c.now.marks(is.Target, faults...)) - len(c.old.marks(is.Target, faults...))
		}
		keyed := c.old.marks(is.Target, byKey...)
		l := Loss{Rule: rulename.OutboxRelay, Before: fmt.Sprintf("%s needed a successful send", is), Harm: "the event is never sent"}
		switch {
		case gained(fault) <= 0, len(keyed) == 0:
			continue
		case fault == recovery.MarksGroup && !slices.ContainsFunc(keyed, is.swapsKeyOf): // its operand is only harder to trace
			continue
		case fault == recovery.MarksRange && gained(byKey...) >= 0: // it prunes old rows
			continue
		case fault == recovery.MarksGroup, fault == recovery.MarksRange:
			l.Before, l.After = fmt.Sprintf("%s named the sent rows", is), "it may cover others"
			l.Harm, l.Clue = "their events are never sent", "where"
		case gained(unsure...) < 0: // a mark that several paths shared has been copied to each
			continue
		case gained(recovery.MarksSkipped, recovery.MarksInvalid, recovery.MarksSomeFailed) <= 0: // the same rows are given up elsewhere
			continue
		case fault == recovery.MarksSomeFailed:
			l.After = "it also follows a failed one"
		default:
			mayKeepCopy := c.gains(func(s *Step) bool { return s.Verb == verbInsert })
			l.After, l.IsNote = "it also runs without one", fault == recovery.MarksInvalid || mayKeepCopy
		}
		c.report(is, l)
	}
}

// swapsKeyOf reports whether the mark s picks its rows by another column, where was had their key.
func (s *Step) swapsKeyOf(was *Step) bool {
	isGone := func(column string) bool {
		return strings.HasSuffix(column, "id") && !slices.Contains(s.Compared, column)
	}
	return was.markFault() != recovery.MarksGroup && s.Opaque == 0 && len(s.Compared) > 0 && slices.ContainsFunc(was.Compared, isGone)
}
