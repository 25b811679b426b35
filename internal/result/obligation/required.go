package obligation

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// This file states the obligations as goals, for a reader who has yet to choose a repair. It adds
// those that a repair tends to break.

const (
	retriesEnd     = "a message that always fails is not retried without a delay or a limit"
	repeatIsSafe   = "the work that a redelivery repeats is idempotent"
	duplicateAcked = "a duplicate skips that work, and is acknowledged"
	keyFromMessage = "a duplicate is recognized by a key that is always set, is the same in each delivery, and differs between messages"
	keyIsDeployed  = "a migration adds each new table or unique key to the deployed databases"
)

var requiredByRule = map[string][]string{
	rulename.PublishOutsideTx: {
		"the change and a record of its message commit together, or not at all",
		"running code sends each such message after the commit, and tries again until the broker has confirmed it",
		"consumers get the same messages as today, in the order that they need, and tolerate a duplicate",
		"the other publishes to that topic move to the outbox too, since a direct one overtakes a stored message",
		"a migration creates the outbox table in the deployed databases",
	},
	rulename.EarlyAck: {
		"the message is acknowledged only after its work is stored",
		"after a temporary failure, such as a timeout, the message is tried again or kept",
		repeatIsSafe + ", and nothing that the first attempt stored makes the redelivery skip it",
		retriesEnd,
	},
	rulename.MissingInbox: {
		"a second delivery changes nothing, even if both run at once, and is acknowledged",
		keyFromMessage,
		"whatever records the message commits together with its work, or not at all",
		"a redelivery still does the later work that the first delivery has not finished",
		keyIsDeployed,
	},
	rulename.CheckThenAct: {
		"the record of the message and its work commit together, or not at all",
		"a unique key, a condition of the write or a lock admits only one of two simultaneous deliveries",
		keyFromMessage,
		duplicateAcked,
		"work outside the database, such as a publish, is not lost after a failure, and is idempotent",
		retriesEnd,
		keyIsDeployed,
	},
	rulename.AssignState: slices.Concat(byRule[rulename.AssignState], []string{
		"the sender always sets a version or time that is compared, and increases it with each change; whole seconds do not do that",
		"every legal change still passes: for the existing rows, for a message that comes early, and from the other callers of the write",
		"a rejected message is acknowledged, and its state is neither published nor cached",
	}),
}

// requiredByCategory is for the categories whose repair is not that of their rule.
var requiredByCategory = map[string][]string{
	category.OutboxOutsideTx:    {"the change and its outbox row or job commit together, or not at all"},
	category.OutboxUncommitted:  {"the transaction commits on every path that reports success"},
	category.OutboxErrorIgnored: {"the change is not committed if its outbox row or job cannot be stored"},
	category.OutOfOrder:         {"an offset is committed only when all earlier messages of its partition are done or kept", repeatIsSafe, retriesEnd},
	category.NoReclaim:          {"an entry that was read and never acknowledged is handled again", repeatIsSafe, retriesEnd},
	category.UnstableKey:        {"every attempt for one message or request uses the same key, and no other does", "a conflict on that key counts as success"},
	category.ArrivalTime:        {"the stored time is that of the event", "an older message does not replace it"},
	category.NoRelay:            {"a running relay selects each row, and marks it only after the broker has confirmed its message"},
	category.MarkBeforeConfirm: {
		"a row counts as done only after the broker has confirmed its message, or its work has succeeded",
		"a row is taken again after a failure or a crash",
	},
	category.NotLocked:          {"two relays do not hold the same row at once", "a row is taken again after a failure or a crash"},
	category.LockEndsEarly:      {"two relays do not hold the same row at once", "a row is taken again after a failure or a crash"},
	category.CursorGap:          {"a row is sent even if it commits after one with a higher position"},
	category.NoPrune:            {"old rows are deleted, but none that is unsent, or whose message may come again"},
	category.ShortRetention:     {"the record of a message is kept for as long as the message may come again"},
	category.NoLease:            {"a row whose worker has crashed is taken again", repeatIsSafe},
	category.Overtaking:         {"a failed message holds back the later ones with its key"},
	category.LosesPlace:         {"a retried message is not overtaken by the later ones with its key", retriesEnd},
	category.RepublishNotAtomic: {"the original is acknowledged only after the broker has confirmed its copy"},
	category.BeforeCommit:       {"the other service is not left with the effect of a transaction that was rolled back"},
	category.Transient:          {"the message survives a restart of the broker"},
}

// requiredOfJob is for a job whose queue is in the database of the change.
var requiredOfJob = []string{
	"the change and its job commit together, or not at all",
	"the job has the same kind, queue and arguments as before, including an ID that the write generates",
	"the queue's tables are in the database of the transaction, and a worker serves that queue in production",
}

// requiredOutsideDatabase is for a duplicate check whose work no transaction can cover.
var requiredOutsideDatabase = []string{
	"work that fails or is interrupted is done later: by a redelivery, or from an outbox row that commits with the record of the message",
	"a repeat of that work does no harm, as with an idempotency key that comes from the message",
	keyFromMessage,
	retriesEnd,
}

// Required returns what any repair of f must achieve, as lower-case clauses.
func Required(f *finding.Finding) []string {
	ofCategory, ofRule := requiredByCategory[f.Category], requiredByRule[f.Rule]
	switch kind := KindOf(f); {
	case f.Check != nil && f.Check.IsOutsideDatabase():
		return requiredOutsideDatabase
	case ofCategory != nil:
		return ofCategory
	case kind == Job:
		return requiredOfJob
	case kind == Outbox:
		return append(slices.Clip(ofRule), FactsOf(f).brokerKeeps())
	case ofRule != nil:
		return ofRule
	}
	return Of(f.Rule)
}
