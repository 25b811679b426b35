package finding

import (
	"cmp"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/result/category"
)

const claimByStatus = "detect a duplicate with a conditional update or a unique key, in the transaction of the work, and skip the work then"

// Advice says in a few words how to repair f.
func (f *Finding) Advice() string {
	if f.Check != nil && f.Check.IsOutsideDatabase() { // no transaction can cover the work
		return cmp.Or(f.Remedy, "mark the message only after the work has succeeded, and make that work safe to repeat")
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
// the repair. It is "" for a finding about a comment, whose message says it all.
func (f *Finding) Suggest() string {
	command := func(flags string) string { return "`" + f.Command(flags) + "`" }
	switch safe := f.FixesOf(Safe); {
	case len(safe) > 0:
		return "To fix it, " + safe[0].Message + ": run " + command("-fix")
	case len(f.Fixes) > 0:
		return "To fix it, " + f.Fixes[0].Message + ": run " + command("-fix -unsafe-fixes") + " and review the edit"
	case f.Category == BaselineCategory: // its advice is a command
		return "To fix it, " + f.Advice()
	case f.Rule == DirectiveRule, f.Advice() == "":
		return ""
	case f.Category == RemovedCategory: // the earlier revision is its plan
		return "To fix it, " + f.Advice()
	}
	return "To fix it, " + f.Advice() + ": " + command("-plan") + " lists the steps"
}

// Command returns a command line that applies the given flags to f, and to the findings that must be
// fixed with it. It names them by ID, since its reader may stand in any directory.
func (f *Finding) Command(flags string) string {
	ids := slicex.Map(append([]string{f.Fingerprint}, f.FixedWith...), ID)
	return f.commandLine(flags, strings.Join(ids, " "))
}

// ModuleCommand returns a command line with the given flags that reports f and the rest of its module.
func (f *Finding) ModuleCommand(flags string) string { return f.commandLine(flags, "./...") }

func (f *Finding) commandLine(flags, arguments string) string {
	if f.Optional || f.OnRequest {
		flags += " -also " + f.Name()
	}
	return "deliverylint " + flags + " " + arguments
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
