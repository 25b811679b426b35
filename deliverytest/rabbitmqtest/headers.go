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

// This file says what the headers of a message mean.

// fromBroker matches the headers that RabbitMQ adds. A service that passes a message on may copy them.
var fromBroker = regexp.MustCompile(`^x-(?:death|(?:first|last)-death-\w+|(?:delivery|acquired)-count)$`)

// applicationHeaders returns the properties and headers that a publisher has given to a consumer.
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

// sorted returns t in an order that does not depend on that of a client's map.
func (t table) sorted() table {
	t = slices.Clone(t)
	slices.SortStableFunc(t, func(a, b entry) int { return strings.Compare(a.name, b.name) })
	return t
}

func (e entry) number() uint64 { return (&decoder{rest: e.value}).number(len(e.value)) }

// text returns the value of e.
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

// showExpiries says "expired" where the test has ended the wait in a queue by a rejection.
// hasNoConsumer selects the queues in which nobody else can have rejected a message.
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

// mergeDeaths leaves one entry for each queue and reason, as the broker does. A message may also have expired by itself.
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
