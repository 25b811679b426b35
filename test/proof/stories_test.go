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
	// harm is how the library fails its wrong form.
	harm harm
	// fix says what deliverylint writes to mend it; empty if it has nothing yet.
	fix string
	// alone is the expression that constructs it, if it is fixed in a module of its own. The fix
	// generates no outbox beside another one, and moves no publish that another could overtake.
	alone string
	// jobs is set if what it publishes are jobs in the database.
	jobs bool
	// tables are those that it uses, if it is a story of a variant. shows names its store halves, without the store.
	tables, shows []string
	// relay names the service that runs its relay, if that is not idle. ownOutbox is set if that reads outbox_events.
	relay     string
	ownOutbox bool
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
		{name: "aftercommit", rule: "publishoutsidetx/after-commit", harm: eventLost, fix: enqueue, alone: "aftercommit.New(db, js)"},
		{name: "aftercommitjob", jobs: true, rule: "publishoutsidetx/after-commit", harm: jobLost, fix: "-fix: `InsertTx`"},
		{name: "dualwrite", rule: "publishoutsidetx/dual-write", harm: eventLost, fix: enqueue, alone: "dualwrite.New(db, events.New(js))"},
		{name: "insidetx", rule: "publishoutsidetx/inside-tx", harm: eventUntrue, fix: enqueue, alone: "insidetx.New(db, events.New(js))"},
		{name: "insidetxjob", jobs: true, rule: "publishoutsidetx/inside-tx", harm: eventUntrue, fix: "-fix: `InsertTx`"},
		{name: "beforewrite", rule: "publishoutsidetx/before-write", harm: harm{"request_1/^failure_at_UPDATE", untrue}},
		{name: "outboxoutside", rule: "publishoutsidetx/outbox-outside-tx", harm: harm{"request_1/^crash_at_INSERT_outbox$", `crashes before INSERT outbox, the request is not atomic(?s:.*)Done[^\n]*\n +orders.state where id = "e0": got "paid", want "new"`}, also: []string{"outboxrelay/no-relay"}, needsRelay: true, fix: rebound},

		{name: "checkoutside", rule: "checkthenact/check-outside-tx", harm: racedCredit, takes: jetStream, message: credit, applied: credited, fix: "-fix: repeat the test in the update"},
		{name: "recordoutside", rule: "checkthenact/record-outside-tx", harm: harm{"message_1/^crash_at_INSERT", `crashes before INSERT processed, ` + creditedTwice}, takes: jetStream, message: credit, applied: credited, fix: claimed},
		{name: "markbefore", rule: "checkthenact/mark-before-effect", harm: lostCredit, takes: jetStream, message: credit, applied: credited, fix: "-fix: claim in the transaction of the work"},
		{name: "volatilestore", rule: "checkthenact/volatile-store", harm: harm{"message_1/^crash_at_ack", `crashes before it acknowledges message 1, ` + creditedTwice}, also: []string{"missinginbox/no-dedupe"},
			takes: jetStream, message: credit, applied: credited, fix: claimed},
		{name: "claimignored", rule: "checkthenact/claim-ignored", harm: doubledCredit, takes: jetStream, message: credit, applied: credited, fix: "-fix: return if the claim inserts no row"},

		{name: "nodedupe", rule: "missinginbox/no-dedupe", harm: doubledCredit, takes: jetStream, message: credit, applied: credited, fix: claimed},
		{name: "unstablekey", rule: "missinginbox/unstable-key", harm: doubledPayment, takes: jetStream, message: credit,
			applied: "SELECT account, count(*) FROM payments GROUP BY account", fix: claimed},

		{name: "unguarded", rule: "assignstate/unguarded", harm: overwritten(`shipments.status where [^:]*: got "s0", want "s1"`), takes: jetStream, message: status, newest: "SELECT version - 1 FROM shipments", fix: "-fix: skip an older version"},
		{name: "unversioned", rule: "assignstate/unguarded", harm: overwritten(`bookings.status where [^:]*: got "s0", want "s1"`), takes: jetStream, message: status, newest: "SELECT substr(status, 2) FROM bookings", fix: "-fix: a version column and its migration"},
		{name: "transitions", rule: "assignstate/unguarded", harm: overwritten(`tickets.status where [^:]*: got "s0", want "s1"`), takes: jetStream, message: status, newest: "SELECT substr(status, 2) FROM tickets", fix: "-fix: the declared transitions"},
		{name: "arrivaltime", rule: "assignstate/arrival-time", harm: overwritten(`meters.reading where [^:]*: got 0, want 1`), takes: jetStream, message: reading, newest: "SELECT reading FROM meters"},

		{name: "ackbefore", rule: "earlyack/before-effect", harm: lostInCrash, takes: jetStream, message: parcel, applied: kept},
		{name: "autoack", rule: "earlyack/auto-ack", harm: lostInCrash, takes: rabbitMQ, message: parcel, applied: kept},
		{name: "onfailure", rule: "earlyack/on-failure", harm: lostInFailure, takes: jetStream, message: parcel, applied: kept, fix: "-fix: a delayed nack"},
		{name: "givenup", rule: "earlyack/given-up", harm: lostInFailure, takes: rabbitMQ, message: parcel, applied: kept},
		{name: "outoforder", rule: "earlyack/out-of-order", harm: harm{"message_1/^overtaking", `message 2 comes during INSERT parcels, and the process then crashes, ` + parcelLost}, takes: kafka, message: parcel, applied: kept},
	}
}

