package plan

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fault"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file defines a scenario, and lists the scenarios with duplicates, races, faults at single
// statements or calls, and changed orders of messages.

// A Scenario is the plan for one run of the service: which messages to deliver in which way, and
// which faults to inject. Each scenario becomes a subtest.
type Scenario struct {
	// Kind is the kind of fault under which the scenario is named and reported, such as "crash".
	Kind *fault.Kind
	// Subject names the messages that the scenario is about, such as "message 1". It is the first
	// part of the subtest's name.
	Subject string
	// When is a clause that describes the scenario, such as "message 1 comes twice".
	When string
	// Script selects how the test delivers the scenario's messages: for example twice, in another
	// order, or to two replicas at once.
	Script Script
	// Messages holds the indexes of the test's messages that the scenario repeats, races, reorders
	// or injects a fault into. Each constant of type [Script] says what the elements mean.
	Messages []int
	// Faults lists the faults to inject, in order. It is empty if the scenario only repeats or
	// reorders messages.
	Faults []fault.Fault
	// Swap is the index of a message that may take effect either before or after the preceding
	// message, so that the final states of both orders count as right. It is 0 if there is no such
	// message.
	Swap int
	// Shorter is set if this scenario is an outage that may be skipped. It is the scenario in which
	// the same statement or call fails only once. If the service does not use the server again
	// after that single failure, the outage would show nothing new, and is skipped.
	Shorter *Scenario
	// Plainer is set if this scenario only adds something to another, as a delay to a duplicate. It is
	// that other scenario, which alone reports the wrong results that the two have in common.
	Plainer *Scenario
	// Causes is set for the scenario of an error path. It holds the scenarios whose faults may lead the
	// service to that path.
	Causes []*Scenario
	// WhyNoRun says why the scenario passes without a run, if it turns out to need none.
	WhyNoRun string
	// ExtraRuns is how many more times than once the scenario is run, because chance decides what
	// the service does in it. The scenario passes only if each run does.
	ExtraRuns int
}

// A Script names the procedure by which the test delivers the messages in [Scenario.Messages], such
// as twice or in a race. The test's earlier messages are delivered first, without faults.
type Script int

const (
	// Duplicate delivers all messages up to Messages[1], and then delivers Messages[0] a second
	// time.
	Duplicate Script = iota
	// Race pauses one process while it handles Messages[0], and meanwhile gives Messages[1] to a
	// second process.
	Race
	// Redeliver injects the fault while the service handles Messages[0], and delivers that message
	// again until the service acknowledges it.
	Redeliver
	// Request injects the fault while the service handles Messages[0], and does not repeat that
	// request if it fails.
	Request
	// Overtake makes a statement or call for Messages[0] hang, and meanwhile delivers the test's
	// next message.
	Overtake
	// RelayRace lets the outbox relays of two replicas work at the same time on the rows that
	// Messages[0] has stored.
	RelayRace
	// Order delivers the messages in the order in which Messages lists them.
	Order
	// OutOfOrder holds back Messages[0], and delivers it after all later messages up to
	// Messages[1].
	OutOfOrder
	// Backlog puts Messages into the broker while the program is down, and then starts the program.
	Backlog
	// Poison puts Messages into the broker while the program is down, with a malformed body for
	// Messages[0], and then starts the program.
	Poison
	// RelayBacklog holds back the outbox relay until the handler has stored the rows of all
	// Messages.
	RelayBacklog
	// Reconnect restarts the broker, which cuts the program's connections, and then delivers
	// Messages[0].
	Reconnect
	// Regroup makes the program's consumer group rebalance, and then delivers Messages[0].
	Regroup
	// FirstRequest starts the program on a new database, and sends Messages[0] as soon as the
	// program's port is open.
	FirstRequest
	// LostBacklog puts Messages into the broker while the program is down, restarts the broker, and
	// then starts the program.
	LostBacklog
	// DelayedDuplicate delivers all messages up to Messages[0], lets time pass, and then delivers
	// Messages[0] a second time.
	DelayedDuplicate
	// DelayedRestart injects a crash while the service handles Messages[0], and lets time pass before
	// the next process starts.
	DelayedRestart
	// SlowRelay pauses one process while its relay has the rows of Messages[0], and meanwhile gives
	// Messages[1] to a second process, whose relay runs too.
	SlowRelay
	// RequestRace is like Race, but does not repeat a request that fails.
	RequestRace
	// Overlap holds back a statement or call for Messages[0], and meanwhile gives Messages[1] to the
	// same process.
	Overlap
	// HangUp lets the caller of the request Messages[0] hang up.
	HangUp
	// Spread delivers all messages to one process, whose topics have many partitions.
	Spread
	// SpreadOverReplicas is like Spread, but starts a new process for each message.
	SpreadOverReplicas
	// SlowPartition withholds what the service publishes to itself for Messages[0] until it has
	// finished Messages[1], apart from what is in the same partition as a later event.
	SlowPartition
)

