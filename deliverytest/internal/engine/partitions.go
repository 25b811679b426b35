package engine

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/idle"
	"github.com/deliverylint/deliverylint/deliverytest/internal/judge"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// This file runs and judges the scenarios in which the service's topics have many partitions.

// These are the numbers of partitions in the two scenarios that look at a producer's choices. They are
// different primes, so that two keys share a partition in both only once in 10,000 tests.
const (
	partitionsOfOneProcess = 101
	partitionsOfReplicas   = 103
)

// A placedEvent is a message that the service has published to a topic with partitions.
type placedEvent struct {
	// Placement holds the event's topic, key and partition.
	op.Placement
	// cause is the index of the test's message that has led to the event.
	cause int
}

// spread runs the scenario that delivers all messages to one process, and records the partitions that
// its producer chooses.
func (r *run) spread([]int) ([]state.Snapshot, error) {
	r.partitions = partitionsOfOneProcess
	r.locked(r.faults.Begin)
	return r.anyState(r.replay(0, len(r.Messages)))
}

// spreadOverReplicas is like [run.spread], but starts a new process for each message.
func (r *run) spreadOverReplicas([]int) (_ []state.Snapshot, err error) {
	r.partitions = partitionsOfReplicas
	r.locked(r.faults.Begin)
	for i := 0; i < len(r.Messages) && err == nil; i++ {
		// A start may change data, so the run cannot wait for the states of the fault-free run.
		r.locked(func() { r.watch.Mode = idle.FaultFree })
		if err = r.deliver(nil, i); err == nil {
			err = r.stop(r.current)
		}
	}
	return r.anyState(err)
}

// anyState ends a scenario that does not judge the final state. Unless err is set, it stops all
// processes, and returns the current state as the right one.
func (r *run) anyState(err error) ([]state.Snapshot, error) {
	if err != nil {
		return nil, err
	}
	r.stopAll()
	got, err := r.snapshot()
	return []state.Snapshot{got}, err
}

// slowPartition runs the scenario in which the service reads its own events for messages[1] before
// those for messages[0], as far as their partitions allow that.
//
// The service may refuse messages[1], or keep retrying, until it has had the earlier events. That is
// right, so the scenario then ends as one that has not reached its fault.
func (r *run) slowPartition(messages []int) ([]state.Snapshot, error) {
	r.partitions = partitionsOfOneProcess
	if err := r.replay(0, messages[0]); err != nil {
		return nil, err
	}
	if _, err := r.liveProcess(nil); err != nil {
		return nil, err
	}
	var brokers []op.Partitioner
	for _, server := range r.all() {
		if b, ok := server.(op.Partitioner); ok {
			brokers = append(brokers, b)
		}
	}
	r.locked(func() { r.watch.Mode = idle.FaultFree })
	var w *work
	for k, i := range messages {
		for _, b := range brokers {
			b.Withhold(k == 0)
		}
		if k == 1 {
			r.isVerdictKnown = func() (isStuck bool) {
				r.locked(func() { isStuck = w.hasArrived && time.Since(r.watch.Progress) > r.watch.Timeout/2+r.watch.Slack() })
				return isStuck
			}
		}
		w = handling(i)
		handlerErr, err := r.system.perform(w)
		r.isVerdictKnown = nil
		if errors.Is(err, errVerdictKnown) || err == nil && handlerErr != nil {
			r.locked(r.faults.Skip)
			return r.anyState(nil)
		} else if err != nil {
			return nil, err
		}
	}
	r.locked(func() {
		r.faults.Begin()
		r.watch.Mode = idle.WithFault
		r.trace.Begins(judge.Nobody, "the events for "+r.Method.NameOf(messages[0])+" arrive only now, unless a later event shares their partition", "SLOW PARTITION")
	})
	for _, b := range brokers {
		if err := b.Release(); err != nil {
			return nil, r.giveUp(judge.Misuse, err.Error())
		}
	}
	if _, err := r.system.perform(w); err != nil {
		return nil, err
	}
	want := r.faultFree.after(messages[1])
	return want, r.system.settle(messages[1], want)
}

// scattered returns a difference for each topic in which two events must stay in order, but a consumer
// may get them in either order.
func (t *Test) scattered(events []placedEvent) (list []state.Difference) {
	for n, b := range events {
		source := state.TopicPrefix + b.Topic
		for _, a := range events[:n] {
			isReported := slices.ContainsFunc(list, func(d state.Difference) bool { return d.Source == source })
			if isReported || a.Topic != b.Topic || a.StaysInOrderWith(b.Placement) {
				continue
			}
			if why := t.whyInOrder(a, b, events); why != "" {
				list = append(list, state.WrongOrder(source, fmt.Sprintf("the events for %s and %s can go to different partitions of %s: %s",
					t.Method.NameOf(a.cause), t.Method.NameOf(b.cause), b.Topic, why)))
			}
		}
	}
	return list
}

// whyInOrder says why the events a and b, which are two of events, must stay in order and do not. It
// returns "" if nothing shows that their order matters.
//
// The order matters if the events have the same key. It also matters if the service itself ends
// differently when their two messages change places, unless each key is stored in a row of its own
// message. The service has then named two entities, and the difference is a running number or the like.
func (t *Test) whyInOrder(a, b placedEvent, events []placedEvent) string {
	switch {
	case a.Key != "" && a.Key == b.Key:
		return fmt.Sprintf("both have the key %q, which the producer's balancer ignores", state.Short(state.TextOf([]byte(a.Key))))
	case b.cause != a.cause+1, t.hasKeyOfRow(a, events) && t.hasKeyOfRow(b, events):
		return ""
	}
	dependence := t.orderDependence(a.cause, b.cause)
	if dependence == "" {
		return ""
	}
	keys := "different keys"
	if a.Key == "" && b.Key == "" {
		keys = "no key"
	}
	return fmt.Sprintf("they have %s, although their order matters to the service itself.\nIf %s comes first, %s",
		keys, t.Method.NameOf(b.cause), dependence)
}

// hasKeyOfRow reports whether the key of e, which is one of events, is stored in a row that the same
// message has written. A key may be generated, so the question is answered for the matching event of
// the fault-free run.
func (t *Test) hasKeyOfRow(e placedEvent, events []placedEvent) bool {
	isAlike := func(other placedEvent) bool { return other.Topic == e.Topic && other.cause == e.cause }
	position := slices.Index(slices.DeleteFunc(slices.Clone(events), func(other placedEvent) bool { return !isAlike(other) }), e)
	w := t.Works[e.cause]
	publishes := slices.DeleteFunc(slices.Concat(w.Handler, w.Relay), func(o op.Operation) bool {
		return o.Kind != op.Publish || o.Message.Topic != e.Topic
	})
	return position < len(publishes) &&
		state.StoresKey(t.snapshots[e.cause], t.snapshots[e.cause+1], publishes[position].Message.Key)
}
