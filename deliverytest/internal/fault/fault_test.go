package fault

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op/optest"
)

var (
	insert = op.Operation{Kind: op.Write, Server: "db", Name: optest.Name("INSERT a"), Autocommits: true}
	update = op.Operation{Kind: op.Write, Server: "db", Name: optest.Name("UPDATE b")}
	poll   = op.Operation{Kind: op.Poll, Server: "db", Name: optest.Name("poll SELECT outbox")}
	ack    = op.Operation{Kind: op.Ack, Server: "broker", Name: op.Acknowledgement}

	publish     = op.Operation{Kind: op.Publish, Server: "broker", Name: optest.Name("publish t")}
	unconfirmed = op.Operation{Kind: op.Publish, Server: "broker", Name: optest.Name("publish u"), Risk: op.Unconfirmed}
	transient   = op.Operation{Kind: op.Publish, Server: "broker", Name: optest.Name("publish v"), Risk: op.Transient}
	unrouted    = op.Operation{Kind: op.Publish, Server: "broker", Name: optest.Name("publish w"), IsUnrouted: true}

	fetch = op.Operation{Kind: op.HTTPRead, Server: "host", Name: optest.Name("GET host")}
	send  = op.Operation{Kind: op.HTTPWrite, Server: "host", Name: optest.Name("POST host")}
	reply = op.Operation{Kind: op.HTTPResponse, Server: "host", Name: optest.Name("answer to POST host")}
)

// newState returns a State with the given pending faults, whose outages last for the given number
// of attempts.
func newState(attempts int, faults ...Fault) *State {
	s := &State{Attempts: attempts}
	s.Add(faults...)
	return s
}

// TestNames pins the name of each kind of fault, and the members of the classes "fault" and
// "redelivery". Users store these names in calls of Accept, so they must not change.
func TestNames(t *testing.T) {
	const (
		anyFault   = "crash, failure, outage, deadlock, late answer, rate limit, lost answer"
		redelivery = anyFault + ", duplicate, late duplicate, overtaking, duplicate race, expired lock, " +
			"backlog, unreadable message, shutdown, cut connection, rebalance"
		all = "crash, no confirmation, failure, outage, deadlock, late answer, rate limit, lost answer, " +
			"broker restart, no queue, hang-up, error path, delayed restart, " +
			"duplicate, late duplicate, delayed duplicate, order, late, overtaking, partitions, slow partition, " +
			"duplicate race, race, request race, overlap, two relays, slow relay, expired lock, " +
			"backlog, lost backlog, unreadable message, shutdown, first start, cut connection, rebalance"
	)
	for want, selects := range map[string]func(*Kind) bool{
		anyFault:   func(k *Kind) bool { return k.IsNamed("fault") },
		redelivery: func(k *Kind) bool { return k.IsNamed("redelivery") },
		all:        func(k *Kind) bool { return k.Name != "" && k.IsNamed(k.Name) },
	} {
		var names []string
		for _, kind := range Table {
			if selects(kind) {
				names = append(names, kind.Name)
			}
		}
		if got := strings.Join(names, ", "); got != want {
			t.Errorf("got %s\nwant %s", got, want)
		}
	}
}

// TestTable checks at which operations each kind of fault in Table is tried.
func TestTable(t *testing.T) {
	secondWrite := op.Operation{Kind: op.Write, Name: optest.Name("UPDATE c"), MayLoseTx: true}
	operations := []op.Operation{secondWrite, insert, poll, publish, unconfirmed, transient, unrouted, fetch, send, reply}
	want := map[string][]op.Operation{
		"crash":           {secondWrite, insert, publish, unconfirmed, transient, unrouted, fetch, send, reply},
		"no confirmation": {unconfirmed},
		"failure":         {secondWrite, insert, poll, publish, transient, unrouted, fetch, send},
		"outage":          {secondWrite, insert, publish, transient, unrouted, fetch, send},
		"late answer":     {insert, publish, transient, unrouted},
		"deadlock":        {secondWrite},
		"rate limit":      {fetch, send},
		"lost answer":     {reply},
		"broker restart":  {transient},
		"no queue":        {unrouted},
	}
	for _, kind := range Table {
		for _, o := range operations {
			fits := slices.ContainsFunc(want[kind.Name], func(w op.Operation) bool { return w.Name == o.Name })
			if (kind.Fits != nil && kind.Fits(o)) != fits {
				t.Errorf("%s fits %s: want %v", kind.Name, o.Name, fits)
			}
		}
	}
}

