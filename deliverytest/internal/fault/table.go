package fault

import "github.com/deliverylint/deliverylint/deliverytest/internal/op"

// Table lists every kind of fault. The scenarios that inject a fault at the same statement or call
// are in the order of this table.
var Table = []*Kind{
	Crash, NoConfirmation, Failure, Outage, Deadlock, AmbiguousFailure, RateLimit, LostResponse, BrokerRestart, NoQueue,
	HangUp, ErrorPath, DelayedRestart,
	Duplicate, LateDuplicate, DelayedDuplicate, Order, Late, Overtaking,
	Partitions, SlowPartition,
	DuplicateRace, Race, RequestRace, Overlap, TwoRelays, SlowRelay, ExpiredLock,
	Backlog, LostBacklog, MalformedMessage, Shutdown, FirstStart, CutConnection, Rebalance,
	Pause, Hold, Delay,
}

// These fixes are shared by several kinds of fault.
var (
	// deduplicate is the fix for a message that is applied twice.
	deduplicate = Fix{"make the handler idempotent", "missinginbox"}
	// guard is the fix for an old message that overwrites newer state.
	guard = Fix{"store a version, and to skip a message that is older than the row", "assignstate"}
	// lock is the fix for two handlers that both act on what they have read.
	lock = Fix{"check and write in one statement, or under a lock or a unique key", "checkthenact"}
	// lockFirst is the fix for two handlers whose events are not in the order of their commits.
	lockFirst = Fix{"lock the entity's row first, and then to store its event in an outbox in the same transaction", "publishoutsidetx"}
	// key is the fix for events about one entity that go to different partitions.
	key = Fix{"give the events of one entity the same key, and to use a balancer that hashes the key", "publishunkeyed"}
	// confirm is the fix for a message that the broker loses without an error.
	confirm = Fix{"wait until the broker confirms that it has stored the message durably", "publishunconfirmed"}
)

// These faults are tried at each operation of the service (a statement, publish or other call) for
// which their [Kind.Fits] reports true.
var (
	// Crash kills the process before a statement or call reaches its server.
	Crash = &Kind{
		Name: "crash", Class: AnyFault, Fits: holdsWork, When: "the process crashes before %[1]s",
		Effect: Effect{Before: op.Cut, Hang: UntilOthersGoOn, Then: Kill, Remark: "the process CRASHES before this"},
	}
	// NoConfirmation loses a publish for which the client has asked for no confirmation.
	NoConfirmation = &Kind{
		Name: "no confirmation", Fix: confirm, Fits: lacksResponse, When: "%[1]s does not reach %[2]s",
		Effect: Effect{Before: op.Lose, Remark: "is LOST; the publisher has asked for no confirmation"},
	}
	// Failure makes a statement, publish or other call fail once.
	Failure = &Kind{
		Name: "failure", Class: AnyFault, Fits: canFail, When: "%[1]s fails once",
		Effect: Effect{Before: op.Fail, Remark: "FAILS"},
	}
	// Outage makes all calls to a server fail from a certain call on, for more attempts than a
	// bounded retry makes.
	Outage = &Kind{
		Name: "outage", Class: AnyFault, Fits: canStartOutage, When: "%[2]s refuses each operation from %[1]s on",
		Effect:   Effect{Before: op.Fail, Then: KeepFailing, Remark: "FAILS"},
		Prolongs: Failure,
	}
	// Deadlock makes a statement the victim of a deadlock, which rolls back its whole transaction.
	Deadlock = &Kind{
		Name: "deadlock", Class: AnyFault, Fits: mayLoseTx, When: "%[1]s is the victim of a deadlock",
		Effect: Effect{Before: op.Deadlock, Remark: "meets a DEADLOCK, which rolls back its transaction"},
	}
	// AmbiguousFailure lets a call such as a COMMIT take effect, but gives its caller an error.
	// That is like a crash after the call, in a process that lives on without its connection.
	AmbiguousFailure = &Kind{
		Name: "late answer", Class: AnyFault, Fits: takesEffect, When: "%[1]s takes effect, but its caller gets an error",
		Effect:   Effect{After: op.Fail, Remark: "TAKES EFFECT, but its response is lost"},
		MayStall: true,
	}
	// RateLimit rejects an HTTP request once with the status 429.
	RateLimit = &Kind{
		Name: "rate limit", Class: AnyFault, Fits: isHTTPRequest, When: "%[1]s gets the status 429 once",
		Effect: Effect{Before: op.Throttle, Remark: "gets the status 429, TOO MANY REQUESTS"},
	}
	// LostResponse cuts the connection after an HTTP request has taken effect.
	LostResponse = &Kind{
		Name: "lost answer", Class: AnyFault, Fits: op.Is(op.HTTPResponse), When: "the %[1]s is lost",
		Effect: Effect{Before: op.Fail, Remark: "is LOST, and the connection is cut"},
	}
	// BrokerRestart loses a publish that the broker has confirmed, but has kept only in memory.
	BrokerRestart = &Kind{
		Name: "broker restart", Fix: confirm, Fits: isTransient, When: "%[2]s restarts just after %[1]s",
		Effect: Effect{Before: op.Lose, Remark: "is confirmed, but LOST before the broker has stored it"},
	}
	// NoQueue makes the broker route a published message to no queue, as if the service that
	// consumes it had not bound its queue yet.
	NoQueue = &Kind{
		Name: "no queue", Fits: needsForeignQueue, When: "the consumer's queue is not bound yet at %[1]s",
		Fix:    Fix{"make the broker return a message that no queue takes, and to treat that as an error", "publishunconfirmed"},
		Effect: Effect{Before: op.Misroute, Remark: "NO QUEUE takes this"},
	}
)

