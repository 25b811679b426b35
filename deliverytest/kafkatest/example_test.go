package kafkatest_test

import (
	"database/sql"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest"
	"github.com/deliverylint/deliverylint/deliverytest/kafkatest"
)

func Example() {
	var t *testing.T // the parameter of your test function
	deliverytest.Service[kafkatest.Message]{
		Setup: func(db *sql.DB, url string) error {
			_, err := db.Exec(`CREATE TABLE wallets (id text PRIMARY KEY, cents int); INSERT INTO wallets VALUES ('ann', 0)`)
			return err
		},
		Start: func(p *deliverytest.Process) (deliverytest.Handler[kafkatest.Message], error) {
			return kafkatest.Sender(p), p.Run(deliverytest.Program{
				Path: "./cmd/wallets",
				Env:  []string{"DATABASE_URL=" + p.URL(), "KAFKA_BROKERS=" + kafkatest.Addr(p, "receipts")},
			})
		},
	}.Messages(t,
		kafkatest.Message{Topic: "credits", Key: "ann", Body: `{"id": "c1", "wallet": "ann", "cents": 100}`},
		kafkatest.Message{Topic: "credits", Key: "ann", Body: `{"id": "c2", "wallet": "ann", "cents": 30}`})
}