func TestMeet(t *testing.T) {
	words := map[string]string{
		"":                            "ok",
		"FAILS":                       "fails",
		"FAILS, and its session ends": "ends",
		AmbiguousFailure.Remark:       "ambiguous",
		Crash.Remark:                  "crash",
		NoConfirmation.Remark:         "lost",
		Pause.Remark:                  "paused",
	}
	for _, test := range []struct {
		name       string
		faults     []Fault
		operations []op.Operation
		// want has a word for the effect on each operation, such as "ok" or "fails", followed by a
		// word for each fact that holds of the State at the end, such as "injected".
		want string
	}{
		{"no fault", nil, []op.Operation{insert, ack}, "ok ok"},
		{
			"another message",
			[]Fault{{Kind: Crash, Message: 1, Operation: optest.ID("INSERT a")}},
			[]op.Operation{insert},
			"ok",
		},
		{
			"a repeated operation",
			[]Fault{{Kind: Crash, Operation: optest.ID("INSERT a (2)")}},
			[]op.Operation{insert, insert},
			"ok crash injected",
		},
		{
			"a pause",
			[]Fault{{Kind: Pause, Operation: optest.ID("INSERT a")}},
			[]op.Operation{insert, update},
			"paused ok",
		},
		{
			"a retry",
			[]Fault{{Kind: Failure, Operation: optest.ID("INSERT a")}},
			[]op.Operation{insert, insert, ack},
			"fails ok ok injected later-operation",
		},
		{
			"an ignored error",
			[]Fault{{Kind: Failure, Operation: optest.ID("INSERT a")}},
			[]op.Operation{insert, publish, ack},
			"fails ok ok injected swallowed",
		},
		{
			"an ignored ambiguous failure",
			[]Fault{{Kind: AmbiguousFailure, Operation: optest.ID("INSERT a")}},
			[]op.Operation{insert, ack},
			"ambiguous ok injected swallowed",
		},
		{
			"a loss is no error",
			[]Fault{{Kind: NoConfirmation, Operation: optest.ID("publish u")}},
			[]op.Operation{unconfirmed, ack},
			"lost ok injected",
		},
		{
			"the error of a relay",
			[]Fault{{Kind: Failure, Operation: optest.ID("publish t")}},
			[]op.Operation{poll, publish, ack},
			"ok fails ok injected relay",
		},
		{
			"an outage spares an acknowledgement",
			[]Fault{{Kind: Outage, Operation: optest.ID("publish t")}},
			[]op.Operation{publish, ack},
			"fails ok injected down swallowed",
		},
		{
			"an outage of one server",
			[]Fault{{Kind: Outage, Operation: optest.ID("INSERT a")}},
			[]op.Operation{insert, publish, update},
			"ends ok fails injected later-operation down",
		},
		{
			"the end of an outage",
			[]Fault{{Kind: Outage, Operation: optest.ID("INSERT a")}},
			[]op.Operation{insert, update, insert, insert, insert},
			"ends fails fails fails ok injected later-operation",
		},
		{
			"a fallback relay",
			[]Fault{{Kind: Failure, Operation: optest.ID("publish t")}, {Kind: Crash, Operation: optest.ID("publish t (2)")}},
			[]op.Operation{publish, insert, publish},
			"fails ok crash injected",
		},
		{
			"a second fault waits for the first",
			[]Fault{{Kind: Failure, Operation: optest.ID("publish t")}, {Kind: Crash, Operation: optest.ID("INSERT a")}},
			[]op.Operation{insert, publish},
			"ok fails injected",
		},
		{
			"a second fault during an outage",
			[]Fault{{Kind: Outage, Operation: optest.ID("INSERT a")}, {Kind: Failure, Operation: optest.ID("publish t")}},
			[]op.Operation{insert, publish, update},
			"ends fails fails injected down",
		},
		{
			"another first operation",
			[]Fault{{Kind: Failure, Operation: optest.ID("SELECT a"), IsAtFirst: true}},
			[]op.Operation{unconfirmed, insert, insert},
			"ok fails ok injected later-operation",
		},
		{
			"an outage without responses",
			[]Fault{{Kind: Outage, Operation: optest.ID("publish t")}},
			[]op.Operation{publish, unconfirmed},
			"fails lost injected later-operation down",
		},
	} {
		s := newState(3, test.faults...)
		w := op.NewWork(0, false)
		var got []string
		for _, o := range test.operations {
			got = append(got, words[s.Meet(w, o, time.Time{}).Remark])
		}
		facts := []bool{s.IsInjected(), s.Last().HasLaterOperation, s.IsDown(), s.IsSwallowed(), s.Last().IsInRelay}
		for i, isTrue := range facts {
			if isTrue {
				got = append(got, []string{"injected", "later-operation", "down", "swallowed", "relay"}[i])
			}
		}
		if got := strings.Join(got, " "); got != test.want {
			t.Errorf("%s: got %q, want %q", test.name, got, test.want)
		}
	}
}

