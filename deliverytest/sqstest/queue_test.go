package sqstest

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

func TestVisibility(t *testing.T) {
	f := newFixture(t)
	f.queue("q")
	id := f.send("q", "a").MessageId
	f.owes("") // nobody reads the queue
	first := f.expect("q", 10, "a")[0]
	f.expect("q", 10, "")
	f.owes("delete")

	f.do("ChangeMessageVisibility", "q", object{"ReceiptHandle": first.ReceiptHandle, "VisibilityTimeout": 60})
	f.expect("q", 10, "")
	f.Expire()
	f.owes("receive")
	second := f.expect("q", 10, "a")[0]
	// The handle of an earlier delivery must not end the present one.
	f.do("ChangeMessageVisibility", "q", object{"ReceiptHandle": first.ReceiptHandle, "VisibilityTimeout": 0})
	f.expect("q", 10, "")
	f.do("ChangeMessageVisibility", "q", object{"ReceiptHandle": second.ReceiptHandle, "VisibilityTimeout": 0})
	third := f.expect("q", 10, "a")[0]
	if third.MessageId != id || third.ReceiptHandle == first.ReceiptHandle || third.Attributes["ApproximateReceiveCount"] != "3" {
		t.Errorf("the third delivery of %s is %+v", id, third)
	}

	f.delete("q", first)
	f.owes("delete") // the process still works on the third delivery
	f.delete("q", third)
	f.owes("")
	if f.acks[0].String() != "acknowledgement of q" {
		t.Errorf("the acknowledgement of the service's own message is called %v", f.acks[0])
	}
}

func TestLongPoll(t *testing.T) {
	f := newFixture(t)
	f.queue("q", Attributes{"ReceiveMessageWaitTimeSeconds": "20"})
	polled := make(chan result)
	go func() {
		r, _ := f.try("ReceiveMessage", "q", object{})
		polled <- r
	}()
	for !f.IsSubscribed() {
		time.Sleep(time.Millisecond)
	}
	f.send("q", "a")
	if r := <-polled; len(r.Messages) != 1 {
		t.Errorf("the poll returns %+v", r)
	}
	if _, err := f.try("ReceiveMessage", "q", object{"WaitTimeSeconds": 21}); codeOf(err) != "InvalidParameterValue" {
		t.Errorf("a wait of 21 seconds gives %v", err)
	}
}

func TestDelays(t *testing.T) {
	f := newFixture(t)
	f.queue("q", Attributes{"DelaySeconds": "600"})
	f.send("q", "late")
	f.do("SendMessage", "q", object{"MessageBody": "soon", "DelaySeconds": 5})
	f.do("SendMessage", "q", object{"MessageBody": "now", "DelaySeconds": 0})
	got := f.do("GetQueueAttributes", "q", object{"AttributeNames": []string{"All"}}).Attributes
	if got["DelaySeconds"] != "600" || got["ApproximateNumberOfMessages"] != "1" || got["ApproximateNumberOfMessagesDelayed"] != "2" ||
		got["QueueArn"] != arnOf("sqs", "q") {
		t.Errorf("the attributes are %v", got)
	}
	for _, body := range []string{"now", "soon", "late"} {
		m := f.expect("q", 10, body)[0]
		f.owes("delete")
		f.check(f.SkipDelay())
		f.expect("q", 10, "")
		f.delete("q", m)
		if what, _ := f.Delayed(); (what == "") != (body == "late") {
			t.Errorf("after %q, the process must %q", body, what)
		}
		f.check(f.SkipDelay())
	}
	f.owes("")
}

func TestGroups(t *testing.T) {
	f := newFixture(t)
	f.queue("q.fifo")
	for _, body := range []string{"a1", "a2", "b1", "a3"} {
		f.send("q.fifo", body)
	}
	batch := f.expect("q.fifo", 2, "a1 a2")
	f.expect("q.fifo", 10, "b1")
	f.do("ChangeMessageVisibility", "q.fifo", object{"ReceiptHandle": batch[0].ReceiptHandle, "VisibilityTimeout": 0})
	f.expect("q.fifo", 10, "") // a2 is still in flight
	f.Leave()
	f.expect("q.fifo", 10, "a1 a2 b1 a3")
	if a1, a2, b1 := f.publishes[0].Placement(), f.publishes[1].Placement(), f.publishes[2].Placement(); !a1.StaysInOrderWith(a2) || a1.StaysInOrderWith(b1) {
		t.Errorf("the messages are placed at %v, %v and %v", a1, a2, b1)
	}
}

