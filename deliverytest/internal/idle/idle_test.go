package idle

import (
	"strings"
	"testing"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fault"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op/optest"
)

const (
	poll, insert, mark = "SELECT jobs", "INSERT jobs", "UPDATE jobs"
	timeout            = 20 * time.Second
)

// A process simulates a program for a Tracker. It reports statements and responses to the tracker
// as the engine would, and has a fake clock.
type process struct {
	*Tracker
	*testing.T
	// now is the current time of the fake clock.
	now time.Time
	// isInTx is true between a simulated BEGIN and its COMMIT.
	isInTx bool
}

// start returns a simulated process that is starting, in a run with the given profile and mode.
func start(t *testing.T, profile *Profile, mode Mode) *process {
	w := &Watch{Profile: profile, Faults: new(fault.State), Mode: mode, Timeout: timeout}
	return &process{Tracker: w.NewTracker(), T: t, now: time.Unix(1000, 0)}
}

// startLearning returns a simulated process in a run that learns. The process has started, and has
// made each of the given background queries twice, a second apart, while it was idle.
func startLearning(t *testing.T, backgroundQueries ...string) *process {
	p := start(t, new(Profile), FaultFree)
	p.watch.Learn(p.now, func() {})
	p.execute("SELECT version", 1)
	p.Phase = Idle
	p.watch.Learner.IsIdle = true
	for range 2 {
		for _, name := range backgroundQueries {
			p.execute(name, 0)
		}
		p.sleep(time.Second)
	}
	p.watch.Learner.IsIdle = false
	return p
}

// relayProfile returns the learned profile of a program whose outbox relay polls every second.
func relayProfile(t *testing.T) *Profile {
	p := startLearning(t, poll)
	p.startWork()
	p.execute(insert, 1)
	p.execute(poll, 1)
	p.execute(mark, 1)
	p.execute(poll, 0)
	p.becomeIdle()
	return p.watch.Clone()
}

func (p *process) sleep(d time.Duration) { p.now = p.now.Add(d) }

// startWork simulates the arrival of a message.
func (p *process) startWork() {
	p.Phase = Working
	p.Work = op.NewWork(0, false)
	p.Advances(p.now)
}

// send tells the tracker that the process sends the named statement or publish, without a response
// yet.
func (p *process) send(name string) Request {
	verb, _, _ := strings.Cut(name, " ")
	kinds := map[string]op.Kind{
		"SELECT": op.Query, "INSERT": op.Write, "UPDATE": op.Write,
		"BEGIN": op.Begin, "COMMIT": op.Commit, "publish": op.Publish,
	}
	return p.Sends(op.Operation{Kind: kinds[verb], Name: optest.Name(name), Text: name, Shape: name}, p.now)
}

// execute simulates the named statement or publish together with its response, which returns or
// changes the given number of rows.
func (p *process) execute(name string, rows int) Request {
	p.isInTx = name == "BEGIN" || p.isInTx && name != "COMMIT"
	req := p.send(name)
	p.Receives(req, op.Response{Rows: rows, IsInTx: p.isInTx}, p.now)
	return req
}

// wantAwaited fails the test unless AwaitedPoll returns want.
func (p *process) wantAwaited(want string) {
	p.Helper()
	if got := p.AwaitedPoll(false, p.now); got != want {
		p.Errorf("it waits for %q, want %q", got, want)
	}
}

// becomeIdle lets the required silence pass, and fails the test unless the tracker then finds the
// process idle.
func (p *process) becomeIdle() {
	p.Helper()
	p.wantAwaited("")
	p.sleep(p.Quiet())
	if !p.BecomesIdle(p.Events, p.Quiet(), p.now) {
		p.Error("it is not idle")
	}
	p.Phase = Idle
}

// The next five tests each check one of the conditions for idleness that the package comment lists.

func TestOperationInProgress(t *testing.T) {
	p := start(t, new(Profile), WithFault)
	p.startWork()
	event := p.Events
	req := p.send(insert)
	if p.BecomesIdle(event, 0, p.now) {
		t.Error("it is idle during an operation")
	}
	p.Receives(req, op.Response{}, p.now)
	if p.BecomesIdle(event, 0, p.now) {
		t.Error("it is idle, although it has acted since it was asked")
	}
	p.becomeIdle()
}

func TestOpenClaim(t *testing.T) {
	p := start(t, relayProfile(t), WithFault)
	p.startWork()
	p.execute("BEGIN", 0)
	p.execute(poll, 1)
	p.wantAwaited("end the transaction in which its relay has found work")
	p.execute("COMMIT", 0)
	p.execute(poll, 0)
	p.becomeIdle()
	if len(p.Work.Operations) != 1 || p.Work.Operations[0].Name.String() != "poll SELECT jobs" {
		t.Errorf("the operations are %+v", p.Work.Operations)
	}
}

