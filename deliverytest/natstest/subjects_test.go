package natstest

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/nats-io/nats.go"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fuzztest"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// A recorder is a gate that injects no fault, and sends the message of each operation to the
// channel.
type recorder chan op.Message

func (r recorder) Before(o op.Operation) (op.Verdict, op.After) {
	r <- o.Message
	return op.Pass, op.Unchanged
}
func (recorder) Requeued(op.Requeue) {}
func (recorder) Note(string)         {}
func (recorder) Refuse(string)       {}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func TestSubjects(t *testing.T) {
	s := must(open())
	messages := make(recorder, 10)
	defer s.Close()
	l := must(op.Listen(s, messages))
	defer l.Close()
	conn := must(nats.Connect(l.Addr(), nats.CustomInboxPrefix("_shop"), nats.Timeout(requestTimeout)))
	defer conn.Close()
	js := must(conn.JetStream(nats.MaxWait(requestTimeout)))
	must(js.AddStream(&nats.StreamConfig{Name: "S", Subjects: []string{"s.>"}}))
	for _, subject := range []string{"s.fed", "s.unfed", "s.own", "s.retry"} {
		must(js.SubscribeSync(subject))
	}
	must(conn.SubscribeSync("plain.*"))
	must(js.PublishMsg(&nats.Msg{Subject: "s.own", Header: nats.Header{"outbox-id": {"1"}, "tenant": {"a"}}}, nats.ExpectStream("S")))
	if m := <-messages; fmt.Sprint(m.ID, m.Headers, m.IsDeduplicated) != "1map[tenant:a] false" {
		t.Errorf("the message is %+v", m)
	}
	c := l.Client.(*client)
	if missing := must(c.send(Message{Subject: "s.fed"}, "")); missing != "" || !slices.Equal(c.UnusedSubscriptions(), []string{"plain.*", "s.unfed"}) {
		t.Errorf("the unused subscriptions are %q; %s", c.UnusedSubscriptions(), missing)
	}
}

// FuzzAckSubject checks that the proxy reads an acknowledgement subject as nats.go does, and can put
// the subject together again.
func FuzzAckSubject(f *testing.F) {
	seeds := []string{"S.c.1.20.3.1700000000.0", "domain.account.S.c.1.20.3.1700000000.0.token"}
	fuzztest.Run(f, seeds, func(t *testing.T, input string) {
		subject := ackPrefix + input
		prefix, r := parseAckSubject(subject)
		want, err := (&nats.Msg{Reply: subject, Sub: new(nats.Subscription)}).Metadata()
		if (r == nil) != (err != nil) {
			t.Fatalf("the receipt is %q, but the error of nats.go is %v", r, err)
		}
		if r == nil {
			return
		}
		if prefix+strings.Join(r, ".") != subject || r[streamWord] != want.Stream || r[consumerWord] != want.Consumer {
			t.Errorf("got %q and %q, want %+v", prefix, r, want)
		}
		// The two parsers may differ on a number that overflows, which no server sends.
		for word, number := range map[int]uint64{countWord: want.NumDelivered, sequenceWord: want.Sequence.Stream} {
			if len(r[word]) < 19 && r.number(word) != number {
				t.Errorf("%q is read as %d, want %d", r[word], r.number(word), number)
			}
		}
	})
}