func TestOutageStaysInItsWork(t *testing.T) {
	s := newState(9, Fault{Kind: Outage, Operation: optest.ID("INSERT a")})
	w := op.NewWork(0, false)
	start := time.Unix(100, 0)
	for _, seconds := range []time.Duration{0, 1, 5, 7} {
		s.Meet(w, insert, start.Add(seconds*time.Second))
	}
	if effect := s.Meet(op.NewWork(0, false), insert, start); effect.GivesError() || s.Backoff() != 4*time.Second {
		t.Errorf("a redelivery meets %+v, and the backoff is %v", effect, s.Backoff())
	}
}

func TestOutageReachesDeliveryLimit(t *testing.T) {
	const ms = time.Millisecond
	constant := func(d time.Duration) func(int) time.Duration { return func(int) time.Duration { return d } }
	for _, test := range []struct {
		name string
		// pause returns how long the consumer waits after the failed attempt with the given number.
		pause func(attempt int) time.Duration
		// requeues is the number of initial attempts after each of which the consumer requeues its
		// message.
		requeues int
		// limit is the number of deliveries after which the broker drops the message, or 0 for no
		// limit.
		limit int
		// attempts is the expected number of failures until the outage ends. A number above limit
		// means that the broker has dropped the message.
		attempts int
		// endsByTime is the expected result of HasEndedByTime.
		endsByTime bool
	}{
		{"no pause", constant(ms), 99, 20, 21, false},
		{"short pause", constant(400 * ms), 99, 20, 21, false},
		{"pause", constant(time.Second), 99, 20, 10, true},
		{"long pause", constant(5 * time.Second), 99, 20, 3, true},
		{"growing pause", func(n int) time.Duration { return 10 * ms << n }, 99, 20, 10, true},
		{"busy machine", func(n int) time.Duration { return 300*ms + time.Duration(n%3)*600*ms }, 99, 20, 21, false},
		{"then in place", constant(100 * ms), 2, 20, 4, false},
		{"no limit", constant(ms), 99, 0, 3, false},
		{"high limit", constant(ms), 99, 1 << 30, 3, false},
	} {
		s := newState(3, Fault{Kind: Outage, Operation: optest.ID("INSERT a")})
		w := op.NewWork(0, false)
		now := time.Unix(100, 0)
		for effect := s.Meet(w, insert, now); effect.GivesError(); effect = s.Meet(w, insert, now) {
			if s.Failures() <= test.requeues {
				s.Requeued(op.Requeue{Limit: test.limit}, now)
			}
			now = now.Add(test.pause(s.Failures()))
		}
		if s.Failures() != test.attempts || s.HasEndedByTime() != test.endsByTime {
			t.Errorf("%s: it lasts for %d attempts, and HasEndedByTime is %v",
				test.name, s.Failures(), s.HasEndedByTime())
		}
	}
}

func TestOutageOutlastsRetriesInEachDelivery(t *testing.T) {
	const tries, limit = 5, 10
	s := newState(tries+1, Fault{Kind: Outage, Operation: optest.ID("INSERT a")})
	w := op.NewWork(0, false)
	now := time.Unix(100, 0)
	for effect := s.Meet(w, insert, now); effect.GivesError(); effect = s.Meet(w, insert, now) {
		if s.Failures()%tries == 0 {
			s.Requeued(op.Requeue{Limit: limit}, now)
		}
	}
	if got := s.Failures(); got < tries*limit {
		t.Errorf("it lasts for only %d attempts", got)
	}
}

func TestMeetPoll(t *testing.T) {
	s := newState(3, Fault{Kind: Failure, Operation: poll.Name.First()})
	w := op.NewWork(0, false)
	got := []op.Verdict{
		s.MeetPoll(w, optest.Name("poll other")).Before,
		s.MeetPoll(w, poll.Name).Before,
		s.MeetPoll(w, poll.Name).Before,
	}
	if !slices.Equal(got, []op.Verdict{op.Pass, op.Fail, op.Pass}) {
		t.Errorf("got %v", got)
	}
}

func TestMeetReturn(t *testing.T) {
	s := newState(3, Fault{Kind: Crash, Operation: op.Acknowledgement.First()})
	w := op.NewWork(0, false)
	if !s.MeetReturn(w) || s.MeetReturn(w) {
		t.Error("only the first return should crash")
	}
	s = newState(3, Fault{Kind: Failure, Operation: insert.Name.First()})
	s.Meet(w, insert, time.Time{})
	if s.MeetReturn(w) || !s.IsSwallowed() {
		t.Error("nil after an error should count as swallowed")
	}
}
