package op

import (
	"fmt"
	"testing"
)

func TestWithHeaders(t *testing.T) {
	for _, test := range []struct {
		id      string
		headers []Header
		want    string
	}{
		{"", []Header{{"tenant", "a"}, {"outbox-id", "1"}, {"tenant", "b"}}, "1 map[tenant:a, b]"},
		{"", []Header{{"_watermill_message_uuid", "1"}}, "1 map[]"},
		{"", []Header{{"_watermill_message_uuid", "1"}, {"event_id", "2"}}, "2 map[_watermill_message_uuid:1]"},
		{"1", []Header{{"id", "2"}}, "1 map[id:2]"},
		{"", []Header{{"trace-id", "1"}}, " map[trace-id:1]"},
	} {
		m := Message{ID: test.id}.WithHeaders(test.headers)
		if got := fmt.Sprint(m.ID, " ", m.Headers); got != test.want {
			t.Errorf("%v gives %q, want %q", test.headers, got, test.want)
		}
	}
}

func TestIsForFailures(t *testing.T) {
	for name, want := range map[string]bool{"orders.DLT": true, "orders-retry-5s": true, "dead_letters": true, "deadlines": false, "payment.failed": false} {
		if IsForFailures(name) != want {
			t.Errorf("%s: want %t", name, want)
		}
	}
}
