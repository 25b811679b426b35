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

// A Handler handles one message or request. It returns nil if the service would
// acknowledge the message, or answer the request with a success. After an error
// or a panic, a message comes again.
//
// It must do what the service's consume loop does with an error: if that only
// logs it and goes on, return nil. It must also have ended all its work when
// it returns. In a crash, ctx is cancelled and each further step fails.
//
// If the code under test is a program, the Handler only passes the message on; see [Process.Run].
type Handler[M any] func(ctx context.Context, message M) error

// A Database is a kind of SQL server, such as mysqltest.Database.
type Database func() *op.Database

// A Service says how to build the code under test, whose messages have the type M.
type Service[M any] struct {
	// Database is the server of Setup and [Process.URL]. The default is PostgreSQL.
	Database Database

	// Setup creates the schema, best with the service's own migrations, and the
	// rows that each run starts from. db is open on url, and is closed afterwards.
	// Setup runs once, and again when the result is recorded or differs from the file.
	// It may be nil if the service has no database, or creates all that it needs.
	Setup func(db *sql.DB, url string) error

	// Start builds the service on p.URL, as main would, or runs its program with
	// [Process.Run]. It is called for each run, for each replica in a race, and after
	// each crash. Only a program may have a loop that polls the database; for a
	// function, see [Process.Relay].
	//
	// Runs go in parallel, unless Start keeps its connection or publisher in a
	// package-level variable. Tests of such a service must not call t.Parallel.
	Start func(p *Process) (Handler[M], error)

	// Ignore lists what is left out of each result, as patterns of [path.Match]:
	//
	//	audit_log                 a table
	//	orders.version            a column
	//	outbox.payload.trace_id   a field of the JSON in a column
	//	publish:metrics.*         some topics
	//	publish:orders.trace_id   a field of the messages to the topic orders
	//	state:cache               a State
	//	redis:cache:*             some keys
	//	call:POST pay.example/*   some HTTP requests
	Ignore []string

	// DeadLetters lists where the service keeps the messages that it gives up:
	// a table, or "publish:" and a topic. Such a message is delivered again
	// after the fault, as an operator would, and must then be handled.
	DeadLetters []string

	// StopAt limits the test of a program to one flow. It lists the topics at which
	// that ends, each as "publish:" and a pattern, such as "publish:tasks.*".
	// A publish to one has all its faults and is part of the result, but the
	// program's own consumers never get it, and no run waits for them. So the
	// test says nothing about those consumers. The messages of a Sender still arrive.
	//
	// Each pattern must match a publish of the undisturbed run to Kafka, NATS or RabbitMQ.
	StopAt []string

	// Timeout limits each call of Setup or of a function under test, by default to 30 seconds.
	// For a program it limits the time without progress, by default to 20 seconds,
	// and a wrong result is final after a quarter of it.
	Timeout time.Duration

	// Attempts is the number of times that a step fails in an outage. The default
	// is 12 for a function, and 6 for a program, whose backoff the test must wait out.
	Attempts int

	accepted []judge.Acceptance
}

// Messages checks that each message takes effect exactly once:
//
//   - if it comes again, right away or after the later ones;
//   - if two replicas get it, or get it and the next one, with one of them paused at each step;
//   - if the process crashes before each step, or before its acknowledgement;
//   - if each step fails once, or its server is down for several attempts;
//   - if a deadlock rolls back a transaction in MySQL;
//   - if a commit, publish or call takes effect, but returns an error;
//   - if an HTTP request gets the status 429, or its answer is lost;
//   - if a broker loses a publish that is unconfirmed or transient, or that none of the service's queues takes;
//   - if a stalled replica deletes a lock in Redis that has no owner;
//   - if the relays of two replicas run at once;
//   - if a publish fails while several rows wait for the relay;
//   - for a program, if the next message comes while a step hangs;
//   - if it starts with a backlog, in which a step fails, a message is unreadable, or SIGTERM comes;
//   - if its broker restarts, or its group rebalances.
//
// Of the steps that a loop repeats, only the first two and the last get faults.
// The handler and the relay of a program each get one outage of each server.
//
// Each message must change the result. A second publish for one message is a
// failure, unless the test accepts "copies of TOPIC".
func (s Service[M]) Messages(t *testing.T, messages ...M) {
	t.Helper()
	s.test(t, plan.Messages, messages)
}

// Requests checks that a request which succeeds has all of its effects, and
// that any other has all or none. That includes its outbox row and its
// publishes. The faults are those of [Service.Messages], but nothing comes again.
func (s Service[M]) Requests(t *testing.T, requests ...M) {
	t.Helper()
	s.test(t, plan.Requests, requests)
}

// AnyOrder checks that two to four messages end alike in each order, and if
// two of them race. Give them in the order in which they happened. A message
// that fails comes again after the others.
func (s Service[M]) AnyOrder(t *testing.T, messages ...M) {
	t.Helper()
	s.test(t, plan.AnyOrder, messages)
}

// Late checks that a message changes and publishes nothing if a later one has
// overtaken it, and that the later one wins if they race. Give at least two, in
// the order in which they happened. A late message may add a row to a table
// that is named like an inbox, and stops its duplicate.
func (s Service[M]) Late(t *testing.T, messages ...M) {
	t.Helper()
	s.test(t, plan.Late, messages)
}

// Accept returns a copy of s that tolerates one known cause of failures, for the
// given reason. The test prints what to pass: some harms, after the checks that show them.
//
//	s.Accept("fault: missing publish:orders.placed", "a nightly job sends what is missing")
//	s.Accept("redelivery: stats.views too high", "the count may be a little high")
//	s.Accept("crash, duplicate race: copies of mail", "a second mail is rare")
//
// The word "fault" stands for "crash", "failure", "outage", "deadlock", "rate limit" and "lost answer",
// and "redelivery" also for duplicates, their races and "overtaking". Everything else is still
// checked. The test fails if no run needs the acceptance.
//
// These names are wider:
//
//	s.Accept("copies of orders.placed", "each consumer has an inbox")
//	s.Accept("early acknowledgement", "the program may lose these messages")
//	s.Accept("race", "the partition key keeps these messages apart")
//	s.Accept("ignored errors", "the loop only logs them, and these messages are hints")
//	s.Accept("crash at COMMIT", "any harm at that step is known")
func (s Service[M]) Accept(what, reason string) Service[M] {
	_, file, line, _ := runtime.Caller(1)
	at := fmt.Sprintf("%s:%d", filepath.Base(file), line)
	s.accepted = append(slices.Clip(s.accepted), judge.Acceptance{What: what, Reason: reason, At: at})
	return s
}
