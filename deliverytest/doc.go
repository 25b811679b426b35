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
// [Process.Run]. The broker comes from one of the modules kafkatest, rabbitmqtest, natstest, sqstest
// and redistest, and a mail server from smtptest. If the program is a consumer, Start returns the
// Sender of its broker's module as the [Handler]:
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
// A published message is compared by its body, key, ID and headers. JSON and Protocol Buffers are
// compared field by field. A field of a protocol buffer is named by its number, as in "body.2". If
// a protocol buffer in base64 differs between runs, it is compared as a text such as "base64 of
// 1=tea 2=<now>". Messages without a key must keep their order too, if they share an ID such as
// order_id.
//
// # Which operations get faults
//
// In an in-process test, each operation gets a crash, a failure and an outage. Each commit, write
// outside a transaction, publish and call of [Process.Step] also gets an ambiguous failure, unless
// it is a relay's publish. An HTTP request gets its failure and its outage as the status 503, and
// also gets a rate limit and a lost response.
//
// An end-to-end test differs in these ways:
//
//   - An acknowledgement gets only a crash.
//   - For each message, the handler and the relay each get one outage of each server. The outage
//     starts at their first operation on that server.
//   - A statement that the program also makes while it is idle, such as a relay's poll, fails once
//     and gets no other fault.
//   - Before a crash, the operation hangs for 1.5 times as long as the slowest acknowledgement took
//     in the fault-free run. If a busy machine delays a periodic offset commit beyond that time,
//     the scenario misses the commit.
//
// The faults "backlog", "shutdown", "unreadable message", "cut connection", "rebalance" and "first
// start" each get only one or two scenarios in a test. In a backlog, only the first operation gets
// a fault. The malformed message always comes before the valid message. A consumer's shutdown runs
// three times, and a failed publish in a relay's backlog runs five times, because chance can decide
// their results.
//
// Some services publish directly, and use a relay only if that publish fails. For such a service,
// the test makes the publish fail, and then injects a crash or a failure into the relay's retry.
// Only these scenarios and those of the "error path" have two faults. If the service never makes the
// retry and nothing else is wrong, the test skips the scenario and prints its name.
//
// A race pauses one replica once, before an operation or a commit. The test cannot pause a replica
// inside a stored procedure that commits, or inside a single SQL text that contains BEGIN.
//
// A test may have at most 100 messages and 3,000 scenarios.
//
// # Placeholders
//
// These kinds of value may differ between fault-free runs:
//
//   - A time from the clock, shown as <now+30d>, must keep its offset from the clock. The offset
//     may vary by the length of the run.
//   - A generated ID, shown as <new orders.id>, must appear in the same rows and messages.
//   - A text that contains a generated token must keep its other words.
//   - An amount that follows the clock, such as a duration, must stay near its values in the
//     fault-free runs.
//
// If any other value differs between fault-free runs, the test fails and prints the pattern to add
// to [Service.Ignore].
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
// A UUID that comes from a test message or from Setup is named after its place, as in <UUID 1> or
// <offers.buyer of row 1>. The placeholder <now in ms> stands for a Unix time in milliseconds. A
// field such as "data.(encoding)" says that the JSON in the field data is held in a string or in
// base64. Headers and message IDs that the service has added since the recording are not compared.
//
// A date matches the file if it is unchanged, or if it has moved with the calendar since the
// recording. The date may move by days, weeks, months or years, in UTC or in the local time zone.
// If a date moves in another way, as the next working day does, list its field in [Service.Ignore].
// A year by itself, or a date in a form such as "Jan 5, 2027", matches any nearby year or date.
//
// The file holds only a length and a checksum for a binary value of more than 256 bytes. The same
// goes for a text or an HTTP body of more than 32 kB. The checksum leaves out IDs and times.
// Scenarios still compare such a value in full.
//
// The file's format is at version 3. Files of versions 1 and 2 still pass, but they detect fewer
// changes, so record them again. They have a single placeholder for a protocol buffer in base64,
// and do not show that a JSON column is encoded twice. Version 1 also has a placeholder for each
// time since 2026, and for most UUIDs.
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
// Every stored row is compared. The only exception is a table with exactly the columns of an outbox
// that the command deliverylint generates. In that table, the columns attempts, retry_at, refusals
// and last_error are left out. List other data that does not matter in [Service.Ignore].
//
// # The ID of a message
//
// Suppose that a relay publishes this event twice:
//
//	{"wallet_id": "ann", "cents": 100}
//
// A consumer cannot tell the duplicate from a second deposit, so the test fails. With a further
// field "event_id", the test would tolerate the duplicate.
//
// Each of these values counts as a message ID:
//
//   - the ID that the broker carries, such as the property message-id of RabbitMQ;
//   - a header such as message-id, event-id, outbox-id, ce-id, idempotency-key or Watermill's UUID;
//   - a field named id, event_id, message_id or idempotency_key.
//
// For a relay's duplicate, these values count as an ID too:
//
//   - any generated value, even a trace ID;
//   - the unique key of a row that the run has inserted;
//   - the unique key of a row in which the run has changed a value such as a status. A change of
//     only numbers and times does not count.
//
// A value is not an ID if it contains the current time, or if a different message on the same topic
// has the same value.
//
// # Refused publishes
//
// If a broker refuses a publish in the fault-free run, the test fails and prints the line to add.
// Typical causes are a missing exchange, a missing stream, and a NATS request that nobody answers.
// A refused publish does not fail the test in these cases:
//
//   - The broker later accepts a message with the same topic, and with the same body or ID.
//   - The topic is listed in [Service.Ignore].
//   - JetStream refuses the publish because of a condition on the stream's last message.
//
// # Waiting for a program
//
// An end-to-end scenario passes only when its fault has been injected, each message is
// acknowledged, each relay has polled and found nothing, and the final state is right. So a slow
// ticker or backoff makes the test slower, but cannot make it pass wrongly. With go test -v, the
// test says which slow poll or offset commit it is waiting for. It also names the topics that the
// program consumes but that get no test message. [Service.Timeout] limits the wait.
//
// A request may fail after it has handed a message to a producer that publishes in the background.
// The test waits for that publish, for 1.5 times as long as the publish took in the fault-free run.
// Both times are measured from the start of the request.
//
// A program that acknowledges a message before its work, or never, gives no sign that it has
// handled a duplicate. The test then leaves out the race with a duplicate, and reports that it
// "cannot tell" for duplicates and for other orders. If you accept "early acknowledgement", the
// test takes a short silence as the end of the work. It always does so for two different messages
// at once, after both have made their operations.
//
// The fault-free run fails if the program does not connect to the test's addresses. It also fails
// if the program has a broker but its requests publish nothing, or if a row waits in an outbox for
// which the test recognizes no poll.
//
// The test takes a publish for a relay's only if it has recognized the relay's poll. It does not
// recognize a loop that only listens for PostgreSQL's notifications. Nor does it recognize a second
// loop that publishes to another topic only after a fault. Accept the duplicates of such a loop
// with the line that the test prints.
//
// # Letting time pass
//
// After a fault, a row may be blocked by a lease or a backoff that is stored in the database. The
// test then simulates the passing of an hour, and sometimes of a day, by moving the recent
// timestamps in the database into the past. The times in that scenario's report are earlier by the
// same amount.
//
// A correct worker may then expire or delete other rows, which fails the scenario. In that case,
// add the Ignore pattern or the call of Accept that the test prints.
//
// # Secrets
//
// The test prints and records xxxxx in place of a secret. It also recognizes a secret that is
// escaped, cut short, or encoded in base64 or hexadecimal. The test looks for settings that hold
// secrets in these places:
//
//   - the test's own environment, and the fields Env, Args and BuildFlags of a [Program];
//   - files such as .env, .env.local and test.env, in the program's directories, in the test's
//     directory, and above the test's directory within its module;
//   - the headers of the test's messages, and of the service's messages and HTTP requests;
//   - the query of a [Request].
//
// The password in a URL or DSN is a secret, and so is a token in place of the URL's user. The value
// of a setting is a secret if its name ends in a word such as PASSWORD, SECRET, TOKEN or API_KEY. If
// the name only suggests a secret, as STRIPE_KEY and TOKEN_URL do, the value must also look random.
//
// In the service's HTTP requests, the test also hides each field that is named like a secret, and
// each part of the URL or of a header that looks like a random code. It does not hide such a value
// if the value occurs in the test's messages, or is a whole value in a table. In text that the
// service prints or returns, the test also hides anything that looks like a password or a token.
//
// An ordinary value, such as "postgres", is hidden only where it is used as a password, as in
// "user:postgres@" or "password=postgres". A value is ordinary if it has fewer than six characters,
// is a single word or number of up to eight characters, or is a common default such as
// "minioadmin".
//
// Scenarios compare a secret like any other value. For a token in an HTTP request, they compare a
// checksum, in a field such as "(header).Authorization.(secret)". The golden file does not depend
// on secrets: xxxxx matches any text there, and URLs that differ only in a token count as one URL.
// In [Service.Accept] and [Service.Ignore], xxxxx matches any text too.
//
// The test's output also escapes control characters, and shows a length and a checksum in place of
// a long binary value. Text that your own test code prints is not filtered.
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
// The tests drop any databases that a killed test has left behind.
//
// A PostgreSQL role belongs to the whole server, so the tests share the roles that they create.
// Creating such a role again does nothing, and DROP ROLE does nothing. The last test to end drops
// these roles. ALTER ROLE ... SET applies only to the database of the run. On the server in
// DELIVERYTEST_POSTGRES, any other change to one of the server's own roles gets an error. These
// protections do not cover statements inside a stored function.
//
// To save time, a run reuses the database of an earlier run, and refills only the changed tables.
// On PostgreSQL, the test must copy the whole database instead if a run changes the schema, or
// changes tables with about 10,000 rows or more. It also copies the database if the schema has
// rules, table inheritance, a materialized view or forced row-level security. An end-to-end test
// executes fewer runs at once if the server's max_connections is low. Subtests that you select with
// go test -run execute one at a time.
//
// For MySQL and MariaDB, see the module mysqltest. For Redis, see the module redistest.
package deliverytest
