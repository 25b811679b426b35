// Package deliverytest tests whether a message can be applied twice, be lost,
// or overwrite newer state.
//
// It runs a handler on real PostgreSQL, MySQL or Redis, first undisturbed, and then
// once for each fault: a duplicate, a race, a crash or an outage. Each run must
// end as the undisturbed one did, so a test needs no assertions. The code under
// test is a function, or a whole program on a real broker.
//
// # Writing a test
//
// A [Service] says how to create the schema and how to build the handler. One
// of its methods then takes the messages:
//
//	func TestCredit(t *testing.T) {
//		deliverytest.Service[Credit]{
//			Setup: deliverytest.Migrate("migrations", `INSERT INTO wallets VALUES ('ann', 0)`),
//			Start: func(p *deliverytest.Process) (deliverytest.Handler[Credit], error) {
//				pool, err := pgxpool.New(context.Background(), p.URL())
//				if err != nil {
//					return nil, err
//				}
//				p.Cleanup(pool.Close)
//				return NewWallets(pool).OnCredit, nil
//			},
//		}.Messages(t,
//			Credit{ID: "c1", Wallet: "ann", Cents: 100},
//			Credit{ID: "c2", Wallet: "ann", Cents: 30})
//	}
//
// The method depends on the question:
//
//   - [Service.Messages]: does each message take effect exactly once?
//   - [Service.Requests]: does a request have all of its effects or none?
//   - [Service.AnyOrder]: does each order of the messages end alike?
//   - [Service.Late]: does a message that was overtaken change nothing?
//
// Give two different messages about the same entity, with fixed IDs and times.
// Insert the rows that they refer to in Setup, since the numbers that
// sequences return during a run are not those of an empty database.
//
// Give the service a fake of its publisher that calls [Process.Publish]. If it has
// an outbox, pass one round of its relay to [Process.Relay]. If it calls another
// service by HTTP, answer for that with [Process.Serve].
//
// # Testing a program
//
// To cover main, the consume loop and the relay, let Start call [Process.Run]. The
// broker comes from a module below this one: kafkatest, rabbitmqtest or natstest.
// For a consumer, the Handler is the Sender of that broker:
//
//	Start: func(p *deliverytest.Process) (deliverytest.Handler[kafkatest.Message], error) {
//		return kafkatest.Sender(p), p.Run(deliverytest.Program{
//			Path: "./cmd/wallets",
//			Env:  []string{"DATABASE_URL=" + p.URL(), "BROKERS=" + kafkatest.Addr(p)},
//		})
//	},
//
// For a server, it is [Process.Sender]:
//
//	Start: func(p *deliverytest.Process) (deliverytest.Handler[deliverytest.Request], error) {
//		return p.Sender(8080), p.Run(deliverytest.Program{
//			Path: "./cmd/orders",
//			Port: 8080,
//			Env:  []string{"DATABASE_URL=" + p.URL(), "NATS_URL=" + natstest.URL(p)},
//		})
//	},
//
// The test finds the poll of a relay by itself. It waits out the program's ticker
// and backoffs, so make them short.
//
// The program inherits no environment, and reaches only what the test provides,
// whatever a file such as .env says; see [Process.Run]. The test misses work that
// it does from memory long after its acknowledgement.
//
// # Steps and results
//
// A step is a statement that reaches the database through [Process.URL], a
// command to Redis, a publish or acknowledgement on one of the test's brokers, a request to a host of
// [Process.Serve], a call of [Process.Publish], or one that the test wraps in [Process.Step].
// Any driver works that speaks PostgreSQL's protocol without TLS.
//
// The result of a run is what it has changed in all tables, what it has
// published and requested, and each [State]. Only what differs between undisturbed runs is
// masked: a time must keep its offset from the clock, and a generated ID the
// rows and messages around it. Stable headers are compared, and so is the order
// of messages with one key.
//
// # The recorded file
//
// The undisturbed result must equal a file in testdata/deliverytest. Write it
// with
//
//	DELIVERYTEST_RECORD=1 go test
//
// Then check that it shows each effect that you expect, and commit it. Recorded
// before a repair, it proves that the repair stores and sends what the old code
// did. Tables and columns that were created since then do not count. Recording
// again prints what it changes, and refuses to do so while CI is set.
//
// # Failures
//
// Each disturbed run is a subtest, whose failure states the harm. For each cause
// of those, the test then prints the steps of one run, the -run pattern that
// repeats it, and the call of [Service.Accept] that would tolerate the cause.
// A run that proves nothing fails too, such as one in which a message has no effect.
//
// These are no failures: an error that leads to a successful redelivery, a
// message in one of [Service.DeadLetters], and a copy with an ID that a relay
// sends after a fault. Nor is a table or column that only faults write, if its
// name has one of the words attempt, try, retry, error, failure or refusal.
//
// # The database
//
// If DELIVERYTEST_POSTGRES holds a URL, the tests use that server. The role
// needs only CREATEDB: each run has a database of its own, and no other is
// written. Otherwise they start a temporary server from the installed
// binaries, which ends with the test program. A test without Setup that never
// calls [Process.URL] needs neither. With -short, all are skipped.
//
// For MySQL and MariaDB, see the module mysqltest, and for Redis, redistest.
package deliverytest
