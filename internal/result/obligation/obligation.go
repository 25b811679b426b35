// Package obligation says in words what a repair has to show, for plans and for -compare.
package obligation

import (
	"strings"

	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

const (
	stableKey        = "the key of the claim is the same in each delivery of a message, and differs between messages"
	admitsOne        = "a unique key, condition or lock admits one delivery"
	sharedTx         = "the claim and the effect share one transaction or statement"
	storedWithChange = "the event is stored in the transaction of the change"
	ackFollowsWork   = "the ack follows the work, or the commit of a row from which a running job does it"
	failureIsRetried = "a failure leads to a redelivery or a dead letter"
)

var claim = []string{
	stableKey,
	admitsOne,
	"the outcome is tested, and a duplicate skips the effect",
	sharedTx,
}

var byRule = map[string][]string{
	rulename.PublishOutsideTx: {
		storedWithChange,
		"that transaction commits, unless storing the event fails",
		"a running relay sends it, and marks it only after the broker has confirmed it",
	},
	rulename.EarlyAck: {
		ackFollowsWork,
		failureIsRetried,
	},
	rulename.MissingInbox: claim,
	rulename.CheckThenAct: claim,
	rulename.AssignState: {
		"the write rejects an older message by its version, its time or the legal previous states",
		"that test is in the write, or under the lock of its row",
	},
	rulename.OutboxRelay:        {"a running relay selects each row, and marks it only after a successful publish"},
	rulename.PublishUnconfirmed: {"the publish waits for the broker, and its failure is handled"},
	rulename.PublishUnkeyed:     {"the messages of one entity share an ordering key"},
	rulename.EffectUnkeyed:      {"every attempt sends the same idempotency key"},
	rulename.PoisonRetry:        {"the retries are bounded, and a message that keeps failing is kept"},
	rulename.Requirements:       {"every caller meets the requirement that the settings state"},
}

// Of returns the obligations of a rule, as lower-case clauses.
func Of(rule string) []string { return byRule[rule] }

// Unmet returns the obligation that a finding of the given category fails.
func Unmet(rule, name string) string {
	switch name {
	case category.AfterCommit, category.DualWrite, category.InsideTx, category.BeforeWrite, category.OutboxOutsideTx:
		return storedWithChange + ", or a running job sends it again from the changed row"
	case category.OutboxUncommitted, category.OutboxErrorIgnored:
		return "the transaction commits, unless storing the event fails"
	case category.BeforeEffect, category.AutoAck, category.OutOfOrder:
		return ackFollowsWork
	case category.OnFailure, category.GivenUp:
		return failureIsRetried
	case category.LockEndsEarly:
		return "the locking query, the send and the mark use one open transaction, unless a lease claims the rows"
	case category.UnstableKey:
		return stableKey
	case category.CheckOutsideTx, category.ClaimIgnored, category.NoDedupe:
		return admitsOne + ", and a duplicate skips the effect"
	case category.RecordOutsideTx, category.MarkBeforeEffect, category.VolatileStore:
		return sharedTx
	}
	return strings.Join(Of(rule), "; ")
}
