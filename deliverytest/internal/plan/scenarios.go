package plan

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fault"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// A Scenario is the plan for one disturbed run.
type Scenario struct {
	// Kind is the kind of fault under which the scenario is named and reported, such as "crash".
	Kind *fault.Kind
	// Subject names the scenario's messages, such as "message 1".
	Subject string
	// When is a clause that describes the scenario, such as "message 1 comes twice".
	When string
	// Repeats lists further kinds whose wrong results this scenario can show, beside those in
	// [fault.Kind.Repeats]. See [Scenario.RepeatedKinds].
	Repeats  []*fault.Kind
	Script   Script
	Messages []int
	// Faults lists what is injected, in order. It is empty if only the order of messages is changed.
	Faults []fault.Fault
	// Swap, unless it is 0, is a message that may as well take effect before its predecessor.
	Swap int
	// Shorter, if set, is the failure at the step of this outage, which may show that both are the same.
	Shorter *Scenario
	// IsLong is set if the run must wait out a backoff.
	IsLong bool
}

// A Script is a way to deliver the Messages of a trial. Those before them come as usual.
type Script int

const (
	Duplicate    Script = iota // the first comes again after the second
	Race                       // one process is paused with the first, and another gets the second
	Redeliver                  // the only one meets the fault, and comes until it is acknowledged
	Request                    // the only one meets the fault, and does not come again
	Overtake                   // the next one comes while the only one hangs
	RelayRace                  // two relays start on the rows of the only one
	Order                      // they come in this order
	OutOfOrder                 // the first comes after all later ones up to the second
	Backlog                    // they wait in the broker while the program is down
	Poison                     // likewise, and the first is made unreadable
	RelayBacklog               // their rows wait for the relay
	Reconnect                  // the broker restarts before the only one
	Regroup                    // the group rebalances before the only one
	FirstRequest               // the only one comes as soon as a program that starts on a new database takes it
)

// RepeatedKinds returns the kinds whose wrong results t can show too, in part by chance. An Accept
// for one of these kinds also covers t, so t is judged after the scenarios of these kinds.
func (s *Scenario) RepeatedKinds() []*fault.Kind { return slices.Concat(s.Kind.Repeats, s.Repeats) }

// KeepsOrder reports whether the messages of t first come in their usual order, one after the other.
func (s *Scenario) KeepsOrder() bool {
	return s.Swap == 0 && s.Script != Order && s.Script != OutOfOrder
}

// Label names the kind of t and the operation of its last fault, as in "crash at COMMIT".
func (s *Scenario) Label() string { return s.Kind.Name + s.Place() }

// Place returns the end of the label, such as " at COMMIT". It is "" if no fault has an operation.
func (s *Scenario) Place() string {
	if len(s.Faults) == 0 {
		return ""
	}
	switch last := s.Faults[len(s.Faults)-1]; {
	case last.Operation.IsZero():
		return ""
	case last.Kind.Before == op.Hold:
		return " within " + last.Operation.String()
	default:
		return " at " + last.Operation.String()
	}
}

// isRace reports whether t interleaves two processes.
func (s *Scenario) isRace() bool {
	return slices.ContainsFunc(s.Faults, func(f fault.Fault) bool { return f.Kind.IsRace() })
}

// Name returns that of the subtest.
func (s *Scenario) Name() string { return s.Subject + "/" + s.Label() }

// A planner lists the trials for one question.
type planner struct {
	*FaultFreeRun
	Method
}

