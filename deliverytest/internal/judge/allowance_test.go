package judge

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fault"
	"github.com/deliverylint/deliverylint/deliverytest/internal/result"
	"github.com/deliverylint/deliverylint/deliverytest/internal/step"
)

func names(differences []result.Difference) string {
	var all []string
	for _, d := range differences {
		all = append(all, d.Name)
	}
	return strings.Join(slices.Compact(all), "; ")
}

func entry(source, field, value string) result.Entry {
	return result.Entry{Source: source, Row: result.Row{"id": "7", field: value}}
}

func TestAllowance(t *testing.T) {
	type R = result.Result
	now := time.Date(2027, 1, 5, 10, 0, 30, 5, time.UTC)
	due := func(table string, d time.Duration) R {
		return R{entry(table, "due", `"`+now.Add(d).Format(time.RFC3339Nano)+`"`)}
	}
	row, event := entry("orders", "n", "1"), entry("publish:t", "body", "1")
	expiring := entry("redis:lock", result.ExpiresField, "true")
	payment := result.Entry{Source: "publish:t", Row: result.Row{"cents": "450"}}
	after := func(kind *fault.Kind, isInRelay bool) fault.State {
		return fault.State{Fault: fault.Fault{Kind: kind}, Phase: fault.Active, IsInRelay: isInRelay}
	}
	steps := []step.Step{
		step.Publishing(step.Message{Topic: "t"}, step.NoRisk),
		{Kind: step.Write, Name: "relay UPDATE outbox (2)", Shape: "UPDATE outbox SET tries = tries +"}, {Kind: step.Poll, Name: "DELETE inbox"},
	}
	concurrent := Relay{IsConcurrent: true, Steps: steps}
	inRelay := Allowance{Fault: after(fault.Crash, true), Relay: Relay{Steps: steps}}
	inHandler := Allowance{Fault: after(fault.Crash, false)}
	for _, test := range []struct {
		name string
		Allowance
		// right is by default a row and its event, and got has a copy of that event.
		right, got R
		want       string
	}{
		{name: "a copy without a fault", Allowance: Allowance{Relay: concurrent}, want: "copies of t"},
		{name: "a copy after a relay's crash", Allowance: inRelay},
		{name: "a copy without an ID", Allowance: inRelay, right: R{payment}, got: R{payment, payment}, want: "copies of t"},
		{name: "a copy with the ID of its entity", Allowance: inRelay, right: R{event, entry("publish:t", "body", "2")}, got: R{event, entry("publish:t", "body", "2"), event}, want: "copies of t"},
		{name: "a copy after a function's crash", Allowance: inHandler, want: "copies of t"},
		{name: "a copy after a program's crash", Allowance: Allowance{Fault: after(fault.Crash, false), Relay: concurrent}},
		{name: "a copy although the relay was at rest", Allowance: Allowance{Fault: after(fault.Crash, true), Relay: Relay{WasAtRest: true}}, want: "copies of t"},
		{name: "a copy from a program without a relay", Allowance: Allowance{Fault: after(fault.Crash, false), Relay: Relay{IsConcurrent: true}}, want: "copies of t"},
		{name: "a copy on another topic", Allowance: Allowance{Fault: after(fault.Crash, true), Relay: concurrent}, right: R{entry("publish:u", "n", "1")}, got: R{entry("publish:u", "n", "1"), entry("publish:u", "n", "1")}, want: "copies of u"},
		{name: "a copy from a rival", Allowance: Allowance{Fault: after(fault.Pause, true), Relay: Relay{IsConcurrent: true, HasRivalPublished: true}}, want: "copies of t"},
		{name: "a copy after a lapsed claim", Allowance: Allowance{Fault: after(fault.Pause, true), Relay: Relay{IsConcurrent: true, HasRivalPublished: true, HasLapsed: true}}},
		{name: "a copy from the paused relay", Allowance: Allowance{Fault: after(fault.Pause, true), Relay: concurrent}},

		{name: "a copy after an unreadable message", Allowance: Allowance{Fault: after(fault.Unreadable, false)}, want: "copies of t"},
		{name: "its own traces", Allowance: Allowance{Fault: after(fault.Unreadable, false)}, got: R{row, event, entry("publish:u", "n", "1"), entry("publish:u", "n", "1")}},

		{name: "a lost event", Allowance: inRelay, got: R{row}, want: "missing publish:t"},
		{name: "a parked event", Allowance: Allowance{Fault: after(fault.Failure, true), HasDeadLetter: true}, got: R{row}},

		{name: "attempts after a fault", Allowance: inHandler, got: R{row, event, entry("attempts", "n", "1")}},
		{name: "attempts without one", got: R{row, event, entry("attempts", "n", "1")}, want: "extra attempts"},
		{name: "a lost row with that name", Allowance: inHandler, right: R{row, entry("exam_attempts", "n", "1")}, got: R{row}, want: "missing exam_attempts"},
		{name: "a count that only a fault raises", Allowance: inHandler, right: R{entry("jobs", "retries", "0")}, got: R{entry("jobs", "retries", "1")}},
		{name: "a count of the handler", Allowance: inHandler, right: R{entry("users", "failed_attempts", "1")}, got: R{entry("users", "failed_attempts", "2")}, want: "users.failed_attempts"},
		{name: "a count of the relay", Allowance: inRelay, right: R{entry("outbox", "tries", "1")}, got: R{entry("outbox", "tries", "2")}},
		{name: "a lost count of the relay", Allowance: inRelay, right: R{entry("outbox", "tries", "1")}, got: R{entry("outbox", "tries", "0")}, want: "outbox.tries"},

		{name: "a backoff", Allowance: inRelay, right: due("outbox", 0), got: due("outbox", 10*time.Minute)},
		{name: "a later time elsewhere", Allowance: inRelay, right: due("rentals", 0), got: due("rentals", 10*time.Minute), want: "rentals.due"},
		{name: "an old row is cleaned up", Allowance: Allowance{Relay: concurrent, HasAged: true}, right: R{row, entry("inbox", "n", "1")}, got: R{row}},
		{name: "a new one is missing", Allowance: Allowance{Relay: concurrent}, right: R{row, entry("inbox", "n", "1")}, got: R{row}, want: "missing inbox"},

		{name: "a lock that is left", Allowance: inHandler, got: R{row, event, expiring}},
		{name: "one that is left without a fault", got: R{row, event, expiring}, want: "extra redis:lock"},
		{name: "one that is left for good", Allowance: inHandler, got: R{row, event, entry("redis:lock", "key", "1")}, want: "extra redis:lock"},
		{name: "a second key of a usual kind", Allowance: inHandler, right: R{expiring}, got: R{expiring, expiring}, want: "extra redis:lock"},

		{name: "an ignored table", Allowance: Allowance{Ignored: []string{"att*"}}, got: R{row, event, entry("attempts", "n", "1")}},
		{name: "a late message is recorded", Allowance: Allowance{Inboxes: []string{"inbox"}}, got: R{row, event, entry("inbox", "n", "1")}},
		{name: "a table only has the name", got: R{row, event, entry("consumed_credits", "n", "1")}, want: "extra consumed_credits"},
	} {
		if test.right == nil {
			test.right = R{row, event}
		}
		if test.got == nil {
			test.got = R{row, event, event}
		}
		clock, m := result.Clock{Epoch: now, Began: now, Ended: now}, result.NewMasks(nil, "")
		m.Learn([]R{slices.Concat(due("outbox", 0), due("rentals", 0))}, []R{slices.Concat(due("outbox", 1), due("rentals", 1))})
		test.Reference = []R{test.right.At(clock)}
		harms, excuses := test.Differences(m.Diff, test.Reference, test.got.At(clock))
		if got := names(harms); got != test.want || (len(excuses) > 0) != (got == "" && test.Ignored == nil) {
			t.Errorf("%s: got %q with the excuses %q, want %q", test.name, got, excuses, test.want)
		}
	}
}

// Of two results that are equally near, the one that names the event is the clearer.
func TestNearest(t *testing.T) {
	all := result.Result{entry("orders", "n", "1"), entry("publish:t", "body", "1")}
	for _, want := range [][]result.Result{{all, nil}, {nil, all}} {
		if got, _ := new(Allowance).Differences(result.NewMasks(nil, "").Diff, want, all[:1]); names(got) != "missing publish:t" {
			t.Errorf("got %q", names(got))
		}
	}
}
