package judge

import (
	"slices"
	"strings"
	"testing"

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

// outboxRow returns a row with the columns of the first generated outbox and the further columns, in
// which the given field has the given value.
func outboxRow(field, value string, further ...string) state.Snapshot {
	row := state.Row{}
	const columns = "position id aggregatetype aggregateid type payload.cents created_at published_at attempts retry_at"
	for _, column := range append(strings.Fields(columns), further...) {
		row[column] = "0"
	}
	row[field] = value
	return state.Snapshot{{Source: "events", Row: row}}
}

func TestTolerance(t *testing.T) {
	type snapshot = state.Snapshot
	row := entry("orders", "n", "1")
	event := entry("publish:t", "body", "1")
	deadLetter := entry("dead", "n", "1")
	payment := state.Entry{Source: "publish:t", Row: state.Row{"cents": "450"}}
	after := func(kind *fault.Kind, operation string, isInRelay bool) fault.State {
		return fault.State{Injections: []fault.Injection{
			{Fault: fault.Fault{Kind: kind, Operation: optest.ID(operation)}, Phase: fault.Active, IsInRelay: isInRelay},
		}}
	}
	crash, relayCrash := after(fault.Crash, "COMMIT", false), after(fault.Crash, "COMMIT", true)
	pause := after(fault.Pause, "COMMIT", true)
	operations := []op.Operation{op.Publishing(op.Message{Topic: "t"}, op.NoRisk)}
	relay := Relay{Operations: operations}
	concurrent := Relay{IsConcurrent: true, Operations: operations}
	inRelay := Tolerance{Faults: relayCrash, Relay: relay, DeadLetters: []string{"dead"}}
	added := strings.Fields("topic message_key headers tombstone refusals last_error parked_at")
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
		{name: "a duplicate without an ID", Tolerance: inRelay, expected: snapshot{payment}, got: snapshot{payment, payment}, want: "copies of t"},
		{name: "a duplicate after a handler's crash", Tolerance: Tolerance{Faults: crash, Relay: relay}, want: "copies of t"},
		{name: "a duplicate after a program's crash", Tolerance: Tolerance{Faults: crash, Relay: concurrent}},
		{name: "a duplicate after an ambiguous publish", Tolerance: Tolerance{Faults: after(fault.AmbiguousFailure, "publish t", false), Relay: relay}},
		{name: "a duplicate after an ambiguous commit", Tolerance: Tolerance{Faults: after(fault.AmbiguousFailure, "COMMIT", false), Relay: relay}, want: "copies of t"},
		{name: "a duplicate although the relay was idle", Tolerance: Tolerance{Faults: relayCrash, Relay: Relay{WasIdle: true, Operations: operations}}, want: "copies of t"},
		{name: "a duplicate on a topic of the handler", Tolerance: Tolerance{Faults: relayCrash, Relay: Relay{IsConcurrent: true}}, want: "copies of t"},
		{name: "a duplicate from a rival", Tolerance: Tolerance{Faults: pause, Relay: Relay{IsConcurrent: true, Operations: operations, HasRivalPublished: true}}, want: "copies of t"},
		{name: "a duplicate after a lost claim", Tolerance: Tolerance{Faults: pause, Relay: Relay{IsConcurrent: true, Operations: operations, HasRivalPublished: true, HasLostClaim: true}}},
		{name: "a duplicate from the paused relay", Tolerance: Tolerance{Faults: pause, Relay: concurrent}},

		{name: "a client's duplicate", Tolerance: Tolerance{Unconfirmed: []string{"publish:t"}}},
		{name: "a client's duplicate on another topic", Tolerance: Tolerance{Unconfirmed: []string{"publish:u"}}, want: "copies of t"},

		{name: "a lost event", Tolerance: inRelay, got: snapshot{row}, want: "missing publish:t"},
		{name: "an event kept as a dead letter", Tolerance: inRelay, got: snapshot{row, deadLetter}},
		{name: "a lost row beside a dead letter", Tolerance: inRelay, got: snapshot{deadLetter}, want: "missing orders"},
		{name: "two lost events", Tolerance: inRelay, expected: snapshot{event, payment}, got: snapshot{deadLetter}, want: "missing publish:t"},
		{name: "a dead letter of the handler", Tolerance: Tolerance{Faults: crash, Relay: relay, DeadLetters: []string{"dead"}}, got: snapshot{row, deadLetter}, want: "missing publish:t"},

		{name: "a table of attempts", Tolerance: inRelay, got: snapshot{row, event, entry("attempts", "n", "1")}, want: "extra attempts"},
		{name: "a key that expires", Tolerance: inRelay, got: snapshot{row, event, entry("redis:lock", state.ExpiresField, "true")}, want: "extra redis:lock"},
		{name: "an ignored table", Tolerance: Tolerance{Ignored: []string{"att*"}}, got: snapshot{row, event, entry("attempts", "n", "1")}},

		{name: "the attempts of the first generated outbox", expected: outboxRow("attempts", "0"), got: outboxRow("attempts", "2")},
		{name: "the error of the second generated outbox", expected: outboxRow("last_error", "null", added...), got: outboxRow("last_error", `"down"`, added...)},
		{name: "a parked row of that outbox", expected: outboxRow("parked_at", "0", added...), got: outboxRow("parked_at", "1", added...), want: "events.parked_at"},
		{name: "an outbox with another column", expected: outboxRow("attempts", "0", "tenant"), got: outboxRow("attempts", "2", "tenant"), want: "events.attempts"},
	} {
		if test.expected == nil {
			test.expected = snapshot{row, event}
		}
		if test.got == nil {
			test.got = snapshot{row, event, event}
		}
		differences, _ := test.Differences(state.NewPlaceholders(nil, "").Diff, []snapshot{test.expected}, test.got)
		if got := names(differences); got != test.want {
			t.Errorf("%s: got %q, want %q", test.name, got, test.want)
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
