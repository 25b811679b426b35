package finding

import (
	"cmp"

	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/result/category"
)

// This file adapts the advice for a finding in a webhook to its sender, such as Stripe or GitHub.
// The catalog knows whether a sender retries, and where its requests have the event's ID and time.

// webhookAdvice returns the advice for f that is specific to its sender, or "" if the usual advice applies.
func (f *Finding) webhookAdvice() string {
	if f.Sender == nil {
		return ""
	}
	name := cmp.Or(f.Sender.Name, "the sender")
	eventID, eventTime := f.Sender.ID.String(), f.Sender.Time.String() // "" if not known
	switch {
	case f.Category == category.OnFailure, f.Category == category.BeforeEffect:
		return f.lostWebhookAdvice(name)
	case f.Category == category.UnstableKey && eventID != "":
		return "derive the key from " + eventID + ", which " + name + " repeats in every attempt"
	case f.Category == category.NoDedupe && eventID != "":
		return "store " + eventID + " in an inbox table in the same transaction as the work, and skip duplicates"
	case f.Sender.HasCoarseTime && (f.Category == category.Unguarded || f.Category == category.ArrivalTime):
		return "fetch the object from " + name + " and store its current state, since " + eventTime + " does not order two events"
	case f.Category == category.ArrivalTime && eventTime != "":
		return "store the time in " + eventTime
	}
	return ""
}

// lostWebhookAdvice is webhookAdvice for a handler that answers with success before its work, or
// although the work has failed.
func (f *Finding) lostWebhookAdvice(senderName string) string {
	const answerWithError = "make the work idempotent, and answer a failure with status 500"
	switch {
	case f.Sender.Retries == catalog.RetriesOnRequest: // no status brings the event back
		return "store the event before you answer, and handle it in a job, since " + senderName + " does not retry"
	case f.Category == category.BeforeEffect: // answering later is enough, as for any message
		return ""
	case f.Sender.Retries == catalog.RetriesAutomatically:
		return answerWithError + ", so that " + senderName + " retries"
	default: // it is not known whether the sender retries
		return answerWithError + "; if the sender does not retry, store the event first"
	}
}
