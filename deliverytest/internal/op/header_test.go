package op

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fuzztest"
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

// FuzzWithHeaders checks that WithHeaders loses no value and leaves its argument unchanged. Each
// line of the input is a header in the form NAME=VALUE.
func FuzzWithHeaders(f *testing.F) {
	seeds := []string{"tenant=a\noutbox-id=1\ntenant=b", "id=\nX-Msg-Id=2\nevent_id=3", "id=1\nid=2\ntrace-id=3"}
	fuzztest.Run(f, seeds, func(t *testing.T, input string) {
		var headers []Header
		for _, line := range strings.Split(input, "\n") {
			name, value, _ := strings.Cut(line, "=")
			headers = append(headers, Header{name, value})
		}
		original := slices.Clone(headers)
		m := Message{}.WithHeaders(headers)
		if !slices.Equal(headers, original) {
			t.Fatalf("the argument has become %q", headers)
		}
		for _, h := range headers {
			if h.Value != m.ID && !strings.Contains(m.Headers[h.Name], h.Value) {
				t.Errorf("the header %q is missing from %+v", h, m)
			}
		}
		withID := Message{ID: "given"}.WithHeaders(headers)
		for _, h := range headers {
			if _, ok := withID.Headers[h.Name]; !ok || withID.ID != "given" {
				t.Errorf("the header %q has replaced the given ID in %+v", h, withID)
			}
		}
	})
}
