package sqstest

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
)

func TestFanOut(t *testing.T) {
	f := newFixture(t)
	f.queue("raw")
	f.queue("wrapped")
	f.queue("filtered", Attributes{"DelaySeconds": "5"})
	f.topic("t", Subscription{Queue: "raw", Raw: true}, Subscription{Queue: "wrapped"},
		Subscription{Queue: "filtered", Raw: true, Attributes: Attributes{"FilterPolicy": `{"kind": ["b"]}`}})
	f.send("raw", "direct")
	const attributes = "&MessageAttributes.entry.1.Name=bytes&MessageAttributes.entry.1.Value.DataType=Binary&MessageAttributes.entry.1.Value.BinaryValue=AQI=" +
		"&MessageAttributes.entry.2.Name=kind&MessageAttributes.entry.2.Value.DataType=String&MessageAttributes.entry.2.Value.StringValue="
	for _, body := range []string{"a", "b"} {
		_, err := f.notify("Publish", "t", "MessageGroupId=tenant&Message="+body+attributes+body)
		f.check(err)
	}
	if got := f.expect("raw", 10, "direct a b")[1].MessageAttributes; got["kind"].value() != "a" || got["bytes"].value() != "\x01\x02" {
		t.Errorf("the attributes are %v", got)
	}
	var envelope struct{ Message, TopicArn string }
	f.check(json.Unmarshal([]byte(f.receive("wrapped", 10)[0].Body), &envelope))
	if envelope.Message != "a" || envelope.TopicArn != arnOf("sns", "t") {
		t.Errorf("the envelope is %+v", envelope)
	}
	f.expect("filtered", 10, "")
	for _, r := range slices.Clone(f.held) { // a delay ends only when the process has no other message
		f.do("DeleteMessage", r.queue.name, object{"ReceiptHandle": r.handle})
	}
	f.expect("wrapped", 10, "")
	f.check(f.SkipDelay())
	f.expect("filtered", 10, "b")
}

func TestFIFOTopic(t *testing.T) {
	f := newFixture(t)
	f.queue("q.fifo")
	f.topic("t.fifo", Attributes{"ContentBasedDeduplication": "true"}, Subscription{Queue: "q.fifo", Raw: true})
	for _, body := range []string{"a", "b", "a"} {
		_, err := f.notify("Publish", "t.fifo", "MessageGroupId=g&Message="+body)
		f.check(err)
	}
	f.expect("q.fifo", 10, "a b")
	if _, err := f.notify("Publish", "t.fifo", "Message=c"); codeOf(err) == "" {
		t.Errorf("a message without a group gives %v", err)
	}
}

func TestUnsupported(t *testing.T) {
	f := newFixture(t)
	f.topic("t")
	for _, c := range []struct{ action, parameters, want string }{
		{"Subscribe", "Protocol=email&Endpoint=ann@example.test", `the protocol "email"`},
		{"Subscribe", "Protocol=sqs&Endpoint=" + arnOf("sqs", "q"), `sqstest.Queue(p, "q")`},
		{"Publish", "PhoneNumber=1&Message=a", "a phone number"},
		{"CreatePlatformApplication", "", "the action CreatePlatformApplication"},
	} {
		if _, err := f.notify(c.action, "t", c.parameters); err == nil || codeOf(err) != "" || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s %s gives %v, want the end of the run with %q", c.action, c.parameters, err, c.want)
		}
	}
}

// An inbox may use the MessageId or the ID in an envelope, so a duplicate must have the same ones, also on
// the other server of a race.
func TestMessagesOfTest(t *testing.T) {
	first, second := newFixture(t), newFixture(t)
	second.join(first.history)
	var all [][]received
	for _, f := range []*fixture{first, second, newFixture(t)} {
		f.queue("q")
		f.topic("t", Subscription{Queue: "q"})
		if missing, _ := f.missing(Message{Topic: "t"}); missing == "" {
			t.Error("the process counts as ready before its first poll")
		}
		f.expect("q", 10, "")
		for _, m := range []Message{{Queue: "q"}, {Queue: "q", ID: "m2"}, {Topic: "t"}} {
			_, err := f.inject(m, "a")
			f.check(err)
		}
		all = append(all, f.receive("q", 10))
	}
	for i, m := range all[0] {
		if duplicate := all[1][i]; duplicate.MessageId != m.MessageId || duplicate.Body != m.Body || all[2][i].MessageId != m.MessageId {
			t.Errorf("%+v comes again as %+v, and in another run as %+v", m, duplicate, all[2][i])
		}
	}
	if len(all[0]) != 3 || all[0][1].MessageId != "m2" || all[0][0].MessageId == all[0][2].MessageId {
		t.Errorf("the messages are %+v", all[0])
	}
	for _, m := range []Message{{}, {Queue: "q", Topic: "t"}, {Queue: "q.fifo"}, {Queue: "q", DeduplicationID: "1"}, {Queue: "q", Body: "\xff"}} {
		if _, err := first.missing(m); err == nil {
			t.Errorf("%+v is taken", m)
		}
	}
}
