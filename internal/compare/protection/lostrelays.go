package protection

import (
	"slices"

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
