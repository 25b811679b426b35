// Package plan lists the scenarios of a test, given the operations (statements, publishes and other
// calls) that the service has made in the fault-free run. A scenario says which messages to
// deliver, and which fault to inject where.
//
// In this package, "program" means the service of an end-to-end test, which runs as a separate
// process. The package only decides: it has no goroutines, clock or I/O.
package plan

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file describes the fault-free run, and selects the statements and calls of that run at which
// scenarios inject faults.

// A Method is the name of the method of deliverytest.Service that a test has called. The method
// determines which scenarios the test gets.
type Method string

const (
	// Messages tests a consumer whose broker redelivers each message until it is acknowledged.
	Messages Method = "Messages"
	// Requests tests a handler of requests, which nobody repeats after a failure.
	Requests Method = "Requests"
	// AnyOrder tests that every order of the messages leads to the same final state.
	AnyOrder Method = "AnyOrder"
	// Late tests that a message which arrives after a newer message changes nothing.
	Late Method = "Late"
)

// NameOf returns what reports call the message with the given index. For the index 0, that is
// "request 1" if m is Requests, and "message 1" otherwise.
func (m Method) NameOf(message int) string { return fmt.Sprintf("%s %d", m.noun(), message+1) }

// noun returns what reports call the things that the test sends: "request" or "message".
func (m Method) noun() string {
	if m == Requests {
		return "request"
	}
	return "message"
}

// A FaultFreeRun describes what the service has done when the test delivered each message once, in
// order, and injected no fault. The scenarios are derived from this description.
type FaultFreeRun struct {
	// Works holds what the service has done for each message, in the order of the messages.
	Works []Work
	// IsProgram is true for an end-to-end test, in which the service runs as a separate program.
	// Each run then takes seconds, and the next message can arrive while a statement or call hangs.
	IsProgram bool
	// AcksEarly is true if a program has used a database or an HTTP API for a message after its
	// last acknowledgement, or has not acknowledged a message at all.
	AcksEarly bool
	// KeepsOffsets is true if a program never commits an offset to its broker, as one does that stores
	// its offsets in its database. That does not count as an early acknowledgement, since the broker
	// keeps the messages.
	KeepsOffsets bool
	// HasBroker is true if the program of an end-to-end test connects to a message broker.
	HasBroker bool
	// LacksSignals is true if the operating system has no SIGTERM with which to ask a program to
	// stop.
	LacksSignals bool
	// HasStart is true if a program listens on a port and also runs database statements as it
	// starts, so that a request might arrive before those statements are done.
	HasStart bool
	// HasRelay is true if the service has an outbox relay, or a background loop that may be a
	// relay, even if the relay has had nothing to send in the fault-free run.
	HasRelay bool
	// FixedPort is the hard-coded port on which a program listens, or 0 if it has none. With such a
	// port, only one process of the program can run at a time.
	FixedPort int
}

// A Work lists the statements, publishes and other calls that the service has made for one message
// in the fault-free run.
type Work struct {
	// Handler holds the statements, publishes and other calls that the service's handler has made
	// for the message in the fault-free run, in order.
	Handler []op.Operation
	// Relay holds the statements and publishes that the outbox relay has made after the message, in
	// all of its rounds.
	Relay []op.Operation
	// FirstRound holds the statements and publishes of the outbox relay's first round after the
	// message. In an end-to-end test, the rounds cannot be told apart, so FirstRound equals Relay.
	FirstRound []op.Operation
	// Acks identifies the acknowledgements that the service has sent while it worked on the
	// message.
	Acks []op.ID
	// Delivery says how a broker has delivered the message to a program, such as on which topic and
	// with which key. It is nil if the message did not go through a broker, as with an HTTP request
	// or an in-process test.
	Delivery *op.Delivery
	// Storage says how the broker has kept the message, if Delivery is set.
	Storage op.Storage
}

// Operations returns the statements and calls that the message handler has made, and the statements
// and calls that the outbox relay has made, each for all messages together.
func (run *FaultFreeRun) Operations() (handlers, relays []op.Operation) {
	for _, w := range run.Works {
		handlers = append(handlers, w.Handler...)
		relays = append(relays, w.Relay...)
	}
	return handlers, relays
}

