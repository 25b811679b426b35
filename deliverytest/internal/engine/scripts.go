package engine

import (
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/deliverytest/internal/idle"
	"github.com/deliverylint/deliverylint/deliverytest/internal/judge"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/plan"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// This file has the scripts of most scenarios. A script plays the part of the broker or the client:
// it decides which message is delivered when, and delivers a message again if it has failed.

// scripts holds the function that plays the broker or the client for each kind of scenario. A
// function gets a new run and the indexes in [plan.Scenario.Messages], and delivers the messages.
// It returns the final states that would be right, and any error that has ended the run early.
var scripts = [...]func(r *run, messages []int) ([]state.Snapshot, error){
	plan.Duplicate:  (*run).duplicate,
	plan.Race:       (*run).raceHandlers,
	plan.Redeliver:  (*run).redeliver,
	plan.Request:    (*run).requestOnce,
	plan.Overtake:   (*run).nextMessageDuringHang,
	plan.RelayRace:  (*run).raceRelays,
	plan.Order:      (*run).reorder,
	plan.OutOfOrder: (*run).outOfOrder,

	plan.Backlog:      (*run).backlog,
	plan.Poison:       (*run).malformedMessage,
	plan.RelayBacklog: (*run).relayBacklog,
	plan.Reconnect:    (*run).reconnect,
	plan.FirstRequest: (*run).firstRequest,
	plan.Regroup:      (*run).rebalance,
	plan.LostBacklog:  (*run).lostBacklog,

	plan.DelayedDuplicate: (*run).delayedDuplicate,
	plan.DelayedRestart:   (*run).delayedRestart,

	plan.SlowRelay:   (*run).slowRelay,
	plan.RequestRace: (*run).raceRequests,
	plan.Overlap:     (*run).overlap,
	plan.HangUp:      (*run).hangUp,

	plan.Spread:             (*run).spread,
	plan.SpreadOverReplicas: (*run).spreadOverReplicas,
	plan.SlowPartition:      (*run).slowPartition,
}

// replay delivers the messages whose index is at least from and less than to, in order, as the
// fault-free run did. The trace shows the operations only for the messages whose index is in shown.
func (r *run) replay(from, to int, shown ...int) error {
	r.locked(func() { r.watch.Mode = idle.Replay })
	defer r.locked(func() {
		r.watch.Mode = idle.WithFault
		r.trace.IsBrief = false
	})
	for i := from; i < to; i++ {
		r.locked(func() { r.trace.IsBrief = !slices.Contains(shown, i) })
		if err := r.deliver(r.system.awaited(r.faultFree.after(i)), i); err != nil {
			return err
		}
	}
	return nil
}

// deliver delivers the messages with the indexes in queue, as a broker would, until each is
// acknowledged. A message that fails comes again after the others, and a dead letter is delivered
// once more. The run ends with a problem if a message keeps failing. want lists the right states
// afterwards, or is nil if they are not known.
func (r *run) deliver(want []state.Snapshot, queue ...int) error {
	// The run gives up after a message has failed maxDeliveries times in a row while no other
	// message has succeeded.
	const maxDeliveries = 5
	wasDeadLetter := map[int]bool{}
	// failed holds the latest delivery of each message, if that delivery has failed.
	failed := map[int]*op.Work{}
	for failedRounds := 0; len(queue) > 0; {
		var again []int
		var lastHandlerErr error
		for _, i := range queue {
			w := handling(i)
			failures := r.failures()
			r.locked(func() { r.faults.Redelivered(failed[i], w.Work) })
			handlerErr, err := r.system.perform(w)
			if err != nil {
				return err
			}
			if failed[i] != nil && r.failures() > failures {
				failedRounds = 0 // the delivery has failed because the outage goes on
			}
			if handlerErr != nil {
				again = append(again, i)
				lastHandlerErr = handlerErr
				failed[i] = w.Work
				continue
			}
			failedRounds = 0
			delete(failed, i)
			switch isDeadLetter, err := r.conclude(i, want); {
			case err != nil:
				return err
			case isDeadLetter && wasDeadLetter[i]:
				return r.giveUp(judge.Undeliverable, r.Method.NameOf(i)+" ends as a dead letter each time, although no server fails")
			case isDeadLetter:
				again = append(again, i)
				wasDeadLetter[i] = true
			}
		}
		queue = again
		if lastHandlerErr == nil {
			continue
		}
		var err error
		failedRounds++
		switch {
		case failedRounds == maxDeliveries:
			return r.giveUp(judge.Unacknowledged, fmt.Sprintf("%s is never acknowledged: %v\n"+
				"If the service's consume loop acknowledges after this error, the test's Handler must return nil for it",
				r.Method.NameOf(queue[0]), lastHandlerErr))
		case failedRounds == maxDeliveries-1:
			// An earlier delivery may have stored a lease that still blocks the handler. Make the
			// lease expire before the last attempt.
			err = r.shiftTimes(aDay)
		case failedRounds > 1:
			err = r.shiftTimes(anHour)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// conclude lets the service finish the work that follows a message, such as the relay's publishes,
// and reports whether a new dead letter has appeared. want lists the right states, or is nil if
// they are not known.
func (r *run) conclude(message int, want []state.Snapshot) (isDeadLetter bool, err error) {
	if err := r.system.settle(message, want); err != nil {
		return false, err
	}
	return r.hasNewDeadLetter()
}

// attempt delivers the messages before message i as the fault-free run did, and then delivers
// message i exactly once. handlerErr is the handler's error for message i, and err is an error that
// has ended the run.
func (r *run) attempt(i int) (handlerErr, err error) {
	if err := r.replay(0, i); err != nil {
		return nil, err
	}
	return r.system.perform(handling(i))
}

// duplicate runs the scenario that delivers all messages up to messages[1], and then delivers
// messages[0] again. The duplicate must change nothing.
func (r *run) duplicate(messages []int) ([]state.Snapshot, error) {
	i, last := messages[0], messages[1]
	if err := r.replay(0, last+1, i); err != nil {
		return nil, err
	}
	r.locked(func() {
		r.trace.IsDuplicateNext = true
		r.sends = nil
	})
	return r.faultFree.after(last), r.deliver(r.faultFree.after(last), i)
}

// raceHandlers runs the scenario in which two processes handle messages[0] and messages[1] at once.
// A message that fails in the race is delivered again. The final state must be as if the messages
// had come one after the other.
func (r *run) raceHandlers(messages []int) ([]state.Snapshot, error) {
	a, b := messages[0], messages[1]
	if err := r.replay(0, min(a, b)); err != nil {
		return nil, err
	}
	// If a > b, message a comes out of order. Its handler may then never make the statement or call
	// at which the race was to pause it. That is no error.
	second := handling(b)
	if a != b {
		second = r.rivalWork(b)
	}
	handlerErrs, err := r.system.race(handling(a), second, a > b)
	if err != nil {
		return nil, err
	}
	return r.concludeMessages(messages, handlerErrs)
}

// concludeMessages lets the service finish what follows two concurrent messages, whose handlers have
// ended with handlerErrs. It returns the final state for the test's order of the two.
func (r *run) concludeMessages(messages []int, handlerErrs [2]error) ([]state.Snapshot, error) {
	isDeadLetter, err := r.conclude(messages[0], nil)
	if err != nil {
		return nil, err
	}
	var again []int
	for i, message := range messages {
		if handlerErrs[i] != nil || isDeadLetter {
			// A handler may fail because it has lost the race, so its message is delivered again. A
			// dead letter could be either of the two messages, so then both are.
			again = append(again, message)
		}
	}
	return r.faultFree.after(slices.Max(messages)), r.deliver(nil, again...)
}

// redeliver runs the scenario in which messages[0] meets the fault, and is delivered until it is
// acknowledged. It then checks that the later messages still work. They are delivered only if the
// state is right so far, since they could overwrite a wrong result.
func (r *run) redeliver(messages []int) ([]state.Snapshot, error) {
	i, last := messages[0], len(r.Messages)-1
	want := r.faultFree.after(i)
	err := r.replay(0, i)
	if err == nil {
		err = r.deliver(want, i)
	}
	if i == last {
		return want, err
	}
	if got, err := r.snapshotUnless(err); err != nil || len(r.differences(want, got)) > 0 {
		return want, err
	}
	return r.faultFree.after(last), r.replay(i+1, last+1)
}

// requestOnce runs the scenario in which the request messages[0] meets the fault, and is not
// repeated. A request that succeeds must have all its effects. A request that fails must have all
// its effects or none.
func (r *run) requestOnce(messages []int) ([]state.Snapshot, error) {
	i := messages[0]
	handlerErr, err := r.attempt(i)
	if err != nil {
		return nil, err
	}
	want := r.faultFree.after(i)
	if handlerErr != nil {
		want = append(want, r.faultFree.snapshots[i])
	}
	_, err = r.conclude(i, want)
	return want, err
}

// nextMessageDuringHang runs the scenario in which a request of the program for messages[0] hangs
// while the program gets the next message. It delivers only messages[0]; [program.deliverAndWait]
// sends the next message once the request hangs.
func (r *run) nextMessageDuringHang(messages []int) ([]state.Snapshot, error) {
	i := messages[0]
	handlerErr, err := r.attempt(i)
	if err != nil {
		return nil, err
	}
	want := r.faultFree.after(i + 1)
	if handlerErr != nil {
		// The request for message i+1 may have timed out behind the statement or call that hangs,
		// so a final state with only the effects up to message i is right too.
		want = append(want, r.faultFree.after(i)...)
	}
	if isDeadLetter, err := r.conclude(i, want); err != nil || !isDeadLetter {
		return want, err
	}
	return want, r.deliver(want, i)
}

// raceRelays runs the scenario in which the outbox relays of two processes run at once on the
// outbox rows of messages[0].
func (r *run) raceRelays(messages []int) ([]state.Snapshot, error) {
	i := messages[0]
	if err := r.replay(0, i); err != nil {
		return nil, err
	}
	first, err := r.system.relayWork(i)
	if err == nil {
		_, err = r.system.race(first, relaying(i), false)
	}
	if err != nil {
		return nil, err
	}
	return r.faultFree.after(i), r.system.settle(i, r.faultFree.after(i))
}

// reorder runs the scenario that delivers the messages in the given order. The final state must be
// the same as after the usual order.
func (r *run) reorder(messages []int) ([]state.Snapshot, error) {
	newest := slices.Max(messages)
	want := r.faultFree.after(newest)
	err := r.deliver(nil, messages...)
	if err == nil && r.system.awaited(want) != nil {
		// A program may have stored a message that came before its predecessor, to handle it later.
		// Wait for the program to do that.
		err = r.system.settle(newest, want)
	}
	return want, err
}

// outOfOrder runs the scenario that holds back messages[0] until all later messages up to
// messages[1] have been handled. The out-of-order message must then change nothing.
func (r *run) outOfOrder(messages []int) ([]state.Snapshot, error) {
	late, newest := messages[0], messages[1]
	if err := r.replay(0, late); err != nil {
		return nil, err
	}
	var waiting []int
	for i := late + 1; i <= newest; i++ {
		handlerErr, err := r.system.perform(handling(i))
		if err != nil {
			return nil, err
		}
		if handlerErr != nil {
			waiting = append(waiting, i)
		}
	}
	if len(waiting) > 0 {
		// The service rejects the later messages until their predecessor has come. It thereby
		// restores the order, and the usual final state is right.
		return r.faultFree.after(newest), r.deliver(nil, append([]int{late}, waiting...)...)
	}
	before, err := r.snapshotUnless(r.system.settle(newest, nil))
	if err != nil {
		return nil, err
	}
	return []state.Snapshot{before}, r.deliver(nil, late)
}
