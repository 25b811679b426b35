package delivery

import (
	"os"
	"slices"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/deliverylint/deliverylint/test/servers"
)

// A program that must pass meets all faults. One that must fail mostly meets only the fault that shows its flaw.

const (
	firstMessage = "message_1/"
	firstRequest = "request_1/"
	crashInWork  = firstMessage + "^crash_at_UPDATE"
	failedWork   = firstMessage + "^failure_at_UPDATE"
	duplicate    = firstMessage + "^duplicate$"

	bookingLost  = `bookings lacks \{"id": "b1"\}`
	bookedTwice  = `if message 1 comes twice, lockers.free[^:]*: got 8, want 9`
	receiptLost  = `the topic \S+ never gets \{.*"body": "b1"`
	receiptTwice = `if the relays of two replicas run at once, the topic \S+ gets a second copy`
)

func kafkaCases() (cases []testCase) {
	for _, client := range []string{"sarama", "kafka-go", "franz-go", "confluent"} {
		cases = append(cases,
			program(client+" consumer", "", ""),
			program(client+" consumer early", crashInWork, bookingLost+".*commits the offset"),
			program(client+" consumer skips", failedWork, bookingLost),
			program(client+" consumer twice", duplicate, bookedTwice),
			program(client+" relay", "", ""),
			program(client+" relay gives-up", firstRequest+"^outage_at_publish", receiptLost),
			program(client+" relay careless", firstRequest+"^(failure|no_confirmation)_at_publish", receiptLost),
			program(client+" relay skips", firstRequest+"^failure_at_publish", receiptLost))
	}
	return append(cases,
		program("sarama consumer twice-batched", duplicate, bookedTwice),
		program("sarama consumer twice-delayed", duplicate, ""), // the blind spot
		program("kafka-go consumer exits", "", ""),
		program("kafka-go consumer checks-first", firstMessage+"^duplicate_race", "if two replicas get message 1 at once, lockers.free[^:]*: got 8"),
		program("kafka-go consumer pool", firstMessage+"^overtaking", bookingLost),
		program("kafka-go consumer reads-on", failedWork, "does not commit its offset in the topic bookings within 20s, nor try it again"),
		program("kafka-go consumer no-group", duplicate, "cannot tell.*acknowledges before its work"),
		program("kafka-go forwarder", "", ""),
		program("sarama relay idle", "", "the program publishes nothing"),
		program("sarama relay leader-only", firstRequest+"^broker_restart", receiptLost),
		program("sarama relay impatient", firstRequest+"^crash_at_publish", receiptLost+".*HANGS.*UPDATE outbox"),
		program("sarama relay no-lock", firstRequest+"^two_relays", receiptTwice),
		program("kafka-go relay async", firstRequest+"^crash_at_publish", receiptLost),
		program("kafka-go relay hasty TICK=3s", firstRequest+"^two_relays_at_publish", ""),
		program("franz-go relay mark-first", "", receiptLost),
		program("franz-go relay counts-first-no-lock", firstRequest+"^two_relays_at_publish", receiptTwice),
		program("franz-go relay marks-all", firstRequest+"^overtaking", `if request 2 comes during publish receipts, the topic receipts never gets`),
		program("franz-go relay reaper", firstRequest+"^crash_at_publish", ""),
		program("kafka-go consumer gauge", firstMessage+"^failure_at_COMMIT", "the topic receipts gets a second copy"),
		program("franz-go relay stops", firstRequest+"^failure_at_poll", "does not repeat its poll SELECT outbox"),
		program("franz-go relay backs-off", "", ""),
		program("franz-go relay leader", "", ""),
		program("franz-go relay changing-poll", "", "does not open a Port, subscribe to a broker, listen for notifications or poll the database twice"),
		program("franz-go server none TICK=1s", "", ""),
		program("franz-go server after-commit", firstRequest+"^crash_at_publish", "is not atomic"),
		program("franz-go server inside-tx", firstRequest+"^failure_at_COMMIT", "the topic receipts gets the extra message"),
		program("franz-go server answers-first", firstRequest+"^crash_at_UPDATE_lockers", bookingLost+".*responds with a success"),
		program("franz-go server no-relay", "", "stores a row in outbox, but the test sees no poll"))
}

