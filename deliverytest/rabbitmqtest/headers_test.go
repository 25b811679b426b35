package rabbitmqtest

import (
	"fmt"
	"testing"
)

func text(name, value string) entry { return entry{name: name, kind: textKind, value: []byte(value)} }

func TestApplicationHeaders(t *testing.T) {
	headers := table{text("x-first-death-queue", "q"), text("tenant", "a"), {name: "delta", kind: 's', value: []byte{0xff, 0xfe}}}
	h, err := decodeHeader(fields{}.long(60 << 16).longLong(0).short(hasHeaders | hasReplyTo | hasTimestamp | hasType).
		table(headers).shortString("answers").longLong(1).shortString("credit"))
	if got := fmt.Sprint(h.applicationHeaders()); err != nil || got != "[{reply-to answers} {type credit} {delta -2} {tenant a}]" {
		t.Errorf("got %s, %v", got, err)
	}
}

func TestShowExpiries(t *testing.T) {
	death := func(queue, reason string) entry {
		return entry{kind: tableKind, nested: table{text("queue", queue), text("reason", reason), {name: "count", kind: 'l', value: fields{}.longLong(1)}}}
	}
	headers := table{
		{name: "x-death", kind: arrayKind, nested: table{death("wait", "rejected"), death("work", "rejected"), death("wait", "expired")}},
		text("x-last-death-queue", "wait"), text("x-last-death-reason", "rejected"),
	}
	headers.showExpiries(func(queue string) bool { return queue == "wait" })
	const want = "[x-death=[[count=2, queue=wait, reason=expired], [count=1, queue=work, reason=rejected]], x-last-death-queue=wait, x-last-death-reason=expired]"
	if got := (entry{kind: tableKind, nested: headers}).text(); got != want {
		t.Errorf("got %s", got)
	}
}
