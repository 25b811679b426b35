package natstest

import (
	"fmt"
	"strings"
	"testing"

	"github.com/nats-io/nats.go"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// A stopper is a gate that has the subject "s.tasks" in StopAt, and injects no fault.
type stopper struct {
	recorder

	// outcomes receives the outcome of each publish.
	outcomes chan op.Outcome

	// refusals receives the argument of each call of Refuse.
	refusals chan string
}

func (stopper) StopsAt(topic string) bool { return topic == "s.tasks" }
func (g stopper) Refuse(why string)       { g.refusals <- why }

func (g stopper) Before(op.Operation) (op.Verdict, op.After) {
	return op.Pass, func(response op.Response) op.Verdict {
		g.outcomes <- response.Outcome
		return op.Pass
	}
}

func TestStoppedPublishes(t *testing.T) {
	s := must(open())
	g := stopper{outcomes: make(chan op.Outcome, 1), refusals: make(chan string, 1)}
	defer s.Close()
	l := must(op.Listen(s, g))
	defer l.Close()
	conn := must(nats.Connect(l.Addr(), nats.Timeout(requestTimeout), nats.NoReconnect()))
	defer conn.Close()
	js := must(conn.JetStream(nats.MaxWait(requestTimeout)))
	must(js.AddStream(&nats.StreamConfig{Name: "S", Subjects: []string{"s.>"}, MaxMsgSize: 100}))
	for _, c := range []struct {
		name, subject, body string
		option              nats.PubOpt
		want                string
	}{
		{"an event", "s.events", "", nats.MsgId("a"), "stored"},
		{"a task with its ID", "s.tasks", "", nats.MsgId("a"), "duplicate"},
		{"a new task", "s.tasks", "", nats.MsgId("b"), "stored"},
		{"its duplicate", "s.tasks", "", nats.MsgId("b"), "duplicate"},
		{"an event with its ID", "s.events", "", nats.MsgId("b"), "duplicate"},
		{"a task without an ID", "s.tasks", "", nats.ExpectStream("S"), "stored"},
		{"another such task", "s.tasks", "", nats.ExpectStream("S"), "stored"},
		{"a task for another stream", "s.tasks", "", nats.ExpectStream("T"), "rejected"},
		{"a task that is too large", "s.tasks", strings.Repeat("x", 101), nats.MsgId("c"), "rejected"},
	} {
		got := "stored"
		if ack, err := js.Publish(c.subject, []byte(c.body), c.option); err != nil {
			got = "rejected"
		} else if ack.Duplicate {
			got = "duplicate"
		}
		if outcome := <-g.outcomes; got != c.want || (outcome == op.Stored) != (c.want == "stored") {
			t.Errorf("%s is %s with the outcome %d, want %s", c.name, got, outcome, c.want)
		}
	}
	if held := fmt.Sprint(must(js.StreamInfo("S", &nats.StreamInfoRequest{SubjectsFilter: ">"})).State.Subjects); held != "map[s.events:1]" {
		t.Errorf("the stream holds %s", held)
	}
	must(js.PublishAsync("s.tasks", nil, nats.ExpectLastSequence(1)))
	if why := <-g.refusals; !strings.Contains(why, "Nats-Expected-Last-Sequence") {
		t.Errorf("the run ends with %q", why)
	}
}