func rabbitCases() []testCase {
	return []testCase{
		program("amqp consumer", "", ""),
		program("amqp consumer quorum", "", ""),
		program("amqp consumer dead-letter", "", ""),
		program("amqp consumer retry-queue", "", ""),
		program("amqp consumer changing-text", "", ""),
		program("amqp consumer pool", firstMessage+"^overtaking", ""),
		program("amqp consumer pool-acks-all", firstMessage+"^overtaking", bookingLost),
		program("amqp forwarder counts-first", "", ""),
		program("amqp consumer purges", crashInWork, bookingLost),
		program("amqp consumer exclusive", crashInWork, bookingLost),
		program("amqp consumer dead-letter-unbound", failedWork, bookingLost),
		program("amqp consumer auto-ack", firstMessage+"^(duplicate$|crash_at_UPDATE)", `races are left out.*`+bookingLost+`.*cannot tell.*Accept\("early acknowledgement"`),
		program("amqp consumer early", crashInWork, bookingLost),
		program("amqp consumer skips", failedWork, bookingLost),
		program("amqp consumer rejects", failedWork, bookingLost+".*rejects the message"),
		program("amqp consumer afterthought-1s", firstMessage+"^crash_at_UPDATE_lockers_", "lockers.free[^:]*: got 9, want 8"),
		program("amqp consumer afterthought-1m", duplicate, ""), // the blind spot
		program("amqp consumer never-acks", "", "without any fault, the program does not acknowledge its message"),
		program("amqp consumer does-nothing", "", "has not connected to Process.URL"),
		program("amqp consumer twice", duplicate, bookedTwice),
		program("amqp consumer auto-ack-twice", duplicate, bookedTwice),
		program("amqp consumer checks-first", firstMessage+"^duplicate_race", "if two replicas get message 1 at once, lockers.free[^:]*: got 8"),
		program("amqp relay none TICK=20ms", "", ""),
		program("amqp relay none TICK=1s", "", ""),
		program("amqp relay never-reconnects", "request_2/^cut", "does not try to connect to RabbitMQ again"),
		program("amqp relay own-queue", "", ""),
		program("amqp relay no-lock TICK=1s", firstRequest+"^two_relays", receiptTwice),
		program("amqp relay mark-first", "", receiptLost),
		program("amqp relay careless", firstRequest+"^no_confirmation", receiptLost),
		program("amqp relay ignores-nack", firstRequest+"^failure_at_publish", receiptLost),
		program("amqp relay not-mandatory", firstRequest+"^no_queue", receiptLost),
		program("amqp relay transient", firstRequest+"^broker_restart", receiptLost),
		program("amqp relay publishes-nothing", "", "the program publishes nothing"),
	}
}

func natsCases() []testCase {
	foreign := lockers{client: "nats", role: "relay", flaw: "no-stream", before: func(url string) error {
		conn, err := nats.Connect(url, nats.Timeout(time.Minute))
		if err != nil {
			return err
		}
		defer conn.Close()
		js, _ := conn.JetStream(nats.MaxWait(time.Minute))
		_, err = js.AddStream(&nats.StreamConfig{Name: "OTHER", Subjects: []string{"locker.*"}})
		return err
	}}
	return []testCase{
		program("nats consumer", "", ""),
		program("nats consumer push", "", ""),
		program("nats consumer early", crashInWork, bookingLost),
		program("nats consumer core", crashInWork, bookingLost),
		program("nats consumer skips", failedWork, bookingLost),
		program("nats consumer one-delivery", failedWork, bookingLost),
		program("nats consumer twice", duplicate, bookedTwice),
		program("nats relay none TICK=1s", "", ""),
		program("nats forwarder", "", ""),
		program("nats forwarder waits TICK=50ms", "messages_1_and_2", ""),
		program("nats forwarder counts-own", firstMessage+"^crash_at_acknowledgement_", "lockers.free[^:]*: got 209, want 109"),
		{name: "nats relay to a foreign stream", test: func(t *testing.T) { foreign.test(t, foreign.service()) }},
		program("nats relay no-stream", "", `without any fault, NATS refuses the publish to locker.*natstest.Stream\(p, `),
		program("nats relay careless", firstRequest+"^no_confirmation", receiptLost),
		program("nats relay transient", firstRequest+"^broker_restart", receiptLost),
		program("nats relay mark-first", "", receiptLost),
	}
}

