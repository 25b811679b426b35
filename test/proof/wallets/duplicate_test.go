//go:build example || lint

//example:begin test/duplicate

package wallets

import (
	"context"
	"database/sql"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest"
	"github.com/jackc/pgx/v5/pgxpool"
)

// TestCredit gives a handler each message twice, also in two replicas at once,
// and after a crash at each step. It must take effect once. Send two different
// messages about one entity, so that a check which skips too much shows too.
//
// The handler must return nil whenever the consume loop would acknowledge. If it
// cannot be called alone, run the program as the example "acknowledgement" does.
func TestCredit(t *testing.T) {
	deliverytest.Service[Credit]{
		Setup: func(db *sql.DB, url string) error {
			if err := Migrate(url); err != nil { // all of the service's own migrations
				return err
			}
			_, err := db.Exec(`INSERT INTO wallets (id, cents) VALUES ('ann', 500)`)
			return err
		},
		Start: func(p *deliverytest.Process) (deliverytest.Handler[Credit], error) {
			pool, err := pgxpool.New(context.Background(), p.URL())
			if err != nil {
				return nil, err
			}
			p.Cleanup(pool.Close)
			return Wallets{Pool: pool}.OnCredit, nil
		},
	}.Messages(t,
		Credit{ID: "c1", Wallet: "ann", Cents: 100},
		Credit{ID: "c2", Wallet: "ann", Cents: 30})
}

//example:end
