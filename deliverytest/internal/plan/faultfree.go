// Package plan decides which runs a test makes, given what its undisturbed run has done.
package plan

import (
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// A Method is the name of the method that a test has called.
type Method string

const (
	Messages Method = "Messages"
	Requests Method = "Requests"
	AnyOrder Method = "AnyOrder"
	Late     Method = "Late"
)

// NameOf returns the name of the message with the given index.
func (m Method) NameOf(message int) string {
	if m == Requests {
		return fmt.Sprintf("request %d", message+1)
	}
	return fmt.Sprintf("message %d", message+1)
}

// A FaultFreeRun holds the steps of an undisturbed run.
type FaultFreeRun struct {
	// Works has an element for each message.
	Works []Work
	// IsProgram is set if each run takes seconds, and the next message can come while a step hangs.
	IsProgram bool
	// AcksEarly reports whether a program has used the database or HTTP for a message after its last acknowledgement.
	AcksEarly bool
	// HasBroker reports whether a program has one, and LacksSignals whether its system cannot tell it to stop.
	HasBroker    bool
	LacksSignals bool
	// HasStart reports whether a program serves on a port, and makes statements as it starts.
	HasStart bool
	// HasRelay reports whether the service has one, or a loop that may be one, even if that has done nothing.
	HasRelay bool
	// FixedPort is the port that only one process can have at a time, or 0.
	FixedPort int
}

// A Work is what a service has done for one message.
type Work struct {
	// These are the steps of the handler, of the relay, and of its first round.
	Handler    []op.Operation
	Relay      []op.Operation
	FirstRound []op.Operation
	// Acks holds the names of the acknowledgements.
	Acks []op.ID
	// Delivery is how the message has reached a program through a broker, or nil.
	Delivery *op.Delivery
}

// Operations returns those of the handlers, and those of the relays.
func (run *FaultFreeRun) Operations() (handlers, relays []op.Operation) {
	for _, w := range run.Works {
		handlers = append(handlers, w.Handler...)
		relays = append(relays, w.Relay...)
	}
	return handlers, relays
}

// Divide adds the work of a program for the next message. Its steps belong to the
// relay from the first poll on whose shape isRelay holds, and to the handler before.
func (run *FaultFreeRun) Divide(all *op.Work, isRelay func(shape string) bool) {
	w := Work{Delivery: all.Delivery}
	worksAfterAck := false
	for _, o := range all.Routed(len(all.Operations)) {
		switch {
		case o.Kind == op.Ack:
			worksAfterAck = false
			if o.Occurrence == 1 || o.Occurrence == 2 && o.Name == op.Acknowledgement { // beyond that, a client may send several as one
				w.Acks = append(w.Acks, o.ID())
			}
		case o.Kind == op.Poll && !isRelay(o.Shape):
		case o.Kind == op.Poll, w.Relay != nil && (o.IsOutgoing() || o.Occurrence == 1): // how a relay batches its statements depends on when it polls
			w.Relay = append(w.Relay, o)
		case w.Relay == nil:
			w.Handler = append(w.Handler, o)
			worksAfterAck = worksAfterAck || o.IsStatement() || o.IsHTTP()
		}
	}
	w.FirstRound = w.Relay
	run.Works = append(run.Works, w)
	run.AcksEarly = run.AcksEarly || worksAfterAck || !slices.Contains(w.Acks, op.Acknowledgement.First())
}

// targets returns the steps that get a fault. Of those that a loop repeats, these are the first two and the last.
func faultTargets(operations []op.Operation) (chosen []op.Operation) {
	total := map[string]int{}
	seen := map[string]int{}
	for _, o := range operations {
		total[o.Text]++
	}
	for _, o := range operations {
		seen[o.Text]++
		if seen[o.Text] <= 2 || seen[o.Text] == total[o.Text] {
			chosen = append(chosen, o)
		}
	}
	return chosen
}

// twinOf returns the first message that a program handles just as it does message i: it comes by the
// same route, and leads to the same statements in the same transactions. For a function, that is i.
func (run *FaultFreeRun) firstEquivalentOf(i int) int {
	route := func(w Work) string {
		if w.Delivery == nil {
			return ""
		}
		return w.Delivery.Topic
	}
	if !run.IsProgram {
		return i
	}
	return slices.IndexFunc(run.Works, func(w Work) bool {
		return route(w) == route(run.Works[i]) && slices.EqualFunc(w.Handler, run.Works[i].Handler, isSameOperation)
	})
}

func isSameOperation(a, b op.Operation) bool {
	return a.ID() == b.ID() && a.Shape == b.Shape && a.Autocommits == b.Autocommits
}

// handlerOf returns the steps of the handler for message i, unless its twin gets their faults.
func (run *FaultFreeRun) handlerOf(i int) []op.Operation {
	if run.firstEquivalentOf(i) < i {
		return nil
	}
	return run.Works[i].Handler
}

// relayOf returns the steps of the relay for message i. In a program, each gets its faults only with the first message that has it.
func (run *FaultFreeRun) relayOf(i int) []op.Operation {
	return slices.DeleteFunc(faultTargets(run.Works[i].Relay), func(o op.Operation) bool {
		return run.IsProgram && slices.ContainsFunc(run.Works[:i], func(earlier Work) bool {
			return slices.ContainsFunc(earlier.Relay, func(e op.Operation) bool { return isSameOperation(e, o) })
		})
	})
}

// staysInOrder reports whether a broker gives two messages to one consumer, one after the other.
func (run *FaultFreeRun) staysInOrder(i, j int) bool {
	a, b := run.Works[i].Delivery, run.Works[j].Delivery
	return a != nil && b != nil && a.Log != "" && a.Log == b.Log && a.Key != "" && a.Key == b.Key
}
