//go:build example || lint

//example:begin test/order

package wallets

import (
	"context"
	"database/sql"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest"
	"github.com/jackc/pgx/v5/pgxpool"
)

// TestLimit gives a handler each message after a later one, and in a race with it.
// The late message must change nothing. List the messages in the order in which
// they happened. If each of them must count, call AnyOrder in place of Late.
//
// If the handler cannot be called alone, run the program as the example
// "acknowledgement" does.
func TestLimit(t *testing.T) {
	deliverytest.Service[Limit]{
		Setup: func(db *sql.DB, url string) error {
			if err := Migrate(url); err != nil { // all of the service's own migrations
				return err
			}
			_, err := db.Exec(`INSERT INTO wallets (id, cents) VALUES ('ann', 500)`)
			return err
		},
		Start: func(p *deliverytest.Process) (deliverytest.Handler[Limit], error) {
			pool, err := pgxpool.New(context.Background(), p.URL())
			if err != nil {
				return nil, err
			}
			p.Cleanup(pool.Close)
			return Wallets{Pool: pool}.OnLimit, nil
		},
	}.Late(t,
		Limit{Wallet: "ann", Cents: 100, Version: 1},
		Limit{Wallet: "ann", Cents: 300, Version: 2},
		Limit{Wallet: "ann", Cents: 200, Version: 3})
}

//example:end
