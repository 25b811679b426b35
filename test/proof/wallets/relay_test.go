//go:build example || lint

//example:begin test/relay

package wallets

import (
	"context"
	"database/sql"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest"
	"github.com/deliverylint/deliverylint/deliverytest/natstest"
	"github.com/jackc/pgx/v5/pgxpool"
)

// TestRelay runs the real relay, and stores events for it. Each must reach the
// broker after a crash, a failure or an outage, and only once if two relays run.
// A copy that follows a fault needs an ID, such as the header outbox-id.
// Let the relay poll each second, and give it a short backoff.
func TestRelay(t *testing.T) {
	deliverytest.Service[string]{
		Setup: func(_ *sql.DB, url string) error {
			return Migrate(url) // all of the service's own migrations
		},
		Start: func(p *deliverytest.Process) (deliverytest.Handler[string], error) {
			pool, err := pgxpool.New(context.Background(), p.URL())
			if err != nil {
				return nil, err
			}
			p.Cleanup(pool.Close)
			store := func(ctx context.Context, payload string) error {
				_, err := pool.Exec(ctx, `INSERT INTO outbox (topic, payload) VALUES ('wallets.opened', $1)`, payload)
				return err
			}
			return store, p.Run(deliverytest.Program{
				Path: "./cmd/relay",
				Env:  []string{"DATABASE_URL=" + p.URL(), "NATS_URL=" + natstest.URL(p)},
			})
		},
	}.Requests(t, `{"wallet": "ann"}`, `{"wallet": "bob"}`)
}

//example:end