// besideCases have batches, or something that runs beside the consumer or the relay.
func besideCases() []testCase {
	const alertTwice = "the topic alerts gets a second copy"
	return []testCase{
		program("franz-go consumer batch-first", firstMessage+"^overtaking", `bookings lacks \{"id": "b2"\}`),
		program("franz-go consumer batch", "", ""),
		program("nats relay batch", "", ""),
		program("amqp relay backlog TICK=2s", "", ""),
		program("amqp relay backlog-no-lock TICK=2s", firstRequest+"^two_relays_at_publish", receiptTwice),
		program("nats relay totals", "", ""),
		program("nats relay retention", "", ""),
		program("nats server one-connection", firstRequest+"^overtaking", ""),
		program("amqp consumer prefetch", firstMessage+"^overtaking", ""),
		program("franz-go server eager", "", ""),
		program("kafka-go forwarder reads-own", "", ""),
		program("kafka-go forwarder backlog-alerts-in-tx", firstMessage+"^failure_at_COMMIT", alertTwice),
		program("kafka-go forwarder also-alerts", duplicate, alertTwice),
		program("amqp relay cleanup", "", ""),
		program("franz-go server eager-alert TICK=1s", firstRequest+"^crash_at_UPDATE_outbox", ""),
		program("kafka-go consumer jobs-alerts-in-tx", firstMessage+"^failure_at_COMMIT", alertTwice),
		program("franz-go server reads-own-alerts", firstRequest+"^crash_at_acknowledgement", alertTwice),

		// The manual names these limits. Both programs are wrong.
		program("franz-go consumer batch-last-error", firstMessage+"^(failure|overtaking)", ""),
		program("amqp relay batch-first", firstRequest+"^overtaking", ""),
	}
}

// slowCases have a relay that polls every ten seconds. They come first, since they mostly wait.
func slowCases() []testCase {
	return []testCase{
		program("amqp relay none TICK=10s", firstRequest+"^(crash_at_publish|two_relays_at_publish)", ""),
		program("kafka-go server none TICK=10s", firstRequest+"^failure_at_publish", ""),
		program("sarama forwarder no-lock TICK=10s", firstMessage+"^two_relays_at_publish", "each run waits for the poll SELECT outbox, which comes every 10s.*"+receiptTwice),
	}
}

func programCases() []testCase {
	return slices.Concat(slowCases(), kafkaCases(), rabbitCases(), natsCases(), besideCases(), commandCases(), clientCases())
}

// sample names the cases that run without isLong. It has each client and each kind of fault, and for each
// broker a right consumer and a right publisher, which meet all faults. The slowest come first.
var sample = []string{
	"kafka-go consumer", "franz-go server none TICK=1s", "amqp consumer dead-letter", "amqp relay own-queue", "nats forwarder",

	"confluent consumer early", "confluent relay careless", "franz-go consumer skips", "franz-go relay marks-all",
	"franz-go server after-commit", "kafka-go consumer checks-first", "kafka-go consumer pool",
	"sarama consumer twice", "sarama relay gives-up", "sarama relay leader-only", "sarama relay no-lock",
	"amqp consumer auto-ack", "amqp consumer rejects", "amqp relay careless", "amqp relay not-mandatory", "amqp relay transient",
	"nats consumer early", "nats relay careless", "nats relay transient",

	"kafka-go in a careless function", "amqp in a function", "nats in a function",
	"a fixed port", "a fixed port that something else has", "no inherited variable", "a printed password", "another database", "no RabbitMQ",
	"a Sender without a program", "no path", "a missing path", "no main package", "a variable without a value", "a main package",
}

// rabbit returns the variable for an empty virtual host.
func rabbit(t *testing.T) string {
	t.Helper()
	url := servers.RabbitMQ(t)
	if url == "" {
		t.Skip("no RabbitMQ")
	}
	return "DELIVERYTEST_RABBITMQ=" + url
}

func TestPrograms(t *testing.T) {
	t.Parallel()
	_, postgres := server(t)
	source, _ := os.Getwd()
	cases := programCases()
	if !isLong {
		cases = named(t, cases, sample...)
	}
	runCases(t, cases, isLong, postgres, rabbit(t), buildLockers(t), sourceVariable+"="+source, "SECRET=1")
}
