package driver

import (
	_ "embed"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/result/example"
)

// This file holds the help that is about no command: that for coding agents, and that for tests.

// agentsHelp is Markdown, so that it can be appended to a file of instructions.
//
//go:embed help_agents.md
var agentsHelp string

// printTestHelp prints how to write a test, or else the example that args names.
func printTestHelp(w io.Writer, args []string) error {
	if len(args) == 0 || isHelpFlag(args[0]) {
		testUsage(w)
		return nil
	}
	tests := example.Tests()
	i := slices.IndexFunc(tests, func(t example.Test) bool { return string(t.Name) == args[0] })
	if i < 0 || len(args) > 1 {
		names := slicex.Map(tests, func(t example.Test) string { return string(t.Name) })
		return fmt.Errorf("help test: there is no example %q; name one of %s", strings.Join(args, " "), strings.Join(names, ", "))
	}
	fmt.Fprint(w, tests[i].Source())
	return nil
}

func testUsage(w io.Writer) {
	fmt.Fprint(w, `The library deliverytest runs a function or a whole program on PostgreSQL, MySQL
or Redis, with Kafka, RabbitMQ, NATS, SQS, asynq or Redis Streams, and sees its
email. After a fault-free run, it runs one scenario for each fault, such as a
crash, a duplicate, a race, an outage, an ambiguous failure, a backlog or a
shutdown. Each scenario must end in the same final state as the fault-free run.

Each of these prints a complete test to adapt:
`)
	for _, t := range example.Tests() {
		fmt.Fprintf(w, "  %-39s %s\n", t.Name.Command(), t.Subject)
	}
	fmt.Fprint(w, `
Install it from your copy of deliverylint's repository, such as file:///a/clone:
  git config --global url."URL".insteadOf https://github.com/deliverylint/deliverylint
  export GOPRIVATE=github.com/deliverylint
  lib=github.com/deliverylint/deliverylint/deliverytest
  go get $lib@main $lib/kafkatest@main    # and each other module that you need
That raises your go line to 1.22, with NATS to 1.24 or with Kafka to 1.25, and
may upgrade your client. So put end-to-end tests, which run a program, into a
module of their own, and add its directory to paths.exclude in the settings.
Their paths then start with ../. An in-process test, which calls a function,
belongs in the service's module.

PostgreSQL must be installed, or named by a URL in DELIVERYTEST_POSTGRES. With
Database: mysqltest.Database, that is MySQL or MariaDB, and DELIVERYTEST_MYSQL.
Redis must be installed for redistest, and moto_server for sqstest. Kafka, NATS
and SMTP run inside the test. For RabbitMQ, set DELIVERYTEST_RABBITMQ to the URL
of a virtual host for tests. Give the service only the test's addresses:
  p.URL()                        postgres://USER:PASSWORD@127.0.0.1:PORT/NAME?...
                                 or USER:PASSWORD@tcp(127.0.0.1:PORT)/NAME?...
  redistest.Addr(p)              127.0.0.1:PORT, also for asynq
  redistest.Streams(p)           the same, and each stream is a topic
  kafkatest.Addr(p, topics...)   127.0.0.1:PORT
  rabbitmqtest.URL(p)            amqp://guest:guest@127.0.0.1:PORT/
  natstest.URL(p)                nats://127.0.0.1:PORT
  sqstest.URL(p)                 http://127.0.0.1:PORT, for SQS and SNS
  smtptest.Addr(p)               127.0.0.1:PORT
  p.Serve(host, handler)         http://127.0.0.1:PORT, a stub of that HTTP API
A program inherits no environment, and can connect only to these servers,
whatever its .env says. Their default ports and the stubbed hosts are redirected
to them, even localhost:4222 in Env. A loopback address with another port in Env
or Args connects to your machine. Any other connection fails the test, which
prints the line to add. C code or a binary needs Program.Open.
As Setup, deliverytest.Migrate(folder, inserts...) applies a folder of SQL files.
A broker's Sender(p) sends the messages, or p.Sender(port) the HTTP requests.
redistest has TaskSender(p) for asynq, and EntrySender(p) for streams.
If the program also consumes what it publishes, list that topic in StopAt.
Calls to a stubbed API are compared too, and get 503, 429 and lost responses.
So are emails, which get 451 and lost responses.

Then:
  1. Before the fix, run DELIVERYTEST_RECORD=1 go test -run NAME. That writes
     the final state of the fault-free run to a golden file in
     testdata/deliverytest. Read the file, and commit it.
  2. See the test fail for the fault of the finding. Each failure prints the
     trace of one scenario, and the command that repeats that scenario.
  3. Fix the code, and see the test pass without recording. New tables and
     columns do not count. Record again only for a difference that you intend,
     such as rows in an outbox that the old code had already.

A failure also prints a call of Accept. If the wrong result is intended, paste
it with your reason. List harmless data, such as attempt counts, in Ignore. A
pass covers only the messages that you send, mostly with one fault in each
scenario. The test compares every stored row, the headers that fault-free runs
agree on, and the order of events with the same key.
For the rest, run: go doc -all github.com/deliverylint/deliverylint/deliverytest
`)
}
