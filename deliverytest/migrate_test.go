package deliverytest_test

import (
	"context"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest"
)

// The inbox works only with the index of the second migration, which cannot be made in a transaction. The first changes its session.
func TestMigrate(t *testing.T) {
	deliverytest.Service[string]{
		Setup: deliverytest.Migrate("testdata/migrations", `INSERT INTO inbox VALUES ('m0')`),
		Start: func(p *deliverytest.Process) (deliverytest.Handler[string], error) {
			db, err := open(p)
			return func(ctx context.Context, id string) error {
				_, err := db.ExecContext(ctx, `INSERT INTO inbox VALUES ($1) ON CONFLICT DO NOTHING`, id)
				return err
			}, err
		},
	}.Messages(t, "m1")
}