// KeepsOrder reports whether s delivers each message for the first time in the test's order, and
// only after the preceding message has been handled.
func (s *Scenario) KeepsOrder() bool {
	return s.Swap == 0 && !slices.Contains([]Script{Order, OutOfOrder, RequestRace, Overlap, SlowPartition}, s.Script)
}

// IsConcurrent reports whether the service handles the two elements of s.Messages at once, so that
// either may take effect first.
func (s *Scenario) IsConcurrent() bool {
	return s.Script == Race && s.Swap > 0 || s.Script == RequestRace || s.Script == Overlap
}

// Label names the scenario's kind of fault and the statement or call at which its last fault is
// injected, as in "crash at COMMIT". Users pass labels to Service.Accept to tolerate a scenario's
// failure.
func (s *Scenario) Label() string { return s.Kind.Name + s.Place() }

// Place returns the part of [Scenario.Label] that names the statement or call at which the
// scenario's last fault is injected, such as " at COMMIT", or " within UPDATE orders" for a write
// that is paused before it commits. Place returns "" if that fault is tied to no call, or if there
// is no fault.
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

// isRace reports whether s pauses one process so that a second process can race with it.
func (s *Scenario) isRace() bool {
	return slices.ContainsFunc(s.Faults, func(f fault.Fault) bool { return f.Kind.IsRace() })
}

// Name returns the name of the scenario's subtest, such as "message 1/crash at COMMIT".
func (s *Scenario) Name() string { return s.Subject + "/" + s.Label() }

// A planner lists the scenarios of one test, from the test's fault-free run and the method that the
// test has called.
type planner struct {
	// FaultFreeRun lists the statements and calls that the service makes without a fault, which are
	// the places at which scenarios inject faults.
	*FaultFreeRun
	// Method is the method of Service that the test has called, such as Messages.
	Method
}

