package example

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file chooses the example of a test, which "deliverylint help test" prints. These examples
// do not depend on the user's code, apart from that choice. Their service is test/proof/wallets.

// A Test describes the example of a test for one kind of repair.
type Test struct {
	Name finding.TestName
	// Subject says what it runs, and which bug it shows.
	Subject string
}

// Tests returns all examples of tests.
func Tests() []Test {
	return []Test{
		{finding.OutboxTest, "a server that loses an event"},
		{finding.JobTest, "a function that loses a job"},
		{finding.RelayTest, "a relay that loses or repeats a row"},
		{finding.ConfirmationTest, "a publish that fails unnoticed"},
		{finding.AcknowledgementTest, "a consumer that loses a message"},
		{finding.DuplicateTest, "a handler that applies a message twice"},
		{finding.OrderTest, "a handler that lets an old message win"},
	}
}

// Source returns the whole file of the test.
func (t Test) Source() string { return strings.TrimSpace(excerpts()[t.excerpt()]) + "\n" + otherStores }

// otherStores ends each example, since those are written for PostgreSQL.
const otherStores = `
// On MySQL or MariaDB, add "Database: mysqltest.Database" to the Service. p.URL()
// is then a DSN. In Start, give the service redistest.Addr(p) for Redis and asynq,
// redistest.Streams(p) for Redis Streams, sqstest.URL(p) for SQS and SNS, and
// smtptest.Addr(p) for email. To test a consumer of one of these brokers, send a
// redistest.Task, a redistest.Entry or an sqstest.Message.
`

func (t Test) excerpt() string { return "test/" + string(t.Name) }

// TestFor returns the example that shows the fault of f, or "" if the library deliverytest cannot cause that in s.
func TestFor(f *finding.Finding, s Service) finding.TestName {
	name := testOfCategory(f)
	switch {
	case name == finding.ConfirmationTest && len(s.Databases) == 0 && hasTestBroker(f, s):
		return name // it needs no database
	case !hasTestStore(f, s):
		return ""
	case name == finding.JobTest, name == finding.DuplicateTest, name == finding.OrderTest:
		return name // these call a function, and so suit any broker
	case hasTestBroker(f, s):
		return name
	}
	return ""
}

// testOfCategory returns the example for the cause of f. Only the categories that are on by default have one.
func testOfCategory(f *finding.Finding) finding.TestName {
	switch f.Category {
	case category.AfterCommit, category.DualWrite, category.InsideTx, category.OutboxOutsideTx,
		category.OutboxErrorIgnored, category.OutboxUncommitted, category.NoRelay:
		if f.IsDatabaseJob {
			return finding.JobTest
		}
		return finding.OutboxTest
	case category.MarkBeforeConfirm, category.LockEndsEarly:
		return finding.RelayTest
	case category.NoAcks:
		return finding.ConfirmationTest
	case category.AutoAck, category.BeforeEffect, category.OnFailure, category.GivenUp, category.OutOfOrder:
		return finding.AcknowledgementTest
	case category.NoDedupe, category.UnstableKey:
		if !f.Retried { // else no delivery repeats the write
			return finding.DuplicateTest
		}
	case category.CheckOutsideTx, category.RecordOutsideTx, category.MarkBeforeEffect, category.VolatileStore, category.ClaimIgnored:
		if f.Check == nil || !f.Check.IsOutsideDatabase() { // no repair makes a mail or a payment happen exactly once
			return finding.DuplicateTest
		}
	case category.Unguarded, category.ArrivalTime:
		if !f.InMemory {
			return finding.OrderTest
		}
	}
	return ""
}

// hasTestStore reports whether the write of f may go to a store that the library has or, if f has none, whether the service uses one.
func hasTestStore(f *finding.Finding, s Service) bool {
	store := WriteOf(f).Store
	switch traits := catalog.TraitsOf(store); {
	case traits.Driver == "pgx", traits.IsRedis:
		return true
	case store == "", traits.IsSQL:
		return slices.Contains(s.Databases, "postgres") || slices.Contains(s.Databases, "mysql")
	}
	return false
}

// testClients holds the prefixes of the clients that work with a broker of the library.
var testClients = slices.Concat(franzGo.modules, kafkaGo.modules, sarama.modules, confluent.modules, []string{
	"github.com/rabbitmq/amqp091-go", "github.com/streadway/amqp", "github.com/wagslane/go-rabbitmq", "github.com/nats-io/nats.go",
	"github.com/ThreeDotsLabs/watermill-kafka", "github.com/ThreeDotsLabs/watermill-amqp", "github.com/ThreeDotsLabs/watermill-nats/v2",
	"github.com/ThreeDotsLabs/watermill-redisstream", "github.com/ThreeDotsLabs/watermill-aws",
	"github.com/aws/aws-sdk-go-v2/service/sqs", "github.com/aws/aws-sdk-go-v2/service/sns", asynqClient,
})

const asynqClient = "github.com/hibiken/asynq"

// hasTestBroker reports whether the message of f passes through a broker that the library has.
func hasTestBroker(f *finding.Finding, s Service) bool {
	importsOne := slices.ContainsFunc(testClients, s.ProgramImports)
	switch {
	case watermill.has(f.BrokerClient): // its interfaces do not tell the backend
		return importsOne
	case f.IsOnRedisStream:
		return true
	case f.BrokerClient != "":
		return broker{modules: testClients}.has(f.BrokerClient)
	case f.Option != nil: // the finding is at the options of the client
		return broker{modules: testClients}.has(f.Option.Package)
	case testOfCategory(f) == finding.AcknowledgementTest && f.AckStyle == finding.AckByResult:
		return s.ProgramImports(asynqClient)
	case testOfCategory(f) == finding.AcknowledgementTest: // the client calls the handler
		return importsOne && slices.Contains([]finding.AckStyle{finding.AckByAMQP, finding.AckByJetStream, finding.AckByOffset}, f.AckStyle)
	}
	return importsOne && f.Route == nil // the finding is at a row of the outbox, which a relay sends
}
