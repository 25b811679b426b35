package plan

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op/optest"
)

const ack = "acknowledgement"

// newWork returns a work with the named operations. The first word of each name determines the kind
// of the operation. A write outside BEGIN and COMMIT is an autocommit write.
func newWork(isRelay bool, names ...string) *op.Work {
	w := op.NewWork(0, isRelay)
	isInTx := false
	for _, name := range names {
		o := op.Operation{Kind: op.Query, Server: "the database", Name: optest.Name(name), Text: name, Shape: name}
		switch verb, topic, _ := strings.Cut(name, " "); verb {
		case "BEGIN":
			o.Kind = op.Begin
			isInTx = true
		case "COMMIT":
			o.Kind = op.Commit
			isInTx = false
		case "INSERT", "UPDATE":
			o.Kind = op.Write
			o.Autocommits = !isInTx
		case "SETNX", "DEL":
			o.Kind = op.Write
			o.Autocommits = true
			o.IsAtomic = true
			o.Lock = topic
			o.Unlocks = verb == "DEL"
		case "SET":
			o.Kind = op.Write
			o.Autocommits = true
			o.IsAtomic = true
		case "poll":
			o.Kind = op.Poll
		case ack:
			o.Kind = op.Ack
		case "publish":
			risks := map[string]op.Risk{"unconfirmed": op.Unconfirmed, "transient": op.Transient}
			o = op.Publishing(op.Message{Topic: topic}, risks[topic])
			o.Server = "the broker"
			w.Unrouted[topic] = topic == "foreign"
		}
		w.Add(o)
	}
	return w
}

// inProcessRun returns the fault-free run of an in-process test with n messages, in which the
// handler and the relay make the named operations for each message.
func inProcessRun(n int, handler []string, relay ...string) *FaultFreeRun {
	run := new(FaultFreeRun)
	for range n {
		r := newWork(true, relay...).Routed(len(relay))
		run.Works = append(run.Works, Work{
			Handler:    newWork(false, handler...).Routed(len(handler)),
			Relay:      r,
			FirstRound: r,
			Acks:       []op.ID{op.Acknowledgement.First()},
		})
	}
	return run
}

// endToEndRun returns the fault-free run of an end-to-end test with n messages, in which the
// program makes the named operations for each message. Each message arrives as the delivery d, or
// as a request if d is nil.
func endToEndRun(n int, d *op.Delivery, names ...string) *FaultFreeRun {
	run := &FaultFreeRun{IsProgram: true}
	for range n {
		w := newWork(false, names...)
		w.Delivery = d
		run.Divide(w, func(shape string) bool { return shape != "poll SELECT statistics" })
	}
	return run
}

