//go:build example || lint

//example:begin test/outbox

package wallets

import (
	"database/sql"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest"
	"github.com/deliverylint/deliverylint/deliverytest/kafkatest"
)

// TestPayments runs the real server, and kills it at each step. A request must
// have both its change and its event, or neither. The test finds the relay by
// itself, so it stays the same after the repair. Let that relay poll each second,
// and give its events an ID, by which consumers can tell a copy.
//
// If a message causes the change, and not a request, send it as the example
// "acknowledgement" does. The program reaches only what p provides.
func TestPayments(t *testing.T) {
	deliverytest.Service[deliverytest.Request]{
		Setup: func(db *sql.DB, url string) error {
			if err := Migrate(url); err != nil { // all of the service's own migrations
				return err
			}
			_, err := db.Exec(`INSERT INTO wallets (id, cents) VALUES ('ann', 500)`)
			return err
		},
		Start: func(p *deliverytest.Process) (deliverytest.Handler[deliverytest.Request], error) {
			return p.Sender(8080), p.Run(deliverytest.Program{
				Path: "./cmd/payments",
				Port: 8080,
				Env:  []string{"DATABASE_URL=" + p.URL(), "KAFKA_BROKERS=" + kafkatest.Addr(p, "payments"), "PORT=8080"},
			})
		},
	}.Requests(t,
		deliverytest.Request{Path: "/payments", Body: `{"wallet": "ann", "cents": 100}`},
		deliverytest.Request{Path: "/payments", Body: `{"wallet": "ann", "cents": 30}`})
}

//example:end
