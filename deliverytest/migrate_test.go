package deliverytest_test

import (
	"context"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest"
)

// TestMigrate checks that Migrate applies both files in testdata/migrations. The first file changes
// the settings of its session. The second file creates the unique index that the handler needs for
// deduplication, and cannot run inside a transaction.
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
