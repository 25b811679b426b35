package heuristic

import (
	"strings"

	"github.com/deliverylint/deliverylint/internal/verdict"
)

// This file holds the rules about the purpose of a publish or write.

// Reason returns a reason with the given code that shows the name and the word
// of m, or the zero Reason if m is no match.
func (m Match) Reason(code verdict.Code) verdict.Reason {
	if !m.OK() {
		return verdict.Reason{}
	}
	return code.With(m.String())
}

// pointerReceiver returns "(*T" for the name "(*T).M".
func pointerReceiver(name string) string {
	receiver, _, _ := strings.Cut(name, ").")
	return receiver
}

// pointerMethod returns "M" for the name "(*T).M", and "" for other forms.
func pointerMethod(name string) string {
	_, method, _ := strings.Cut(name, ").")
	return method
}

var eventLogReceiver = suffix("log journal eventstore").on(pointerReceiver)

// EventLogAppend recognizes an append to an event store.
var EventLogAppend = define(Rule{
	ID: "event-log-append", Subject: Function, Label: "an append to an event store",
	fold:     strings.ToLower,
	match:    patterns{eventLogReceiver.and(prefix("append").on(pointerMethod))},
	examples: "(*EventStore).Append", counterexamples: "(*Bus).Append (*Log).Read",
})

// EventLogRead recognizes the reader of an event store.
var EventLogRead = define(Rule{
	ID: "event-log-read", Subject: Function, Label: "the reader of an event store",
	fold:     strings.ToLower,
	match:    patterns{eventLogReceiver.and(prefix("tail replay follow stream subscribe read rebuild project catchup").on(pointerMethod))},
	examples: "(*Journal).Replay", counterexamples: "(*Bus).Subscribe ReadLog",
})

// MailName recognizes sending email.
var MailName = define(Rule{
	ID: "mail-name", Subject: Function, Label: "sending email",
	match:    patterns{word("mail* email* sendmail gomail")},
	examples: "SendEmail", counterexamples: "Charge",
})

// DeadLetterName recognizes a dead letter.
var DeadLetterName = define(Rule{
	ID: "dead-letter-name", Subject: Topic, Label: "a dead letter",
	match:    patterns{word("dlq* deadletter*")},
	examples: "orders.DLQ dead-letter", counterexamples: "orders",
})

// HistoryTable recognizes a table that records every attempt.
var HistoryTable = define(Rule{
	ID: "history-table", Subject: Table, Label: "a table that records every attempt",
	match: patterns{lastWord("error"), word(`history histories activit* metric telemetry statistic archive* deadletter dlq failed
		attempt trace heartbeat analytic`)},
	examples: "order_history import_errors", counterexamples: "orders biometrics terrors",
})