// TestScenarios pins the names and the order of the scenarios for various fault-free runs. Users
// store these names in calls of Accept and in -run patterns, so they must not change.
func TestScenarios(t *testing.T) {
	fixedPort := endToEndRun(1, nil, "UPDATE a", ack)
	fixedPort.FixedPort = 8080
	fallback := inProcessRun(1, []string{"publish t"})
	fallback.HasRelay = true
	noSignals := endToEndRun(2, &op.Delivery{}, "SELECT a", ack)
	noSignals.HasBroker = true
	noSignals.LacksSignals = true
	for _, test := range []struct {
		name   string
		method Method
		run    *FaultFreeRun
		// want lists the expected names of the scenarios, without the prefix "message ", separated
		// by semicolons or newlines.
		want string
		// note holds the expected notes about omitted scenarios, joined by "; ".
		note string
	}{
		{name: "a transaction", method: Messages, run: inProcessRun(1, []string{"BEGIN", "UPDATE a", "COMMIT"}), want: `
			1/duplicate; 1/delayed duplicate; 1/duplicate race at COMMIT; 1/crash at BEGIN; 1/failure at BEGIN; 1/outage at BEGIN
			1/crash at UPDATE a; 1/failure at UPDATE a; 1/outage at UPDATE a; 1/crash at COMMIT; 1/failure at COMMIT
			1/outage at COMMIT; 1/late answer at COMMIT; 1/crash at acknowledgement; 1/error path`},
		{name: "two messages", method: Messages, run: inProcessRun(2, []string{"UPDATE a"}), want: `
			1/duplicate; 1/late duplicate; 1/delayed duplicate; 1/duplicate race within UPDATE a
			2/duplicate; 2/delayed duplicate; 2/duplicate race within UPDATE a
			messages 1 and 2/race within UPDATE a
			messages 2 and 1/race within UPDATE a
			1/crash at UPDATE a; 1/failure at UPDATE a; 1/outage at UPDATE a; 1/late answer at UPDATE a
			1/crash at acknowledgement
			2/crash at UPDATE a; 2/failure at UPDATE a; 2/outage at UPDATE a; 2/late answer at UPDATE a
			2/crash at acknowledgement; 1/error path; 2/error path`},
		{name: "the risks of a publish", method: Requests, run: inProcessRun(1, []string{"publish unconfirmed", "publish transient", "publish foreign"}), want: `
			request 1/crash at publish unconfirmed; request 1/no confirmation at publish unconfirmed
			request 1/crash at publish transient; request 1/failure at publish transient
			request 1/outage at publish transient; request 1/late answer at publish transient
			request 1/broker restart at publish transient; request 1/crash at publish foreign
			request 1/failure at publish foreign; request 1/outage at publish foreign
			request 1/late answer at publish foreign; request 1/no queue at publish foreign
			request 1/error path; request 1/request race at publish transient; request 1/request race at publish foreign
			request 1/hang-up at publish unconfirmed; request 1/hang-up at publish transient; request 1/hang-up at publish foreign`},
		{name: "a relay", method: Requests, run: inProcessRun(1, nil, "SELECT outbox", "publish unconfirmed"), want: `
			request 1/crash at relay SELECT outbox; request 1/failure at relay SELECT outbox; request 1/outage at relay SELECT outbox
			request 1/crash at relay publish unconfirmed; request 1/no confirmation at relay publish unconfirmed
			request 1/two relays at relay publish unconfirmed`},
		{name: "a loop", method: Late, run: inProcessRun(2, []string{"SELECT a", "SELECT a", "SELECT a", "SELECT a"}), want: `
			1 after 2/late
			messages 1 and 2/race at SELECT a (2); messages 1 and 2/race at SELECT a (3)
			messages 1 and 2/race at SELECT a (4)
			messages 2 and 1/race at SELECT a (2); messages 2 and 1/race at SELECT a (3)
			messages 2 and 1/race at SELECT a (4)`},
		{name: "a lock without an owner", method: AnyOrder, run: inProcessRun(2, []string{"SELECT a", "SETNX k", "SELECT b", "DEL k", "SETNX l", "SELECT c"}), want: `
			messages 2 1/order
			messages 1 and 2/race at SETNX k; messages 1 and 2/race at SELECT b; messages 1 and 2/expired lock at SELECT b
			messages 1 and 2/race at DEL k; messages 1 and 2/race at SETNX l; messages 1 and 2/race at SELECT c
			messages 2 and 1/race at SETNX k; messages 2 and 1/race at SELECT b; messages 2 and 1/expired lock at SELECT b
			messages 2 and 1/race at DEL k; messages 2 and 1/race at SETNX l; messages 2 and 1/race at SELECT c`},
		{name: "orders", method: AnyOrder, run: inProcessRun(3, nil), want: `
			messages 2 1/order; messages 1 3 2/order; messages 3 1 2/order; messages 2 3 1/order; messages 3 2 1/order`},
		{name: "each message of a program gets its faults, and one key stays in order", method: Messages, run: endToEndRun(2, &op.Delivery{Log: "t", Key: "k", Body: "{}"}, "SELECT a", "UPDATE a", ack), want: `
			1/duplicate; 1/late duplicate; 1/delayed duplicate; 1/duplicate race at UPDATE a; 1/duplicate race within UPDATE a
			2/duplicate; 2/delayed duplicate; 2/duplicate race at UPDATE a; 2/duplicate race within UPDATE a
			1/crash at SELECT a; 1/failure at SELECT a; 1/outage at SELECT a; 1/crash at UPDATE a; 1/failure at UPDATE a
			1/late answer at UPDATE a; 1/crash at acknowledgement; 1/overtaking at SELECT a
			2/crash at SELECT a; 2/failure at SELECT a; 2/outage at SELECT a; 2/crash at UPDATE a; 2/failure at UPDATE a
			2/late answer at UPDATE a; 2/crash at acknowledgement
			backlog/backlog at SELECT a; backlog/failure at SELECT a; backlog/shutdown at SELECT a
			backlog/unreadable message
			2/rebalance; 1/error path; 2/error path
			messages 1 and 2/overlap at SELECT a; messages 1 and 2/overlap at UPDATE a`},
		{name: "the relay of a program", method: Requests, run: endToEndRun(2, nil, ack, "poll SELECT statistics", "poll SELECT outbox", "publish t", "acknowledgement of t"), want: `
			request 1/failure at poll SELECT outbox; request 1/crash at publish t; request 1/failure at publish t
			request 1/outage at publish t; request 1/late answer at publish t; request 1/crash at acknowledgement of t
			request 1/overtaking at publish t
			request 2/failure at poll SELECT outbox; request 2/crash at publish t; request 2/failure at publish t
			request 2/outage at publish t; request 2/late answer at publish t; request 2/crash at acknowledgement of t
			request 1/two relays at publish t
			relay's backlog/failure at publish t; relay's backlog/failure at publish t (2)
			relay's backlog/shutdown at publish t; requests 1 and 2/slow relay at publish t`},
		{name: "an early acknowledgement", method: Messages, run: endToEndRun(1, &op.Delivery{}, ack, "UPDATE a"), want: `
			1/crash at UPDATE a; 1/failure at UPDATE a; 1/outage at UPDATE a; 1/late answer at UPDATE a
			1/crash at acknowledgement; 1/duplicate; 1/delayed duplicate; 1/error path`,
			note: "the program acknowledges before its work or not at all, so that nothing shows when a replica is done. These races are left out: \"duplicate race\""},
		{name: "no acknowledgement", method: Messages, run: endToEndRun(2, &op.Delivery{}, "SELECT a"), want: `
			1/crash at SELECT a; 1/failure at SELECT a; 1/outage at SELECT a
			2/crash at SELECT a; 2/failure at SELECT a; 2/outage at SELECT a
			1/duplicate; 1/late duplicate; 1/delayed duplicate
			2/duplicate; 2/delayed duplicate; 1/error path; 2/error path; messages 1 and 2/overlap at SELECT a`,
			note: "no backlog, shutdown or cut connection is tried, since those need an acknowledgement after the work"},
		{name: "a fallback relay", method: Requests, run: fallback, want: `
			request 1/crash at publish t; request 1/failure at publish t; request 1/outage at publish t
			request 1/late answer at publish t
			request 1 after a failure/crash at relay publish t; request 1 after a failure/failure at relay publish t
			request 1/error path; request 1/hang-up at publish t`},
		{name: "no signals", method: Messages, run: noSignals, want: `
			1/duplicate; 1/late duplicate; 1/delayed duplicate
			2/duplicate; 2/delayed duplicate
			1/crash at SELECT a; 1/failure at SELECT a; 1/outage at SELECT a; 1/crash at acknowledgement
			1/overtaking at SELECT a
			2/crash at SELECT a; 2/failure at SELECT a; 2/outage at SELECT a; 2/crash at acknowledgement
			backlog/backlog at SELECT a; backlog/failure at SELECT a
			2/cut connection; 1/error path; 2/error path; messages 1 and 2/overlap at SELECT a`,
			note: "this system has no SIGTERM, so that no shutdown is tried"},
		{name: "a fixed port", method: Messages, run: fixedPort, want: `
			1/duplicate; 1/delayed duplicate; 1/crash at UPDATE a; 1/failure at UPDATE a; 1/outage at UPDATE a; 1/late answer at UPDATE a
			1/crash at acknowledgement; 1/error path`,
			note: "the program has the fixed port 8080, so that one process runs at a time. To avoid that, take its address from Process.Addr before Run. These races are left out: \"duplicate race\""},
	} {
		var got, want []string
		scenarios, notes := Scenarios(test.method, test.run)
		note := strings.Join(notes, "; ")
		for _, scenario := range scenarios {
			got = append(got, strings.TrimPrefix(scenario.Name(), "message "))
			if strings.Contains(scenario.When, "%!") {
				t.Errorf("%s: %s has the clause %q", test.name, scenario.Name(), scenario.When)
			}
		}
		for _, name := range strings.FieldsFunc(test.want, func(c rune) bool { return c == ';' || c == '\n' }) {
			want = append(want, strings.TrimSpace(name))
		}
		if !slices.Equal(got, want) || note != test.note {
			t.Errorf("%s: got the note %q, and\n%s\nwant\n%s",
				test.name, note, strings.Join(got, "\n"), strings.Join(want, "\n"))
		}
	}
}

