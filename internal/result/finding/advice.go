package finding

import (
	"cmp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/hint"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/result/category"
)

const claimByStatus = "detect a duplicate with a conditional update or a unique key, in the transaction of the work, and skip the work then"

const recordWithUnseenWork = "record the message and do its work in one transaction, and skip the work if the record was already there; " +
	"work outside the database needs an idempotency key instead"

// adviceForOutsideWork returns the advice for a duplicate check whose work cannot join a transaction.
func (c *DuplicateCheck) adviceForOutsideWork() string {
	const inOneTransaction = "record the message in one transaction with an outbox row for its work"
	if c.MarksFirst {
		return inOneTransaction + ", or record it only after the work, and give that work an idempotency key from the message"
	}
	return inOneTransaction + ", or give that work an idempotency key from the message"
}

// Advice says in a few words how to repair f.
func (f *Finding) Advice() string {
	if f.Check != nil && f.Check.IsOutsideDatabase() {
		return cmp.Or(f.Remedy, f.Check.adviceForOutsideWork())
	}
	if f.Check != nil && f.Check.UnseenEffect {
		return cmp.Or(f.Remedy, recordWithUnseenWork)
	}
	if f.IsDatabaseJob {
		return "insert the job in the transaction of the change"
	}
	if f.Category == category.NoDedupe && f.AddsRow {
		return cmp.Or(f.Remedy, "give the row a unique key from the message, or "+category.ClaimInTx)
	}
	if f.claimsByStatus() {
		return cmp.Or(f.Remedy, claimByStatus)
	}
	if f.Category == DirectiveCategory {
		return cmp.Or(f.Remedy, "correct or remove the comment")
	}
	return cmp.Or(f.Remedy, f.webhookAdvice(), category.Of(f.Category).Advice)
}

// Suggest returns one sentence that says how to repair f, with the command that applies or plans
// the repair. It is empty for a finding about a comment, whose message says it all.
func (f *Finding) Suggest() hint.Text {
	repair := f.SuggestWithoutCommand()
	switch text := hint.Say(repair); {
	case repair == "":
		return nil
	case len(f.FixesOf(Safe)) > 0:
		return text.Say(": run ").Quote(f.Command("-fix"))
	case len(f.Fixes) > 0:
		return text.Say(": run ").Quote(f.Command("-fix", "-unsafe-fixes")).Say(" and review the fix")
	case f.Category == BaselineCategory, f.Category == RemovedCategory: // these have no plan
		return text
	default:
		return text.Say(": ").Quote(f.Command("-plan")).Say(" lists the steps")
	}
}

// SuggestWithoutCommand is like Suggest, for a driver whose findings the command may not have.
func (f *Finding) SuggestWithoutCommand() string {
	const lead = "To fix it, "
	switch safe := f.FixesOf(Safe); {
	case len(safe) > 0:
		return lead + safe[0].Message
	case len(f.Fixes) > 0:
		return lead + f.Fixes[0].Message
	case f.Name() == DirectiveName, f.Advice() == "":
		return ""
	}
	return lead + f.Advice()
}

// Command returns the command that applies the given flags to f, and to the findings that must be
// fixed with it. It names them by ID, since its reader may stand in any directory.
func (f *Finding) Command(flags ...string) hint.Command {
	return f.Lint(flags...).For(slicex.Map(append([]string{f.Fingerprint}, f.FixedWith...), ID)...)
}

// Lint returns a command with the given flags that also reports the category of f.
func (f *Finding) Lint(flags ...string) hint.Command {
	if f.Optional || f.OnRequest {
		flags = append(slices.Clip(flags), "-also", f.Name())
	}
	return hint.Lint.With(flags...)
}

// WithSuggestion appends the result of [Finding.Suggest] to a message. Users exclude findings by
// the start of their message, which therefore stays as it is.
func WithSuggestion(message, suggestion string) string {
	if suggestion == "" {
		return message
	}
	return message + ". " + suggestion
}

// claimsByStatus reports whether f is about a duplicate check that tests a status. An inbox would
// leave that test as it is, so the change of the status must become the claim.
func (f *Finding) claimsByStatus() bool {
	return f.Check != nil && f.Check.StoredEffect && (f.Check.Record == Status || f.Check.Record == Outcome)
}
