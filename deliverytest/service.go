package deliverytest

import (
	"context"
	"database/sql"
	"fmt"
	"path/filepath"
	"runtime"
	"slices"
	"testing"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/judge"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/plan"
)

// A Handler handles one message or request. It returns nil if the service would acknowledge the
// message, or respond to the request with a success. If the Handler returns an error or panics, the
// test delivers the message again.
//
// The Handler must treat errors as the service's consume loop does: if the loop only logs an error
// and goes on, the Handler must return nil. The Handler must also finish all of its work before it
// returns. When the test simulates a crash, ctx is cancelled and every further operation fails.
//
// In an end-to-end test, the Handler only passes the message to the program; see [Process.Run].
//
// In an in-process test, an operation that comes after the Handler has returned fails the test, if
// the test is still running by then. A Handler that calls log.Fatal or os.Exit ends the whole test
// binary.
type Handler[M any] func(ctx context.Context, message M) error

// A Database selects the kind of SQL server that a test runs on. For example, set
// [Service.Database] to mysqltest.Database for MySQL or MariaDB.
type Database func() *op.Database

// A Service describes the system under test: how to create its schema and how to start it. M is the
// type of its messages or requests. Each of the methods Messages, Requests, AnyOrder and Late runs
// one test of the service.
type Service[M any] struct {
	// Database selects the kind of SQL server that Setup and [Process.URL] connect to. The default
	// is PostgreSQL.
	Database Database

	// Setup creates the schema, preferably with the service's own migrations, and inserts the rows
	// that every run starts from. db is a connection pool for the database at url, and the test
	// closes db afterwards.
	//
	// The test calls Setup once. It calls Setup again, on a new database, when it records the
	// golden file or finds a difference from that file, to learn which values Setup generates.
	// Setup may be nil if the service has no database, or creates all that it needs by itself.
	Setup func(db *sql.DB, url string) error

	// Start starts one instance of the service and returns its handler. It either builds the
	// service on the database at p.URL(), as main would, or runs the service's program with
	// [Process.Run]. The test calls Start for each run, for each replica in a race, and after each
	// crash. In an in-process test, Start must not start a loop that polls the database; use
	// [Process.Relay] instead.
	//
	// The runs of a test execute in parallel, unless Start keeps its connection or publisher in a
	// package-level variable. Tests of such a service must not call t.Parallel.
	Start func(p *Process) (Handler[M], error)

	// Ignore lists the data that the test leaves out when it compares final states. Each entry is a
	// pattern in the syntax of [path.Match]:
	//
	//	audit_log                 a table
	//	orders.version            a column
	//	outbox.payload.trace_id   a field of the JSON in a column
	//	publish:metrics.*         some topics
	//	publish:orders.trace_id   a field of the messages to the topic orders
	//	state:cache               a State
	//	redis:cache:*             some keys
	//	call:POST pay.example/*   some HTTP requests
	//
	// A pattern also covers the fields that are nested in what it matches. In the name of a table,
	// a Redis key or an HTTP request, a star also matches slashes. A field of an HTTP request is
	// written after its path, as in "call:POST pay.example/charges.sent_at".
	//
	// An ignored HTTP request gets no faults. So list a request here if the service may send it at
	// any time, as it does a heartbeat or a long poll.
	Ignore []string

	// DeadLetters lists where the service keeps the messages that it gives up on. Each entry is the
	// name of a table, or "publish:" followed by a topic. If a message ends up there, the test
	// delivers it again after the fault has ended, as an operator would. The service must then
	// handle the message.
	//
	// After a fault in a relay, one of the relay's messages may be missing for each dead letter. A
	// retry topic whose messages come back by themselves belongs in Ignore instead. A publish that
	// only follows an error gets its faults even then. Messages that RabbitMQ itself moves to a
	// dead-letter queue need no entry.
	DeadLetters []string

	// StopAt lists topics whose published messages the test withholds from the program's own
	// consumers. Use it to test one flow at a time in a program that consumes what it publishes.
	// Each entry is "publish:" followed by a pattern of topics, such as "publish:tasks.*".
	//
	// A publish to such a topic still gets all its faults and is part of the final state. But the
	// program's consumers never get the message and no run waits for them, so the test says nothing
	// about those consumers. Messages that the test sends with a Sender still arrive.
	//
	// Each pattern must match a message that the program publishes to Kafka, NATS or RabbitMQ in
	// the fault-free run, unless the pattern is in Ignore too. List the topic of a timer in both.
	StopAt []string

	// Timeout limits how long the test waits for the service. It limits each call of Setup and, in
	// an in-process test, each call of the code under test. The default is 30 seconds.
	//
	// In an end-to-end test, Timeout limits how long the program may make no progress, and the
	// default is 20 seconds. If the program's data or published messages differ from the expected
	// final state, the test reports the difference after a quarter of Timeout without progress.
	//
	// A program that is still starting gets three times Timeout. After a cut connection or a
	// rebalance, a program gets twice Timeout.
	//
	// A program may stop making progress after an ambiguous failure, a cut connection, a rebalance
	// or a malformed message. The report calls that result "stall", and uses the same name for a
	// publisher that never reconnects. The result "unreached step" means that the program never
	// made the operation at which the fault was to be injected.
	Timeout time.Duration

	// Attempts is the number of times that an operation, such as a statement or a publish, fails in
	// a simulated outage, before its server works again. The default is 12, which outlasts the
	// usual limit of ten attempts. The test waits out each backoff that the service keeps in memory.
	//
	// If one backoff of a program exceeds three times Timeout, the test stops and suggests a lower
	// value for Attempts. With its default settings, the relay that deliverylint generates needs
	// about 90 seconds for 12 attempts.
	//
	// A database outage first ends the session that made the operation. It also ends the sessions
	// that listen for notifications or hold an advisory lock.
	//
	// In an in-process test, an outage continues into the next delivery only if the handler has
	// stored something on another server, such as a count of attempts.
	//
	// A consumer may requeue its message while the broker limits the number of deliveries. If that
	// limit is at most 100, the outage also lasts until the consumer's pauses add up to 10 seconds.
	// No pause counts for more than a later pause, so the test underestimates a backoff with
	// jitter. If the pauses reach 10 seconds, the test repeats the scenario while no other scenario
	// runs. An overloaded machine can still make pauses seem long enough.
	Attempts int

	// accepted holds the known failures that calls of Accept have told the test to tolerate.
	accepted []judge.Acceptance
}

