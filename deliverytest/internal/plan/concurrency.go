package plan

import (
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fault"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file lists the scenarios for order and concurrency: two requests or messages at once, a
// caller that hangs up, a relay that is overtaken, and topics with several partitions.

// concurrency returns all scenarios of this file.
func (p planner) concurrency() []*Scenario {
	return slices.Concat(p.slowRelays(), p.requestRaces(), p.overlaps(), p.hangUps(), p.partitions())
}

// pairName returns what reports call two messages, such as "requests 2 and 1".
func (p planner) pairName(a, b int) string { return fmt.Sprintf("%ss %d and %d", p.noun(), a+1, b+1) }

// slowRelays returns a scenario for each two consecutive messages whose events a relay publishes. The
// relay is paused before it publishes the first event, and a second replica gets the second message.
func (p planner) slowRelays() (scenarios []*Scenario) {
	for j := 1; j < len(p.Works); j++ {
		round := p.Works[j-1].FirstRound
		at := slices.IndexFunc(round, op.Is(op.Publish))
		if at < 0 || !slices.ContainsFunc(p.Works[j].Relay, op.Is(op.Publish)) {
			continue
		}
		scenarios = append(scenarios, &Scenario{
			Kind: fault.SlowRelay, Subject: p.pairName(j-1, j),
			When:   fmt.Sprintf("one relay is slow with the event of %s, and another replica gets %s", p.NameOf(j-1), p.NameOf(j)),
			Script: SlowRelay, Messages: []int{j - 1, j},
			Faults: []fault.Fault{{Kind: fault.SlowRelay, Message: j - 1, Operation: round[at].ID()}},
		})
	}
	return scenarios
}

// requestRaces returns the scenarios in which two replicas get two consecutive requests at once, with
// either replica paused, or both get the same request, as after a double click.
func (p planner) requestRaces() (scenarios []*Scenario) {
	if p.Method != Requests {
		return nil
	}
	add := func(a, b int, subject, when string) {
		race := Scenario{Kind: fault.RequestRace, Subject: subject, When: when, Script: RequestRace, Messages: []int{a, b}}
		race.WhyNoRun = "the service refuses " + p.NameOf(a) + " if it comes before " + p.NameOf(b)
		scenarios = append(scenarios, withPauses(race, p.Works[a].Handler)...)
	}
	for j, w := range p.Works {
		if j > 0 && !p.staysInOrder(j-1, j) {
			when := "two replicas get " + p.pairName(j-1, j) + " at once"
			add(j-1, j, p.pairName(j-1, j), when)
			add(j, j-1, p.pairName(j, j-1), when)
		}
		if w.Delivery == nil { // a test that calls Requests says that its broker repeats nothing
			add(j, j, p.NameOf(j), "two replicas get "+p.NameOf(j)+" at once")
		}
	}
	// An expired lock counts as a redelivery, which a request never has.
	return slices.DeleteFunc(scenarios, func(s *Scenario) bool { return s.Faults[0].Lock != "" })
}

// overlaps returns the scenarios in which one process gets the next message while it is held at a
// statement or call for the previous one. They find what replicas do not share, such as a variable
// or a goroutine for each message. The handler of an in-process test of messages gets none, since
// the service's consume loop, which decides about concurrency, is not a part of such a test.
func (p planner) overlaps() (scenarios []*Scenario) {
	if !p.IsProgram && p.Method != Requests {
		return nil
	}
	for j := 1; j < len(p.Works); j++ {
		for _, o := range faultTargets(p.Works[j-1].Handler) {
			if o.Kind == op.HTTPResponse { // the service's next statement or call follows at once
				continue
			}
			s := &Scenario{
				Kind: fault.Overlap, Subject: p.pairName(j-1, j),
				When:   "one process gets " + p.pairName(j-1, j) + " at once",
				Script: Overlap, Messages: []int{j - 1, j},
				Faults: []fault.Fault{{Kind: fault.Overlap, Message: j - 1, Operation: o.ID()}},
			}
			if p.Method == Messages {
				s.Swap = j
			}
			scenarios = append(scenarios, s)
		}
	}
	return scenarios
}

// hangUps returns the scenarios in which the caller of a request hangs up during a statement or call.
// The reads before the request's first effect get none. After such a hang-up, the request either
// stops without any effect, or goes on as it does after a hang-up at that first effect. For the same
// reason, a statement gets none if it follows another in an open transaction, unless it is the COMMIT.
func (p planner) hangUps() (scenarios []*Scenario) {
	for i, w := range p.Works {
		first := slices.IndexFunc(w.Handler, op.Operation.MayChange)
		if p.Method != Requests || w.Delivery != nil || first < 0 {
			continue
		}
		wroteInTx := false
		for _, o := range faultTargets(w.Handler[first:]) {
			continuesTx := wroteInTx && o.IsStatement() && !o.Autocommits && !o.IsTxControl()
			wroteInTx = continuesTx || o.Kind == op.Write && !o.Autocommits
			if continuesTx {
				continue
			}
			s := p.withFault(i, fault.HangUp, o.ID(), "the caller hangs up during "+o.ID().String())
			s.Script = HangUp
			scenarios = append(scenarios, s)
		}
	}
	return scenarios
}

// PartitionedTopics returns the topics that can have several partitions, and to which the service
// has published.
func (run *FaultFreeRun) PartitionedTopics() (topics []string) {
	for _, o := range slices.Concat(run.Operations()) {
		if o.Kind == op.Publish && o.Message.HasPartition {
			topics = append(topics, o.Message.Topic)
		}
	}
	return topics
}

// partitions returns the scenarios in which the topics that the service publishes to have many
// partitions. One process shows a balancer that takes the partitions in turn. A new process for each
// message shows a balancer that sticks to one partition for a while.
func (p planner) partitions() (scenarios []*Scenario) {
	add := func(kind *fault.Kind, subject, when string, script Script, messages ...int) {
		scenarios = append(scenarios, &Scenario{
			Kind: kind, Subject: subject, When: when, Script: script, Messages: messages, Faults: []fault.Fault{{Kind: kind}},
		})
	}
	topics := p.PartitionedTopics()
	slices.Sort(topics)
	if hasPair := len(slices.Compact(slices.Clone(topics))) < len(topics); hasPair {
		const when = "a topic has several partitions"
		add(fault.Partitions, "one process", when, Spread)
		if len(p.Works) > 1 {
			add(fault.Partitions, "new processes", when+", and each replica gets one "+p.noun(), SpreadOverReplicas)
		}
	}
	readsOwnEvent := func(w Work) bool {
		return slices.ContainsFunc(w.Acks, func(ack op.ID) bool { return slices.Contains(topics, ack.Name.Target) })
	}
	for j := 1; j < len(p.Works); j++ {
		if readsOwnEvent(p.Works[j-1]) && readsOwnEvent(p.Works[j]) {
			when := fmt.Sprintf("the service reads its own events for %s before those for %s", p.NameOf(j), p.NameOf(j-1))
			add(fault.SlowPartition, p.pairName(j-1, j), when, SlowPartition, j-1, j)
		}
	}
	return scenarios
}