func TestPollAfterLastOperation(t *testing.T) {
	const repeat = "repeat its poll " + poll
	p := start(t, relayProfile(t), WithFault)
	p.startWork()
	early := p.send(poll)
	p.execute(insert, 1)
	p.Receives(early, op.Response{}, p.now)
	p.wantAwaited(repeat)
	p.execute(poll, 1)
	p.wantAwaited(repeat)
	// The poll finds a row a second time without any operation following, so the row is not work.
	p.execute(poll, 1)
	p.wantAwaited("")

	// A fault-free run needs two empty polls, since it has no expected final state that would
	// reveal a row which the first poll has missed.
	p = start(t, relayProfile(t), FaultFree)
	p.startWork()
	p.execute(poll, 0)
	p.wantAwaited(repeat)
	p.execute(poll, 0)
	p.becomeIdle()
}

func TestNewStatementMayComeAgain(t *testing.T) {
	p := startLearning(t)
	p.watch.Learner.IsIdle = true
	p.execute(poll, 0)
	p.startWork()
	p.wantAwaited("repeat " + poll)
	p.sleep(2 * ShortPeriod)
	p.becomeIdle()
}

func TestQuiet(t *testing.T) {
	for _, test := range []struct {
		name    string
		watch   Watch
		lag     time.Duration
		fault   *fault.Kind
		message int
		want    time.Duration
	}{
		{name: "by default"},
		{name: "in a fault-free run", watch: Watch{Mode: FaultFree}, want: Reaction},
		{name: "before the fault", fault: fault.Crash, want: timeout / 4},
		{
			name:  "before the fault, with a stranded row",
			watch: Watch{IsStranded: true},
			fault: fault.Crash,
			want:  timeout,
		},
		{name: "before the fault of a later message", fault: fault.Crash, message: 1, want: Reaction},
		{name: "with work from memory", lag: time.Second, want: 2*time.Second + Reaction},
		{name: "after an early acknowledgement", watch: Watch{IsUnacknowledged: true}, want: timeout / 10},
		{
			name:  "after an early acknowledgement, in a replay",
			watch: Watch{IsUnacknowledged: true, Mode: Replay},
			want:  Reaction,
		},
	} {
		now := time.Unix(1000, 0)
		w := &test.watch
		w.Profile = &Profile{lag: test.lag}
		w.Faults = new(fault.State)
		w.Timeout = timeout
		if test.fault != nil {
			w.Faults.Add(fault.Fault{Kind: test.fault, Message: test.message, Operation: optest.ID("a")})
		}
		p := w.NewTracker()
		p.Work = op.NewWork(0, false)
		p.Acts(now)
		if p.BecomesIdle(1, p.Quiet(), now.Add(test.want-1)) || !p.BecomesIdle(1, p.Quiet(), now.Add(test.want)) {
			t.Errorf("%s: got %v, want %v", test.name, p.Quiet(), test.want)
		}
	}
}

func TestFollower(t *testing.T) {
	p := start(t, relayProfile(t), WithFault)
	p.startWork()
	later := p.now.Add(timeout)
	if p.AwaitedPoll(true, p.now) == "" || p.AwaitedPoll(true, later) != "" || p.AwaitedPoll(false, later) == "" {
		t.Error("only a replica that has waited long for a lock may skip its poll")
	}
}