// Messages checks that each of the messages takes effect exactly once, even if:
//
//   - the message is delivered again: immediately, after the later messages, or after 50 minutes;
//   - two replicas get the same message, or two consecutive messages, while one replica is paused
//     at each operation in turn;
//   - the process crashes before any operation, or before its acknowledgement;
//   - any operation fails once, or its server is down for several attempts;
//   - a deadlock rolls back a transaction in MySQL;
//   - a write or publish that only follows an error, such as a dead letter, fails too;
//   - an HTTP request is repeated a day later, if its idempotency key contains the time;
//   - a commit, publish or call takes effect, but returns an error (an ambiguous failure);
//   - an HTTP request gets the status 429, or its response is lost;
//   - a broker loses a message that is unconfirmed or transient, or that none of the service's
//     queues takes;
//   - a stalled replica deletes a Redis lock that does not record its owner;
//   - the relays of two replicas run at once, on one event or on two consecutive events;
//   - a Kafka topic has many partitions;
//   - a publish fails while several rows wait for the relay.
//
// An end-to-end test also checks what happens if:
//
//   - the next message arrives while an operation hangs;
//   - the program starts with a backlog of messages, and then an operation fails, a message is
//     malformed, or the program gets SIGTERM;
//   - the program reads its own Kafka records in another order than it has published them;
//   - the broker restarts, or the consumer group rebalances.
//
// If a loop repeats an operation, the test injects faults only into the first eight repetitions and
// the last. In an end-to-end test, the handler and the relay each get one outage of each server for
// each message.
//
// Each message must change the final state. If the service publishes a duplicate for one message,
// the test fails unless "copies of TOPIC" is passed to [Service.Accept].
func (s Service[M]) Messages(t *testing.T, messages ...M) {
	t.Helper()
	s.test(t, plan.Messages, messages)
}

// Requests checks that each request is atomic. A request that succeeds must have all of its
// effects, and any other request must have all of its effects or none. The effects include the
// request's outbox row and the messages that it publishes. The test injects the faults that
// [Service.Messages] lists, but never repeats a request that has failed.
//
// Requests also checks what happens if:
//
//   - two replicas get two consecutive requests, or the same request twice, at once;
//   - one process gets two consecutive requests at once, so the Handler must be safe for concurrent use;
//   - the caller hangs up, which cancels the Handler's context.
//
// After two requests at once, the final state and the order of the events must be those of a run that
// sends the two one after the other. Each request that has succeeded must succeed in that run too.
func (s Service[M]) Requests(t *testing.T, requests ...M) {
	t.Helper()
	s.test(t, plan.Requests, requests)
}