// Divide appends to run.Works what the program of an end-to-end test has done for the next message.
// It splits all, which holds every statement and call of the program for that message, between the
// handler and the outbox relay. The relay's part begins at the relay's first query for work.
// isRelay reports whether a background query is the relay's, given the query's text without values.
//
// Divide also sets run.AcksEarly if the handler goes on working after its last acknowledgement, or
// never acknowledges the message.
func (run *FaultFreeRun) Divide(all *op.Work, isRelay func(shape string) bool) {
	w := Work{Delivery: all.Delivery, Storage: all.Storage}
	worksAfterAck := false
	for _, o := range all.Routed(len(all.Operations)) {
		switch {
		case o.Kind == op.Ack:
			worksAfterAck = false
			// Keep only the first acknowledgement of each name, and the second one named
			// op.Acknowledgement. The number of further acknowledgements varies: a client may
			// combine several acknowledgements into one.
			if o.Occurrence == 1 || o.Occurrence == 2 && o.Name == op.Acknowledgement {
				w.Acks = append(w.Acks, o.ID())
			}
		case o.Kind == op.Poll && !isRelay(o.Shape):
			// Ignore a background query that is not the outbox relay's, so that it gets no faults.
		case o.Kind == op.Poll, w.Relay != nil && (o.IsOutgoing() || o.Occurrence == 1):
			// Once the relay has found work, record its polls and all that it sends, but only the
			// first occurrence of each other statement. How a relay batches its statements depends
			// on when it polls.
			w.Relay = append(w.Relay, o)
		case w.Relay == nil:
			w.Handler = append(w.Handler, o)
			worksAfterAck = worksAfterAck || o.IsStatement() || o.IsHTTP()
		}
	}
	w.FirstRound = w.Relay
	run.Works = append(run.Works, w)
	isEarly := worksAfterAck || !slices.Contains(w.Acks, op.Acknowledgement.First())
	run.AcksEarly = run.AcksEarly || isEarly && !(run.KeepsOffsets && w.Delivery != nil)
}

// faultTargets selects, from the given statements and calls, the operations at which faults are
// injected. That is all of them, unless a loop repeats one statement or call, with any values, more
// than eight times. The first eight repetitions and the last repetition are then returned.
func faultTargets(operations []op.Operation) (chosen []op.Operation) {
	const repetitions = 8
	shapeOf := func(o op.Operation) string { return cmp.Or(o.Shape, o.Text) }
	total := map[string]int{}
	seen := map[string]int{}
	for _, o := range operations {
		total[shapeOf(o)]++
	}
	for _, o := range operations {
		shape := shapeOf(o)
		seen[shape]++
		if seen[shape] <= repetitions || seen[shape] == total[shape] {
			chosen = append(chosen, o)
		}
	}
	return chosen
}

// SilentMessages returns a sentence for each message that has published nothing, although another
// message has made the same statements and has published. The service may have lost an event without
// any fault, as a producer does that hangs after its first message.
func (run *FaultFreeRun) SilentMessages(m Method) (notes []string) {
	publishes := func(w Work) bool { return slices.ContainsFunc(slices.Concat(w.Handler, w.Relay), op.Is(op.Publish)) }
	statements := func(w Work) (shapes []string) {
		for _, o := range w.Handler {
			if o.IsStatement() {
				shapes = append(shapes, o.Shape)
			}
		}
		return shapes
	}
	for i, silent := range run.Works {
		other := slices.IndexFunc(run.Works, func(w Work) bool {
			return publishes(w) && slices.Equal(statements(w), statements(silent))
		})
		if !publishes(silent) && other >= 0 {
			notes = append(notes, fmt.Sprintf("%s makes the same statements as %s, but only %[2]s publishes",
				m.NameOf(i), m.NameOf(other)))
		}
	}
	return notes
}

// AreSentInOrder reports whether the broker gives the messages i and j to one process in the order in
// which they were sent. They have the same topic and, on a broker with partitions or groups, the same key.
func (run *FaultFreeRun) AreSentInOrder(i, j int) bool {
	a, b := run.Works[i].Delivery, run.Works[j].Delivery
	return run.staysInOrder(i, j) || a != nil && b != nil && a.Log == "" && a.Topic == b.Topic && a.Key == b.Key
}

// AreInOneGroup reports whether the broker keeps the messages i and j in order by holding j back until i
// is acknowledged, as in a FIFO group. Only a batch can then bring the two to a process at once.
func (run *FaultFreeRun) AreInOneGroup(i, j int) bool {
	return run.staysInOrder(i, j) && run.Works[i].Delivery.Log == ""
}

// staysInOrder reports whether the broker guarantees that one consumer gets the messages i and j
// one after the other, as Kafka does for messages with the same topic and key. Such messages cannot
// race.
func (run *FaultFreeRun) staysInOrder(i, j int) bool {
	a, b := run.Works[i].Delivery, run.Works[j].Delivery
	return a != nil && b != nil && a.Topic == b.Topic && a.Key != "" && a.Key == b.Key
}