// TestOperationNames checks which statements of a program count as operations, and under which
// names. Users store these names in calls of Accept.
func TestOperationNames(t *testing.T) {
	p := start(t, relayProfile(t), WithFault)
	var got []string
	do := func(names ...string) {
		for _, name := range names {
			if req := p.execute(name, 0); req.IsWork {
				got = append(got, req.Name.String())
			}
		}
	}
	do("SELECT version", insert)
	// The process takes over a message while it is still starting.
	p.Work = op.NewWork(0, false)
	do("SELECT version", "SELECT new", insert)
	p.startWork()
	do("BEGIN", poll, "COMMIT", "BEGIN", "SELECT new", mark, "publish t", "COMMIT")
	// The COMMIT is named after the publish only because the publish and the statements of this
	// test all have the zero session.
	const want = "INSERT jobs, SELECT new, UPDATE jobs, publish t, COMMIT after publish t"
	if got := strings.Join(got, ", "); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestRelayOrGauge(t *testing.T) {
	const gauge = "SELECT statistics"
	p := startLearning(t, poll, gauge)
	p.startWork()
	p.execute(poll, 1)
	p.execute(mark, 1)
	for range 2 {
		p.execute(poll, 0)
		p.execute(gauge, 1)
	}
	p.becomeIdle()
	profile := p.watch.Profile
	if !profile.IsRelay(poll) || profile.IsRelay(gauge) || !profile.IsPolled("jobs") ||
		profile.IsPolled("statistics") || !profile.MayRelay() || len(profile.polls()) != 1 {
		t.Errorf("got %+v", profile)
	}
}

func TestPollsWithoutWork(t *testing.T) {
	for _, test := range []struct {
		usage     usage
		isAwaited bool
		isRelay   bool
	}{
		{usage{name: optest.Name("SELECT a"), count: 2, period: time.Second}, true, false},
		{usage{name: optest.Name("SELECT a"), count: 2, period: time.Minute}, false, false},
		{usage{name: optest.Name("SELECT a"), count: 1}, false, false},
		{usage{name: optest.Name("SELECT outbox"), count: 2, period: time.Minute}, true, true},
		{usage{name: optest.Name("DELETE outbox"), count: 2, period: time.Minute}, false, false},
		{usage{name: optest.Name("DELETE outbox"), count: 2, period: time.Second}, true, false},
	} {
		test.usage.role = background
		profile := &Profile{shapes: map[string]usage{"": test.usage}}
		if profile.HasPoll() != test.isAwaited || profile.MayRelay() != test.isRelay {
			t.Errorf("%+v: got %v and %v", test.usage, profile.HasPoll(), profile.MayRelay())
		}
	}
}

func TestLateWork(t *testing.T) {
	for _, test := range []struct {
		name string
		// late lists the operations that the program makes ten seconds after it became idle.
		late []string
		// idle is the statement that the program makes while it is watched after its late work, or
		// "".
		idle string
		// want is the expected description of the resulting profile.
		want string
	}{
		{name: "a read", late: []string{"SELECT other"}},
		{name: "a publish from memory", late: []string{"publish t"}, want: "work that goes on from memory for 10.3s"},
		{name: "a write from memory", late: []string{mark}, want: "work that goes on from memory for 10.3s"},
		{
			name: "a slow loop",
			late: []string{poll, mark},
			idle: poll,
			want: "the poll SELECT jobs, which comes every 10s",
		},
		{
			name: "a slow loop on an outbox",
			late: []string{"SELECT outbox"},
			idle: "SELECT outbox",
			want: "the poll SELECT outbox, which comes every 10s",
		},
	} {
		p := startLearning(t)
		p.startWork()
		p.execute(insert, 1)
		p.becomeIdle()
		p.sleep(10 * time.Second)
		for _, name := range test.late {
			p.execute(name, 1)
		}
		got := ""
		l := p.watch.Learner
		if l.Late != nil {
			window := l.Window(p.now)
			since := p.now
			p.sleep(10 * time.Second)
			if test.idle != "" {
				p.execute(test.idle, 0)
			}
			got = l.Conclude(window, since).String()
		}
		if got != test.want {
			t.Errorf("%s: got %q, want %q", test.name, got, test.want)
		}
	}
}

func TestSkippedLoop(t *testing.T) {
	p := startLearning(t)
	l := p.watch.Learner
	// The query comes only once while the program is idle, so nothing shows that it belongs to a
	// loop.
	l.IsIdle = true
	p.execute(poll, 0)
	l.IsIdle = false
	p.sleep(5 * time.Second)
	p.startWork()
	p.becomeIdle()
	p.execute(poll, 1)
	if l.Late == nil || l.Window(p.now) != 0 {
		t.Fatalf("the late work is %+v", l.Late)
	}
	if got, want := l.Conclude(0, p.now).String(), "the poll SELECT jobs, which comes every 5s"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestLoopThatStartsLate(t *testing.T) {
	// A repeated query counts as a loop only after the acknowledgement. Before that, the handler
	// may be polling for something that it needs.
	for _, isAcknowledged := range []bool{true, false} {
		p := startLearning(t)
		p.startWork()
		if isAcknowledged {
			p.Work.Add(op.Operation{Kind: op.Ack, Name: op.Acknowledgement})
		}
		for range 4 {
			p.execute(poll, 0)
			p.sleep(time.Second)
		}
		l := p.watch.Learner
		if (l.Late != nil) != isAcknowledged ||
			isAcknowledged && len(l.Conclude(l.Window(p.now), p.now).BackgroundQueries()) != 1 {
			t.Errorf("acknowledged %v: got %+v", isAcknowledged, l)
		}
	}
}

func TestAdoptPolls(t *testing.T) {
	p := start(t, new(Profile), FaultFree)
	p.watch.Learn(p.now, nil)
	for i, want := range []bool{false, false, true} {
		p.execute(poll, 0)
		if p.watch.Learner.AdoptPolls() != want || p.watch.HasPoll() != want {
			t.Errorf("after round %d, want %v", i+1, want)
		}
		p.sleep(2 * Settling)
	}
}

func TestHangTime(t *testing.T) {
	p := startLearning(t)
	p.startWork()
	p.Acknowledges(p.now.Add(4 * time.Second))
	w := p.watch
	wants := map[op.Kind]time.Duration{op.Ack: 0, op.Publish: 6 * time.Second, op.Write: 6*time.Second + Reaction}
	for kind, want := range wants {
		if got := w.HangTime(fault.Crash.Hang, op.Operation{Kind: kind}); got != want {
			t.Errorf("kind %d: got %v, want %v", kind, got, want)
		}
	}
	if w.HangTime(fault.Delay.Hang, op.Operation{Kind: op.Publish}) != Reaction ||
		w.String() != "an acknowledgement that takes up to 4s" {
		t.Errorf("got %v for a delay, and %q", w.HangTime(fault.Delay.Hang, op.Operation{}), w)
	}
}

func TestHurry(t *testing.T) {
	p := start(t, new(Profile), WithFault)
	expect := func(after time.Duration, expire, shift bool) {
		t.Helper()
		p.sleep(after)
		if gotExpire, gotShift := p.Hurry(p.now); gotExpire != expire || gotShift != shift {
			t.Errorf("got %v and %v, want %v and %v", gotExpire, gotShift, expire, shift)
		}
	}
	p.startWork()
	// Before a fault, Hurry asks for nothing.
	expect(time.Minute, false, false)
	p.watch.Faults.Add(fault.Fault{Kind: fault.Crash})
	p.watch.Faults.Begin()
	expect(0, true, false)
	expect(time.Second, false, false)
	p.Work.Counts[optest.Name(insert)] = 4
	expect(time.Second, true, true)
	expect(time.Minute, true, false)
	// A second fault that is still pending does not keep the message from coming again.
	p.watch.Faults.Add(fault.Fault{Kind: fault.ErrorPath})
	expect(time.Minute, true, false)
}

// TestUnknownLoop checks that a background loop which was too slow to be learned stops counting as
// activity once it repeats without an effect, and counts again when it finds work.
func TestUnknownLoop(t *testing.T) {
	const flags = "SELECT flags"
	p := start(t, new(Profile), WithFault)
	p.startWork()
	for i, round := range []struct {
		name    string
		rows    int
		isEvent bool
	}{
		{flags, 1, true}, {flags, 1, true}, {flags, 1, false}, {flags, 2, true},
		{mark, 1, true}, {mark, 1, true}, {mark, 0, true}, {mark, 0, true}, {mark, 0, false}, {mark, 1, true},
	} {
		before := p.Events
		p.sleep(2 * time.Second)
		p.execute(round.name, round.rows)
		if (p.Events > before) != round.isEvent {
			t.Errorf("round %d counts as an event: %v", i, !round.isEvent)
		}
	}
	p = startLearning(t)
	p.startWork()
	p.becomeIdle()
	if p.execute(flags, 1).IsWork {
		t.Error("a statement between two messages is an operation of the first")
	}
}

// On a busy machine, statements of the start come while the run watches the idle program.
func TestSlowStartIsNoPoll(t *testing.T) {
	const migration = "SELECT columns"
	p := startLearning(t, migration, poll)
	p.startWork()
	p.execute(insert, 1)
	p.wantAwaited("repeat its poll " + migration)
	p.execute(poll, 0)
	p.sleep(p.watch.Patience() + time.Second)
	p.wantAwaited("repeat its poll " + poll) // it has come since the message, so it is a poll, however late
	p.execute(poll, 0)
	p.becomeIdle()
	if got := p.watch.BackgroundQueries(); len(got) != 1 || got[0].Shape != poll {
		t.Errorf("the background queries are %v, want only %q", got, poll)
	}
}

// A fault-free run that begins again makes each statement of the start once more.
func TestStatementOfTwoStartsIsNoPoll(t *testing.T) {
	const cleanup = "DELETE outbox"
	p := startLearning(t)
	p.watch.Learner.IsIdle = true
	p.execute(cleanup, 0)
	p = start(t, p.watch.Profile, FaultFree)
	p.watch.Learn(p.now, func() {})
	p.execute(cleanup, 0)
	if p.watch.HasPoll() {
		t.Errorf("the run waits for %q", p.watch.polls())
	}
}
