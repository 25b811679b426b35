package deliverytest_test

import (
	"context"
	"database/sql"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest"
)

var (
	tables = flag.Int("tables", 10, "the number of tables in TestTenStatements")
	rows   = flag.Int("rows", 100, "the number of rows in each of them")
)

// BenchmarkTest times whole test programs, with the start of their server.
func BenchmarkTest(b *testing.B) {
	for _, size := range [][2]int{{10, 100}, {100, 100}, {10, 1000}} {
		b.Run(fmt.Sprintf("tables=%d/rows=%d", size[0], size[1]), func(b *testing.B) {
			for range b.N {
				cmd := exec.Command(os.Args[0], "-test.run", "^TestTenStatements$", fmt.Sprint("-tables=", size[0]), fmt.Sprint("-rows=", size[1]))
				if output, err := cmd.CombinedOutput(); err != nil {
					b.Fatalf("%v\n%s", err, output)
				}
			}
		})
	}
}

// TestTenStatements sends two messages to a handler that makes ten statements for each.
func TestTenStatements(t *testing.T) {
	deliverytest.Service[string]{
		Setup: func(db *sql.DB, _ string) error {
			var schema strings.Builder
			for i := range *tables {
				fmt.Fprintf(&schema, "CREATE TABLE t%d (id int PRIMARY KEY, n int DEFAULT 0); INSERT INTO t%[1]d (id) SELECT generate_series(1, %d);", i, *rows)
			}
			_, err := db.Exec(schema.String() + "CREATE TABLE inbox (id text PRIMARY KEY)")
			return err
		},
		Start: func(p *deliverytest.Process) (deliverytest.Handler[string], error) {
			db, err := open(p)
			return func(ctx context.Context, id string) error {
				tx, err := db.BeginTx(ctx, nil)
				if err != nil {
					return err
				}
				defer tx.Rollback()
				if err := tx.QueryRow(`INSERT INTO inbox VALUES ($1) ON CONFLICT DO NOTHING RETURNING id`, id).Scan(&id); err == sql.ErrNoRows {
					return nil
				} else if err != nil {
					return err
				}
				for i := range 7 {
					if _, err := tx.Exec(fmt.Sprintf(`UPDATE t%d SET n = n + 1 WHERE id = 1`, i)); err != nil {
						return err
					}
				}
				return tx.Commit()
			}, err
		},
	}.Messages(t, "m1", "m2")
}