// Scenarios returns the trials that can be played, and notes about what they leave out.
func Scenarios(method Method, run *FaultFreeRun) (scenarios []*Scenario, notes []string) {
	switch p := (planner{run, method}); {
	case method == Messages && run.AcksEarly: // a crash shows the harm of that, and the others can only doubt
		scenarios = slices.Concat(p.faults(), p.duplicates(), p.races(), p.relayRaces(), p.production())
	case method == Messages:
		scenarios = slices.Concat(p.duplicates(), p.races(), p.faults(), p.relayRaces(), p.production())
	case method == Requests:
		scenarios = slices.Concat(p.faults(), p.relayRaces(), p.production())
	case method == AnyOrder:
		scenarios = slices.Concat(p.orders(), p.races())
	default:
		scenarios = slices.Concat(p.outOfOrderMessages(), p.races())
	}
	slices.SortStableFunc(scenarios, func(a, b *Scenario) int {
		return min(1, len(a.RepeatedKinds())) - min(1, len(b.RepeatedKinds()))
	})
	injectsFaults := method == Messages || method == Requests
	for i := range run.Works {
		if equivalent := run.firstEquivalentOf(i); equivalent < i && injectsFaults {
			notes = append(notes, fmt.Sprintf("%s is handled just as %s is, which gets the faults for both",
				method.NameOf(i), method.NameOf(equivalent)))
		}
	}
	if run.LacksSignals && injectsFaults {
		notes = append(notes, "this system has no SIGTERM, so that no shutdown is tried")
	}
	if run.AcksEarly && len(run.Works) > 1 && injectsFaults {
		notes = append(notes,
			"no backlog, shutdown or cut connection is tried, since those need an acknowledgement after the work")
	}
	var leftOut []string
	note := ""
	scenarios = slices.DeleteFunc(scenarios, func(s *Scenario) bool {
		switch {
		case !s.isRace():
			return false
		case run.FixedPort != 0:
			note = fmt.Sprintf("the program has the fixed port %d, so that one process runs at a time. "+
				"To avoid that, take its address from Process.Addr before Run", run.FixedPort)
		case run.AcksEarly && s.Script != RelayRace:
			note = "the program acknowledges before its work or not at all, so that nothing shows when a replica is done"
		default:
			return false
		}
		leftOut = append(leftOut, strconv.Quote(s.Kind.Name))
		return true
	})
	slices.Sort(leftOut)
	if leftOut != nil {
		notes = append(notes, note+". These races are left out: "+strings.Join(slices.Compact(leftOut), ", "))
	}
	return scenarios, notes
}

// paused returns a copy of t for each step of its first message at which a race can begin. Until its first
// statement has run, a process might as well not have begun. A write outside a transaction is also
// paused before its commit, since a condition such as WHERE NOT EXISTS does not see what is uncommitted.
//
// If the process holds a lock that it would delete without asking whose it is, so would another replica. The race is then also tried without that lock.
func withPauses(s Scenario, operations []op.Operation) (scenarios []*Scenario) {
	add := func(kind *fault.Kind, o op.Operation) *Scenario {
		s := s
		s.Faults = []fault.Fault{{Kind: kind, Message: s.Messages[0], Operation: o.ID()}}
		scenarios = append(scenarios, &s)
		return &s
	}
	hasBegun := false
	for _, o := range faultTargets(operations) {
		if hasBegun && o.Kind != op.Poll && o.Kind != op.HTTPResponse { // the next step follows that at once
			add(fault.Pause, o)
			if lock := ownerlessLockAt(o, operations); lock != "" {
				expired := add(fault.ExpiredLock, o)
				expired.Kind = fault.ExpiredLock
				expired.Repeats = []*fault.Kind{s.Kind}
				expired.Faults[0].Lock = lock
				expired.When += ", and a third deletes their lock, which has no owner"
			}
		}
		if o.Autocommits && !o.IsAtomic {
			add(fault.Hold, o)
		}
		hasBegun = hasBegun || o.Kind != op.Begin
	}
	return scenarios
}

// ownerlessLockAt returns a lock that is taken before s, and is deleted after it whoever holds it, or "".
func ownerlessLockAt(o op.Operation, operations []op.Operation) string {
	at := slices.IndexFunc(operations, func(other op.Operation) bool { return other.ID() == o.ID() })
	isHeld := map[string]bool{}
	for _, earlier := range operations[:at] {
		if earlier.Lock != "" {
			isHeld[earlier.Lock] = !earlier.Unlocks
		}
	}
	for _, later := range operations[at+1:] {
		if later.Unlocks && isHeld[later.Lock] {
			return later.Lock
		}
	}
	return ""
}

func (p planner) duplicates() (scenarios []*Scenario) {
	last := len(p.Works) - 1
	for i, w := range p.Works {
		name := p.NameOf(i)
		scenarios = append(scenarios, &Scenario{
			Kind: fault.Duplicate, Subject: name, When: name + " comes twice",
			Script: Duplicate, Messages: []int{i, i},
		})
		if i < last {
			scenarios = append(scenarios, &Scenario{
				Kind: fault.LateDuplicate, Subject: name, When: name + " comes again after " + p.NameOf(last),
				Script: Duplicate, Messages: []int{i, last},
			})
		}
		if len(p.handlerOf(i)) > 0 {
			race := Scenario{
				Kind: fault.DuplicateRace, Subject: name, When: "two replicas get " + name + " at once",
				Script: Race, Messages: []int{i, i},
			}
			scenarios = append(scenarios, withPauses(race, w.Handler)...)
		}
	}
	return scenarios
}

