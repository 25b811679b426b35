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

// These flags set the size of the database and of the messages in TestTenStatements. BenchmarkTest
// varies one flag at a time.
var (
	tables = flag.Int("tables", 10, "the number of tables in TestTenStatements")
	rows   = flag.Int("rows", 100, "the number of rows in each of them")
	items  = flag.Int("items", 10, "the number of items, of 100 bytes each, in the JSON that it stores")
	sent   = flag.Int("messages", 2, "the number of its messages")
)

// BenchmarkTest measures how long TestTenStatements takes with different numbers of tables, rows,
// JSON items and messages. It runs the test binary as a child process, so the time includes the
// start of the temporary PostgreSQL server.
func BenchmarkTest(b *testing.B) {
	program, err := os.Executable()
	if err != nil {
		b.Fatal(err)
	}
	for _, size := range strings.Fields("tables=10 tables=100 tables=1000 rows=1000 rows=10000 items=100 items=1000 items=10000 messages=20") {
		b.Run(size, func(b *testing.B) {
			dir := b.TempDir()
			run := func(subtests, record string) {
				cmd := exec.Command(program, "-test.run", "^TestTenStatements$"+subtests, "-"+size)
				cmd.Dir = dir
				cmd.Env = append(os.Environ(), "DELIVERYTEST_RECORD="+record)
				if output, err := cmd.CombinedOutput(); err != nil {
					b.Fatalf("%v\n%s", err, output)
				}
			}
			run("/recorded", "1")
			b.ResetTimer()
			for range b.N {
				run("", "")
			}
		})
	}
}

// TestTenStatements tests an idempotent handler that executes ten SQL statements for each message:
// BEGIN, an insert into an inbox, seven updates and COMMIT. It is the workload of BenchmarkTest.
func TestTenStatements(t *testing.T) {
	var ids, list []string
	for i := range *sent {
		ids = append(ids, fmt.Sprint("m", i+1))
	}
	for i := range *items {
		list = append(list, fmt.Sprintf(`{"sku": "s-%d", "name": "a red pencil, size %[1]d", "cents": %[1]d, "made": "2026-01-02T03:04:05Z"}`, i))
	}
	body := `{"items": [` + strings.Join(list, ",") + `]}`
	deliverytest.Service[string]{
		Setup: func(db *sql.DB, _ string) error {
			var schema strings.Builder
			for i := range *tables {
				fmt.Fprintf(&schema, "CREATE TABLE t%d (id int PRIMARY KEY, n int DEFAULT 0); INSERT INTO t%[1]d (id) SELECT generate_series(1, %d);", i, *rows)
			}
			_, err := db.Exec(schema.String() + "CREATE TABLE inbox (id text PRIMARY KEY, body jsonb)")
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
				if err := tx.QueryRow(`INSERT INTO inbox VALUES ($1, $2) ON CONFLICT DO NOTHING RETURNING id`, id, body).Scan(&id); err == sql.ErrNoRows {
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
	}.Messages(t, ids...)
}
