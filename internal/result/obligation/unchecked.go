package obligation

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/phrase"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// This file lists what a confirmed repair leaves to its author. The items are the mistakes of repairs that
// the check has confirmed, and that the code alone does not show. A list has at most four, so that it is read.

// A Kind is a kind of repair. Each has one [List].
type Kind uint8

// The kinds, in the order of a report.
const (
	Outbox Kind = iota
	// Job stores a job in a queue that the service's own database holds.
	Job
	// Resend recovers a lost event without an outbox: a poller, a periodic job or a redelivery sends it again.
	Resend
	Relay
	Cleanup
	Confirmation
	OrderingKey
	Acknowledgement
	DuplicateCheck
	IdempotencyKey
	OrderingGuard
	Requirement
)

// String returns a noun phrase without an article.
func (k Kind) String() string {
	return [...]string{
		"outbox", "stored job", "recovery of lost events", "relay", "cleanup", "confirmed publish", "ordering key",
		"acknowledgement", "duplicate check", "idempotency key", "ordering guard", "requirement",
	}[k]
}

// KindOf returns the usual kind of repair for f.
func KindOf(f *finding.Finding) Kind {
	if f.Rule == rulename.PublishOutsideTx && f.IsDatabaseJob {
		return Job
	}
	return KindOfCategory(f.Rule, f.Category)
}

// KindOfCategory returns the usual kind of repair for the findings of a category.
func KindOfCategory(rule, name string) Kind {
	switch rule {
	case rulename.PublishOutsideTx:
		return Outbox
	case rulename.OutboxRelay:
		if name == category.NoPrune || name == category.ShortRetention {
			return Cleanup
		}
		return Relay
	case rulename.PublishUnconfirmed:
		return Confirmation
	case rulename.PublishUnkeyed:
		return OrderingKey
	case rulename.EarlyAck, rulename.PoisonRetry:
		return Acknowledgement
	case rulename.MissingInbox, rulename.CheckThenAct:
		return DuplicateCheck
	case rulename.EffectUnkeyed:
		return IdempotencyKey
	case rulename.AssignState:
		return OrderingGuard
	}
	return Requirement
}

// Names holds the parts of the code that some repairs rest on. Where a field is empty, a list uses general words.
type Names struct {
	// Publishes holds the calls that an outbox replaces, and Outboxes the tables that store their events.
	Publishes, Outboxes []string
	// Keys holds a noun phrase for each key by which a duplicate is recognized.
	Keys []string
	// Versions holds the columns that are compared with a version or time, and States those that are compared with a state.
	Versions, States []string
}

// Join returns the names of both n and m, sorted and without repeats.
func (n Names) Join(m Names) Names {
	join := func(a, b []string) []string { return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b)))) }
	return Names{
		Publishes: join(n.Publishes, m.Publishes), Outboxes: join(n.Outboxes, m.Outboxes),
		Keys: join(n.Keys, m.Keys), Versions: join(n.Versions, m.Versions), States: join(n.States, m.States),
	}
}

// A List says what the check of a repair does not cover.
type List struct {
	// Items are lower-case clauses that the author must make sure of.
	Items []string
	// Test is the experiment that would show a mistake in them, as a lower-case instruction.
	Test string
}

const (
	brokerKeeps  = "the broker keeps what is sent: a durable stream or bound queue exists for it, and the publish waits for the broker's confirmation"
	migrates     = "a migration that really runs"
	onDeployedDB = "on a copy of the deployed database, "
)

