//go:build example || lint

//example:begin test/acknowledgement

package wallets

import (
	"database/sql"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest"
	"github.com/deliverylint/deliverylint/deliverytest/rabbitmqtest"
)

// TestCards runs the real consumer, with faults such as a crash at each step or an
// outage. Each message must take effect once, or become a dead letter. If the
// consumer gives up after six attempts or more, set Attempts above that number.
// If it publishes or stores its dead letters itself, say where in DeadLetters.
//
// With Kafka, send kafkatest.Message{Topic, Key, Body} to kafkatest.Addr(p).
// With NATS, send natstest.Message{Subject, Body} to natstest.URL(p).
func TestCards(t *testing.T) {
	deliverytest.Service[rabbitmqtest.Message]{
		Setup: func(_ *sql.DB, url string) error {
			return Migrate(url) // all of the service's own migrations
		},
		Start: func(p *deliverytest.Process) (deliverytest.Handler[rabbitmqtest.Message], error) {
			return rabbitmqtest.Sender(p), p.Run(deliverytest.Program{
				Path: "./cmd/cards",
				Env:  []string{"DATABASE_URL=" + p.URL(), "AMQP_URL=" + rabbitmqtest.URL(p)},
			})
		},
	}.Messages(t,
		rabbitmqtest.Message{Key: "cards", Body: `{"id": "c1", "wallet": "ann"}`},
		rabbitmqtest.Message{Key: "cards", Body: `{"id": "c2", "wallet": "ann"}`})
}

//example:end
