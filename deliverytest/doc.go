// Package deliverytest is a fault-injection library. It tests whether a service can apply a message
// twice, lose a message, or let an old message overwrite newer state.
//
// A test runs the service on a real PostgreSQL, MySQL or Redis server, behind a proxy. The first
// run is the fault-free run. Each further run is a scenario, which injects a fault such as a
// duplicate message, a race, a crash or an outage. Each scenario must end in the same final state
// as the fault-free run, so a test needs no assertions.
//
// An in-process test calls a handler function inside the test binary. An end-to-end test runs a
// whole program on a real broker.
//
// # Writing a test
//
// A [Service] says how to create the schema and how to build the handler. One of its methods then
// takes the messages:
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
// Choose the method by the property that you want to check:
//
//   - [Service.Messages]: each message takes effect exactly once.
//   - [Service.Requests]: each request is atomic, so it has all of its effects or none.
//   - [Service.AnyOrder]: every order of the messages leads to the same final state.
//   - [Service.Late]: an old message changes nothing if it arrives after a newer message.
//
// Pass two different messages about the same entity, with fixed IDs and times. Use Setup to insert
// the rows that the messages refer to. Do not predict a generated ID: during a run, sequences
// return other numbers than they would in an empty database.
//
// In an in-process test, give the service a fake publisher that calls [Process.Publish]. If the
// service has a transactional outbox, pass one round of its relay to [Process.Relay]. If the
// service calls an HTTP API, stub that API with [Process.Serve].
//
// # Testing a program
//
// To cover main, the consume loop and the relay, write an end-to-end test, in which Start calls
// [Process.Run]. The broker comes from one of the modules kafkatest, rabbitmqtest and natstest. If
// the program is a consumer, Start returns the Sender of that module as the [Handler]:
//
//	Start: func(p *deliverytest.Process) (deliverytest.Handler[kafkatest.Message], error) {
//		return kafkatest.Sender(p), p.Run(deliverytest.Program{
//			Path: "./cmd/wallets",
//			Env:  []string{"DATABASE_URL=" + p.URL(), "BROKERS=" + kafkatest.Addr(p)},
//		})
//	},
//
// If the program is an HTTP server, Start returns [Process.Sender]:
//
//	Start: func(p *deliverytest.Process) (deliverytest.Handler[deliverytest.Request], error) {
//		return p.Sender(8080), p.Run(deliverytest.Program{
//			Path: "./cmd/orders",
//			Port: 8080,
//			Env:  []string{"DATABASE_URL=" + p.URL(), "NATS_URL=" + natstest.URL(p)},
//		})
//	},
//
// The test recognizes the polling query of a relay by itself. It waits for the program's tickers
// and backoffs in real time, so configure them to be short.
//
// The program inherits no environment variables. It runs under network isolation: it can connect
// only to addresses that the test provides, whatever a file such as .env says; see [Process.Run].
// The test misses work that the program keeps in memory and performs long after it has acknowledged
// the message.
//
// # Operations and the final state
//
// Faults are injected at operations. An operation is one of these:
//
//   - a statement that is sent to the database at [Process.URL];
//   - a Redis command;
//   - a publish or an acknowledgement on one of the test's brokers;
//   - a request to an HTTP API that is stubbed with [Process.Serve];
//   - a call of [Process.Publish];
//   - any other call that the test wraps in [Process.Step].
//
// Any driver that speaks PostgreSQL's protocol works. Connections to [Process.URL] do not use TLS.
// A program may use TLS if network isolation redirects its connection to the test's database; see
// [Process.Run].
//
// The final state of a run consists of the changes to all tables, the published messages, the HTTP
// requests that write, and each [State]. A value is replaced by a placeholder only if it differs
// between fault-free runs, and is still checked: a time must keep its offset from the clock, and a
// generated ID must appear in the same rows and messages. The comparison includes the message
// headers that are equal in all fault-free runs, and the order of messages that have the same key.
//
// # The golden file
//
// The final state of the fault-free run must match a golden file in testdata/deliverytest. The
// subtest "recorded" checks that. Write the file with
//
//	DELIVERYTEST_RECORD=1 go test
//
// Then check that the file shows each effect that you expect, and commit it. If you record the file
// before you fix a bug, it proves that the fixed code stores and sends what the old code did.
// Tables and columns that were created after the recording are not compared. Recording again prints
// what changes in the file. While the environment variable CI is set, recording fails instead of
// changing the final state in an existing file.
//
// # Failures
//
// Each scenario is a subtest. Scenarios that have the same wrong results under a similar fault
// share one failure. The test lists its failures, and then prints for each failure the wrong
// results, the -run pattern that repeats one scenario, the call of [Service.Accept] that would
// tolerate the failure, and the usual fix. The first five failures also show a trace. A run that
// proves nothing fails too, such as a fault-free run in which a message has no effect.
//
// An error that leads to a successful redelivery is no failure. The test also tolerates these
// differences after a fault:
//
//   - a duplicate that a relay publishes, if it has the same ID as the original;
//   - a duplicate with a message ID that a client publishes after a lost confirmation;
//   - a message that a relay puts into one of [Service.DeadLetters] instead of publishing it.
//
// Every stored row is compared, apart from the attempts in an outbox table that the command
// deliverylint has generated. List other data that does not matter in [Service.Ignore].
//
// # The database
//
// If DELIVERYTEST_POSTGRES holds a URL, the tests use that PostgreSQL server. The role needs only
// the privilege CREATEDB: each run has a database of its own, and the tests write to no other
// database. If the variable is not set, the tests start a temporary server from the installed
// binaries, and that server ends with the test binary. A test that has no Setup and never calls
// [Process.URL] needs no PostgreSQL. With go test -short, all tests that use this package are
// skipped.
//
// For MySQL and MariaDB, see the module mysqltest. For Redis, see the module redistest.
package deliverytest
