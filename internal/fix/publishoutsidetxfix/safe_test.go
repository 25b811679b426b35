package publishoutsidetxfix_test

import (
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/analyzers/publishoutsidetx"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/fixtest"
)

func TestSafeForm(t *testing.T) {
	const program = `const schema = "CREATE TABLE outbox (id serial, topic text)"
func Pay(pool *sql.DB, id string) error {
	tx, err := pool.Begin()
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if _, err := tx.Exec("UPDATE cards SET paid = true WHERE id = $1", id); err != nil {
		return err // change
	}
	if _, err := pool.Exec("INSERT INTO outbox (topic) VALUES ($1)", id); err != nil {
		return err // event
	}
	return tx.Commit()
}`
	for _, test := range []struct{ name, old, now, want string }{
		{"last insert", "", "", "safe"},
		{"later refusal", "return tx.Commit()", "n := len(id)\n\tif n > 9 {\n\t\treturn errors.New(id)\n\t}\n\treturn tx.Commit()", "unsafe"},
		{"event of a failed change", "return err // change", `id = "failed"`, "unsafe"},
		{"time of the transaction", "topic text", "topic text, at timestamptz DEFAULT now()", "unsafe"},
		{"unknown table", "CREATE TABLE outbox", "CREATE TABLE other", "unsafe"},
		{"setting of the transaction", "defer tx.Rollback()", "defer tx.Rollback()\n\ttx.Exec(`SET LOCAL timezone = 'UTC'`)", "unsafe"},
		{"conflict clause", "VALUES ($1)", "VALUES ($1) ON CONFLICT DO NOTHING", "unsafe"},
		{"logged failure", "return err // event", "println(err)", "declined"},
	} {
		t.Run(test.name, func(t *testing.T) {
			src := strings.Replace(program, test.old, test.now, 1)
			findings := publishoutsidetx.Check(enginetest.Build(t, src).Result, nil)
			if len(findings) != 1 {
				t.Fatalf("got %d findings, want one", len(findings))
			}
			got := "declined"
			if fixes := fix.Offered(publishoutsidetx.Fix(fixtest.Build(t, src).Package, &findings[0])); fixes != nil {
				got = fixes[0].Applicability.String()
			}
			if got != test.want {
				t.Errorf("the fix is %s, want %s", got, test.want)
			}
		})
	}
}
