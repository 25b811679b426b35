// Package obligation says in words what a repair has to show, for plans and for -compare.
package obligation

import "github.com/deliverylint/deliverylint/internal/result/rulename"

var claim = []string{
	"the key of the claim is the same in each delivery of a message, and differs between messages",
	"a unique key, condition or lock admits one delivery",
	"the outcome is tested, and a duplicate skips the effect",
	"the claim and the effect share one transaction or statement",
}

var byRule = map[string][]string{
	rulename.PublishOutsideTx: {
		"the event is stored in the transaction of the change",
		"that transaction commits, unless storing the event fails",
		"a running relay sends it, and marks it only after the broker has confirmed it",
	},
	rulename.EarlyAck: {
		"the ack follows the work, or the commit of a row from which a running job does it",
		"a failure leads to a redelivery or a dead letter",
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
