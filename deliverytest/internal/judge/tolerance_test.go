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

func TestAllowance(t *testing.T) {
	type R = state.Snapshot
	now := time.Date(2027, 1, 5, 10, 0, 30, 5, time.UTC)
	due := func(table string, d time.Duration) R {
		return R{entry(table, "due", `"`+now.Add(d).Format(time.RFC3339Nano)+`"`)}
	}
	row, event := entry("orders", "n", "1"), entry("publish:t", "body", "1")
	expiring := entry("redis:lock", state.ExpiresField, "true")
	payment := state.Entry{Source: "publish:t", Row: state.Row{"cents": "450"}}
	after := func(kind *fault.Kind, isInRelay bool) fault.State {
		return fault.State{Injections: []fault.Injection{{Fault: fault.Fault{Kind: kind}, Phase: fault.Active, IsInRelay: isInRelay}}}
	}
	steps := []op.Operation{
		op.Publishing(op.Message{Topic: "t"}, op.NoRisk),
		{Kind: op.Write, Name: optest.Name("relay UPDATE outbox (2)"), Shape: "UPDATE outbox SET tries = tries +"}, {Kind: op.Poll, Name: optest.Name("DELETE inbox")},
	}
	concurrent := Relay{IsConcurrent: true, Operations: steps}
	inRelay := Tolerance{Faults: after(fault.Crash, true), Relay: Relay{Operations: steps}}
	inHandler := Tolerance{Faults: after(fault.Crash, false)}
	for _, test := range []struct {
		name string
		Tolerance
		// right is by default a row and its event, and got has a copy of that event.
		right, got R
		want       string
	}{
		{name: "a copy without a fault", Tolerance: Tolerance{Relay: concurrent}, want: "copies of t"},
		{name: "a copy after a relay's crash", Tolerance: inRelay},
		{name: "a copy without an ID", Tolerance: inRelay, right: R{payment}, got: R{payment, payment}, want: "copies of t"},
		{name: "a copy with the ID of its entity", Tolerance: inRelay, right: R{event, entry("publish:t", "body", "2")}, got: R{event, entry("publish:t", "body", "2"), event}, want: "copies of t"},
		{name: "a copy after a function's crash", Tolerance: inHandler, want: "copies of t"},
		{name: "a copy after a program's crash", Tolerance: Tolerance{Faults: after(fault.Crash, false), Relay: concurrent}},
		{name: "a copy although the relay was at rest", Tolerance: Tolerance{Faults: after(fault.Crash, true), Relay: Relay{WasIdle: true}}, want: "copies of t"},
		{name: "a copy from a program without a relay", Tolerance: Tolerance{Faults: after(fault.Crash, false), Relay: Relay{IsConcurrent: true}}, want: "copies of t"},
		{name: "a copy on another topic", Tolerance: Tolerance{Faults: after(fault.Crash, true), Relay: concurrent}, right: R{entry("publish:u", "n", "1")}, got: R{entry("publish:u", "n", "1"), entry("publish:u", "n", "1")}, want: "copies of u"},
		{name: "a copy from a rival", Tolerance: Tolerance{Faults: after(fault.Pause, true), Relay: Relay{IsConcurrent: true, HasRivalPublished: true}}, want: "copies of t"},
		{name: "a copy after a lapsed claim", Tolerance: Tolerance{Faults: after(fault.Pause, true), Relay: Relay{IsConcurrent: true, HasRivalPublished: true, HasLostClaim: true}}},
		{name: "a copy from the paused relay", Tolerance: Tolerance{Faults: after(fault.Pause, true), Relay: concurrent}},

		{name: "a copy after an unreadable message", Tolerance: Tolerance{Faults: after(fault.MalformedMessage, false)}, want: "copies of t"},
		{name: "its own traces", Tolerance: Tolerance{Faults: after(fault.MalformedMessage, false)}, got: R{row, event, entry("publish:u", "n", "1"), entry("publish:u", "n", "1")}},

		{name: "a lost event", Tolerance: inRelay, got: R{row}, want: "missing publish:t"},
		{name: "a parked event", Tolerance: Tolerance{Faults: after(fault.Failure, true), HasDeadLetter: true}, got: R{row}},

		{name: "attempts after a fault", Tolerance: inHandler, got: R{row, event, entry("attempts", "n", "1")}},
		{name: "attempts without one", got: R{row, event, entry("attempts", "n", "1")}, want: "extra attempts"},
		{name: "a lost row with that name", Tolerance: inHandler, right: R{row, entry("exam_attempts", "n", "1")}, got: R{row}, want: "missing exam_attempts"},
		{name: "a count that only a fault raises", Tolerance: inHandler, right: R{entry("jobs", "retries", "0")}, got: R{entry("jobs", "retries", "1")}},
		{name: "a count of the handler", Tolerance: inHandler, right: R{entry("users", "failed_attempts", "1")}, got: R{entry("users", "failed_attempts", "2")}, want: "users.failed_attempts"},
		{name: "a count of the relay", Tolerance: inRelay, right: R{entry("outbox", "tries", "1")}, got: R{entry("outbox", "tries", "2")}},
		{name: "a lost count of the relay", Tolerance: inRelay, right: R{entry("outbox", "tries", "1")}, got: R{entry("outbox", "tries", "0")}, want: "outbox.tries"},

		{name: "a backoff", Tolerance: inRelay, right: due("outbox", 0), got: due("outbox", 10*time.Minute)},
		{name: "a later time elsewhere", Tolerance: inRelay, right: due("rentals", 0), got: due("rentals", 10*time.Minute), want: "rentals.due"},
		{name: "an old row is cleaned up", Tolerance: Tolerance{Relay: concurrent, HasShiftedTimes: true}, right: R{row, entry("inbox", "n", "1")}, got: R{row}},
		{name: "a new one is missing", Tolerance: Tolerance{Relay: concurrent}, right: R{row, entry("inbox", "n", "1")}, got: R{row}, want: "missing inbox"},

		{name: "a lock that is left", Tolerance: inHandler, got: R{row, event, expiring}},
		{name: "one that is left without a fault", got: R{row, event, expiring}, want: "extra redis:lock"},
		{name: "one that is left for good", Tolerance: inHandler, got: R{row, event, entry("redis:lock", "key", "1")}, want: "extra redis:lock"},
		{name: "a second key of a usual kind", Tolerance: inHandler, right: R{expiring}, got: R{expiring, expiring}, want: "extra redis:lock"},

		{name: "an ignored table", Tolerance: Tolerance{Ignored: []string{"att*"}}, got: R{row, event, entry("attempts", "n", "1")}},
		{name: "a late message is recorded", Tolerance: Tolerance{Inboxes: []string{"inbox"}}, got: R{row, event, entry("inbox", "n", "1")}},
		{name: "a table only has the name", got: R{row, event, entry("consumed_credits", "n", "1")}, want: "extra consumed_credits"},
	} {
		if test.right == nil {
			test.right = R{row, event}
		}
		if test.got == nil {
			test.got = R{row, event, event}
		}
		clock, m := state.Clock{Epoch: now, Began: now, Ended: now}, state.NewPlaceholders(nil, "")
		m.Learn([]R{slices.Concat(due("outbox", 0), due("rentals", 0))}, []R{slices.Concat(due("outbox", 1), due("rentals", 1))})
		test.FaultFree = []R{test.right.At(clock)}
		wrongResults, tolerated := test.Differences(m.Diff, test.FaultFree, test.got.At(clock))
		if got := names(wrongResults); got != test.want || (len(tolerated) > 0) != (got == "" && test.Ignored == nil) {
			t.Errorf("%s: got %q with the excuses %q, want %q", test.name, got, tolerated, test.want)
		}
	}
}

// Of two results that are equally near, the one that names the event is the clearer.
func TestNearest(t *testing.T) {
	all := state.Snapshot{entry("orders", "n", "1"), entry("publish:t", "body", "1")}
	for _, want := range [][]state.Snapshot{{all, nil}, {nil, all}} {
		if got, _ := new(Tolerance).Differences(state.NewPlaceholders(nil, "").Diff, want, all[:1]); names(got) != "missing publish:t" {
			t.Errorf("got %q", names(got))
		}
	}
}