// races pairs each message with the next. They must end as if one had come after the other.
func (p planner) races() (scenarios []*Scenario) {
	for j := 1; j < len(p.Works); j++ {
		if p.Method == Messages && p.staysInOrder(j-1, j) {
			continue
		}
		for _, pair := range [][]int{{j - 1, j}, {j, j - 1}} {
			scenarios = append(scenarios, withPauses(Scenario{
				Kind: fault.Race, Subject: fmt.Sprintf("messages %d and %d", pair[0]+1, pair[1]+1),
				When:   fmt.Sprintf("two replicas get messages %d and %d at once", j, j+1),
				Script: Race, Messages: pair, Swap: j,
			}, p.Works[pair[0]].Handler)...)
		}
	}
	return scenarios
}

// faults gives each step the rows of the table that fit it.
func (p planner) faults() (scenarios []*Scenario) {
	for i := range p.Works {
		scenarios = append(scenarios, p.faultsAt(i, faultTargets(p.handlerOf(i)), false)...)
		scenarios = append(scenarios, p.faultsAt(i, p.relayOf(i), true)...)
		for _, ack := range p.lostAcks(i) {
			when := "the process crashes before its " + ack.String()
			if ack == op.Acknowledgement.First() {
				when = "the process crashes before it acknowledges " + p.NameOf(i)
			}
			scenarios = append(scenarios, p.withFault(i, fault.Crash, ack, when))
		}
		scenarios = slices.Concat(scenarios, p.overlappingMessages(i), p.leftoverStateFaults(i))
	}
	return scenarios
}

// faultsAt returns the trials for the steps of the handler or the relay. In a program, they get one outage of each server.
func (p planner) faultsAt(i int, operations []op.Operation, isRelay bool) (scenarios []*Scenario) {
	hasOutage := map[string]bool{}
	hasOutageInTx := false
	for _, o := range operations {
		byKind := map[*fault.Kind]*Scenario{}
		for _, kind := range fault.Table {
			if kind.Fits == nil || !kind.Fits(o) {
				continue
			}
			s := p.withFault(i, kind, o.ID(), fmt.Sprintf(kind.When, o.ID(), o.Server))
			isOutage := kind.Then == fault.KeepFailing
			switch {
			case isOutage && hasOutage[o.Server]:
				continue
			case kind.IsAmbiguous() && o.Kind == op.Publish && isRelay && !p.IsProgram:
				continue // the next round of a function repeats it, as after a crash at the next step
			case isOutage && p.IsProgram:
				s.IsLong = true
				hasOutage[o.Server] = true
			case isOutage && o.Kind == op.Write && !o.Autocommits && !hasOutageInTx: // its error is another than that of a failure
				hasOutageInTx = true
			case isOutage:
				s.Shorter = byKind[kind.Prolongs]
			}
			scenarios = append(scenarios, s)
			byKind[kind] = s
		}
	}
	return scenarios
}

func (p planner) withFault(i int, kind *fault.Kind, at op.ID, when string) *Scenario {
	s := &Scenario{
		Kind: kind, Subject: p.NameOf(i), When: when,
		Script: Redeliver, Messages: []int{i}, Faults: []fault.Fault{{Kind: kind, Message: i, Operation: at}},
	}
	if p.Method == Requests {
		s.Script = Request
	}
	return s
}

// twinFaults gives the first twin of a message those faults in which it matters that the other has left something.
// After a crash, the next process starts beside that, and has forgotten it. A failed write that no transaction covers leaves an old value, and not none.
func (p planner) leftoverStateFaults(i int) (scenarios []*Scenario) {
	if p.firstEquivalentOf(i) != i-1 {
		return nil
	}
	operations := faultTargets(p.Works[i].Handler)
	if at := slices.IndexFunc(operations, fault.Crash.Fits); at >= 0 {
		when := fmt.Sprintf("the process crashes as it begins with %s, and another starts beside what %s has left",
			p.NameOf(i), p.NameOf(i-1))
		s := p.withFault(i, fault.Crash, operations[at].ID(), when)
		s.Kind = fault.Restart
		scenarios = append(scenarios, s)
	}
	for _, o := range operations {
		if o.Autocommits && o.IsAtomic && o.Lock == "" {
			scenarios = append(scenarios, p.withFault(i, fault.Failure, o.ID(), fmt.Sprintf(fault.Failure.When, o.ID())))
		}
	}
	return scenarios
}

