package plan

import (
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fault"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file lists the trials for what happens to a service in operation: backlogs, deployments and broken connections.
// Each gets one run at the step where it matters most, and not one at each step.

// production returns those trials. Most need a second message, and a sign that it has been handled.
func (p planner) production() []*Scenario {
	if len(p.Works) < 2 || p.AcksEarly {
		return slices.Concat(p.fallbackRelayFaults(), p.firstStart())
	}
	return slices.Concat(
		p.fallbackRelayFaults(), p.firstStart(), p.consumerBacklogs(), p.relayBacklogs(), p.disconnections())
}

// consumerBacklogs lets the first two messages wait in the broker before a program starts.
func (p planner) consumerBacklogs() (scenarios []*Scenario) {
	first, second := p.Works[0], p.Works[1]
	at := slices.IndexFunc(first.Handler, func(o op.Operation) bool { return o.Risk != op.Unconfirmed })
	if first.Delivery == nil || second.Delivery == nil || at < 0 {
		return nil
	}
	// Which of two messages a program takes up first is left to chance, and any that fails may come again with the other.
	repeats := []*fault.Kind{fault.Duplicate, fault.DuplicateRace, fault.Race, fault.Overtaking, fault.Crash}
	add := func(kind *fault.Kind, when string, messages ...int) {
		scenarios = append(scenarios, &Scenario{
			Kind:     kind,
			Repeats:  repeats,
			Subject:  "backlog",
			When:     fmt.Sprintf(when, first.Handler[at].ID()),
			Script:   Backlog,
			Messages: messages,
			Swap:     1,
			Faults:   []fault.Fault{{Kind: kind, Operation: first.Handler[at].ID(), IsAtFirst: true, IsOptional: true}},
			IsLong:   true,
		})
	}
	add(fault.Backlog, "messages 1, 2 and a duplicate of 2 wait in the broker, and the first %s is slow", 0, 1, 1)
	add(fault.Failure, "messages 1 and 2 wait in the broker, and the first %s fails", 0, 1)
	if !p.LacksSignals {
		add(fault.Shutdown, "messages 1 and 2 wait in the broker, and the process is told to stop during %s", 0, 1)
	}
	if second.Delivery.Malformed() != "" {
		scenarios = append(scenarios, &Scenario{
			Kind: fault.MalformedMessage, Subject: "backlog", When: "a malformed message waits before message 1",
			Script: Poison, Messages: []int{1, 0}, Faults: []fault.Fault{{Kind: fault.MalformedMessage}},
		})
	}
	return scenarios
}

// relayBacklogs lets the rows of the first two messages wait before the relay reads.
func (p planner) relayBacklogs() (scenarios []*Scenario) {
	firstOutgoing := func(w Work) int { return slices.IndexFunc(w.Relay, op.Operation.IsOutgoing) }
	if firstOutgoing(p.Works[0]) < 0 || firstOutgoing(p.Works[1]) < 0 {
		return nil
	}
	o := p.Works[0].Relay[firstOutgoing(p.Works[0])]
	add := func(kind *fault.Kind, id op.ID, when string) {
		scenarios = append(scenarios, &Scenario{
			Kind:     kind,
			Repeats:  []*fault.Kind{fault.Crash},
			Subject:  "relay's backlog",
			When:     fmt.Sprintf("the rows of %s and %s wait for the relay, and "+when, p.NameOf(0), p.NameOf(1), id),
			Script:   RelayBacklog,
			Messages: []int{0, 1},
			Faults:   []fault.Fault{{Kind: kind, Message: 1, Operation: id, IsOptional: true}},
		})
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

// disconnections disturbs an idle program between its first two messages.
func (p planner) disconnections() (scenarios []*Scenario) {
	add := func(kind *fault.Kind, script Script, when string) {
		scenarios = append(scenarios, &Scenario{
			Kind: kind, Subject: p.NameOf(1), When: when + " before " + p.NameOf(1),
			Script: script, Messages: []int{1}, Faults: []fault.Fault{{Kind: kind, Message: 1}}, IsLong: true,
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

// firstStart makes a request while a server may still be setting itself up.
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

// wakenings disturbs a relay that only sends what a handler has failed to. It has no undisturbed step, but must repeat that publish.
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
