package behavior

import (
	"fmt"
	"path/filepath"
	"sync"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/deliverylint/deliverylint/test/servers"
)

// TestRetryFixes covers the fix of earlyack, and the consumers to which a retry would do harm.
func TestRetryFixes(t *testing.T) {
	postgres := servers.Postgres(t, "fsync=off")
	if postgres == "" {
		t.Skip("PostgreSQL is not installed")
	}
	s := buildSuite(t, "retries")
	// This CHECK stands for an outage. The linter must not see it, or it would expect rows that no retry helps.
	ddl := readFile(t, filepath.Join(s.dir, "schema.sql")) + "ALTER TABLE documents ADD CHECK (accepts(body))"
	url, jetStream := servers.RabbitMQ(t), jetStreamBroker(t)
	endless := amqpBroker(url, amqp.Table{})
	limited := amqpBroker(url, amqp.Table{"x-dead-letter-exchange": "amq.fanout", "x-queue-type": "quorum", "x-delivery-limit": 1})
	parking := amqpBroker(url, amqp.Table{"x-dead-letter-exchange": "amq.fanout"})

	a, b := document("a"), document("b")
	healthy := unchanged("no fault", documents, "a b", a, a, b)
	transient := expect("transient", documents, "a b", "a b flaky", document("flaky"), a, b)
	poison := unchanged("poison", documents, "a", `{"Text": 1}`, document("poison"), a)
	slowPoison := poison
	slowPoison.pending = true
	var lookups []scenario
	for _, way := range []string{"break", "and", "masked", "or", "blank", "text"} {
		by := func(author string) string { return fmt.Sprintf(`{"ID": %q, "Text": %q}`, way, author) }
		lookups = append(lookups, unchanged(way+", missing row", documents, "a", by("nobody"), by("a")))
		if way != "blank" && way != "text" { // these lookups get no fix
			lookups = append(lookups, expect(way+", transient", documents, "a", "a flaky", by("flaky"), by("a")))
		}
	}

	var wg sync.WaitGroup
	for _, c := range []struct {
		service   string
		broker    broker
		fix       applicability
		scenarios []scenario
	}{
		{"amqplimited", limited, unsafe, []scenario{healthy, transient, poison}},
		{"amqpparked", parking, unsafe, []scenario{healthy, poison}},
		{"natsfailure", jetStream, unsafe, []scenario{healthy, transient, slowPoison}},
		{"natsdeferred", jetStream, unsafe, []scenario{healthy, transient, slowPoison}},
		{"hooklookup", webhookSender, unsafe, lookups},

		{"amqpendless", endless, declined, []scenario{poison}},
		{"amqpfirst", endless, declined, []scenario{poison}},
		{"kafkaskip", kafkaBroker, declined, []scenario{poison}},
		{"amqporder", limited, declined, []scenario{unchanged("transient", "SELECT note FROM orders", "new", change("flaky", 1), change("new", 2))}},
		{"hookadd", webhookSender, declined, []scenario{unchanged("transient", "SELECT cents FROM orders", "5", change("flaky", 1))}},
		{"hookduplicate", webhookSender, declined, []scenario{healthy}},
	} {
		wg.Go(func() {
			t.Run(c.service, func(t *testing.T) {
				s.checkFix(t, c.service, c.fix)
				for _, sc := range c.scenarios {
					run := consumerRun{postgres, ddl, c.service, c.broker, sc}
					t.Run(sc.name+"/before", func(t *testing.T) { run.check(t, s.before, sc.before) })
					t.Run(sc.name+"/after", func(t *testing.T) { run.check(t, s.after, sc.after) })
				}
			})
		})
	}
	wg.Wait()
}