// TestSelectedScenarios checks on what it depends whether a test gets the scenarios of one kind.
func TestSelectedScenarios(t *testing.T) {
	stored := func(storage op.Storage) *FaultFreeRun {
		run := endToEndRun(2, &op.Delivery{Body: "{}"}, "UPDATE a", ack)
		run.Works[0].Storage, run.Works[1].Storage = storage, storage
		return run
	}
	partitioned := func(run *FaultFreeRun) *FaultFreeRun {
		for _, w := range run.Works {
			w.Handler[0].Message.HasPartition = true
		}
		return run
	}
	keepsOffsets := stored(op.OnDisk)
	keepsOffsets.KeepsOffsets = true
	for _, test := range []struct {
		name   string
		method Method
		run    *FaultFreeRun
		// kinds is a pattern for the names of the scenarios to look at.
		kinds string
		want  string
	}{
		{"a durable queue", Messages, stored(op.OnDisk), "lost backlog", ""},
		{"a queue in memory", Messages, stored(op.InMemory), "lost backlog", "backlog/lost backlog"},
		{"a broker that repeats nothing", Messages, stored(op.Unstored), "duplicate", ""},
		{"offsets in the database", Messages, keepsOffsets, "race|unreadable", ""},
		{"a broker without partitions", Requests, inProcessRun(2, []string{"publish t"}), "partition", ""},
		{"one event", Requests, partitioned(inProcessRun(1, []string{"publish t"})), "partition", ""},
		{"two events", Requests, partitioned(inProcessRun(2, []string{"publish t"})), "partition", "one process/partitions; new processes/partitions"},
		{"a service reads its own events", Requests, partitioned(endToEndRun(2, nil, "publish t", ack, "acknowledgement of t")), "slow", "requests 1 and 2/slow partition"},
		{"reads before the first write", Requests, inProcessRun(1, []string{"SELECT a", "UPDATE a", "SELECT b"}), "hang-up", "request 1/hang-up at UPDATE a; request 1/hang-up at SELECT b"},
		{"a transaction", Requests, inProcessRun(1, []string{"BEGIN", "UPDATE a", "SELECT b", "UPDATE b", "COMMIT"}), "hang-up", "request 1/hang-up at UPDATE a; request 1/hang-up at COMMIT"},
		{"a request through a broker", Requests, endToEndRun(1, &op.Delivery{}, "UPDATE a", ack), "hang-up|race", ""},
		{
			"two requests", Requests, inProcessRun(2, []string{"SELECT a", "SETNX k", "SELECT b", "DEL k"}), "(race|overlap|lock) at SELECT b",
			"request 1/request race at SELECT b; requests 1 and 2/request race at SELECT b; requests 2 and 1/request race at SELECT b; " +
				"request 2/request race at SELECT b; requests 1 and 2/overlap at SELECT b",
		},
	} {
		scenarios, _ := Scenarios(test.method, test.run)
		var got []string
		for _, s := range scenarios {
			if regexp.MustCompile(test.kinds).MatchString(s.Name()) {
				got = append(got, s.Name())
			}
		}
		if strings.Join(got, "; ") != test.want {
			t.Errorf("%s: got %q, want %q", test.name, got, test.want)
		}
	}
}