// These faults hit one operation too, but package plan chooses that operation.
var (
	// HangUp lets the caller of a request go away during a statement or call, as after a timeout.
	HangUp = &Kind{
		Name: "hang-up", Effect: Effect{Then: Abandon, Remark: "the caller HANGS UP, and then this goes on"},
		Fix: Fix{Text: "make all effects in one transaction, or to detach the context with context.WithoutCancel before the first write"},
	}
	// ErrorPath fails a write or publish that the service makes only after another failure, such as
	// that of a dead letter.
	ErrorPath = &Kind{
		Name: "error path", Effect: Effect{Before: op.Fail, Remark: "FAILS too"},
		Fix: Fix{"return this second error too, so that the message comes again or the work is finished later", "earlyack"},
	}
	// DelayedRestart kills the process after an HTTP request whose idempotency key contains the time,
	// and lets a day pass before the next process starts.
	DelayedRestart = &Kind{
		Name: "delayed restart", Effect: Crash.Effect,
		Fix: Fix{"make the key from the message's ID, or to store the key before the first attempt", "effectunkeyed"},
	}
)

// These faults give a Kafka topic many partitions.
var (
	// Partitions shows to which partitions the service's producer sends events that must stay in order.
	Partitions = &Kind{Name: "partitions", OrderFix: key}
	// SlowPartition delays the events that a service publishes to itself, so that later events in other
	// partitions come first.
	SlowPartition = &Kind{Name: "slow partition", Fix: key}
)

// These faults deliver messages a second time, or in another order.
var (
	// Duplicate delivers a message again right after it was acknowledged.
	Duplicate = &Kind{Name: "duplicate", Class: Redelivery, Fix: deduplicate, IsPlainDuplicate: true}
	// LateDuplicate delivers a message again after all later messages.
	LateDuplicate = &Kind{Name: "late duplicate", Class: Redelivery, Fix: guard}
	// DelayedDuplicate delivers a message again after 50 minutes have passed in the databases.
	DelayedDuplicate = &Kind{Name: "delayed duplicate", Fix: Fix{
		"remember a message for as long as the broker may deliver it again, which is usually days", "missinginbox",
	}}
	// Order delivers the messages in another order.
	Order = &Kind{Name: "order", Fix: guard}
	// Late delivers a message after a newer message. The stale message should then change nothing.
	Late = &Kind{Name: "late", Fix: guard}
	// Overtaking gives a program its next message while a statement or call for the previous
	// message hangs.
	Overtaking = &Kind{Name: "overtaking", Class: Redelivery, Fix: Fix{
		"acknowledge a message, or mark an outbox row, only when that very message or row is done", "earlyack",
	}}
)

// These faults make the service work on two things at the same time, mostly in two replicas.
var (
	// DuplicateRace gives the same message to two replicas.
	DuplicateRace = &Kind{Name: "duplicate race", Class: Redelivery, Fix: lock}
	// Race gives two different messages to two replicas.
	Race = &Kind{Name: "race", Fix: lock, OrderFix: lockFirst, IsAcceptedByName: true}
	// RequestRace gives two requests, or the same request twice, to two replicas.
	RequestRace = &Kind{Name: "request race", Family: Race.Name, Fix: lock, OrderFix: lockFirst}
	// Overlap gives one process its next message or request while it is working on the previous one.
	Overlap = &Kind{
		Name: "overlap", Family: Race.Name, OrderFix: lockFirst,
		Effect: Effect{Then: SendNext, Remark: "WAITS, while the process gets more work"},
		Fix:    Fix{"share no variable between handlers, and to check and write in one statement or under a lock", "checkthenact"},
	}
	// TwoRelays lets the outbox relays of two replicas read the same rows.
	TwoRelays = &Kind{Name: "two relays", Fix: Fix{"let a relay lock the rows that it sends", "outboxrelay"}}
	// SlowRelay pauses a relay before its publish, while another replica stores and relays a later event.
	SlowRelay = &Kind{
		Name: "slow relay", Effect: Pause.Effect, LeavesDuplicates: true, Fix: TwoRelays.Fix,
		OrderFix: Fix{"let only one relay at a time send the events of a key, which SKIP LOCKED does not ensure", "outboxrelay"},
	}
	// ExpiredLock pauses a replica during a race, and deletes a lock that the replica holds.
	ExpiredLock = &Kind{
		Name: "expired lock", Class: Redelivery,
		Fix: Fix{Text: "store a token in the lock, and to release the lock by a script that compares the token"},
		Effect: Effect{
			Then:   Yield,
			Remark: "PAUSED before this, and its lock is DELETED by a third replica, which had stalled until its own had expired",
		},
	}
)

