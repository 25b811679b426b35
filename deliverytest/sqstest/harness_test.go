package sqstest

import (
	"context"
	"encoding/json"
	"errors"
	"net/url"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file has helpers with which tests make requests to a proxy in front of a real moto.

// A recorder is a gate that records what the proxy reports, and makes the publishes of some bodies fail.
type recorder struct {
	failing   map[string]bool
	stopped   string
	publishes []op.Message
	outcomes  []op.Outcome
	acks      []op.Name
	refusals  []op.Refusal
	ends      []string
}

func (g *recorder) Before(o op.Operation) (op.Verdict, op.After) {
	if o.Kind == op.Ack {
		g.acks = append(g.acks, o.Name)
		return op.Pass, op.Unchanged
	}
	g.publishes = append(g.publishes, o.Message)
	after := func(r op.Response) op.Verdict {
		g.outcomes = append(g.outcomes, r.Outcome)
		return op.Pass
	}
	if g.failing[string(o.Message.Body)] {
		return op.Fail, after
	}
	return op.Pass, after
}

func (g *recorder) Note(string)                {}
func (g *recorder) Requeued(op.Requeue)        {}
func (g *recorder) Refuse(why string)          { g.ends = append(g.ends, why) }
func (g *recorder) RecordRefusal(r op.Refusal) { g.refusals = append(g.refusals, r) }
func (g *recorder) StopsAt(topic string) bool  { return topic == g.stopped }

// A fixture is the proxy of one process, with an account of its own.
type fixture struct {
	*client
	*recorder
	t *testing.T
}

func needServer(t *testing.T) {
	t.Helper()
	if testing.Short() {
		t.Skip("it needs a server")
	}
}

func newFixture(t *testing.T) *fixture {
	t.Helper()
	needServer(t)
	s, err := open()
	if err != nil {
		t.Fatal(err)
	}
	g := &recorder{failing: map[string]bool{}}
	f := &fixture{s.Connect(g, nil).(*client), g, t}
	t.Cleanup(func() { f.check(s.Close()) })
	return f
}

func (f *fixture) check(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

func (f *fixture) queue(name string, options ...QueueOption) {
	f.t.Helper()
	f.check(f.declareQueue(name, options))
}

func (f *fixture) topic(name string, options ...TopicOption) {
	f.t.Helper()
	f.check(f.declareTopic(name, options))
}

// A result has the fields of the responses of SQS that the tests read.
type result struct {
	MessageId, QueueUrl, MD5OfMessageAttributes string
	Attributes                                  map[string]string
	Messages                                    []received
	Successful, Failed                          []failedEntry
}

type received struct {
	MessageId, ReceiptHandle, Body string
	Attributes                     map[string]string
	MessageAttributes              map[string]attribute
}

// try makes a request for a queue, whose URL has another region and account than the declared one.
func (f *fixture) try(action, queue string, in object) (r result, err error) {
	in["QueueUrl"] = "https://sqs.eu-north-1.amazonaws.com/999999999999/" + queue
	body, _ := json.Marshal(in)
	out, err := f.serveSQS(context.Background(), action, body)
	body, _ = json.Marshal(out)
	return r, errors.Join(err, json.Unmarshal(body, &r))
}

func (f *fixture) do(action, queue string, in object) result {
	f.t.Helper()
	r, err := f.try(action, queue, in)
	f.check(err)
	return r
}

// send sends a message. A body such as "a1" has the group "a" in a FIFO queue, and is its own deduplication ID.
func (f *fixture) send(queue, body string) result {
	f.t.Helper()
	return f.do("SendMessage", queue, entry(queue, body))
}

func entry(queue, body string) object {
	if strings.HasSuffix(queue, fifoSuffix) {
		return object{"Id": body, "MessageBody": body, "MessageGroupId": body[:1], "MessageDeduplicationId": body}
	}
	return object{"Id": body, "MessageBody": body}
}

func (f *fixture) receive(queue string, limit int) []received {
	f.t.Helper()
	all := []string{"All"}
	return f.do("ReceiveMessage", queue, object{"MaxNumberOfMessages": limit, "AttributeNames": all, "MessageAttributeNames": all}).Messages
}

// expect receives up to limit messages, and checks their bodies, which want lists with spaces between them.
func (f *fixture) expect(queue string, limit int, want string) []received {
	f.t.Helper()
	messages := f.receive(queue, limit)
	var bodies []string
	for _, m := range messages {
		bodies = append(bodies, m.Body)
	}
	if got := strings.Join(bodies, " "); got != want {
		f.t.Fatalf("%s delivers %q, want %q", queue, got, want)
	}
	return messages
}

func (f *fixture) delete(queue string, m received) {
	f.t.Helper()
	f.do("DeleteMessage", queue, object{"ReceiptHandle": m.ReceiptHandle})
}

// owes checks what the process must still do.
func (f *fixture) owes(want string) {
	f.t.Helper()
	got, err := f.Unacknowledged()
	f.check(err)
	if verb, _, _ := strings.Cut(got, " "); verb != want {
		f.t.Fatalf("the process must %q, want %q", got, want)
	}
}

// notify makes a request to SNS, whose parameters have the form of a URL's query.
func (f *fixture) notify(action, topic, parameters string) (string, error) {
	form, err := url.ParseQuery(parameters)
	f.check(err)
	form.Set("Action", action)
	form.Set("TopicArn", "arn:aws:sns:eu-north-1:999999999999:"+topic)
	body, err := f.serveSNS(form)
	return string(body), err
}

func codeOf(err error) string {
	if e := new(apiError); errors.As(err, &e) {
		return e.code
	}
	return ""
}