// lostAcks returns the acknowledgements for message i whose loss makes something come again, and is worth a run.
func (p planner) lostAcks(i int) []op.ID {
	switch w := p.Works[i]; {
	case p.firstEquivalentOf(i) < i:
		return nil
	case p.Method == Requests && w.Delivery == nil: // nobody makes the request again
		return slices.DeleteFunc(slices.Clone(w.Acks), func(ack op.ID) bool { return ack == op.Acknowledgement.First() })
	default:
		return w.Acks
	}
}

// overtakings lets the next message come while a program is at work on message i, so that it has two in its hands.
func (p planner) overlappingMessages(i int) (scenarios []*Scenario) {
	if !p.IsProgram || i+1 == len(p.Works) {
		return nil
	}
	add := func(then string, kind *fault.Kind, o op.Operation) {
		scenarios = append(scenarios, &Scenario{
			Kind:     fault.Overtaking,
			Subject:  p.NameOf(i),
			When:     fmt.Sprintf("%s comes during %s%s", p.NameOf(i+1), o.ID(), then),
			Script:   Overtake,
			Messages: []int{i},
			Swap:     i + 1,
			Faults:   []fault.Fault{{Kind: kind, Message: i, Operation: o.ID(), AwaitsNextMessage: true}},
		})
	}
	bothUseBroker := p.Works[i].Delivery != nil && p.Works[i+1].Delivery != nil
	// The acknowledgement of the later message may cover the earlier. An early one loses that in any crash.
	if operations := p.handlerOf(i); len(operations) > 0 && bothUseBroker && !p.AcksEarly {
		add(", and the process then crashes", fault.Crash, operations[0])
	}
	// The mark of a relay may cover a row that it has not read.
	relay := p.relayOf(i)
	if at := slices.IndexFunc(relay, op.Operation.IsOutgoing); at >= 0 {
		add("", fault.Delay, relay[at])
	}
	return scenarios
}

// relayRaces lets the relays of two replicas make a round at once, when the first message that gives them work has come.
func (p planner) relayRaces() []*Scenario {
	i := slices.IndexFunc(p.Works, func(w Work) bool { return len(w.FirstRound) > 0 })
	if i < 0 {
		return nil
	}
	race := Scenario{
		Kind: fault.TwoRelays, Subject: p.NameOf(i), When: "the relays of two replicas run at once",
		Script: RelayRace, Messages: []int{i},
	}
	return withPauses(race, p.Works[i].FirstRound)
}

// orders permutes the first two messages, the first three and so on, since a final state would hide the earlier ones.
func (p planner) orders() (scenarios []*Scenario) {
	orders := [][]int{{0}}
	for newest := 1; newest < len(p.Works); newest++ {
		var longer [][]int
		for _, order := range orders {
			for at := newest; at >= 0; at-- {
				order := slices.Insert(slices.Clone(order), at, newest)
				longer = append(longer, order)
				if at == newest { // the shorter order has its own trial
					continue
				}
				var numbers []string
				for _, i := range order {
					numbers = append(numbers, fmt.Sprint(i+1))
				}
				scenarios = append(scenarios, &Scenario{
					Kind: fault.Order, Subject: "messages " + strings.Join(numbers, " "),
					When: "the messages come in the order " + strings.Join(numbers, ", "), Script: Order, Messages: order,
				})
			}
		}
		orders = longer
	}
	return scenarios
}

// latecomers holds back each message until after each later one.
func (p planner) outOfOrderMessages() (scenarios []*Scenario) {
	for newest := range p.Works {
		for late := range newest {
			scenarios = append(scenarios, &Scenario{
				Kind:     fault.Late,
				Subject:  fmt.Sprintf("message %d after %d", late+1, newest+1),
				When:     fmt.Sprintf("%s comes after %s, and should change nothing", p.NameOf(late), p.NameOf(newest)),
				Script:   OutOfOrder,
				Messages: []int{late, newest},
			})
		}
	}
	return scenarios
}
