package state

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

// of builds a snapshot from lines such as `orders {"id": 1}`, each with a source and the JSON of a
// row. A minus sign before the source marks the row as removed.
func of(lines ...string) (snap Snapshot) {
	for _, line := range lines {
		source, row, _ := strings.Cut(line, " ")
		source, isRemoved := strings.CutPrefix(source, "-")
		snap = append(snap, Entry{Source: source, Row: flatten("value", []byte(row)), IsRemoved: isRemoved})
	}
	return snap
}

// names joins the names of the differences with "; ", and drops consecutive repetitions.
func names(list []Difference) string {
	var all []string
	for _, d := range list {
		all = append(all, d.Name)
	}
	return strings.Join(slices.Compact(all), "; ")
}

func TestMessage(t *testing.T) {
	type record struct{ Key, Value []byte }
	for _, test := range []struct {
		body any
		want string
	}{
		{"a < b", `{"body": "a < b"}`},
		{[]byte(`{"a": [1, {"b": null}], "c": {}}`), `{"a.0": 1, "a.1.b": null, "c": {}}`},
		{[]byte{0xff}, `{"body": "\\xff"}`},
		{record{Value: []byte(`{"id": 12345678901234567890}`)}, `{"Key": null, "Value.(encoding)": "base64", "Value.id": 12345678901234567890}`},
		{"{not JSON", `{"body": "{not JSON"}`},
	} {
		if row, err := Message(test.body); err != nil || row.String() != test.want {
			t.Errorf("Message(%v) = %v, %v, want %s", test.body, row, err, test.want)
		}
	}
}

func TestParts(t *testing.T) {
	type counter struct {
		mu    sync.Mutex
		views map[string]int
		next  *counter
	}
	loop := &counter{views: map[string]int{"a": 2}}
	loop.next = loop
	loop.mu.Lock() // A locked mutex must not show in the state.
	for _, test := range []struct {
		state any
		want  string
	}{
		{map[string]int{"a": 1}, `{"key": "a", "value": 1}`},
		{[]time.Time{{}}, `{"value": "0001-01-01T00:00:00Z"}`},
		{loop, `{"(unexported)": ".views[a] = 2"}`},
		{new(sync.Map), "it holds a sync.Map"},
	} {
		parts, err := Parts("", test.state)
		got := fmt.Sprint(err)
		if err == nil && len(parts) == 1 {
			got = parts[0].Row.String()
		}
		if !strings.HasPrefix(got, test.want) {
			t.Errorf("got %v and %v, want %s", parts, err, test.want)
		}
	}
}

func TestPatterns(t *testing.T) {
	snap := of(`orders {"id": 1, "payload": {"trace": {"id": 2}, "n": 3}}`, `audit_log {"id": 4}`, `publish:orders.placed {"payload": 5}`)
	got := snap.Without(Patterns([]string{"audit*", "orders.payload.trace", "orders.placed"}))
	if want := of(`orders {"id": 1, "payload": {"n": 3}}`, `publish:orders.placed {"payload": 5}`); fmt.Sprint(got) != fmt.Sprint(want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