// Each call in a short sequence gets faults. A long loop is known by its statement, whatever the
// values are.
func TestLoops(t *testing.T) {
	for rounds, want := range map[int]string{4: "[1 2 3 4]", 9: "[1 2 3 4 5 6 7 8 9]", 100: "[1 2 3 4 5 6 7 8 100]"} {
		w := op.NewWork(0, false)
		for i := range rounds {
			w.Add(op.Operation{Name: optest.Name("SET k:*"), Text: fmt.Sprint("SET k:", i), Shape: "SET k:*"})
		}
		var got []int
		for _, o := range faultTargets(w.Operations) {
			got = append(got, o.Occurrence)
		}
		if fmt.Sprint(got) != want {
			t.Errorf("of %d rounds, %v get faults, want %s", rounds, got, want)
		}
	}
}

func TestOutages(t *testing.T) {
	outage := func(run *FaultFreeRun) *Scenario {
		scenarios, _ := Scenarios(Requests, run)
		return scenarios[slices.IndexFunc(scenarios, func(s *Scenario) bool { return s.Kind.Name == "outage" })]
	}
	const when = "the database refuses each operation from SELECT a on"
	got := outage(inProcessRun(1, []string{"SELECT a"}))
	if got.Shorter.Label() != "failure at SELECT a" || got.When != when {
		t.Errorf("for an in-process test, got %+v", got)
	}
	if got := outage(endToEndRun(1, nil, "SELECT a")); got.Shorter != nil {
		t.Errorf("for an end-to-end test, got %+v", got)
	}
}

