package engine

import (
	"slices"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/judge"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/plan"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// This file runs the scenarios in which time passes before the service repeats its work.

// duplicateDelay is the time that passes before a delayed duplicate. A record of a message that lasts
// for an hour survives it. Like [anHour], it is not round.
const duplicateDelay = 50*time.Minute + 13*time.Second

// delayedDuplicate runs the scenario that delivers messages[0] a second time, after time has passed in
// the stores. The service's own timers may change the state meanwhile, so the duplicate must only
// leave the state as it finds it.
//
// If the service sends a time again for a duplicate, only keys expire, and the stored timestamps stay. That
// time may be a stored one, whose change would make the repeat look like a new request.
func (r *run) delayedDuplicate(messages []int) ([]state.Snapshot, error) {
	i := messages[0]
	if err := r.replay(0, i+1, i); err != nil {
		return nil, err
	}
	if r.resendsTime {
		r.unjudged = append(r.unjudged, "that an inbox row may expire too soon: the test cannot tell, since the service sends a time again for a duplicate")
	}
	fixed := r.recordShift(duplicateDelay, "50 minutes pass in the databases")
	err := r.eachStore(func(s op.Store) error {
		if e, ok := s.(op.Expirer); ok {
			return e.Expire(duplicateDelay)
		}
		if r.resendsTime {
			return nil
		}
		return s.ShiftTimes(duplicateDelay, fixed)
	})
	if err == nil && r.faultFree.IsProgram {
		_, err = r.system.perform(relaying(i))
	}
	if err == nil {
		err = r.system.settle(i, nil)
	}
	before, err := r.snapshotUnless(err)
	if err != nil {
		return nil, err
	}
	r.locked(func() { r.trace.IsDuplicateNext = true })
	return []state.Snapshot{before}, r.deliver(nil, i)
}

// sendsTime reports whether a publish or an HTTP write in e.sends has a date or a time. The headers of
// a call do not count, since an API does not compare them with those of the first attempt.
func (e *execution) sendsTime() bool {
	return slices.ContainsFunc(e.sends, func(o op.Operation) bool {
		if m := o.Message; o.Kind == op.Publish {
			return state.Envelope(m.Key, m.ID, m.Headers, m.Body).HasTime()
		}
		return state.RequestRow(o.HTTP.Params, map[string]string{"key": o.HTTP.Key}, o.HTTP.Body).HasTime()
	})
}

// delayedRestart runs the scenario in which the process crashes after an HTTP request for messages[0],
// and a day passes before the next process repeats the request.
//
// The test cannot move the service's clock, so it moves the stored timestamps back instead. If then no
// row and no message has the present date or time, but the repeated request has it in its idempotency
// key, the key comes from the clock. A key that is made from a stored timestamp changes in this run
// although it never would in production, so the final state is not judged.
func (r *run) delayedRestart(messages []int) ([]state.Snapshot, error) {
	i := messages[0]
	if err := r.replay(0, i); err != nil {
		return nil, err
	}
	stored := slices.Clone(r.Messages)
	r.beforeRestart = func() error {
		r.beforeRestart = nil
		fixed := r.recordShift(aDay, "a day passes")
		if err := r.eachStore(func(s op.Store) error { return s.ShiftTimes(aDay, fixed) }); err != nil {
			return err
		}
		rows, err := r.rows()
		for _, table := range rows {
			stored = append(stored, table...)
		}
		r.locked(func() { r.timedCalls = nil })
		return err
	}
	handlerErr, err := r.system.perform(handling(i))
	if err == nil && handlerErr != nil && r.Method == plan.Messages {
		_, err = r.system.perform(handling(i))
	}
	if err == nil {
		err = r.system.settle(i, nil)
	}
	want, err := r.anyState(err)
	if hasRestarted := r.beforeRestart == nil; err != nil || !hasRestarted || len(r.timedCalls) == 0 {
		return want, err
	}
	call := r.timedCalls[0]
	name := call.Name.String()
	switch {
	case state.IsKnown(call.HTTP.Key, stored, nil): // the service has stored the key, or has got it in a message
	case r.containsPresent(stored...):
		r.unjudged = append(r.unjudged, "the present time in the idempotency key of "+name+", since it may come from a row or a message")
	default:
		r.found = append(r.found, state.Difference{
			Name: "clock in the key of " + name,
			Text: name + " would take effect twice, since its idempotency key contains the time of the attempt",
		})
		r.locked(func() {
			r.trace.Begins(judge.Nobody, "the key has come from the service's clock, which the test cannot move. After a real day, it would be a new key", "")
		})
	}
	return want, nil
}

// containsPresent reports whether one of the texts contains a date or a time since the start of the
// test binary.
func (r *run) containsPresent(texts ...string) bool {
	return slices.ContainsFunc(texts, func(text string) bool { return state.ContainsTime(text, r.pool.epoch, time.Now()) })
}

// recordShift records that the stored timestamps are about to be moved into the past by the given
// duration, and adds text to the trace unless it is empty. It returns the times that must stay as they
// are. The caller must not hold run.mu.
func (r *run) recordShift(by time.Duration, text string) (fixed []time.Time) {
	r.locked(func() {
		r.clock.Shifts = append(slices.Clip(r.clock.Shifts), by)
		if text != "" {
			r.trace.Begins(judge.Nobody, text, "")
		}
	})
	return r.placeholders.FixedTimes(time.Now().Add(-2 * aDay))
}
