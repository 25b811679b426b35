package heuristic

import "github.com/deliverylint/deliverylint/internal/base/verdict"

// This file holds the rules about the purpose of a publish or write.

// Reason returns a reason with the given code that shows the name and the word
// of m, or the zero Reason if m is no match.
func (m Match) Reason(code verdict.Code) verdict.Reason {
	if !m.OK() {
		return verdict.Reason{}
	}
	return code.With(m.String())
}

// MailName recognizes sending email.
var MailName = define("mail-name", Rule{
	match:    patterns{word("mail* email* sendmail gomail")},
	examples: "SendEmail", counterexamples: "Charge",
})

// DeadLetterName recognizes a dead letter.
var DeadLetterName = define("dead-letter-name", Rule{
	match:    patterns{word("dlq* deadletter*")},
	examples: "orders.DLQ dead-letter", counterexamples: "orders",
})
