package wallets

import (
	"database/sql"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest"
	"github.com/deliverylint/deliverylint/deliverytest/kafkatest"
)

func setup(db *sql.DB, url string) error {
	if err := Migrate(url); err != nil {
		return err
	}
	_, err := db.Exec(`INSERT INTO wallets (id, cents) VALUES ('ann', 0)`)
	return err
}

func TestCredit(t *testing.T) {
	deliverytest.Service[Credit]{
		Setup: setup,
		Start: func(p *deliverytest.Process) (deliverytest.Handler[Credit], error) {
			db, err := sql.Open("postgres", p.URL())
			if err != nil {
				return nil, err
			}
			p.Cleanup(func() { db.Close() })
			return Wallets{db}.OnCredit, nil
		},
	}.Messages(t,
		Credit{ID: "c1", Wallet: "ann", Cents: 100},
		Credit{ID: "c2", Wallet: "ann", Cents: 30})
}

func TestWallets(t *testing.T) {
	deliverytest.Service[kafkatest.Message]{
		Setup: setup,
		Start: func(p *deliverytest.Process) (deliverytest.Handler[kafkatest.Message], error) {
			return kafkatest.Sender(p), p.Run(deliverytest.Program{
				Path: "./cmd/wallets",
				Env:  []string{"DATABASE_URL=" + p.URL(), "KAFKA_BROKERS=" + kafkatest.Addr(p)},
			})
		},
	}.Messages(t,
		kafkatest.Message{Topic: "credits", Key: "ann", Body: `{"id": "c1", "wallet": "ann", "cents": 100}`},
		kafkatest.Message{Topic: "credits", Key: "ann", Body: `{"id": "c2", "wallet": "ann", "cents": 30}`})
}
