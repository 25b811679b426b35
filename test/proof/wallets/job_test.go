//go:build example || lint

//example:begin test/job

package wallets

import (
	"context"
	"database/sql"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest"
	"github.com/jackc/pgx/v5/pgxpool"
)

// TestClose calls a function, with a crash and a failure at each step. It must
// store both its change and its job, or neither. Start no worker: the row of
// the job is the result.
func TestClose(t *testing.T) {
	deliverytest.Service[string]{
		Setup: func(db *sql.DB, url string) error {
			if err := Migrate(url); err != nil { // all of the service's own migrations
				return err
			}
			if err := MigrateJobs(url); err != nil { // and those of the queue
				return err
			}
			_, err := db.Exec(`INSERT INTO wallets (id, cents) VALUES ('ann', 500)`)
			return err
		},
		Start: func(p *deliverytest.Process) (deliverytest.Handler[string], error) {
			pool, err := pgxpool.New(context.Background(), p.URL())
			if err != nil {
				return nil, err
			}
			p.Cleanup(pool.Close)
			jobs, err := NewJobs(pool)
			return Wallets{Pool: pool, Jobs: jobs}.Close, err
		},
	}.Requests(t, "ann")
}

//example:end
