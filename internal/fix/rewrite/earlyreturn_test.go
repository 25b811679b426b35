package rewrite_test

import (
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/fix/fixtest"
	"github.com/deliverylint/deliverylint/internal/fix/rewrite"
)

func TestReturnEarly(t *testing.T) {
	const (
		write    = `tx.Exec("UPDATE t SET a = 1");`
		other    = `db.Exec("DELETE FROM u");`
		commit   = "return tx.Commit()"
		rollback = "_ = tx.Rollback()\nreturn nil"
	)
	for _, c := range []struct{ body, text, obstacle string }{
		{body: "defer tx.Rollback();" + write + commit, text: "return nil"},
		{body: "defer func() { _ = tx.Rollback() }();" + write + commit, text: "return nil"},
		{body: write + commit, text: rollback},
		{body: "defer func() { if err != nil { tx.Rollback() } }();" + write + commit, text: rollback},
		{body: "defer func() { if err == nil { return }; tx.Rollback() }();" + write + commit, text: rollback},
		{body: "defer undo(tx, &err);" + write + commit, text: rollback},

		{body: "for range 3 {" + write + "};" + commit, obstacle: "in a loop"},
		{body: write + "go " + other + commit, obstacle: "a goroutine"},
		{body: write + "done <- 1;" + commit, obstacle: "channel send"},
		{body: write + "defer " + other + commit, obstacle: "deferred write"},
		{body: write + "last = 1;" + commit, obstacle: "leave last unset"},
		{body: write + "tx.Commit();" + other + "return nil", obstacle: "after the commit"},
		{body: write + `tx.QueryRow("SELECT a FROM t").Scan(&last);` + commit, obstacle: "leave last unset"},
		{body: write + `tx.QueryRow("SELECT a FROM t").Scan(out);` + commit, obstacle: "leave out unset"},
		{body: write + "*out = 1;" + commit, obstacle: "out unset"},
		{body: write + "set(1);" + commit, obstacle: "leave set unset"},
		{body: "n := 0; defer func() { last = n }();" + write + "n = 1;" + commit, obstacle: "leave n unset"},
		{body: other + write + commit, obstacle: "writes before"},
		{body: write + "return finish(tx)", obstacle: "leave the transaction open"},
	} {
		s := fixtest.Call(t, fixtest.Build(t, `
var last int
var set = func(n int) { last = n }
func undo(tx *sql.Tx, err *error) { if *err != nil { tx.Rollback() } }
func finish(tx *sql.Tx) error { return tx.Commit() }
func F(done chan int, out *int) error { tx, err := db.Begin(); _ = err; `+c.body+` }`), "tx.Exec")
		list, i := s.Block()
		ret, err := rewrite.ReturnEarly(s, list[i:], nil)
		if err == nil && ret.Text("") != c.text || err != nil && (c.obstacle == "" || !strings.Contains(err.Error(), c.obstacle)) {
			t.Errorf("%s\n got %+v, %v\nwant %s", c.body, ret, err, c.text+c.obstacle)
		}
	}
}
