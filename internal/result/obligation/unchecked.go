package obligation

import (
	"cmp"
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

// String returns a noun phrase without an article. It is a value in the JSON report, so it must not change.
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

// Facts holds what is known about some repairs of one kind. The zero value gives a list in general words, with all its items.
type Facts struct {
	// Categories are those of the findings, and Clients the import paths of their brokers' clients, with "" for an unknown one.
	Categories, Clients []string
	// Tests holds their examples of a test, with "" for a finding that has none.
	Tests []finding.TestName
	// Publishes holds the calls that an outbox replaces, and Outboxes the tables that store their events.
	Publishes, Outboxes []string
	// Keys holds a noun phrase for each key by which a duplicate is recognized.
	Keys []string
	// Versions holds the columns that are compared with a version or time, and States those that are compared with a state.
	Versions, States []string
	// KeepsSchema reports whether the repairs need no new table, column or key.
	KeepsSchema bool
	// TakesNoLock reports whether the repaired relays lock no rows.
	TakesNoLock bool
}

// FactsOf returns what f alone says about its repair.
func FactsOf(f *finding.Finding) Facts {
	client := f.BrokerClient
	if f.Option != nil { // the finding is at the options of the client, and not at one of its calls
		client = cmp.Or(client, f.Option.Package)
	}
	return Facts{Categories: []string{f.Category}, Clients: []string{client}, Tests: []finding.TestName{f.Test}}
}

// Join returns the facts of the repairs of both n and m. Its lists are sorted and have no repeats.
func (n Facts) Join(m Facts) Facts {
	return Facts{
		Categories: join(n.Categories, m.Categories), Clients: join(n.Clients, m.Clients), Tests: join(n.Tests, m.Tests),
		Publishes: join(n.Publishes, m.Publishes), Outboxes: join(n.Outboxes, m.Outboxes),
		Keys: join(n.Keys, m.Keys), Versions: join(n.Versions, m.Versions), States: join(n.States, m.States),
		KeepsSchema: n.KeepsSchema && m.KeepsSchema, TakesNoLock: n.TakesNoLock && m.TakesNoLock,
	}
}

func join[T cmp.Ordered](a, b []T) []T {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b))))
}

// A List says what the check of a repair does not cover.
type List struct {
	// Items are lower-case clauses that the author must make sure of.
	Items []string
	// Test is the experiment that the old code fails and a repair passes, as an instruction that starts in lower case.
	Test string
}

// Unchecked returns the list for the repairs of kind k.
func (k Kind) Unchecked(n Facts) List {
	return List{Items: slices.DeleteFunc(k.items(n), func(item string) bool { return item == "" }), Test: k.test(n)}
}

