package obligation

import (
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

func TestListsAreShort(t *testing.T) {
	const maxItems, maxWords = 4, 40
	for kind := Outbox; kind <= Requirement; kind++ {
		list := kind.Unchecked(Facts{})
		if n := len(list.Items); n == 0 || n > maxItems || !strings.HasSuffix(list.Test, failsFirst) {
			t.Errorf("%s: %d items, and the test %q", kind, n, list.Test)
		}
		for _, line := range append(list.Items, strings.TrimSuffix(list.Test, failsFirst)) {
			if n := len(strings.Fields(line)); n > maxWords {
				t.Errorf("%s: %d words in %q", kind, n, line)
			}
		}
	}
}

func TestListsNameWhatRepairsRestOn(t *testing.T) {
	const kafka, amqp = "github.com/segmentio/kafka-go", "github.com/rabbitmq/amqp091-go"
	for _, test := range []struct {
		kind       Kind
		facts      Facts
		has, lacks []string
	}{
		{Outbox, Facts{Publishes: []string{"bus.Send"}, Outboxes: []string{"events"}}, []string{"bus.Send", "the table events"}, nil},
		{Outbox, Facts{}, []string{"migration", "gives up no row", "persistent"}, nil},
		{Outbox, Facts{KeepsSchema: true, Clients: []string{kafka}}, []string{"gives up no row", "replicas"}, []string{"migration", "queue", "stream"}},
		{Relay, Facts{Clients: []string{amqp}}, []string{"each message is persistent", "locks", "migration"}, nil},
		{Relay, Facts{Clients: []string{amqp, kafka}}, []string{"its destination"}, []string{"replicas"}},
		{Relay, Facts{KeepsSchema: true, TakesNoLock: true}, nil, []string{"locks", "migration"}},
		{Relay, Facts{KeepsSchema: true, TakesNoLock: true}.Join(Facts{}), []string{"locks", "migration"}, nil},
		{Acknowledgement, Facts{}, []string{"a consumer that stops", "overtake"}, nil},
		{OrderingGuard, Facts{}, []string{"any version or time", "any guard on a status"}, nil},
		{OrderingGuard, Facts{States: []string{"stage"}}, []string{"the guard on stage"}, []string{"sender"}},
		{OrderingGuard, Facts{Versions: []string{"seq"}}, []string{"compared with seq"}, []string{"guard on"}},
		{DuplicateCheck, Facts{States: []string{"stage"}}, []string{"the condition on stage"}, []string{"is always set"}},
		{DuplicateCheck, Facts{Keys: []string{"the key id"}}.Join(Facts{States: []string{"stage"}}), []string{"the key id is", "stage"}, nil},
	} {
		text := strings.Join(test.kind.Unchecked(test.facts).Items, "\n")
		for _, want := range test.has {
			if !strings.Contains(text, want) {
				t.Errorf("%s with %+v lacks %q:\n%s", test.kind, test.facts, want, text)
			}
		}
		for _, unwanted := range test.lacks {
			if strings.Contains(text, unwanted) {
				t.Errorf("%s with %+v has %q:\n%s", test.kind, test.facts, unwanted, text)
			}
		}
	}
}

func TestTestsCauseTheirFault(t *testing.T) {
	for _, test := range []struct {
		kind       Kind
		categories []string
		want       string
	}{
		{Outbox, []string{category.DualWrite, category.AfterCommit}, "kill the service"},
		{Outbox, []string{category.DualWrite, category.InsideTx}, "kill the service"},
		{Outbox, []string{category.InsideTx}, "commit fail"},
		{Outbox, []string{category.OutboxOutsideTx}, "insert of the event fail"},
		{Job, []string{category.InsideTx}, "insert of the job fail"},
		{Relay, []string{category.LockEndsEarly}, "two relays"},
		{Acknowledgement, []string{category.AutoAck, category.OnFailure}, "kill the service"},
		{Acknowledgement, []string{category.AutoAck, category.OnFailure}, "make the work fail"},
	} {
		if got := test.kind.Unchecked(Facts{Categories: test.categories}).Test; strings.Count(got, test.want) != 1 {
			t.Errorf("%s for %v: got %q, want %q once", test.kind, test.categories, got, test.want)
		}
	}
}

func TestTestsPointToExamples(t *testing.T) {
	const pointer = "deliverylint help test outbox"
	with, without := FactsOf(&finding.Finding{Test: finding.OutboxTest}), FactsOf(&finding.Finding{})
	for _, test := range []struct {
		facts                     Facts
		hasExperiment, hasPointer bool
	}{
		{with.Join(with), false, true},
		{without, true, false},
		{with.Join(without), true, true},
	} {
		got := Outbox.Unchecked(test.facts).Test
		if strings.Contains(got, outage) != test.hasExperiment || strings.HasSuffix(got, "run "+pointer) != test.hasPointer {
			t.Errorf("for %q: got %q", test.facts.Tests, got)
		}
	}
}
