package finding

import (
	"cmp"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/result/category"
)

const (
	useOutbox     = "store the event in an outbox table in the same transaction as the write, and publish it from there"
	claimInTx     = "store the message's ID in an inbox table in the same transaction as the work, and skip duplicates"
	claimByStatus = "detect a duplicate with a conditional update or a unique key, in the transaction of the work, and skip the work then"
	checkResult   = "wait for the broker's result, and fail or retry if it is an error"
	keyByEntity   = "give all messages of one entity the same key, and partition by it"
	stableKey     = "pass an idempotency key that comes from the message"
)

// repairs holds the usual repair for each category.
var repairs = map[string]string{
	category.AfterCommit:     useOutbox,
	category.DualWrite:       useOutbox,
	category.InsideTx:        useOutbox,
	category.BeforeWrite:     useOutbox,
	category.OutboxOutsideTx: "write the outbox row and the change in one transaction",

	category.OutboxUncommitted:  "commit the transaction",
	category.OutboxErrorIgnored: "return the error, so that the transaction is rolled back",

	category.BeforeEffect: "make the work safe to repeat, and acknowledge the message only after it",
	category.AutoAck:      "make the work safe to repeat, turn automatic acknowledgement off, and acknowledge after the work",
	category.OnFailure:    "make the work safe to repeat, retry a failed message a few times, and then store it as a dead letter",
	category.GivenUp:      "keep the failed message in a dead-letter queue",
	category.NoReclaim:    "claim idle entries with XAutoClaim",
	category.OutOfOrder:   "commit an offset only when all earlier messages are done",

	category.NoDedupe:         claimInTx,
	category.UnstableKey:      "derive the key from the message, so that it is the same in every attempt",
	category.CheckOutsideTx:   claimInTx,
	category.RecordOutsideTx:  claimInTx,
	category.MarkBeforeEffect: claimInTx,
	category.VolatileStore:    claimInTx,
	category.ClaimIgnored:     "insert the row under a unique key that a duplicate repeats, and skip the work if no row was inserted",

	category.Unguarded:   "add a condition to the write: the message is newer than the row, or the row is in an expected state",
	category.Unvalidated: "if an older message can arrive later, add a condition to the write that compares a version, a time or the state",
	category.ArrivalTime: "store the time that the message carries",

	category.DroppedError:  checkResult,
	category.LoggedError:   checkResult,
	category.UnreadResults: checkResult,
	category.Unawaited:     checkResult,
	category.PartialBatch:  "check the result of each message in the batch",
	category.BufferFull:    "block or fail when the buffer is full",
	category.NoAcks:        "make the producer wait for the broker's acknowledgement",
	category.NoConfirms:    "turn publisher confirms on, and wait for them",
	category.Transient:     "set the DeliveryMode of the message to Persistent",
	category.NoFlush:       "flush the producer before the program exits",

	category.NoKey:         keyByEntity,
	category.PerMessageKey: keyByEntity,
	category.KeyIgnored:    keyByEntity,

	category.NoIdempotencyKey: stableKey,
	category.KeyPerAttempt:    stableKey,
	category.BeforeRecord:     stableKey,
	category.BeforeCommit:     "store the call in an outbox, and make it from there",

	category.NotLocked:         "lock the rows with FOR UPDATE SKIP LOCKED until they are marked",
	category.MarkBeforeConfirm: "mark a row as done only after its message is confirmed, or its work has succeeded",
	category.CursorGap:         "mark each row that was sent, instead of keeping a cursor",
	category.NoRelay:           "start a relay that publishes the rows",
	category.NoLease:           "store the time of the claim, and take a job again once its claim is old",
	category.Overtaking:        "after a failed publish, end the batch or skip the later rows of that key",
	category.NoPrune:           "delete old rows in a periodic job",
	category.ShortRetention:    "keep the rows for longer than the broker keeps messages",

	category.Unbounded:          "limit the attempts, and then move the message to a dead-letter queue",
	category.LosesPlace:         "retry the message in place, or hold back the later ones of its key",
	category.RepublishNotAtomic: "acknowledge the original only after the broker has confirmed the copy",

	category.PoolWrite:      "write through the open transaction, or after it has ended",
	category.NotWithChange:  "write the change and its record in one transaction",
	category.UnguardedWrite: "compare the column in the condition of the write, or test it under the row's lock",
	category.NotIdempotent:  claimInTx + ", or declare the handler with `//deliverylint:idempotent REASON`",

	DirectiveCategory: "correct or remove the comment",
	BaselineCategory:  "run `deliverylint baseline -prune`",
}

// Advice says in a few words how to repair f.
func (f *Finding) Advice() string {
	if f.Repair != "" {
		return f.Repair
	}
	if f.Check != nil && f.Check.IsOutsideDatabase() { // no transaction can cover the work
		return cmp.Or(f.Remedy, "mark the message only after the work has succeeded, and make that work safe to repeat")
	}
	if f.IsDatabaseJob {
		return "insert the job in the transaction of the change"
	}
	if f.Category == category.NoDedupe && f.AddsRow {
		return cmp.Or(f.Remedy, "give the row a unique key from the message, or "+claimInTx)
	}
	if f.claimsByStatus() {
		return cmp.Or(f.Remedy, claimByStatus)
	}
	return cmp.Or(f.Remedy, f.webhookAdvice(), repairs[f.Category])
}

// Suggest returns one sentence that says how to repair f, with the command that applies or plans
// the repair. It is "" for a finding about a comment or a baseline, whose message says it all.
func (f *Finding) Suggest() string {
	command := func(flags string) string { return "`" + f.Command(flags) + "`" }
	switch safe := f.FixesOf(Safe); {
	case len(safe) > 0:
		return "To fix it, " + safe[0].Message + ": run " + command("-fix")
	case len(f.Fixes) > 0:
		return "To fix it, " + f.Fixes[0].Message + ": run " + command("-fix -unsafe-fixes") + " and review the edit"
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
		flags += " -enable " + f.Name()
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
