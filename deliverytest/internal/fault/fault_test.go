package fault

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/step"
)

var (
	insert = step.Step{Kind: step.Write, Server: "db", Name: "INSERT a", CommitsItself: true}
	update = step.Step{Kind: step.Write, Server: "db", Name: "UPDATE b"}
	poll   = step.Step{Kind: step.Poll, Server: "db", Name: "poll SELECT outbox"}
	ack    = step.Step{Kind: step.Ack, Name: step.Acknowledgement}

	publish     = step.Step{Kind: step.Publish, Server: "broker", Name: "publish t"}
	unconfirmed = step.Step{Kind: step.Publish, Server: "broker", Name: "publish u", Risk: step.Unconfirmed}
	transient   = step.Step{Kind: step.Publish, Server: "broker", Name: "publish v", Risk: step.Transient}
	unrouted    = step.Step{Kind: step.Publish, Server: "broker", Name: "publish w", IsUnrouted: true}

	fetch = step.Step{Kind: step.Fetch, Server: "host", Name: "GET host"}
	send  = step.Step{Kind: step.Send, Server: "host", Name: "POST host"}
	reply = step.Step{Kind: step.Reply, Server: "host", Name: "answer to POST host"}
)

// TestTable says which steps each row fits. Users store its name.
func TestTable(t *testing.T) {
	second := step.Step{Kind: step.Write, Name: "UPDATE c", MayLoseTx: true}
	steps := []step.Step{second, insert, poll, publish, unconfirmed, transient, unrouted, fetch, send, reply}
	want := map[string][]step.Step{
		"crash":           {second, insert, publish, unconfirmed, transient, unrouted, fetch, send, reply},
		"no confirmation": {unconfirmed},
		"failure":         {second, insert, poll, publish, transient, unrouted, fetch, send},
		"outage":          {second, insert, publish, transient, unrouted, fetch, send},
		"late answer":     {insert, publish, transient, unrouted},
		"deadlock":        {second},
		"rate limit":      {fetch, send},
		"lost answer":     {reply},
		"broker restart":  {transient},
		"no queue":        {unrouted},
	}
	if len(Table) != len(want) {
		t.Errorf("the table has %d rows, and this test %d", len(Table), len(want))
	}
	for _, kind := range Table {
		for _, s := range steps {
			if fits := slices.ContainsFunc(want[kind.Name], func(w step.Step) bool { return w.Name == s.Name }); kind.Fits(s) != fits {
				t.Errorf("%s fits %s: want %v", kind.Name, s.Name, fits)
			}
		}
	}
}

func TestMeet(t *testing.T) {
	words := map[string]string{"": "ok", "FAILS": "fails", "FAILS, and its session ends": "ends", LateAnswer.Remark: "late", Crash.Remark: "crash", NoConfirmation.Remark: "lost", Pause.Remark: "paused"}
	for _, test := range []struct {
		name  string
		fault Fault
		steps []step.Step
		// want has a word for each step, and then what is true of the fault.
		want string
	}{
		{"no fault", Fault{}, []step.Step{insert, ack}, "ok ok"},
		{"another message", Fault{Kind: Crash, Message: 1, Step: "INSERT a"}, []step.Step{insert}, "ok"},
		{"a repeated step", Fault{Kind: Crash, Step: "INSERT a (2)"}, []step.Step{insert, insert}, "ok crash injected"},
		{"a pause", Fault{Kind: Pause, Step: "INSERT a"}, []step.Step{insert, update}, "paused ok"},
		{"a retry", Fault{Kind: Failure, Step: "INSERT a"}, []step.Step{insert, insert, ack}, "fails ok ok injected sequel"},
		{"an ignored error", Fault{Kind: Failure, Step: "INSERT a"}, []step.Step{insert, publish, ack}, "fails ok ok injected swallowed"},
		{"an ignored answer", Fault{Kind: LateAnswer, Step: "INSERT a"}, []step.Step{insert, ack}, "late ok injected swallowed"},
		{"a loss is no error", Fault{Kind: NoConfirmation, Step: "publish u"}, []step.Step{unconfirmed, ack}, "lost ok injected"},
		{"the error of a relay", Fault{Kind: Failure, Step: "publish t"}, []step.Step{poll, publish, ack}, "ok fails ok injected relay"},
		{"an outage of one server", Fault{Kind: Outage, Step: "INSERT a"}, []step.Step{insert, publish, update}, "ends ok fails injected sequel down"},
		{"the end of an outage", Fault{Kind: Outage, Step: "INSERT a"}, []step.Step{insert, update, insert, insert, insert}, "ends fails fails fails ok injected sequel"},
		{"a woken relay", Fault{Kind: Crash, Step: "publish t (2)", FailsFirst: "publish t"}, []step.Step{publish, insert, publish}, "fails ok crash injected"},
		{"another first step", Fault{Kind: Failure, Step: "SELECT a", IsAtFirst: true}, []step.Step{unconfirmed, insert, insert}, "ok fails ok injected sequel"},
		{"an outage without answers", Fault{Kind: Outage, Step: "publish t"}, []step.Step{publish, unconfirmed}, "fails lost injected sequel down"},
	} {
		f, w := &State{Fault: test.fault, Attempts: 3}, step.NewWork(0, false)
		var got []string
		for _, s := range test.steps {
			got = append(got, words[f.Meet(w, s, time.Time{}).Remark])
		}
		for i, isTrue := range []bool{f.IsInjected(), f.HasSequel, f.IsDown(), f.IsSwallowed(), f.IsInRelay} {
			if isTrue {
				got = append(got, []string{"injected", "sequel", "down", "swallowed", "relay"}[i])
			}
		}
		if got := strings.Join(got, " "); got != test.want {
			t.Errorf("%s: got %q, want %q", test.name, got, test.want)
		}
	}
}

