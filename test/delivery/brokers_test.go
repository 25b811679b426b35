package delivery

import (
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

// This file tests what the library assumes about the brokers, with the program in wallets.

func serverCases() []testCase {
	return slices.Concat(postgresCases(), roleCases(), brokerCases(), []testCase{storesTransactionID})
}

// unlessLong lets a right twin meet only the fault that shows its flaw, unless isLong is set.
func unlessLong(only string) string {
	if isLong {
		return ""
	}
	return only
}

const walletsVariable = "DELIVERY_WALLETS"

func TestBrokers(t *testing.T) {
	t.Parallel()
	_, postgres := server(t)
	path := filepath.Join(t.TempDir(), "wallets")
	if out, err := exec.Command("go", "build", "-o", path, "./wallets").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	cases := slices.DeleteFunc(brokerCases(), func(c testCase) bool { return !isLong && c.fails == "" && !slices.Contains(sampleTwins, c.name) })
	runCases(t, cases, isLong, postgres, rabbit(t), walletsVariable+"="+path)
}

// sampleTwins names the right programs that run without isLong, since no flaw shows what they need from a proxy.
var sampleTwins = []string{"wallets nats stream-sequence", "wallets nats memory-replicas", "wallets nats inbox-prefix", "wallets amqp quorum"}

func brokerCases() []testCase {
	const (
		// A right twin has no step that can be lost, so each of these also selects a run that it has.
		restart = firstMessage + "^(broker_restart|failure_at_publish)"
		noQueue = firstMessage + "^(no_queue|failure_at_publish)"

		outage   = firstMessage + "^outage_at_INSERT"
		lateEnd  = firstMessage + "^crash_at_acknowledgement"
		lostPut  = firstMessage + "^crash_at_publish"
		lost     = "receipts never gets"
		repeated = "receipts gets"
	)
	var cases []testCase
	for _, c := range []struct{ right, wrong, only, harm string }{
		{"nats long-window", "nats short-window", lateEnd, repeated},
		{"nats bucket", "nats bucket-if-new", lostPut, `\$KV.paid`},
		{"nats set-by-revision", "nats set", "messages_1_and_2/^race_at_publish", `\$KV.paid`},
		{"nats stream-sequence", "nats consumer-sequence", "^message(_1|s_1_and_2)$/^(duplicate$|race_at_COMMIT)", "wallets.cents[^:]*: got 200"},
		{"nats interest", "nats no-interest", noQueue, lost},
		{"nats memory-replicas", "nats memory", restart, lost},
		{"nats inbox-prefix", "", duplicate, ""},
		{"amqp retries", "amqp retries-twice", outage, "wallets.cents[^:]*: got 0"},
		{"amqp quorum", "amqp classic", restart, lost},
		{"amqp same-id", "amqp new-id", duplicate, repeated},
		{"", "amqp direct-reply", duplicate, "direct reply-to is not supported"},
		{"kafka same-id", "kafka new-id", duplicate, repeated},
		{"kafka two-readers", "", outage, ""},
	} {
		if c.right != "" {
			cases = append(cases, testCase{name: "wallets " + c.right, only: unlessLong(c.only), test: wallets(c.right)})
		}
		if c.wrong != "" {
			cases = append(cases, testCase{name: "wallets " + c.wrong, only: c.only, fails: c.harm, test: wallets(c.wrong)})
		}
	}
	return cases
}

// wallets returns the test for a description of the form "BROKER VARIANT".
func wallets(description string) func(*testing.T) {
	broker, variant, _ := strings.Cut(description, " ")
	return func(t *testing.T) {
		switch broker {
		case "nats":
			credit := func(id string) natstest.Message {
				return natstest.Message{Subject: "credits", Headers: map[string]string{"Nats-Msg-Id": id}, Body: id}
			}
			testWallets(t, broker, variant, natstest.URL, natstest.Sender, credit("c1"), credit("c2"))
		case "amqp":
			testWallets(t, broker, variant, rabbitmqtest.URL, rabbitmqtest.Sender, rabbitmqtest.Message{Key: "credits", Body: "c1"})
		case "kafka":
			addr := func(p *deliverytest.Process) string { return kafkatest.Addr(p, "credits", "receipts") }
			testWallets(t, broker, variant, addr, kafkatest.Sender, kafkatest.Message{Topic: "credits", Body: "c1"})
		}
	}
}

func testWallets[M any](t *testing.T, broker, variant string, address func(*deliverytest.Process) string, sender func(*deliverytest.Process) deliverytest.Handler[M], messages ...M) {
	s := deliverytest.Service[M]{
		Setup: func(db *sql.DB, _ string) error {
			_, err := db.Exec(`CREATE TABLE inbox (id text PRIMARY KEY); CREATE TABLE wallets (id int PRIMARY KEY, cents int); INSERT INTO wallets VALUES (1, 0)`)
			return err
		},
		Start: func(p *deliverytest.Process) (deliverytest.Handler[M], error) {
			return sender(p), p.Run(deliverytest.Program{Path: os.Getenv(walletsVariable), Args: []string{broker, variant, address(p), p.URL()}, Open: true})
		},
	}
	if slices.Contains([]string{"quorum", "classic", "same-id", "new-id"}, variant) {
		s = s.Accept("copies of receipts", "they have the same ID")
	}
	if strings.HasSuffix(variant, "-sequence") { // the numbers depend on the order
		s.Ignore = []string{"inbox"}
	}
	s.Messages(t, messages...)
}