func TestSlowGroup(t *testing.T) {
	f := newFixture(t)
	f.queue("q.fifo")
	f.Withhold(true)
	f.send("q.fifo", "a1")
	f.send("q.fifo", "b1")
	f.expect("q.fifo", 10, "")
	f.owes("")
	f.Withhold(false)
	f.send("q.fifo", "b2")
	f.expect("q.fifo", 10, "b1 b2")
	f.check(f.Release())
	f.expect("q.fifo", 10, "a1")
}

func TestDeduplication(t *testing.T) {
	f := newFixture(t)
	f.queue("q.fifo", Attributes{"ContentBasedDeduplication": "true", "VisibilityTimeout": "300"})
	send := func(f *fixture) string {
		return f.do("SendMessage", "q.fifo", object{"MessageBody": "a", "MessageGroupId": "g"}).MessageId
	}
	id := send(f)
	f.delete("q.fifo", f.expect("q.fifo", 10, "a")[0])
	replica := newFixture(t)
	replica.join(f.history)
	replica.queue("q.fifo", Attributes{"ContentBasedDeduplication": "true"})
	if send(f) != id || send(replica) != id || replica.outcomes[0] != op.Dropped {
		t.Error("a duplicate of a deleted message is taken for a new message")
	}

	f.send("q.fifo", "b1")
	f.expect("q.fifo", 10, "b1")
	f.Expire() // five minutes pass
	send(f)
	f.expect("q.fifo", 10, "b1 a")
	if want := []op.Outcome{op.Stored, op.Dropped, op.Stored, op.Stored}; !slices.Equal(f.outcomes, want) || f.refusals != nil {
		t.Errorf("the outcomes are %v, want %v; the refusals are %v", f.outcomes, want, f.refusals)
	}
}

// A consumer retries the test's message with the deduplication ID that it has received.
func TestRetryWithSameID(t *testing.T) {
	f := newFixture(t)
	f.queue("q.fifo")
	f.expect("q.fifo", 10, "")
	_, err := f.inject(Message{Queue: "q.fifo", Group: "g", DeduplicationID: "1"}, "a")
	f.check(err)
	f.delete("q.fifo", f.expect("q.fifo", 10, "a")[0])
	for _, id := range []string{"1", "2"} {
		f.do("SendMessage", "q.fifo", object{"MessageBody": "retry" + id, "MessageGroupId": "g", "MessageDeduplicationId": id})
	}
	f.expect("q.fifo", 10, "retry2")
}

func TestDeduplicationScope(t *testing.T) {
	for scope, want := range map[string]string{"queue": "a", "messageGroup": "a b"} {
		f := newFixture(t)
		f.queue("q.fifo", Attributes{"DeduplicationScope": scope})
		for _, body := range []string{"a", "b"} {
			f.do("SendMessage", "q.fifo", object{"MessageBody": body, "MessageGroupId": body, "MessageDeduplicationId": "1"})
		}
		f.expect("q.fifo", 10, want)
		if isReported := len(f.refusals) > 0; isReported != (want == "a") {
			t.Errorf("with the scope %s, the refusals are %v", scope, f.refusals)
		}
	}
}

func TestRedrive(t *testing.T) {
	f := newFixture(t)
	f.queue("dead")
	policy := `{"deadLetterTargetArn": "arn:aws:sqs:eu-north-1:999999999999:dead", "maxReceiveCount": "2"}`
	f.queue("q", Attributes{"RedrivePolicy": policy})
	id := f.send("q", "a").MessageId
	for range 2 {
		f.expect("q", 10, "a")
		f.Expire()
	}
	f.expect("q", 10, "")
	f.owes("")
	if n, _ := f.DeadLetters(); n != 1 || f.expect("dead", 10, "a")[0].MessageId != id {
		t.Errorf("there are %d dead letters, or the MessageId has changed", n)
	}
}

func summary(r result) (text string) {
	for _, e := range r.Successful {
		text += e.Id + " "
	}
	for _, e := range r.Failed {
		text += fmt.Sprintf("%s:%s:%v ", e.Id, e.Code, e.SenderFault)
	}
	return strings.TrimSpace(text)
}