func TestOutageStaysInItsWork(t *testing.T) {
	f, w, start := &State{Fault: Fault{Kind: Outage, Step: "INSERT a"}, Attempts: 9}, step.NewWork(0, false), time.Unix(100, 0)
	for _, seconds := range []time.Duration{0, 1, 5, 7} {
		f.Meet(w, insert, start.Add(seconds*time.Second))
	}
	if effect := f.Meet(step.NewWork(0, false), insert, start); effect.GivesError() || f.Backoff != 4*time.Second {
		t.Errorf("a redelivery meets %+v, and the backoff is %v", effect, f.Backoff)
	}
}

func TestOutageUsesUpDeliveries(t *testing.T) {
	const ms = time.Millisecond
	each := func(d time.Duration) func(int) time.Duration { return func(int) time.Duration { return d } }
	for _, test := range []struct {
		name  string
		pause func(attempt int) time.Duration
		// The consumer sends its message back after each of the first requeues attempts.
		requeues, limit int
		// attempts is the length of the outage. One that is past the limit has lost the message.
		attempts   int
		endsByTime bool
	}{
		{"no pause", each(ms), 99, 20, 21, false},
		{"short pause", each(400 * ms), 99, 20, 21, false},
		{"pause", each(time.Second), 99, 20, 10, true},
		{"long pause", each(5 * time.Second), 99, 20, 3, true},
		{"growing pause", func(n int) time.Duration { return 10 * ms << n }, 99, 20, 10, true},
		{"busy machine", func(n int) time.Duration { return 300*ms + time.Duration(n%3)*600*ms }, 99, 20, 21, false},
		{"then in place", each(100 * ms), 2, 20, 4, false},
		{"no limit", each(ms), 99, 0, 3, false},
		{"high limit", each(ms), 99, 1 << 30, 3, false},
	} {
		f, w, now := &State{Fault: Fault{Kind: Outage, Step: "INSERT a"}, Attempts: 3}, step.NewWork(0, false), time.Unix(100, 0)
		for effect := f.Meet(w, insert, now); effect.GivesError(); effect = f.Meet(w, insert, now) {
			if f.Refusals.Max() <= test.requeues {
				f.Requeued(step.Requeue{Limit: test.limit}, now)
			}
			now = now.Add(test.pause(f.Refusals.Max()))
		}
		if f.Refusals.Max() != test.attempts || f.HasEndedByTime() != test.endsByTime {
			t.Errorf("%s: it lasts for %d attempts, and HasEndedByTime is %v", test.name, f.Refusals.Max(), f.HasEndedByTime())
		}
	}
}

func TestOutageOutlastsRetriesInEachDelivery(t *testing.T) {
	const tries, limit = 5, 10
	f, w, now := &State{Fault: Fault{Kind: Outage, Step: "INSERT a"}, Attempts: tries + 1}, step.NewWork(0, false), time.Unix(100, 0)
	for effect := f.Meet(w, insert, now); effect.GivesError(); effect = f.Meet(w, insert, now) {
		if f.Refusals.Max()%tries == 0 {
			f.Requeued(step.Requeue{Limit: limit}, now)
		}
	}
	if got := f.Refusals.Max(); got < tries*limit {
		t.Errorf("it lasts for only %d attempts", got)
	}
}

func TestMeetPoll(t *testing.T) {
	f, w := &State{Fault: Fault{Kind: Failure, Step: poll.Name}}, step.NewWork(0, false)
	if got := []step.Verdict{f.MeetPoll(w, "poll other").Before, f.MeetPoll(w, poll.Name).Before, f.MeetPoll(w, poll.Name).Before}; !slices.Equal(got, []step.Verdict{step.Pass, step.Fail, step.Pass}) {
		t.Errorf("got %v", got)
	}
}

func TestMeetReturn(t *testing.T) {
	f, w := &State{Fault: Fault{Kind: Crash, Step: step.Acknowledgement}}, step.NewWork(0, false)
	if !f.MeetReturn(w) || f.MeetReturn(w) {
		t.Error("only the first return should crash")
	}
	f = &State{Fault: Fault{Kind: Failure, Step: insert.Name}}
	if f.Meet(w, insert, time.Time{}); f.MeetReturn(w) || !f.IsSwallowed() {
		t.Error("nil after an error should count as swallowed")
	}
}