// AnyOrder checks that two to four messages lead to the same final state in every order of
// delivery, and also if two of the messages race. Pass the messages in the order in which their
// events happened. If the handler fails for a message, the test delivers that message again after
// the other messages.
func (s Service[M]) AnyOrder(t *testing.T, messages ...M) {
	t.Helper()
	s.test(t, plan.AnyOrder, messages)
}

// Late checks that an out-of-order message changes and publishes nothing if a newer message was
// handled before it, and that the newer message wins if the two race. Pass at least two messages,
// in the order in which their events happened.
//
// If the handler records the out-of-order message in an inbox, the test prints the call of
// [Service.Accept] for that row, such as "late: extra inbox".
func (s Service[M]) Late(t *testing.T, messages ...M) {
	t.Helper()
	s.test(t, plan.Late, messages)
}

// Accept returns a copy of s that tolerates one known failure. what names the failure, and reason
// says why it is acceptable. A failing test prints the value to pass as what: the names of some
// faults, a colon, and the wrong results that these faults produce.
//
//	s.Accept("crash, failure: orders without publish:orders.placed", "a nightly job sends it")
//	s.Accept("redelivery: stats.views too high", "the count may be a little high")
//	s.Accept("outage: missing ledger + wallets.cents too low", "the bank repeats the transfer")
//
// Results that are joined by " + " are tolerated only if a scenario has all of them. "A without B"
// is a request that has failed after it has changed A, but not B. "copies of TOPIC" means duplicate
// messages on that topic. The name "redelivery" stands for each fault that delivers a message
// again, such as a duplicate, a crash or a shutdown.
//
// The test still reports every other wrong result. It also fails if no scenario needs the call of
// Accept, unless what starts with "sometimes". The test prints that word for a failure that depends
// on chance:
//
//	s.Accept("sometimes order of publish:prices", "each price has a version")
//
// These forms of what tolerate more. The name "fault" stands for the faults "crash", "failure",
// "outage", "deadlock", "late answer" (an ambiguous failure), "rate limit" and "lost answer" (a lost
// HTTP response), and a comma between results means any of them:
//
//	s.Accept("fault: missing audit, missing publish:audit", "the audit trail is best effort")
//	s.Accept("copies of orders.placed", "each consumer has an inbox")
//	s.Accept("early acknowledgement", "the program may lose these messages")
//	s.Accept("race", "the partition key keeps these messages apart")
//	s.Accept("ignored errors", "the loop only logs them, and these messages are hints")
//	s.Accept("crash at COMMIT", "any wrong result of that crash is known")
//
// The first argument "crash at COMMIT" accepts a whole scenario. So do "race", which covers each
// race between two messages, and "ignored errors", which covers each acknowledgement after an
// error. These forms also hide any new bug in those scenarios.
//
// "copies of TOPIC" covers duplicates after every fault, but a second message with a new ID still
// fails the test. For an HTTP request, write "copies of POST HOST/PATH".
//
// # Grammar
//
// An argument that names faults and wrong results has this form:
//
//	what   = [ "sometimes " ] clause { "; " clause }
//	clause = fault { ", " fault } ": " set { ", " set }
//	set    = result { " + " result }
//
// This example has two clauses:
//
//	fault: missing publish:orders.placed, missing audit; race: stock.count too low
//
// A result without a direction, such as "stock.count", covers both "too high" and "too low". After
// the name "fault", a half-done request can be named by what it lacks, as in the example. The test
// prints the name "redelivery" if a plain duplicate has the same wrong results as the other faults.
// It prints no call of Accept for a timeout.
//
// # Failures that depend on chance
//
// The test runs each reported scenario three times, and prints "sometimes" unless the scenario
// fails each time. A frequent failure can come in all three runs by chance. If the test later
// reports your call of Accept as unneeded in some runs, add "sometimes" yourself.
//
// "sometimes order of publish:TOPIC" allows two messages about one entity to change places after
// any fault, or to go to different partitions. "sometimes order of messages" allows a consumer to
// finish two of the test's messages in another order than it has received them. "sometimes rare
// exit" allows a program that exits by itself before any fault, but does not exit when the scenario
// is run again.
func (s Service[M]) Accept(what, reason string) Service[M] {
	_, file, line, _ := runtime.Caller(1)
	at := fmt.Sprintf("%s:%d", filepath.Base(file), line)
	s.accepted = append(slices.Clip(s.accepted), judge.Acceptance{What: what, Reason: reason, At: at})
	return s
}
