package rabbitmqtest

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file converts the headers of a message to text, and edits the headers that RabbitMQ adds to
// a dead-lettered message.

// fromBroker matches the names of the headers that RabbitMQ itself adds to a message, such as
// x-death. A service that republishes a message may copy these headers, so they are not compared
// between runs.
var fromBroker = regexp.MustCompile(`^x-(?:death|(?:first|last)-death-\w+|(?:delivery|acquired)-count)$`)

// applicationHeaders returns the properties and headers that the publisher has set for consumers to
// read. It leaves out empty properties, and the headers that RabbitMQ adds.
func (h header) applicationHeaders() []op.Header {
	all := slices.DeleteFunc([]op.Header{
		{Name: "content-type", Value: h.contentType}, {Name: "correlation-id", Value: h.correlationID},
		{Name: "reply-to", Value: h.replyTo}, {Name: "type", Value: h.messageType},
	}, func(p op.Header) bool { return p.Value == "" })
	for _, e := range h.headers.sorted() {
		if !fromBroker.MatchString(e.name) {
			all = append(all, op.Header{Name: e.name, Value: e.text()})
		}
	}
	return all
}

// sorted returns a copy of t that is sorted by name. A client library encodes a Go map in random
// order, which must not show in the final state.
func (t table) sorted() table {
	t = slices.Clone(t)
	slices.SortStableFunc(t, func(a, b entry) int { return strings.Compare(a.name, b.name) })
	return t
}

// number returns the value of e as an unsigned big-endian integer.
func (e entry) number() uint64 { return (&decoder{rest: e.value}).number(len(e.value)) }

// text formats the value of e as text, according to its AMQP type. A table looks like "[a=1, b=2]".
func (e entry) text() string {
	switch n := e.number(); e.kind {
	case 't':
		return fmt.Sprint(n != 0)
	case 'b', 's', 'I', 'l':
		unused := 64 - 8*len(e.value)
		return fmt.Sprint(int64(n<<unused) >> unused)
	case 'B', 'u', 'i':
		return fmt.Sprint(n)
	case 'f':
		return fmt.Sprint(math.Float32frombits(uint32(n)))
	case 'd':
		return fmt.Sprint(math.Float64frombits(n))
	case 'D':
		return fmt.Sprintf("%de-%d", int32(n), n>>32)
	case 'T':
		return time.Unix(int64(n), 0).UTC().Format(time.RFC3339)
	case tableKind, arrayKind:
		var parts []string
		for _, inner := range e.nested.sorted() {
			parts = append(parts, strings.TrimPrefix(inner.name+"="+inner.text(), "="))
		}
		return "[" + strings.Join(parts, ", ") + "]"
	}
	return string(e.value)
}

// showExpiries changes the dead-letter reason from "rejected" to "expired" in the headers t, where
// the test itself has rejected the message to skip the wait in a retry queue. A rejection counts as
// the test's if hasNoConsumer is true for its queue, because the service cannot reject a message in
// a queue that it does not consume.
func (t table) showExpiries(hasNoConsumer func(queue string) bool) {
	isOurs := func(t table, prefix string) bool {
		return string(t.get(prefix+"reason")) == "rejected" && hasNoConsumer(string(t.get(prefix+"queue")))
	}
	for i, e := range t {
		if prefix, ok := strings.CutSuffix(e.name, "reason"); ok && fromBroker.MatchString(e.name) && isOurs(t, prefix) {
			t[i].value = []byte("expired")
		} else if e.name == "x-death" {
			for j, death := range e.nested {
				if isOurs(death.nested, "") {
					e.nested[j].nested = death.nested.with(entry{name: "reason", kind: textKind, value: []byte("expired")})
				}
			}
			t[i].nested = mergeDeaths(e.nested)
		}
	}
}

// mergeDeaths merges the entries of an x-death header that have the same queue and reason, and adds
// up their counts, as the broker does. Such entries occur when a message has once expired by
// itself, and once been rejected by the test in place of an expiry.
func mergeDeaths(deaths table) (merged table) {
	count := func(death entry) uint64 { return entry{value: death.nested.get("count")}.number() }
	for _, death := range deaths {
		i := slices.IndexFunc(merged, func(other entry) bool {
			isEqual := func(name string) bool { return slices.Equal(other.nested.get(name), death.nested.get(name)) }
			return isEqual("queue") && isEqual("reason")
		})
		if i < 0 {
			merged = append(merged, death)
		} else {
			sum := fields{}.longLong(count(merged[i]) + count(death))
			merged[i].nested = merged[i].nested.with(entry{name: "count", kind: 'l', value: sum})
		}
	}
	return merged
}
