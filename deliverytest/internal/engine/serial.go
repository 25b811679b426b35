package engine

import (
	"slices"

	"github.com/deliverylint/deliverylint/deliverytest/internal/idle"
	"github.com/deliverylint/deliverylint/deliverytest/internal/plan"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// This file finds out what two messages or requests do if they come one after the other, in either
// order. Concurrent work is right if its responses, its final state and the order of its events are
// those of one such order.

// A serialRun is a run without faults that has sent two messages once each, one after the other. The
// test's earlier messages came first.
type serialRun struct {
	// after holds the state after the first of the two messages, and the state after both.
	after [2]state.Snapshot
	// isRefused says for the first and for the second message whether its handler has failed.
	isRefused [2]bool
	// err is the error that has ended the run early, or nil.
	err error
}

// serial returns the serial run that sends message a, and then message b. The two are neighbors, or
// are the same message. It makes only one run for each a and b. A run must not call serial, since it
// would wait for slots while it holds some.
func (t *Test) serial(a, b int) serialRun {
	if b == a+1 {
		return serialRun{after: [2]state.Snapshot{t.snapshots[a+1], t.snapshots[b+1]}}
	}
	get, _ := t.serialRuns.LoadOrStore([2]int{a, b}, once(func() (s serialRun) {
		_, s.err = t.withRun(t.template, t.share, func(r *run) error {
			if err := r.replay(0, min(a, b)); err != nil {
				return err
			}
			r.locked(func() { r.watch.Mode = idle.FaultFree })
			for k, i := range []int{a, b} {
				handlerErr, err := r.system.perform(handling(i))
				if err == nil {
					err = r.system.settle(i, nil)
				}
				s.after[k], err = r.snapshotUnless(err)
				if err != nil {
					return err
				}
				s.isRefused[k] = handlerErr != nil
			}
			return nil
		})
		return s
	}))
	return get.(func() serialRun)()
}

// A requestPair says what two requests do if they do not meet.
type requestPair struct {
	// before is the state before both requests.
	before state.Snapshot
	// orders holds the serial run that begins with the first request, and the one that begins with the
	// second.
	orders [2]serialRun
	// isRepeat is true if the two are the same request.
	isRepeat bool
}

// pairOf returns the serial runs for the two requests of a scenario, or nil if the scenario has no
// concurrent requests. See [Test.serial] for who may call it.
func (t *Test) pairOf(scenario *plan.Scenario) *requestPair {
	if t.Method != plan.Requests || !scenario.IsConcurrent() {
		return nil
	}
	a, b := scenario.Messages[0], scenario.Messages[1]
	return &requestPair{t.snapshots[min(a, b)], [2]serialRun{t.serial(a, b), t.serial(b, a)}, a == b}
}

// rightStates returns the right final states after the two requests have come at once. isRefused says
// for each request whether it has failed.
//
// A request that has succeeded must also succeed in the serial run whose state is returned. A request
// that has failed may have all its effects or none, even if no serial run refuses it, as after the
// conflict of an optimistic lock. If no serial run fits the responses, isPossible is false, and want
// holds the final states of the serial runs.
func (p *requestPair) rightStates(isRefused [2]bool) (want []state.Snapshot, isPossible bool) {
	var ends []state.Snapshot
	for first, s := range p.orders {
		if s.err != nil {
			continue
		}
		ends = append(ends, s.after[1])
		if s.isRefused[0] && !isRefused[first] {
			continue
		}
		if isRefused[1-first] {
			want = append(want, s.after[0], s.after[1])
		} else if !s.isRefused[1] {
			want = append(want, s.after[1])
		}
	}
	if isRefused[0] && isRefused[1] {
		want = append(want, p.before)
	}
	if want == nil {
		return ends, false
	}
	if p.isRepeat { // a relay may merge two equal events, which loses nothing
		want = append(want, p.orders[0].after[1].WithoutCopies())
	}
	return want, true
}

// wrongOrder returns what is wrong with the order in e, a run of the given scenario. It expects
// e.Differences to be set.
func (t *Test) wrongOrder(scenario *plan.Scenario, e *execution) []state.Difference {
	switch m := scenario.Messages; {
	case scenario.Script == plan.Spread, scenario.Script == plan.SpreadOverReplicas:
		return t.scattered(e.placed)
	case scenario.Script == plan.SlowRelay && t.reordered(t.FinalState(), e) != nil && t.orderDependence(m[0], m[1]) == "":
		// Events without a key may share a value, such as a customer, and still be independent.
		return t.placeholders.ReorderedWithinKey(t.compared(t.FinalState()), t.compared(e.got))
	case scenario.KeepsOrder():
		return t.reordered(t.FinalState(), e)
	case scenario.Script == plan.Backlog && len(e.Differences) == 0 && t.AreInOneGroup(m[0], m[1]):
		return t.overtaking(m[1], e)
	case !scenario.IsConcurrent(), len(e.Differences) > 0:
		return nil
	case scenario.Script == plan.Overlap && t.AreSentInOrder(m[0], m[1]):
		if overtaking := t.overtaking(m[1], e); overtaking != nil {
			return overtaking
		}
	}
	// The events must be in the order in which the two messages have taken effect. If both orders lead
	// to the same state, the events may be in either order.
	var reordered []state.Difference
	fits := func(want state.Snapshot) bool {
		if len(t.differencesFrom(want, e)) > 0 {
			return false
		}
		reordered = t.reordered(want, e)
		return reordered == nil
	}
	if slices.ContainsFunc(e.want, fits) || slices.ContainsFunc(t.swapped(scenario), fits) {
		return nil
	}
	return reordered
}

// overtaking returns a difference if the message with the index second has taken effect before the
// previous message in the run e. The final state of e must be right for one order of the two messages.
func (t *Test) overtaking(second int, e *execution) []state.Difference {
	differences := t.differencesFrom(t.snapshots[second+1], e)
	if len(differences) == 0 {
		return nil
	}
	text := t.Method.NameOf(second) + " takes effect first: " + differences[0].Text
	return []state.Difference{{Kind: state.Reordered, Name: state.OrderOfMessages, Text: text}}
}

// swapped returns the final state for the other order in which the two messages of a scenario may take
// effect. It returns nil if the scenario allows no other order, or the service rejects that order.
func (t *Test) swapped(scenario *plan.Scenario) []state.Snapshot {
	if j := scenario.Swap; j > 0 {
		return t.finalStateOf(j-1, j, j-1)
	}
	return nil
}

// reordered returns a difference for each topic on which e has two messages about one entity in
// another order than want has them.
func (t *Test) reordered(want state.Snapshot, e *execution) []state.Difference {
	return t.placeholders.Reordered(t.compared(want), t.compared(e.got))
}

// compared returns snap without what the test ignores, and without dead letters.
func (t *Test) compared(snap state.Snapshot) state.Snapshot {
	return snap.Without(state.Patterns(slices.Concat(t.Ignore, t.DeadLetters)))
}

// orderDependence says what the service does differently if message j comes before its predecessor i.
// It returns "" if the order of the two makes no difference.
func (t *Test) orderDependence(i, j int) string {
	s := t.serial(j, i)
	if s.err != nil {
		return ""
	}
	if s.isRefused[0] || s.isRefused[1] {
		return "the service refuses one of them"
	}
	if differences := t.first.diff(t.snapshots[j+1], s.after[1]); len(differences) > 0 {
		return differences[0].Text
	}
	return ""
}