// These faults are events of production: a program starts or stops, or its broker changes.
var (
	// Backlog starts a program while several messages wait, and makes its first statement or call
	// slow.
	Backlog = &Kind{
		Name: "backlog", Class: Redelivery, Effect: Effect{Hang: ForOnePeriod, Remark: "is SLOW"},
		Fix: Fix{Text: "keep messages apart that are handled at once or in one batch, including duplicates"},
	}
	// LostBacklog restarts the broker while messages wait for a program in a queue that is not durable.
	LostBacklog = &Kind{
		Name: "lost backlog", Effect: Effect{Remark: "RESTART"},
		Fix: Fix{Text: "declare the queue as durable, or to give the stream file storage"},
	}
	// MalformedMessage puts a message that cannot be decoded in front of a valid message.
	MalformedMessage = &Kind{
		Name: "unreadable message", Class: Redelivery, MayStall: true,
		Fix: Fix{"drop a message that cannot be decoded, or to keep it as a dead letter", "poisonretry"},
	}
	// Shutdown sends SIGTERM to a program while one of its statements or calls hangs.
	Shutdown = &Kind{
		Name: "shutdown", Class: Redelivery,
		Effect: Effect{Hang: ForOnePeriod, Then: Terminate, Remark: "HANGS for a while, and the process gets SIGTERM"},
		Fix:    Fix{"finish the work in hand after SIGTERM, or to leave its message unacknowledged", "earlyack"},
	}
	// FirstStart sends a request to the program under test while the program is still setting up a
	// new database.
	FirstStart = &Kind{
		Name: "first start", Effect: Effect{Remark: "is SLOW, and the port is open"}, SlowsStart: true,
		Fix: Fix{Text: "open the port only when the start has finished"},
	}
	// CutConnection restarts the broker while the program is idle, which cuts the program's
	// connections. The test does not control whether the program connects again before its next
	// publish.
	CutConnection = &Kind{
		Name: "cut connection", Class: Redelivery, Effect: Effect{Remark: "the connections are CUT"},
		MayStall: true, IsNoticedLate: true,
		Fix: Fix{Text: "connect again or exit when the connection is lost, and to repeat each publish that has failed"},
	}
	// Rebalance tells the consumer group of an idle program to rebalance.
	Rebalance = &Kind{
		Name: "rebalance", Class: Redelivery, Effect: Effect{Remark: "REBALANCE"},
		MayStall: true, IsNoticedLate: true,
		Fix: Fix{Text: "consume in a loop, so that the program joins its group again"},
	}
)

// These faults only change the timing within a scenario of another kind, such as a race. Reports
// never mention them, so they have no name.
var (
	// Pause stops a process before a statement or call, while the other process of a race goes on.
	Pause = &Kind{Effect: Effect{Then: Yield, Remark: "PAUSED before this"}}
	// Hold keeps an autocommit write from committing, so that a second process of the service can
	// race with the write.
	Hold = &Kind{Effect: Effect{Before: op.Hold}}
	// Delay holds back a statement or call until the next message has come.
	Delay = &Kind{Effect: Effect{Hang: UntilNextMessage, Remark: "HANGS"}}
)

// takesEffect reports whether o can take effect for good although its caller gets an error, as a
// COMMIT or a confirmed publish can. It is false for an HTTP request, which gets the fault
// [LostResponse] instead.
func takesEffect(o op.Operation) bool {
	switch o.Kind {
	case op.Commit, op.Wrapped:
		return true
	case op.Publish:
		return !lacksResponse(o)
	}
	return o.Autocommits && o.Kind != op.Poll
}

// holdsWork reports whether a process has unfinished work, which a crash could lose, just before it
// makes the statement or call o. That is true unless o is an outbox relay's polling query.
func holdsWork(o op.Operation) bool { return o.Kind != op.Poll }

// lacksResponse reports whether o is a publish without a confirmation, which can only be lost.
func lacksResponse(o op.Operation) bool { return o.Risk == op.Unconfirmed }

// canFail reports whether the caller of o can get an error before o has any effect.
func canFail(o op.Operation) bool { return !lacksResponse(o) && o.Kind != op.HTTPResponse }

// canStartOutage reports whether an outage may be injected at the statement or call o: o must be
// able to return an error, and must not be an outbox relay's polling query.
func canStartOutage(o op.Operation) bool { return holdsWork(o) && canFail(o) }

func mayLoseTx(o op.Operation) bool { return o.MayLoseTx }

func isHTTPRequest(o op.Operation) bool { return o.Kind == op.HTTPRead || o.Kind == op.HTTPWrite }

// isTransient reports whether o is a publish that the broker confirms before it has stored the
// message durably.
func isTransient(o op.Operation) bool { return o.Risk == op.Transient }

// needsForeignQueue reports whether o is a confirmed publish that none of the service's own queues
// takes, so that the message depends on a queue which another service declares.
func needsForeignQueue(o op.Operation) bool { return o.IsUnrouted && !lacksResponse(o) }
