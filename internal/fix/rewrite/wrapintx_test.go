package rewrite_test

import (
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/fixtest"
	"github.com/deliverylint/deliverylint/internal/fix/rewrite"
)

func TestWrapInTx(t *testing.T) {
	const (
		exec  = `_, err := db.Exec("UPDATE a SET n = n + 1")`
		write = "if " + exec + "; err != nil { return err }; "
	)
	for _, test := range []struct{ name, body, obstacle string }{
		{"two writes", write + write, ""},
		{"returned error", write + exec + "; return err;", ""},
		{"return before the writes", "if flag { return nil }; " + write, ""},
		{"loop over items", "for range items { " + write + "};", ""},

		{"success in between", write + "if flag { return nil }; " + write, "would roll back"},
		{"refusal in between", write + "if flag { return sql.ErrNoRows }; " + write, "would roll back"},
		{"return in a loop", "for range items { if flag { return nil }; " + write + "};", "would roll back"},
		{"returned in a branch", write + "if flag { " + exec + "; return err };", "goes on after"},
		{"discarded error", write + `db.Exec("UPDATE b SET n = 1");`, "goes on after"},
		{"logged error", write + "if " + exec + "; err != nil { println(err) };", "goes on after"},
		{"optional read", write + `db.QueryRow("SELECT n FROM a").Scan(&flag);`, "goes on after"},
		{"accepted error", write + "if " + exec + "; err != nil { return nil };", "may accept"},
		{"filtered error", write + "if " + exec + "; err != nil { return forgive(err) };", "may accept"},
		{"write after a failure", "if " + exec + "; err != nil { " + write + "return err };", "after a write has failed"},
		{"helper on the pool", write + "other();", "without being part"},
		{"publish", write + `ch.Publish("", "q", false, false, amqp.Publishing{});`, "without being part"},
		{"pool passed on", write + "println(db);", "passed to other code"},
		{"open rows", write + `rows, _ := db.Query("SELECT n FROM a"); _ = rows;`, "busy"},
		{"rows in any order", "for _, id := range items { " + strings.Replace(write, `+ 1"`, `+ 1 WHERE id = $1", id`, 1) + "};", "could deadlock"},
		{"later time", write + strings.Replace(write, "+ 1", "+ 1 WHERE due < now()", 1), "now() is constant"},
		{"goroutine", write + "go println();", "goroutine"},
	} {
		t.Run(test.name, func(t *testing.T) {
			s := fixtest.Call(t, fixtest.Build(t, "func F(flag bool, items []int) error { "+test.body+` return nil }
func other() { db.Exec("UPDATE b SET n = 1") }
func forgive(err error) error { if err.Error() == "duplicate" { return nil }; return err }`), "db.Exec")
			list := s.Body().List
			_, err := rewrite.WrapInTx(s, list[:len(list)-1])
			if (err == nil) != (test.obstacle == "") || err != nil && !strings.Contains(err.Error(), test.obstacle) {
				t.Errorf("got %v, want %q", err, test.obstacle)
			}
		})
	}
}

func TestRollbackOf(t *testing.T) {
	for _, test := range []struct{ deferred, want string }{
		{"defer tx.Rollback()", ""},
		{"defer func() { _ = tx.Rollback() }()", ""},
		{"defer func() { if err := tx.Rollback(); err != nil { println(err) } }()", ""},
		{"", "_ = tx.Rollback()"},
		{"defer func() { if err != nil { tx.Rollback() } }()", "_ = tx.Rollback()"},
		{"defer func() { if err == nil { return }; tx.Rollback() }()", "_ = tx.Rollback()"},
		{"defer func() { if err == nil { tx.Commit() } }()", "declined"},
	} {
		f := fixtest.Build(t, "func F() (err error) { tx, _ := db.Begin(); "+test.deferred+`; tx.Exec("UPDATE a SET n = 1"); return tx.Commit() }`)
		got, err := rewrite.RollbackOf(facts.OpenTx(fixtest.Call(t, f, "tx.Exec")))
		if err != nil {
			got = "declined"
		}
		if got != test.want {
			t.Errorf("%s: got %q, want %q", test.deferred, got, test.want)
		}
	}
}