func TestStartingOrder(t *testing.T) {
	run := endToEndRun(2, &op.Delivery{Log: "orders"}, "UPDATE a", "publish b", "UPDATE c", ack)
	run.HasBroker = true
	scenarios, _ := Scenarios(Messages, run)
	ordered := run.StartingOrder(scenarios)
	isLeftOut := func(s *Scenario) bool { return !slices.Contains(ordered, s) }
	if len(ordered) != len(scenarios) || slices.ContainsFunc(scenarios, isLeftOut) {
		t.Errorf("the order has %d scenarios, which are not the planned %d", len(ordered), len(scenarios))
	}
	previous := -1
	for _, name := range []string{
		"message 2/outage at UPDATE a", "message 2/rebalance",
		"message 2/duplicate", "message 2/crash at publish b", "message 2/late answer at publish b",
		"message 2/failure at UPDATE c", "message 2/crash at acknowledgement",
		"messages 1 and 2/overlap at UPDATE a",
		"message 1/crash at UPDATE a", "message 1/failure at publish b",
		"message 1/delayed duplicate", "message 1/error path",
	} {
		at := slices.IndexFunc(ordered, func(s *Scenario) bool { return s.Name() == name })
		if at <= previous {
			t.Errorf("%s has the place %d, want one after %d", name, at, previous)
		}
		previous = at
	}

	run = inProcessRun(2, []string{"UPDATE a", "publish b"})
	scenarios, _ = Scenarios(Messages, run)
	if !slices.Equal(run.StartingOrder(scenarios), scenarios) {
		t.Error("an in-process test does not start its scenarios in the order in which it judges them")
	}
}

func TestDivide(t *testing.T) {
	run := endToEndRun(1, nil,
		"INSERT outbox", ack, "poll SELECT outbox", "publish t", "UPDATE outbox", ack, "publish t", "UPDATE outbox", ack)
	join := func(operations []op.Operation) (names string) {
		for _, o := range operations {
			names += o.ID().String() + ", "
		}
		return names
	}
	handlers, relays := run.Operations()
	got := join(handlers) + "then " + join(relays) + "with " + fmt.Sprint(run.Works[0].Acks)
	const want = "INSERT outbox, then poll SELECT outbox, publish t, UPDATE outbox, publish t (2), " +
		"with [acknowledgement acknowledgement (2)]"
	if got != want || run.AcksEarly {
		t.Errorf("got %s, and AcksEarly %v; want %s", got, run.AcksEarly, want)
	}
}

func TestOrderOfDeliveries(t *testing.T) {
	for _, c := range []struct {
		name                    string
		a, b                    op.Delivery
		areSentInOrder, canRace bool
	}{
		{"one queue", op.Delivery{Topic: "q"}, op.Delivery{Topic: "q"}, true, true},
		{"one group", op.Delivery{Topic: "q", Key: "k"}, op.Delivery{Topic: "q", Key: "k"}, true, false},
		{"two groups", op.Delivery{Topic: "q", Key: "k"}, op.Delivery{Topic: "q", Key: "l"}, false, true},
		{"one group in two queues", op.Delivery{Topic: "q", Key: "k"}, op.Delivery{Topic: "r", Key: "k"}, false, true},
		{"a log without keys", op.Delivery{Topic: "t", Log: "t"}, op.Delivery{Topic: "t", Log: "t"}, false, true},
	} {
		run := &FaultFreeRun{Works: []Work{{Delivery: &c.a}, {Delivery: &c.b}}}
		if inOrder, canRace := run.AreSentInOrder(0, 1), !run.staysInOrder(0, 1); inOrder != c.areSentInOrder || canRace != c.canRace {
			t.Errorf("%s: sent in order: %v, can race: %v", c.name, inOrder, canRace)
		}
	}
}