// Scenarios returns the scenarios for a test that has called the given method and has made the
// given fault-free run, in the order in which they are to be judged. The notes tell the user which
// scenarios are left out, and why.
func Scenarios(method Method, run *FaultFreeRun) (scenarios []*Scenario, notes []string) {
	p := planner{run, method}
	faults := p.faults()
	// common holds the scenarios that follow in both methods that inject faults.
	common := slices.Concat(p.relayRaces(), p.production(), p.errorPaths(faults), p.delayedRestarts(), p.concurrency())
	switch {
	case method == Messages && run.AcksEarly:
		// The program acknowledges before its work is done, or never. The faults come first,
		// because a crash shows that the program then loses a message, whereas duplicates and races
		// can neither prove nor rule out a bug.
		scenarios = slices.Concat(faults, p.duplicates(), p.races(), common)
	case method == Messages:
		scenarios = slices.Concat(p.duplicates(), p.races(), faults, common)
	case method == Requests:
		scenarios = slices.Concat(faults, common)
	case method == AnyOrder:
		scenarios = slices.Concat(p.orders(), p.races())
	default:
		scenarios = slices.Concat(p.outOfOrderMessages(), p.races())
	}
	injectsFaults := method == Messages || method == Requests
	if run.LacksSignals && injectsFaults {
		notes = append(notes, "this system has no SIGTERM, so that no shutdown is tried")
	}
	if run.AcksEarly && len(run.Works) > 1 && injectsFaults {
		notes = append(notes,
			"no backlog, shutdown or cut connection is tried, since those need an acknowledgement after the work")
	}
	// Remove the races that cannot be run or judged. leftOut collects the kinds of the removed races for
	// a note to the user.
	var leftOut []string
	note := ""
	scenarios = slices.DeleteFunc(scenarios, func(s *Scenario) bool {
		switch {
		case !s.isRace():
			return false
		case run.FixedPort != 0:
			note = fmt.Sprintf("the program has the fixed port %d, so that one process runs at a time. "+
				"To avoid that, take its address from Process.Addr before Run", run.FixedPort)
		case run.KeepsOffsets && s.Script != RelayRace:
			// Each replica of a race has its own broker, whose offsets do not fit the stored ones.
			note = "the program commits no offsets, so the test takes it to keep them in its database"
		case run.AcksEarly && s.Script == Race && !s.IsConcurrent():
			// Silence cannot show that a replica has skipped a duplicate.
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

// withPauses returns a copy of the race scenario s for each point at which the first process can be
// paused. The operations are the statements and calls that the first process makes for
// s.Messages[0]. The points are:
//
//   - Before each operation, once an operation other than BEGIN has run. Until then, the process
//     might as well not have started.
//   - Before the commit of a write outside a transaction, since a condition such as WHERE NOT
//     EXISTS does not see the uncommitted rows of another process.
//
// If the paused process holds a lock that it later deletes without checking the owner, then another
// replica could delete the lock in the same way. The race is then also tried with that lock
// deleted.
func withPauses(s Scenario, operations []op.Operation) (scenarios []*Scenario) {
	add := func(kind *fault.Kind, o op.Operation) *Scenario {
		s := s
		s.Faults = []fault.Fault{{Kind: kind, Message: s.Messages[0], Operation: o.ID()}}
		scenarios = append(scenarios, &s)
		return &s
	}
	hasBegun := false
	for _, o := range faultTargets(operations) {
		// Do not pause at the query with which a relay finds work, or at an HTTP response. The
		// service's next statement or call follows at once, and gets a pause itself.
		if hasBegun && o.Kind != op.Poll && o.Kind != op.HTTPResponse {
			add(fault.Pause, o)
			if lock := ownerlessLockAt(o, operations); lock != "" {
				expired := add(fault.ExpiredLock, o)
				expired.Kind = fault.ExpiredLock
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

// ownerlessLockAt returns the name of a lock that the process holds at the statement or call o, and
// that a later call deletes without checking who holds it, as a plain Redis DEL does. It returns ""
// if there is no such lock. The operations must include o.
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

// duplicates returns the scenarios in which a message is delivered twice: twice in a row, again
// after the test's last message, again after some time, and to two replicas at once. A message that
// its broker never repeats gets none.
func (p planner) duplicates() (scenarios []*Scenario) {
	last := len(p.Works) - 1
	for i, w := range p.Works {
		if w.Storage == op.Unstored {
			continue
		}
		name := p.NameOf(i)
		plain := &Scenario{
			Kind: fault.Duplicate, Subject: name, When: name + " comes twice",
			Script: Duplicate, Messages: []int{i, i},
		}
		scenarios = append(scenarios, plain)
		if i < last {
			scenarios = append(scenarios, &Scenario{
				Kind: fault.LateDuplicate, Subject: name, When: name + " comes again after " + p.NameOf(last),
				Script: Duplicate, Messages: []int{i, last},
			})
		}
		scenarios = append(scenarios, &Scenario{
			Kind: fault.DelayedDuplicate, Subject: name, When: name + " comes again after 50 minutes",
			Script: DelayedDuplicate, Messages: []int{i}, Plainer: plain,
			WhyNoRun: "the service does not finish the scenario " + plain.Label() + " either",
		})
		if len(w.Handler) > 0 {
			race := Scenario{
				Kind: fault.DuplicateRace, Subject: name, When: "two replicas get " + name + " at once",
				Script: Race, Messages: []int{i, i},
			}
			scenarios = append(scenarios, withPauses(race, w.Handler)...)
		}
	}
	return scenarios
}

// races returns the scenarios in which two replicas handle two consecutive messages at once, with
// either replica paused. The final state must be the same as if one message had come after the
// other.
func (p planner) races() (scenarios []*Scenario) {
	for j := 1; j < len(p.Works); j++ {
		if p.Method == Messages && p.staysInOrder(j-1, j) {
			continue
		}
		for _, pair := range [][]int{{j - 1, j}, {j, j - 1}} {
			scenarios = append(scenarios, withPauses(Scenario{
				Kind: fault.Race, Subject: p.pairName(pair[0], pair[1]),
				When:   "two replicas get " + p.pairName(j-1, j) + " at once",
				Script: Race, Messages: pair, Swap: j,
			}, p.Works[pair[0]].Handler)...)
		}
	}
	return scenarios
}

// faults returns the scenarios that inject a fault at a single operation, such as a statement or a
// publish. Each operation of the handler and of the relay gets each applicable kind in
// [fault.Table], and acknowledgements get a crash.
func (p planner) faults() (scenarios []*Scenario) {
	for i, w := range p.Works {
		scenarios = append(scenarios, p.faultsAt(i, faultTargets(w.Handler), false)...)
		scenarios = append(scenarios, p.faultsAt(i, faultTargets(w.Relay), true)...)
		for _, ack := range p.lostAcks(i) {
			when := "the process crashes before its " + ack.String()
			if ack == op.Acknowledgement.First() {
				when = "the process crashes before it acknowledges " + p.NameOf(i)
			}
			scenarios = append(scenarios, p.withFault(i, fault.Crash, ack, when))
		}
		scenarios = append(scenarios, p.overlappingMessages(i)...)
	}
	return scenarios
}

// faultsAt returns a scenario for each of the given operations (statements and calls) for message i
// and each kind of fault that can be injected into that operation, according to [fault.Kind.Fits].
// isRelay says whether the operations are the outbox relay's or the handler's. In an end-to-end
// test, where outages are slow, only the first operation on each server gets an outage.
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
			case kind.IsAmbiguous() && o.Kind == op.Publish && isRelay && !p.IsProgram && !o.Message.IsForPerson:
				// Skip the ambiguous failure of a relay's publish in an in-process test. The
				// relay's next round would repeat the publish, which the scenario with a crash at
				// the relay's next statement already shows. An email is an exception: a mail client
				// does not replace its lost connection by itself, so the relay must do that.
				continue
			case isOutage && p.IsProgram:
				hasOutage[o.Server] = true
			case isOutage && o.Kind == op.Write && !o.Autocommits && !hasOutageInTx:
				// The outage at the first write in a transaction always runs, even if the service
				// does not retry after a single failure: the outage ends the session, which gives
				// the service another error than a single failure does.
				hasOutageInTx = true
			case isOutage:
				s.Shorter = byKind[kind.Prolongs]
				s.WhyNoRun = "the service does not try again, so this is the same as the scenario " + s.Shorter.Label()
			}
			scenarios = append(scenarios, s)
			byKind[kind] = s
		}
	}
	return scenarios
}

// withFault returns a scenario that injects one fault of the given kind while the service handles
// message i. The argument at identifies the statement or call that gets the fault. The clause when
// describes the scenario in reports.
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

// lostAcks returns the acknowledgements for message i before which a crash is tried, because losing
// them causes a redelivery.
func (p planner) lostAcks(i int) []op.ID {
	w := p.Works[i]
	if p.Method == Requests && w.Delivery == nil {
		// For a request that no broker delivers, the service's response is recorded as the first
		// acknowledgement. Leave it out, since nobody repeats the request if the response is lost.
		return slices.DeleteFunc(slices.Clone(w.Acks), func(ack op.ID) bool { return ack == op.Acknowledgement.First() })
	}
	return w.Acks
}

// overlappingMessages returns the scenarios in which the next message arrives while a statement or
// call for message i hangs, so that the program works on two messages at once. Only end-to-end
// tests get them.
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
	// Acknowledging the later message may also acknowledge the unfinished earlier message, as a
	// Kafka offset does, and a crash then loses the earlier message. A program that acknowledges
	// early does not need this scenario, since it loses a message in any crash.
	if operations := p.Works[i].Handler; len(operations) > 0 && bothUseBroker && !p.AcksEarly {
		add(", and the process then crashes", fault.Crash, operations[0])
	}
	// Delay the relay's first send, so that the next message stores its outbox row after the relay
	// has read its batch. A faulty relay then marks that row as sent too, although it has never
	// sent the row.
	relay := p.Works[i].Relay
	if at := slices.IndexFunc(relay, op.Operation.IsOutgoing); at >= 0 {
		add("", fault.Delay, relay[at])
	}
	return scenarios
}

// relayRaces returns the scenarios in which the outbox relays of two replicas each make a round at
// the same time. They use the first message that gives the relay work.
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

// orders returns a scenario for each changed order of the first two messages, of the first three
// messages, and so on. Shorter sequences are tried separately, because a later message could
// overwrite the wrong state that earlier messages have left.
func (p planner) orders() (scenarios []*Scenario) {
	orders := [][]int{{0}}
	for newest := 1; newest < len(p.Works); newest++ {
		var longer [][]int
		for _, order := range orders {
			for at := newest; at >= 0; at-- {
				order := slices.Insert(slices.Clone(order), at, newest)
				longer = append(longer, order)
				// Skip an order that ends with the newest message. For example, 2 1 3 reorders
				// nothing beyond 2 1, which has its own scenario.
				if at == newest {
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

// outOfOrderMessages returns a scenario for each pair of messages, in which the older message is
// held back until after the newer message, and should then change nothing.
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
