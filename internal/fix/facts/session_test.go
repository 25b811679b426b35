package facts_test

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/fixtest"
)

func TestTakesStatement(t *testing.T) {
	const query = `rows, _ := tx.Query("SELECT id FROM orders"); defer rows.Close(); `
	for body, want := range map[string]bool{
		query + `for rows.Next() {}; here()`:                              true,
		query + `rows.Close(); here()`:                                    true,
		query + `rows.Next(); here()`:                                     false,
		query + `for rows.Next() { here() }`:                              false,
		query + `for rows.Next() { break }; here()`:                       false,
		`row := tx.QueryRow("SELECT id FROM orders"); row.Scan(); here()`: true,
		`db.Query("SELECT id FROM orders"); here()`:                       true,
		`tx.QueryRow("SELECT id FROM orders"); here()`:                    false,
		`var _ = tx.QueryRow("SELECT id FROM orders"); here()`:            false,
		`leak(tx); here()`:                                                false,

		`tx.Exec("SET LOCAL ROLE tenant"); here()`:                       false,
		`tx.Exec("UPDATE users SET role = 1"); here()`:                   true,
		`tx.Exec("SHOW search_path"); here()`:                            true,
		`tx.Exec("SET LOCAL search_path TO a, public"); here()`:          true,
		`here(); tx.Exec("SET LOCAL search_path TO a")`:                  true,
		`here(); tx.Exec("SET search_path TO a")`:                        false,
		`tx.Exec("SELECT set_config('search_path', 'a', true)"); here()`: false,
	} {
		s := fixtest.Call(t, fixtest.Build(t, `
func here() {}
func leak(tx *sql.Tx) error { _, err := tx.Query("SELECT id FROM orders"); return err }
func Work() { tx, _ := db.Begin(); `+body+`; tx.Commit() }`), "here")
		if got := facts.UnreadQuery(s, s.Call.Pos()) == nil && !facts.MayHideTables(s, s.Call.Pos()); got != want {
			t.Errorf("%s: got %t", body, got)
		}
	}
}
