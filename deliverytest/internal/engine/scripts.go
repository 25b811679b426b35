package engine

import (
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/deliverytest/internal/idle"
	"github.com/deliverylint/deliverylint/deliverytest/internal/judge"
	"github.com/deliverylint/deliverylint/deliverytest/internal/plan"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// This file plays the part of the broker or the client in each kind of trial.

// scripts holds the code for each [plan.Play]. It gets the messages of the trial, and returns the results that would be right.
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
}

// replay delivers the messages from one index up to another, and leaves their steps out of the story.
func (r *run) replay(from, to int) error {
	r.locked(func() {
		r.watch.Mode = idle.Replay
		r.trace.IsBrief = true
	})
	defer r.locked(func() {
		r.watch.Mode = idle.WithFault
		r.trace.IsBrief = false
	})
	for i := from; i < to; i++ {
		if err := r.deliver(r.system.awaited(r.faultFree.after(i)), i); err != nil {
			return err
		}
	}
	return nil
}

// deliver delivers the messages until each is acknowledged. One that fails comes again after the others.
// want is the right result afterwards, if it is known.
func (r *run) deliver(want []state.Snapshot, queue ...int) error {
	const maxDeliveries = 5 // while no other message succeeds
	wasDeadLetter := map[int]bool{}
	for failedRounds := 0; len(queue) > 0; {
		var again []int
		var lastHandlerErr error
		for _, i := range queue {
			handlerErr, err := r.system.perform(handling(i))
			if err != nil {
				return err
			}
			if handlerErr != nil {
				again = append(again, i)
				lastHandlerErr = handlerErr
				continue
			}
			failedRounds = 0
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
		case failedRounds == maxDeliveries-1: // it may wait for the lease of an earlier delivery to end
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

// conclude lets the work that follows a message end, and reports whether there is a new dead letter.
func (r *run) conclude(message int, want []state.Snapshot) (isDeadLetter bool, err error) {
	if err := r.system.settle(message, want); err != nil {
		return false, err
	}
	return r.hasNewDeadLetter()
}

// attempt delivers the messages before i as usual, and then i once.
func (r *run) attempt(i int) (handlerErr, err error) {
	if err := r.replay(0, i); err != nil {
		return nil, err
	}
	return r.system.perform(handling(i))
}

func (r *run) duplicate(messages []int) ([]state.Snapshot, error) {
	i, last := messages[0], messages[1]
	if err := r.replay(0, last+1); err != nil {
		return nil, err
	}
	return r.faultFree.after(last), r.deliver(r.faultFree.after(last), i)
}

func (r *run) raceHandlers(messages []int) ([]state.Snapshot, error) {
	a, b := messages[0], messages[1]
	if err := r.replay(0, min(a, b)); err != nil {
		return nil, err
	}
	// Ahead of its predecessor, a may take another path than in the reference. Then there is no such race.
	handlerErrs, err := r.system.race(handling(a), handling(b), a > b)
	if err != nil {
		return nil, err
	}
	isDeadLetter, err := r.conclude(a, nil)
	if err != nil {
		return nil, err
	}
	var again []int
	for i, message := range messages {
		if handlerErrs[i] != nil || isDeadLetter { // the loser of a race may fail; which one is the dead letter is not known
			again = append(again, message)
		}
	}
	return r.faultFree.after(max(a, b)), r.deliver(nil, again...)
}

// redeliver also checks that the later messages still work. They follow only if the result is right, since they may overwrite a loss.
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

// overtake leaves the next message to [program.attend], which sends it when the step of the fault hangs.
func (r *run) nextMessageDuringHang(messages []int) ([]state.Snapshot, error) {
	i := messages[0]
	handlerErr, err := r.attempt(i)
	if err != nil {
		return nil, err
	}
	want := r.faultFree.after(i + 1)
	if handlerErr != nil { // it has given up waiting for the step that hangs
		want = append(want, r.faultFree.after(i)...)
	}
	if isDeadLetter, err := r.conclude(i, want); err != nil || !isDeadLetter {
		return want, err
	}
	return want, r.deliver(want, i)
}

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

func (r *run) reorder(messages []int) ([]state.Snapshot, error) {
	newest := slices.Max(messages)
	want := r.faultFree.after(newest)
	err := r.deliver(nil, messages...)
	if err == nil && r.system.awaited(want) != nil { // it may have stored a message to try it later
		err = r.system.settle(newest, want)
	}
	return want, err
}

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
	if len(waiting) > 0 { // the service makes them wait for their predecessor, which is then not late
		return r.faultFree.after(newest), r.deliver(nil, append([]int{late}, waiting...)...)
	}
	before, err := r.snapshotUnless(r.system.settle(newest, nil))
	if err != nil {
		return nil, err
	}
	return []state.Snapshot{before}, r.deliver(nil, late)
}