// Unchecked returns the list for the repairs of kind k.
func (k Kind) Unchecked(n Names) List {
	switch k {
	case Outbox:
		return List{[]string{
			"the stored event is the one that " + or(n.Publishes, "the call of ", "the old code") + " sent: the same topic or routing key, encoding and values, including an ID that the write generates",
			"no event is skipped by an old condition or a conflict on a key, and the caller gets an error if the transaction fails",
			migrates + " creates " + or(n.Outboxes, "the table ", "the outbox table") + " in each deployed database",
			"the relay runs in production, and " + brokerKeeps,
		}, onDeployedDB + "stop the broker, change one entity twice, and start the broker: the real consumer must handle both events as before"}
	case Job:
		return List{[]string{
			"the job has the same kind, queue and arguments as before, including an ID that the write generates",
			"no job is skipped by an old condition or as a duplicate, and the caller gets an error if the transaction fails",
			"the queue's tables are in the database of the transaction, and a worker serves that queue in production",
		}, "stop the workers, change one entity twice, and start them: both jobs must run as before"}
	case Resend:
		return List{[]string{
			"the job or redelivery that sends a lost event happens in production, and covers every such row, however old",
			"consumers get the same event as before, and tolerate one that comes late or twice",
			brokerKeeps,
		}, "stop the broker, make a change, restart the service, and start the broker: the real consumer must handle the event"}
	case Relay:
		return List{[]string{
			brokerKeeps,
			"the mark covers only the rows that were sent, and runs in the transaction that locks them, since it would wait for ever outside it",
			"a row is taken again whenever its send fails or its relay dies, and one that always fails does not block the rest unnoticed",
			migrates + " adds each new column to the deployed databases, with a value for the waiting rows",
		}, "run two relays, stop the broker, store some events, kill one relay, and start the broker: each event must arrive, and no row stay pending"}
	case Cleanup:
		return List{[]string{
			"the cleanup runs in production, and deletes no row that is still to be sent",
			"the record of a message outlasts each way in which it can come again, including a replay and a dead letter",
		}, "stop the broker, store an event, run the cleanup, and deliver an old message again: the event must still be sent, and the message skipped"}
	case Confirmation:
		return List{[]string{
			"a durable stream or bound queue exists for the message, since a broker may confirm one that it routes nowhere",
			"each caller retries or reports a failed publish, and the wait for the broker has a time limit",
			"consumers tolerate the duplicate that a retry may send",
		}, "stop the broker, publish, and start the broker: the message must arrive, or the caller must get an error"}
	case OrderingKey:
		return List{[]string{
			"the key is always set, and is the same for all messages of one entity, from every producer",
			"consumers handle the messages of one key one at a time, also when they retry",
		}, "publish several changes of one entity, and make the first fail once: the consumer must apply them in order"}
	case Acknowledgement:
		return List{[]string{
			"the broker redelivers or keeps a failed message: its dead-letter queue exists, and a publish to that queue waits for the broker's confirmation",
			"a message that can never succeed is set aside and blocks no others, and no passing failure, such as a timeout, is taken for one",
			"the work that a retry repeats is safe to repeat, and nothing that the first attempt stored makes the retry skip it",
			"each consumer that shares the changed code acknowledges its messages, before the broker's deadline",
		}, "make the work fail for one message, stop the broker during the retries, and restore both: the message must take effect once, or be in the dead-letter queue"}
	case DuplicateCheck:
		return List{[]string{
			n.tellsMessagesApart(),
			"a duplicate, even a simultaneous one, counts neither as new nor as failed: it stores no second event, and causes no error or refusal",
			migrates + " adds each new key or column to the deployed databases; note that IF NOT EXISTS silently skips a table or index whose name exists",
			"work outside the transaction, such as a publish or a call, is not lost if the first delivery fails before it, and is safe to repeat",
		}, onDeployedDB + "deliver a real message twice at once, and then a different one about the same entity: each must take effect once, without an error"}
	case IdempotencyKey:
		return List{[]string{
			"the key is always set, is the same in each attempt, and differs between requests that must both take effect",
			"the other service honors the key for as long as a retry may come, and its answer to a repeat counts as success",
		}, "deliver one message twice, and then a different one about the same entity: the other service must act once for each"}
	case OrderingGuard:
		return List{append(n.ordersChanges(),
			"a late message overwrites no other copy of the state, such as a cache, and does not announce it; a duplicate is refused too, and must undo nothing",
			migrates+" gives the existing rows a value that the guard accepts, and the other writers keep that value current",
		), onDeployedDB + "make three changes within a second, and deliver the first and the second late: every reader must see the third"}
	}
	return List{[]string{
		"the settings state the requirement for each function and table that needs it",
	}, "stop the broker, deliver a message twice, or deliver it late, whichever the requirement is about: the result must be that of a normal run"}
}

// tellsMessagesApart returns the item about the keys or conditions by which a duplicate is recognized.
func (n Names) tellsMessagesApart() string {
	var clauses []string
	if len(n.Keys) > 0 || len(n.Versions)+len(n.States) == 0 {
		subject := or(n.Keys, "", "the key")
		if len(n.Keys) > 1 {
			subject = "each key (" + strings.Join(n.Keys, "; ") + ")"
		}
		clauses = append(clauses, subject+" is always set, is the same in each delivery, and differs between any two messages "+
			"that must both take effect, even for the same user or row")
	}
	if len(n.Versions)+len(n.States) > 0 {
		columns := phrase.Abbreviate(slices.Concat(n.Versions, n.States))
		clauses = append(clauses, "the condition on "+columns+" passes for each message that must take effect, "+
			"and never again for its duplicate, even after later changes of the row")
	}
	return strings.Join(clauses, "; ")
}

// ordersChanges returns the items about a guard by version and one by state. It leaves out one that the repairs are known not to have.
func (n Names) ordersChanges() (items []string) {
	if len(n.Versions) > 0 || len(n.States) == 0 {
		items = append(items, "the sender always sets "+or(n.Versions, "the value that is compared with ", "any version or time that is compared")+
			", and increases it with each change; a time in whole seconds, or the time of arrival, does not do that")
	}
	if len(n.States) > 0 || len(n.Versions) == 0 {
		items = append(items, or(n.States, "the guard on ", "any guard on a status")+" accepts a state after every earlier one, not only the previous one, "+
			"and after no later one, final or not; a row never returns to an earlier state")
	}
	return items
}

// or returns the names after a prefix, or the general words if there are none.
func or(names []string, prefix, general string) string {
	if len(names) == 0 {
		return general
	}
	return prefix + phrase.Abbreviate(names)
}