const (
	rebound  = "-fix: the row in the transaction"
	enqueue  = "-fix: a generated outbox"
	claimed  = "scaffold and -fix: `inbox.Do`"
	credited = "SELECT id, cents FROM accounts"
	kept     = "SELECT id, 1 FROM parcels"
)

// Patterns for what the library finds wrong.
const (
	creditedTwice = `accounts.cents where [^:]*: got 2, want 1`
	parcelLost    = `parcels lacks \{"id": "e0"\}`
	// untrue is an event whose order is not paid.
	untrue = `fails once, the request is not atomic: orders.state where id = "e0": got "new", want "paid"`
)

// The harms that several stories have.
var (
	eventLost      = harm{"request_1/^crash_at_publish", `crashes before publish orders.paid, (the request is not atomic: )?the topic orders.paid never gets`}
	eventUntrue    = harm{"request_1/^failure_at_COMMIT_after_UPDATE_orders", untrue}
	jobLost        = harm{"request_1/^crash_at_WITH_river_job", `crashes before WITH river_job, the request is not atomic: river_job lacks \{[^\n]*"args.order": "e0"`}
	lostCredit     = harm{"message_1/^crash_at_UPDATE_accounts", `crashes before UPDATE accounts, accounts.cents where [^:]*: got 0, want 1`}
	doubledCredit  = harm{"message_1/^duplicate$", `message 1 comes twice, ` + creditedTwice}
	racedCredit    = harm{"message_1/^duplicate_race_at_UPDATE_accounts", `two replicas get message 1 at once, ` + creditedTwice}
	doubledPayment = harm{"message_1/^duplicate$", `message 1 comes twice, payments has the extra row`}
	lostInCrash    = harm{"message_1/^crash_at_INSERT", `crashes before INSERT parcels, ` + parcelLost}
	lostInFailure  = harm{"message_1/^failure_at_INSERT", `INSERT parcels fails once, ` + parcelLost}
)

// overwritten returns the harm of a late message that leaves the given difference.
func overwritten(difference string) harm {
	return harm{"message_1_after_2/^late$", `(?s)message 1 comes after message 2.*` + difference}
}

// shortOutage is a number of attempts. In the default outage, a generated relay backs off for a minute and a half.
const shortOutage = 3

// subject returns st as the library runs it, with two messages.
func (st story) subject(schema []string, program string) subject {
	s := subject{Commands: [][2]string{{program, st.name}}, Schema: schema, Jobs: st.jobs, Broker: st.takes, Questions: []string{"Messages"}}
	message := st.message
	switch {
	case st.jobs:
		s.Questions, message = []string{"Requests"}, entity
	case st.takes == requests:
		s.Questions, message, s.Broker = []string{"Requests"}, entity, jetStream
		s.Attempts = shortOutage
	case st.newest != "":
		s.Questions = []string{"Late", "Messages"}
	}
	s.Messages = []string{message(0), message(1)}
	if st.relay != "" {
		s.Commands = append(s.Commands, [2]string{program, st.relay})
	}
	return s
}

// entity is what a message is about, by the message's number.
func entity(i int) string { return fmt.Sprintf("e%d", i) }

func credit(i int) string {
	return fmt.Sprintf(`{"id": "m%d", "account": "%s", "cents": 1}`, i, entity(i))
}

func parcel(i int) string { return entity(i) }

// status and reading tell of one thing, each time later. Versions start at 1, since the guard of a fix takes 0 for a missing one.
func status(i int) string {
	return fmt.Sprintf(`{"order": "e0", "status": "s%d", "version": %d}`, i, i+1)
}

func reading(i int) string {
	return fmt.Sprintf(`{"meter": "e0", "reading": %d, "at": "2026-01-01T00:00:%02dZ"}`, i, i)
}