func TestBatches(t *testing.T) {
	f := newFixture(t)
	f.queue("q.fifo")
	f.failing["a1"] = true
	entries := []object{entry("q.fifo", "a1"), entry("q.fifo", "a2"), entry("q.fifo", "b1"), {"Id": "bad", "MessageBody": "no group"}}
	got := summary(f.do("SendMessageBatch", "q.fifo", object{"Entries": entries}))
	if want := "b1 a1:InternalError:false a2:InternalError:false bad:MissingParameter:true"; got != want {
		t.Errorf("the send gives %s, want %s", got, want)
	}
	for _, action := range []string{"ChangeMessageVisibilityBatch", "DeleteMessageBatch"} {
		m := f.expect("q.fifo", 10, "b1")[0]
		entries = []object{{"Id": "bad", "ReceiptHandle": "x"}, {"Id": "good", "ReceiptHandle": m.ReceiptHandle}}
		if got, want := summary(f.do(action, "q.fifo", object{"Entries": entries})), "good bad:ReceiptHandleIsInvalid:true"; got != want {
			t.Errorf("%s gives %s, want %s", action, got, want)
		}
	}
	f.owes("")
}

func TestWrongRequests(t *testing.T) {
	f := newFixture(t)
	f.queue("q")
	var eleven []object
	for i := range 11 {
		eleven = append(eleven, entry("q", fmt.Sprint(i)))
	}
	for _, c := range []struct {
		action, queue string
		in            object
		want          string
	}{
		{"SendMessage", "other", entry("q", "a"), "QueueDoesNotExist"},
		{"SendMessage", "q", object{"MessageBody": ""}, "MissingParameter"},
		{"SendMessage", "q", object{"MessageBody": "\x00"}, "InvalidMessageContents"},
		{"SendMessage", "q", object{"MessageBody": "a", "DelaySeconds": 901}, "InvalidParameterValue"},
		{"SendMessage", "q", object{"MessageBody": "a", "MessageDeduplicationId": "1"}, "InvalidParameterValue"},
		{"SendMessageBatch", "q", object{"Entries": eleven}, "TooManyEntriesInBatchRequest"},
		{"SendMessageBatch", "q", object{"Entries": []object{eleven[0], eleven[0]}}, "BatchEntryIdsNotDistinct"},
	} {
		f.refusals = nil
		if _, err := f.try(c.action, c.queue, c.in); codeOf(err) != c.want || f.refusals == nil {
			t.Errorf("%s %v gives %v and the refusals %v, want %s", c.action, c.in, err, f.refusals, c.want)
		}
	}
	f.expect("q", 10, "")
	if why := f.WhyStuck(); !strings.Contains(why, `sqstest.Queue(p, "other")`) {
		t.Errorf("the hint is %q", why)
	}
}

func TestAttributesOfMessage(t *testing.T) {
	f := newFixture(t)
	f.queue("q")
	attributes := map[string]attribute{"trace.id": {"String", "t", nil}, "n": {"Number", "1", nil}, "b": {"Binary", "", []byte{0xff}}}
	in := object{"QueueUrl": "q", "MessageBody": "a", "MessageAttributes": attributes}
	var ofMoto result
	f.check(f.sqs("SendMessage", in, &ofMoto))
	if got := f.do("SendMessage", "q", in); got.MD5OfMessageAttributes != ofMoto.MD5OfMessageAttributes {
		t.Errorf("the checksum is %s, but %s on moto", got.MD5OfMessageAttributes, ofMoto.MD5OfMessageAttributes)
	}
	for names, want := range map[string]string{"": "[]", "All": "[b n trace.id]", ".*": "[b n trace.id]", "trace.* n": "[n trace.id]"} {
		m := f.do("ReceiveMessage", "q", object{"MessageAttributeNames": strings.Fields(names)}).Messages[0]
		if got := fmt.Sprint(sortedKeys(m.MessageAttributes)); got != want || m.Attributes != nil {
			t.Errorf("%q selects %s and %v, want %s", names, got, m.Attributes, want)
		}
		f.Expire()
	}
}

func TestStopAt(t *testing.T) {
	f := newFixture(t)
	f.queue("q")
	f.stopped = "q"
	f.send("q", "a")
	f.expect("q", 10, "")
	if f.outcomes[0] != op.Stored || fmt.Sprint(f.OwnTopics()) != "[q]" {
		t.Errorf("the outcome is %v, and the own topics are %v", f.outcomes[0], f.OwnTopics())
	}
}
