package plan

import (
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fault"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file lists the scenarios for events of production: backlogs, deployments and broken
// connections. Each event is tried only at the statement or call where it is most likely to expose
// a bug, such as the handler's first call after a start with a backlog.

// production returns the scenarios for a fallback relay, a request during the program's first
// start, backlogs, shutdowns and broken connections. The last three are left out unless the test
// has a second message, and the program's acknowledgement shows when a message has been handled.
func (p planner) production() []*Scenario {
	if len(p.Works) < 2 || p.AcksEarly {
		return slices.Concat(p.fallbackRelayFaults(), p.firstStart())
	}
	return slices.Concat(
		p.fallbackRelayFaults(), p.firstStart(), p.consumerBacklogs(), p.relayBacklogs(), p.disconnections())
}

// consumerBacklogs returns the scenarios in which the first two messages already wait in the broker
// when the program starts. The program's first statement or call is then slow, fails, or coincides
// with SIGTERM. In a further scenario, a malformed message waits in front of a valid message.
func (p planner) consumerBacklogs() (scenarios []*Scenario) {
	first, second := p.Works[0], p.Works[1]
	at := slices.IndexFunc(first.Handler, func(o op.Operation) bool { return o.Risk != op.Unconfirmed })
	if first.Delivery == nil || second.Delivery == nil || at < 0 {
		return nil
	}
	add := func(kind *fault.Kind, when string, messages ...int) {
		scenarios = append(scenarios, &Scenario{
			Kind:     kind,
			Subject:  "backlog",
			When:     fmt.Sprintf(when, first.Handler[at].ID()),
			Script:   Backlog,
			Messages: messages,
			Swap:     1,
			Faults:   []fault.Fault{{Kind: kind, Operation: first.Handler[at].ID(), IsAtFirst: true, IsOptional: true}},
		})
	}
	add(fault.Backlog, "messages 1, 2 and a duplicate of 2 wait in the broker, and the first %s is slow", 0, 1, 1)
	add(fault.Failure, "messages 1 and 2 wait in the broker, and the first %s fails", 0, 1)
	if !p.LacksSignals {
		add(fault.Shutdown, "messages 1 and 2 wait in the broker, and the process is told to stop during %s", 0, 1)
		// The goroutines of a program that stops often race with each other.
		scenarios[len(scenarios)-1].ExtraRuns = 2
	}
	if first.Storage == op.InMemory || second.Storage == op.InMemory {
		scenarios = append(scenarios, &Scenario{
			Kind: fault.LostBacklog, Subject: "backlog", When: "messages 1 and 2 wait in the broker, and the broker restarts",
			Script: LostBacklog, Messages: []int{0, 1}, Swap: 1, Faults: []fault.Fault{{Kind: fault.LostBacklog}},
		})
	}
	// A malformed message moves the offset of the next, which would show if the program stores it.
	if second.Delivery.Malformed() != "" && !p.KeepsOffsets {
		scenarios = append(scenarios, &Scenario{
			Kind: fault.MalformedMessage, Subject: "backlog", When: "a malformed message waits before message 1",
			Script: Poison, Messages: []int{1, 0}, Faults: []fault.Fault{{Kind: fault.MalformedMessage}},
		})
	}
	return scenarios
}

// relayBacklogs returns the scenarios in which the outbox rows of the first two messages are both
// stored before the relay reads either row. Sending the first row or the second row then fails
// once, or the program gets SIGTERM while it sends the first row.
func (p planner) relayBacklogs() (scenarios []*Scenario) {
	firstOutgoing := func(w Work) int { return slices.IndexFunc(w.Relay, op.Operation.IsOutgoing) }
	if firstOutgoing(p.Works[0]) < 0 || firstOutgoing(p.Works[1]) < 0 {
		return nil
	}
	o := p.Works[0].Relay[firstOutgoing(p.Works[0])]
	add := func(kind *fault.Kind, id op.ID, when string) {
		s := &Scenario{
			Kind:     kind,
			Subject:  "relay's backlog",
			When:     fmt.Sprintf("the rows of %s and %s wait for the relay, and "+when, p.NameOf(0), p.NameOf(1), id),
			Script:   RelayBacklog,
			Messages: []int{0, 1},
			Faults:   []fault.Fault{{Kind: kind, Message: 1, Operation: id, IsOptional: true}},
		}
		if kind.GivesError() {
			// A relay that sorts two rows by a random ID has the right order in every second run.
			// It passes the ten runs of the two scenarios with a failure once in a thousand times.
			s.ExtraRuns = 4
		}
		scenarios = append(scenarios, s)
	}
	if fault.Failure.Fits(o) {
		add(fault.Failure, o.ID(), "%s fails once")
		if other := p.Works[1].Relay[firstOutgoing(p.Works[1])]; other.ID() == o.ID() {
			second := o.ID()
			second.Occurrence++
			add(fault.Failure, second, "%s fails once")
		} else if fault.Failure.Fits(other) {
			add(fault.Failure, other.ID(), "%s fails once")
		}
	}
	if p.IsProgram && !p.LacksSignals {
		add(fault.Shutdown, o.ID(), "the process is told to stop during %s")
	}
	return scenarios
}

// disconnections returns the scenarios in which the broker restarts, or the consumer group
// rebalances, while the program is idle between its first two messages.
func (p planner) disconnections() (scenarios []*Scenario) {
	add := func(kind *fault.Kind, script Script, when string) {
		scenarios = append(scenarios, &Scenario{
			Kind: kind, Subject: p.NameOf(1), When: when + " before " + p.NameOf(1),
			Script: script, Messages: []int{1}, Faults: []fault.Fault{{Kind: kind, Message: 1}},
		})
	}
	if p.HasBroker {
		add(fault.CutConnection, Reconnect, "the broker restarts, and cuts its connections")
	}
	if d := p.Works[1].Delivery; d != nil && d.Log != "" {
		add(fault.Rebalance, Regroup, "the consumer's group rebalances")
	}
	return scenarios
}

// firstStart returns a scenario in which the first request arrives while the program under test is
// still setting up a new database. It returns nil unless the program runs statements as it starts,
// and the request leads to a publish or to an HTTP call that writes.
func (p planner) firstStart() []*Scenario {
	w := p.Works[0]
	hasOutgoing := slices.ContainsFunc(slices.Concat(w.Handler, w.Relay), op.Operation.IsOutgoing)
	if !p.HasStart || w.Delivery != nil || !hasOutgoing {
		return nil
	}
	return []*Scenario{{
		Kind: fault.FirstStart, Subject: p.NameOf(0), When: p.NameOf(0) + " comes during the first start",
		Script: FirstRequest, Messages: []int{0}, Faults: []fault.Fault{{Kind: fault.FirstStart, IsOptional: true}},
	}}
}

// delayedRestarts returns a scenario for each message that leads to an HTTP request whose idempotency
// key contains the time. The process crashes before it gets the response to that request.
func (p planner) delayedRestarts() (scenarios []*Scenario) {
	for i, w := range p.Works {
		repeated := w.Relay
		if p.Method == Messages && w.Storage != op.Unstored {
			repeated = slices.Concat(w.Handler, w.Relay)
		}
		at := slices.IndexFunc(repeated, func(o op.Operation) bool { return o.HTTP.HasTimeInKey })
		if at < 0 {
			continue
		}
		response := repeated[at].ID()
		response.Name.IsResponse = true
		when := fmt.Sprintf("the process crashes after %s, and is started again a day later", repeated[at].ID())
		s := p.withFault(i, fault.DelayedRestart, response, when)
		s.Script = DelayedRestart
		scenarios = append(scenarios, s)
	}
	return scenarios
}

// fallbackRelayFaults returns the scenarios for a fallback relay, which only sends what the handler
// has failed to send, and so sends nothing in the fault-free run. Each scenario has two faults: the
// handler's first publish or writing HTTP call fails, which gives the relay work, and the relay's
// retry of that call then meets a crash or another failure.
func (p planner) fallbackRelayFaults() (scenarios []*Scenario) {
	if _, relays := p.Operations(); !p.HasRelay || slices.ContainsFunc(relays, op.Operation.IsOutgoing) {
		return nil
	}
	for i, w := range p.Works {
		at := slices.IndexFunc(w.Handler, func(o op.Operation) bool { return o.IsOutgoing() && fault.Failure.Fits(o) })
		if at < 0 {
			continue
		}
		o := w.Handler[at]
		retry := o.ID()
		if p.IsProgram {
			retry.Occurrence++
		} else {
			retry.Phase = op.Relaying
		}
		for _, kind := range []*fault.Kind{fault.Crash, fault.Failure} {
			when := o.ID().String() + " fails once, and then " + fmt.Sprintf(kind.When, retry, o.Server)
			s := p.withFault(i, kind, retry, when)
			s.Subject += " after a failure"
			s.Faults[0].IsOptional = true
			s.Faults = slices.Insert(s.Faults, 0, fault.Fault{Kind: fault.Failure, Message: i, Operation: o.ID()})
			scenarios = append(scenarios, s)
		}
		break
	}
	return scenarios
}
