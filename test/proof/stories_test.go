package proof_test

import "fmt"

// story is a mistake that deliverylint reports, as a service in services/<name>.
type story struct {
	name string
	// rule is the rule and category under which it is reported.
	rule string
	// also are categories that the same lines are reported under.
	also []string
	// needsRelay is set if also is about a missing relay, so that only rule remains once there is one.
	needsRelay bool
	// fix says what deliverylint writes to mend it; empty if it has nothing yet.
	fix string
	// jobs is set if what it publishes are jobs in the database.
	jobs bool
	// tables are those that it uses, if it is a story of a variant. shows names its store halves, without the store.
	tables, shows []string
	// relay names the service that runs its relay, if that is not idle. ownOutbox is set if that reads outgoing_events.
	relay     string
	ownOutbox bool
	// deadLetters is set if its AMQP queue is durable, and routes rejected messages to another.
	deadLetters bool
	// pushesRight is set if its Redis list is filled from the right.
	pushesRight bool
	// takes is how the service is told what to do.
	takes source
	// message is what the i-th message says; nil for an order's ID.
	message func(i int) string
	// applied counts how often each message was applied: a query of id and count.
	applied string
	// newest is the query of what is stored last, where the messages are versions
	// of one thing.
	newest string
}

// source is where a service is told what to do.
type source int

const (
	requests source = iota
	jetStream
	rabbitMQ
	kafka
	redisList
)

func stories() []story {
	return []story{
		{name: "aftercommit", rule: "publishoutsidetx/after-commit", fix: enqueue},
		{name: "aftercommitjob", jobs: true, rule: "publishoutsidetx/after-commit", fix: "-fix: `InsertTx`"},
		{name: "dualwrite", rule: "publishoutsidetx/dual-write", fix: enqueue},
		{name: "insidetx", rule: "publishoutsidetx/inside-tx", fix: enqueue},
		{name: "insidetxjob", jobs: true, rule: "publishoutsidetx/inside-tx", fix: "-fix: `InsertTx`"},
		{name: "beforewrite", rule: "publishoutsidetx/before-write"},
		{name: "outboxoutside", rule: "publishoutsidetx/outbox-outside-tx", also: []string{"outboxrelay/no-relay"}, needsRelay: true, fix: rebound},

		{name: "checkoutside", rule: "checkthenact/check-outside-tx", takes: jetStream, message: credit, applied: credited, fix: "-fix: repeat the test in the update"},
		{name: "recordoutside", rule: "checkthenact/record-outside-tx", takes: jetStream, message: credit, applied: credited, fix: claimed},
		{name: "markbefore", rule: "checkthenact/mark-before-effect", takes: jetStream, message: credit, applied: credited, fix: "-fix: claim in the transaction of the work"},
		{name: "volatilestore", rule: "checkthenact/volatile-store", also: []string{"missinginbox/no-dedupe"},
			takes: jetStream, message: credit, applied: credited, fix: claimed},
		{name: "claimignored", rule: "checkthenact/claim-ignored", takes: jetStream, message: credit, applied: credited, fix: "-fix: return if the claim inserts no row"},

		{name: "nodedupe", rule: "missinginbox/no-dedupe", takes: jetStream, message: credit, applied: credited, fix: claimed},
		{name: "unstablekey", rule: "missinginbox/unstable-key", takes: jetStream, message: credit,
			applied: "SELECT account, count(*) FROM payments GROUP BY account", fix: claimed},

		{name: "unguarded", rule: "assignstate/unguarded", takes: jetStream, message: status, newest: "SELECT version FROM shipments", fix: "-fix: skip an older version"},
		{name: "unversioned", rule: "assignstate/unguarded", takes: jetStream, message: status, newest: "SELECT substr(status, 2) FROM bookings", fix: "-fix: a version column and its migration"},
		{name: "transitions", rule: "assignstate/unguarded", takes: jetStream, message: status, newest: "SELECT substr(status, 2) FROM tickets", fix: "-fix: the declared transitions"},
		{name: "arrivaltime", rule: "assignstate/arrival-time", takes: jetStream, message: reading, newest: "SELECT reading FROM meters"},

		{name: "ackbefore", rule: "earlyack/before-effect", takes: jetStream, message: parcel, applied: kept},
		{name: "autoack", rule: "earlyack/auto-ack", takes: rabbitMQ, message: parcel, applied: kept},
		{name: "onfailure", rule: "earlyack/on-failure", takes: jetStream, message: parcel, applied: kept, fix: "-fix: a delayed nack"},
		{name: "givenup", rule: "earlyack/given-up", takes: rabbitMQ, message: parcel, applied: kept},
		{name: "outoforder", rule: "earlyack/out-of-order", takes: kafka, message: parcel, applied: kept},
	}
}

const (
	rebound  = "-fix: the row in the transaction"
	enqueue  = "-wire and -fix: the publish stored in the transaction"
	claimed  = "scaffold and -fix: `inbox.Do`"
	credited = "SELECT id, cents FROM accounts"
	kept     = "SELECT id, 1 FROM parcels"
)

// entity is what a message is about, by the message's number.
func entity(i int) string { return fmt.Sprintf("e%d", i) }

func credit(i int) string {
	return fmt.Sprintf(`{"id": "m%d", "account": "%s", "cents": 1}`, i, entity(i))
}

func parcel(i int) string { return entity(i) }

// status and reading tell of one thing, each time later.
func status(i int) string {
	return fmt.Sprintf(`{"order": "e0", "status": "s%d", "version": %d}`, i, i)
}

func reading(i int) string {
	return fmt.Sprintf(`{"meter": "e0", "reading": %d, "at": "2026-01-01T00:00:%02dZ"}`, i, i)
}
