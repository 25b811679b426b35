package delivery

import (
	"context"
	"database/sql"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest"
	"github.com/deliverylint/deliverylint/deliverytest/kafkatest"
	"github.com/deliverylint/deliverylint/deliverytest/natstest"
	"github.com/deliverylint/deliverylint/deliverytest/rabbitmqtest"
)

// This file tests that the proxies agree with the real brokers, with the program in wallets.

const walletsVariable = "DELIVERY_WALLETS"

// wallets returns a case of that program. Without isLong, a right one too meets only the fault that shows the flaw of its twin.
func wallets(name, only, fails string) testCase {
	if isLong && fails == "" {
		only = ""
	}
	return testCase{name: name, only: only, fails: fails, test: func(t *testing.T) {
		s := deliverytest.Service[string]{
			Setup: func(db *sql.DB, _ string) error {
				_, err := db.Exec("CREATE TABLE inbox (id text PRIMARY KEY); CREATE TABLE wallets (id int PRIMARY KEY, cents int); INSERT INTO wallets VALUES (1, 0)")
				return err
			},
			Start: func(p *deliverytest.Process) (deliverytest.Handler[string], error) {
				address, handle := walletsBroker(p, strings.Fields(name)[0])
				env := []string{"CASE=" + name, "DATABASE=" + p.URL(), "BROKER=" + address}
				return handle, p.Run(deliverytest.Program{Path: os.Getenv(walletsVariable), Env: env})
			},
		}
		switch {
		case strings.Contains(name, "sequence"):
			s.Ignore = []string{"inbox"}
		case strings.Contains(name, "watermill"):
			s = s.Accept("copies of receipts", "they have the same ID")
		case strings.Contains(name, "transient"):
			s = s.Accept("copies of amq.topic:receipt.sent", "they have the same ID")
		}
		s.Messages(t, "c1", "c2")
	}}
}

func walletsBroker(p *deliverytest.Process, broker string) (string, deliverytest.Handler[string]) {
	switch broker {
	case "amqp":
		send := rabbitmqtest.Sender(p)
		return rabbitmqtest.URL(p), func(ctx context.Context, id string) error {
			return send(ctx, rabbitmqtest.Message{Key: "credits", Type: "credit", CorrelationID: "order", ReplyTo: "answers", ContentType: "text/plain", Body: id})
		}
	case "nats":
		send := natstest.Sender(p)
		return natstest.URL(p), func(ctx context.Context, id string) error {
			return send(ctx, natstest.Message{Subject: "credits", Headers: map[string]string{"Nats-Msg-Id": id}, Body: id})
		}
	}
	send := kafkatest.Sender(p)
	return kafkatest.Addr(p, "receipts"), func(ctx context.Context, id string) error {
		return send(ctx, kafkatest.Message{Topic: "credits", Key: "ann", Body: id})
	}
}

func brokerFlaws() []testCase {
	return []testCase{
		wallets("amqp expiry drops", firstMessage+"^outage", "wallets.cents is"),
		wallets("amqp transient mixed", firstMessage+"^broker_restart", "receipt.sent never gets"),
		wallets("amqp direct-reply", "", "direct reply-to is not supported"),
		wallets("kafka watermill new-id", duplicate, "the topic receipts gets"),
		wallets("nats window short", firstMessage+"^crash_at_acknowledgement", "receipts gets a second copy"),
		wallets("nats bucket once", firstMessage+"^failure_at_publish", `\$KV.paid lacks`),
		wallets("nats interest", firstMessage+"^no_queue", "receipts never gets"),
		wallets("nats sequence consumer", duplicate, "wallets.cents is"),
	}
}

func brokerTwins() []testCase {
	return []testCase{
		wallets("amqp transient quorum", firstMessage+"^(broker_restart|duplicate$)", ""),
		wallets("nats memory inbox-prefix", firstMessage+"^(broker_restart|duplicate$)", ""),
		wallets("nats sequence stream", "^message(_1|s_1_and_2)$/^(duplicate$|race)", ""),
		wallets("nats bucket shared", "messages_1_and_2/^race_at_publish", ""),
	}
}

// longBrokerTwins run only with isLong.
func longBrokerTwins() (cases []testCase) {
	for _, name := range []string{
		"kafka two-readers", "kafka watermill same-id", "amqp expiry waits", "nats window long", "nats bucket always", "nats interest declared",
	} {
		cases = append(cases, wallets(name, "", ""))
	}
	return cases
}

// serverCases holds those of this file and of postgres_test.go.
func serverCases() []testCase {
	return slices.Concat(brokerFlaws(), brokerTwins(), longBrokerTwins(), postgresCases(), roleCases())
}

func TestBrokers(t *testing.T) {
	t.Parallel()
	_, postgres := server(t)
	path := filepath.Join(scratch, "wallets")
	if out, err := exec.Command("go", "build", "-o", path, "./wallets").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	cases := slices.Concat(brokerFlaws(), brokerTwins())
	if isLong {
		cases = append(longBrokerTwins(), cases...)
	}
	runCases(t, cases, isLong, postgres, rabbit(t), walletsVariable+"="+path)
}
