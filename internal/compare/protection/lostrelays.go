package protection

import (
	"fmt"
	"slices"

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

// stoppedRelays returns a loss if the code of a relay remains but none is started, while
// events are still stored.
func stoppedRelays(old, now []Flow) []Loss {
	isStarted := func(s *Step) bool { return s.relays() && !s.Dead }
	was, idle := find(old, isStarted), find(now, (*Step).relays)
	stores := find(now, func(s *Step) bool { return s.Role == outbox && !s.Dead })
	wasIdle := len(find(old, (*Step).relays)) - len(was)
	if len(was) == 0 || len(idle) <= wasIdle || len(stores) == 0 || len(find(now, isStarted)) > 0 {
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
	for _, c := range path {
		for _, r := range x.relays[c.Func] {
			for _, m := range r.Marks() {
				if !slices.ContainsFunc(m.Path, isElsewhere) {
					return x.Recovery.StepsOf(r).KindOf(m)
				}
			}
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
		if is.Marks < recovery.MarksRange {
			continue
		}
		gained := func(kinds ...recovery.MarkKind) int {
			return len(c.now.marks(is.Target, kinds...)) - len(c.old.marks(is.Target, kinds...))
		}
		l := Loss{Rule: rulename.OutboxRelay, Before: fmt.Sprintf("%s needed a successful send", is), Harm: "the event is never sent"}
		switch {
		case gained(is.Marks) <= 0, len(c.old.marks(is.Target, recovery.MarksSent, recovery.MarksUnsure)) == 0:
			continue
		case is.Marks == recovery.MarksRange:
			if gained(recovery.MarksSent, recovery.MarksUnsure) >= 0 { // it only prunes old rows
				continue
			}
			l.Before, l.After = fmt.Sprintf("%s named the sent rows", is), "it covers others too"
			l.Harm = "their events are never sent"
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
