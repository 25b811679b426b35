package facts_test

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/fixtest"
)

func TestOpenTx(t *testing.T) {
	const prelude = `
func inTx(fn func(*sql.Tx) error) error {
	t, _ := db.Begin()
	if err := fn(t); err != nil { t.Rollback(); return err }
	return t.Commit()
}
func save(t *sql.Tx) { t.Exec("UPDATE b SET n = 1") }
func saveApart() { inTx(func(t *sql.Tx) error { t.Exec("UPDATE c SET n = 1"); return nil }) }
var flag bool
`
	const (
		begin   = "tx, _ := db.Begin(); defer tx.Rollback(); "
		publish = `ch.Publish("", "q", false, false, amqp.Publishing{}); `
	)
	for _, test := range []struct {
		name, body, call string
		holder           string
		runsIn, mayBeIn  bool
	}{
		{"statement", begin + `tx.Exec("UPDATE a SET n = 1"); tx.Commit()`, "tx.Exec", "tx", true, true},
		{"chain", begin + `tx.QueryRow("SELECT n FROM a").Scan(&flag); tx.Commit()`, "tx.QueryRow", "tx", true, true},
		{"helper", begin + "save(tx); tx.Commit()", "save(", "tx", true, true},
		{"commit", begin + "save(tx); tx.Commit()", "tx.Commit", "tx", false, true},
		{"pool", begin + `db.Exec("UPDATE a SET n = 1"); tx.Commit()`, "db.Exec", "tx", false, true},
		{"helper with its own", begin + "saveApart(); tx.Commit()", "saveApart", "tx", false, true},
		{"publish", begin + publish + "tx.Commit()", "ch.Publish", "tx", false, true},
		{"callback", "inTx(func(tx *sql.Tx) error { save(tx); return nil })", "save(", "tx", true, true},
		{"after the commit", begin + "tx.Commit(); " + publish, "ch.Publish", "", false, false},
		{"committed on one path", begin + "if flag { tx.Commit() }; " + publish, "ch.Publish", "", false, true},
		{"begun on one path", "var tx *sql.Tx; if flag { tx, _ = db.Begin() }; " + publish + "tx.Commit()", "ch.Publish", "", false, true},
		{"two", begin + "other, _ := db.Begin(); save(tx); other.Commit(); tx.Commit()", "save(", "", false, true},
		{"reassigned", begin + "tx.Commit(); tx, _ = db.Begin(); save(tx); tx.Commit()", "save(", "", true, true},
		{"shadowed", begin + "{ tx := 1; _ = tx; " + publish + "}; tx.Commit()", "ch.Publish", "", false, true},
	} {
		t.Run(test.name, func(t *testing.T) {
			s := fixtest.Call(t, fixtest.Build(t, "package main;"+prelude+"func main() { "+test.body+" }"), test.call)
			holder := ""
			if tx := facts.OpenTx(s); tx != nil {
				holder = tx.Var.Name()
				if tx.Begin != nil && (len(tx.Commits) != 1 || tx.Rollback == nil) {
					t.Errorf("got %d commits and the rollback %v", len(tx.Commits), tx.Rollback)
				}
			}
			if runsIn, mayBeIn := facts.RunsInOpenTx(s), facts.MayBeInTx(s); holder != test.holder || runsIn != test.runsIn || mayBeIn != test.mayBeIn {
				t.Errorf("held by %q, runs in it: %v, may be in one: %v", holder, runsIn, mayBeIn)
			}
		})
	}
}