// items returns the items of a list, with "" for each that does not apply.
func (k Kind) items(n Facts) []string {
	switch k {
	case Outbox:
		relay := "the relay runs in production, and gives up no row, however many attempts have failed"
		if migration := n.migration("creates " + or(n.Outboxes, "the table ", "the outbox table") + " in each deployed database"); migration != "" {
			relay = migration + "; " + relay
		}
		return []string{
			"the stored event is the one that " + or(n.Publishes, "the call of ", "the old code") + " sent: the same topic or routing key, encoding and values, including an ID that the write generates",
			"no event is skipped by an old condition or a conflict on a key, and the caller gets an error if the transaction fails, or if the event is too large for the broker",
			relay,
			n.brokerKeeps(),
		}
	case Job:
		return []string{
			"the job has the same kind, queue and arguments as before, including an ID that the write generates",
			"no job is skipped by an old condition or as a duplicate, and the caller gets an error if the transaction fails",
			"the queue's tables are in the database of the transaction, and a worker serves that queue in production",
		}
	case Resend:
		return []string{
			"the job or redelivery that sends a lost event happens in production, and covers every such row, however old",
			"consumers get the same event as before, and tolerate one that comes late or twice",
			n.brokerKeeps(),
		}
	case Relay:
		mark := "the mark covers only the rows that were sent"
		if !n.TakesNoLock {
			mark += "; if a transaction locks them, the mark runs in it, since it would wait for ever outside"
		}
		return []string{
			n.brokerKeeps(),
			mark,
			"a row is taken again whenever its send fails or its relay dies, and one that always fails does not block the rest unnoticed",
			n.migration("adds each new column to the deployed databases, with a value for the waiting rows"),
		}
	case Cleanup:
		return []string{
			"the cleanup runs in production, and deletes no row that is still to be sent",
			"the record of a message outlasts each way in which it can come again, including a replay and a dead letter",
		}
	case Confirmation:
		return []string{
			n.brokerKeeps(),
			"each caller retries or reports a failed publish, and the wait for the broker has a time limit",
			"consumers tolerate the duplicate that a retry may send",
		}
	case OrderingKey:
		return []string{
			"the key is always set, and is the same for all messages of one entity, from every producer",
			"consumers handle the messages of one key one at a time, also when they retry",
		}
	case Acknowledgement:
		return []string{
			"a failed message comes again or is kept: a consumer that stops is restarted or ends the process, and any dead-letter queue exists and confirms what is sent to it",
			"a message that can never succeed is set aside and blocks no others, but one that fails temporarily, as by a timeout, is tried again",
			"the work that a retry repeats is idempotent, even if later messages overtake it, and nothing that the first attempt stored makes the retry skip it",
			"each consumer that shares the changed code acknowledges its messages, before the broker's deadline",
		}
	case DuplicateCheck:
		return []string{
			n.tellsMessagesApart(),
			"a duplicate ends quietly, even while the first delivery is still running: it stores no second event, returns no error, and is not reported as refused",
			n.migration("adds each new key or column to the deployed databases; note that IF NOT EXISTS silently skips a table or index whose name exists"),
			"any work outside the transaction, such as a publish or a call, is not lost if the first delivery fails before it, and is idempotent",
		}
	case IdempotencyKey:
		return []string{
			"the key is always set, is the same in each attempt, and differs between requests that must both take effect",
			"the other service honors the key for as long as a retry may come, and its answer to a repeat counts as success",
		}
	case OrderingGuard:
		values := "the existing rows have a value that the guard accepts, and the other writers keep that value current"
		return append(n.ordersChanges(),
			"an out-of-order message overwrites no other copy of the state, such as a cache, and does not publish it; a duplicate is refused too, and must undo nothing",
			cmp.Or(n.migration("adds any new column; "+values), values),
		)
	}
	return []string{"the settings state the requirement for each function and table that needs it"}
}

// migration returns the item that a migration does something, or "" if the repairs need none.
func (n Facts) migration(predicate string) string {
	if n.KeepsSchema {
		return ""
	}
	return "a migration that really runs " + predicate
}

// storage says what a broker needs in order to keep a message. A client is known by a part of its import path.
var storage = []struct {
	clients []string
	needs   string
}{
	{[]string{"amqp", "rabbitmq"}, "each message is persistent, a durable queue is bound for it, and the publish waits for the confirmation of that very message"},
	{[]string{"kafka", "sarama", "franz-go"}, "the topic exists and has replicas, and the publish waits for all that are in sync"},
	{[]string{"nats"}, "a stream with file storage covers the subject, and the publish waits for its confirmation"},
}

// brokerKeeps returns the item about the broker, in its own terms if all the repairs have the same.
func (n Facts) brokerKeeps() string {
	const lead = "the broker keeps what is sent, even if it restarts: "
	for _, broker := range storage {
		isOther := func(client string) bool {
			return !slices.ContainsFunc(broker.clients, func(part string) bool { return strings.Contains(client, part) })
		}
		if len(n.Clients) > 0 && !slices.ContainsFunc(n.Clients, isOther) {
			return lead + broker.needs
		}
	}
	return lead + "its destination exists and is persistent, and the publish waits for the confirmation of that very message"
}

// tellsMessagesApart returns the item about the keys or conditions by which a duplicate is recognized.
func (n Facts) tellsMessagesApart() string {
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
func (n Facts) ordersChanges() (items []string) {
	if len(n.Versions) > 0 || len(n.States) == 0 {
		items = append(items, "the sender always sets "+or(n.Versions, "the value that is compared with ", "any version or time that is compared")+
			", and increases it with each change; a time in whole seconds, or the time of arrival, does not do that")
	}
	if len(n.States) > 0 || len(n.Versions) == 0 {
		items = append(items, or(n.States, "the guard on ", "any guard on a status")+" lets a row skip states, since a message may come early, "+
			"and never lets it go back; no legal change, such as a reopening, needs to go back")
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
