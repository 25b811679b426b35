package judge

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fault"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op/optest"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

func names(differences []state.Difference) string {
	var all []string
	for _, d := range differences {
		all = append(all, d.Name)
	}
	return strings.Join(slices.Compact(all), "; ")
}

func entry(source, field, value string) state.Entry {
	return state.Entry{Source: source, Row: state.Row{"id": "7", field: value}}
}

func TestTolerance(t *testing.T) {
	type snapshot = state.Snapshot
	now := time.Date(2027, 1, 5, 10, 0, 30, 5, time.UTC)
	due := func(table string, d time.Duration) snapshot {
		return snapshot{entry(table, "due", `"`+now.Add(d).Format(time.RFC3339Nano)+`"`)}
	}
	row := entry("orders", "n", "1")
	event := entry("publish:t", "body", "1")
	expiring := entry("redis:lock", state.ExpiresField, "true")
	payment := state.Entry{Source: "publish:t", Row: state.Row{"cents": "450"}}
	after := func(kind *fault.Kind, isInRelay bool) fault.State {
		return fault.State{Injections: []fault.Injection{
			{Fault: fault.Fault{Kind: kind}, Phase: fault.Active, IsInRelay: isInRelay},
		}}
	}
	operations := []op.Operation{
		op.Publishing(op.Message{Topic: "t"}, op.NoRisk),
		{Kind: op.Write, Name: optest.Name("relay UPDATE outbox (2)"), Shape: "UPDATE outbox SET tries = tries +"},
		{Kind: op.Poll, Name: optest.Name("DELETE inbox")},
	}
	concurrent := Relay{IsConcurrent: true, Operations: operations}
	inRelay := Tolerance{Faults: after(fault.Crash, true), Relay: Relay{Operations: operations}}
	inHandler := Tolerance{Faults: after(fault.Crash, false)}
	for _, test := range []struct {
		name string
		Tolerance
		// expected is the right final state. If it is nil, the right state is one row and its
		// event.
		expected snapshot
		// got is the actual final state. If it is nil, the actual state is one row, its event, and
		// a duplicate of the event.
		got snapshot
		// want lists the names of the differences that are not tolerated.
		want string
	}{
		{name: "a duplicate without a fault", Tolerance: Tolerance{Relay: concurrent}, want: "copies of t"},
		{name: "a duplicate after a relay's crash", Tolerance: inRelay},
		{
			name:      "a duplicate without an ID",
			Tolerance: inRelay,
			expected:  snapshot{payment},
			got:       snapshot{payment, payment},
			want:      "copies of t",
		},
		{
			name:      "a duplicate with the ID of its entity",
			Tolerance: inRelay,
			expected:  snapshot{event, entry("publish:t", "body", "2")},
			got:       snapshot{event, entry("publish:t", "body", "2"), event},
			want:      "copies of t",
		},
		{name: "a duplicate after a crash in an in-process test", Tolerance: inHandler, want: "copies of t"},
		{
			name:      "a duplicate after a crash in an end-to-end test",
			Tolerance: Tolerance{Faults: after(fault.Crash, false), Relay: concurrent},
		},
		{
			name:      "a duplicate although the relay was idle",
			Tolerance: Tolerance{Faults: after(fault.Crash, true), Relay: Relay{WasIdle: true}},
			want:      "copies of t",
		},
		{
			name:      "a duplicate from a program without a relay",
			Tolerance: Tolerance{Faults: after(fault.Crash, false), Relay: Relay{IsConcurrent: true}},
			want:      "copies of t",
		},
		{
			name:      "a duplicate on another topic",
			Tolerance: Tolerance{Faults: after(fault.Crash, true), Relay: concurrent},
			expected:  snapshot{entry("publish:u", "n", "1")},
			got:       snapshot{entry("publish:u", "n", "1"), entry("publish:u", "n", "1")},
			want:      "copies of u",
		},
		{
			name:      "a duplicate from a rival",
			Tolerance: Tolerance{Faults: after(fault.Pause, true), Relay: Relay{IsConcurrent: true, HasRivalPublished: true}},
			want:      "copies of t",
		},
		{
			name:      "a duplicate after a lost claim",
			Tolerance: Tolerance{Faults: after(fault.Pause, true), Relay: Relay{IsConcurrent: true, HasRivalPublished: true, HasLostClaim: true}},
		},
		{
			name:      "a duplicate from the paused relay",
			Tolerance: Tolerance{Faults: after(fault.Pause, true), Relay: concurrent},
		},

		{
			name:      "a duplicate after a malformed message",
			Tolerance: Tolerance{Faults: after(fault.MalformedMessage, false)},
			want:      "copies of t",
		},
		{
			name:      "what a malformed message leaves",
			Tolerance: Tolerance{Faults: after(fault.MalformedMessage, false)},
			got:       snapshot{row, event, entry("publish:u", "n", "1"), entry("publish:u", "n", "1")},
		},

		{name: "a lost event", Tolerance: inRelay, got: snapshot{row}, want: "missing publish:t"},
		{
			name:      "an event kept as a dead letter",
			Tolerance: Tolerance{Faults: after(fault.Failure, true), HasDeadLetter: true},
			got:       snapshot{row},
		},

		{name: "attempts after a fault", Tolerance: inHandler, got: snapshot{row, event, entry("attempts", "n", "1")}},
		{
			name: "attempts without a fault",
			got:  snapshot{row, event, entry("attempts", "n", "1")},
			want: "extra attempts",
		},
		{
			name:      "a lost row with that name",
			Tolerance: inHandler,
			expected:  snapshot{row, entry("exam_attempts", "n", "1")},
			got:       snapshot{row},
			want:      "missing exam_attempts",
		},
		{
			name:      "a count that only a fault raises",
			Tolerance: inHandler,
			expected:  snapshot{entry("jobs", "retries", "0")},
			got:       snapshot{entry("jobs", "retries", "1")},
		},
		{
			name:      "a count of the handler",
			Tolerance: inHandler,
			expected:  snapshot{entry("users", "failed_attempts", "1")},
			got:       snapshot{entry("users", "failed_attempts", "2")},
			want:      "users.failed_attempts",
		},
		{
			name:      "a count of the relay",
			Tolerance: inRelay,
			expected:  snapshot{entry("outbox", "tries", "1")},
			got:       snapshot{entry("outbox", "tries", "2")},
		},
		{
			name:      "a lost count of the relay",
			Tolerance: inRelay,
			expected:  snapshot{entry("outbox", "tries", "1")},
			got:       snapshot{entry("outbox", "tries", "0")},
			want:      "outbox.tries",
		},

		{name: "a backoff", Tolerance: inRelay, expected: due("outbox", 0), got: due("outbox", 10*time.Minute)},
		{
			name:      "a later time elsewhere",
			Tolerance: inRelay,
			expected:  due("rentals", 0),
			got:       due("rentals", 10*time.Minute),
			want:      "rentals.due",
		},
		{
			name:      "an old row is cleaned up",
			Tolerance: Tolerance{Relay: concurrent, HasShiftedTimes: true},
			expected:  snapshot{row, entry("inbox", "n", "1")},
			got:       snapshot{row},
		},
		{
			name:      "a new row is missing",
			Tolerance: Tolerance{Relay: concurrent},
			expected:  snapshot{row, entry("inbox", "n", "1")},
			got:       snapshot{row},
			want:      "missing inbox",
		},

		{name: "a lock that is left", Tolerance: inHandler, got: snapshot{row, event, expiring}},
		{name: "a lock that is left without a fault", got: snapshot{row, event, expiring}, want: "extra redis:lock"},
		{
			name:      "a lock that is left for good",
			Tolerance: inHandler,
			got:       snapshot{row, event, entry("redis:lock", "key", "1")},
			want:      "extra redis:lock",
		},
		{
			name:      "a second key of a usual kind",
			Tolerance: inHandler,
			expected:  snapshot{expiring},
			got:       snapshot{expiring, expiring},
			want:      "extra redis:lock",
		},

		{
			name:      "an ignored table",
			Tolerance: Tolerance{Ignored: []string{"att*"}},
			got:       snapshot{row, event, entry("attempts", "n", "1")},
		},
		{
			name:      "an out-of-order message is recorded",
			Tolerance: Tolerance{Inboxes: []string{"inbox"}},
			got:       snapshot{row, event, entry("inbox", "n", "1")},
		},
		{
			name: "a table only has the name",
			got:  snapshot{row, event, entry("consumed_credits", "n", "1")},
			want: "extra consumed_credits",
		},
	} {
		if test.expected == nil {
			test.expected = snapshot{row, event}
		}
		if test.got == nil {
			test.got = snapshot{row, event, event}
		}
		clock := state.Clock{Epoch: now, Began: now, Ended: now}
		placeholders := state.NewPlaceholders(nil, "")
		placeholders.Learn(
			[]snapshot{slices.Concat(due("outbox", 0), due("rentals", 0))},
			[]snapshot{slices.Concat(due("outbox", 1), due("rentals", 1))})
		test.FaultFree = []snapshot{test.expected.At(clock)}
		differences, tolerated := test.Differences(placeholders.Diff, test.FaultFree, test.got.At(clock))
		if got := names(differences); got != test.want || (len(tolerated) > 0) != (got == "" && test.Ignored == nil) {
			t.Errorf("%s: got %q with the tolerated differences %q, want %q", test.name, got, tolerated, test.want)
		}
	}
}

// TestNearest checks that, of two equally close right states, Differences picks the state whose
// difference names the missing event rather than the extra row.
func TestNearest(t *testing.T) {
	all := state.Snapshot{entry("orders", "n", "1"), entry("publish:t", "body", "1")}
	for _, want := range [][]state.Snapshot{{all, nil}, {nil, all}} {
		got, _ := new(Tolerance).Differences(state.NewPlaceholders(nil, "").Diff, want, all[:1])
		if names(got) != "missing publish:t" {
			t.Errorf("got %q", names(got))
		}
	}
}
