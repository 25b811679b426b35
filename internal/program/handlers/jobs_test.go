package handlers_test

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

func TestJobTable(t *testing.T) {
	const (
		claim  = `UPDATE chores SET state = 'running' WHERE id = (SELECT id FROM chores WHERE state = 'new' FOR UPDATE SKIP LOCKED) RETURNING id`
		expire = `db.Exec("UPDATE chores SET state = 'new' WHERE started < $1", time.Now()); `
		work   = `if run(j) == nil { db.Exec("DELETE FROM chores WHERE id = $1", j.ID) }`
	)
	for body, want := range map[string]bool{
		expire + work: true,
		work:          false,
		expire + `tx, _ := db.Begin(); ` + work + `; tx.Commit()`: false,
	} {
		p := enginetest.Build(t, `
type Job struct{ ID string }
func next() (j Job) { db.QueryRow("`+claim+`").Scan(&j.ID); return j }
func run(j Job) error { _, err := db.Exec("UPDATE accounts SET n = n + 1 WHERE id = $1", j.ID); return err }
func Work() { for { j := next(); `+body+` } }`)
		if _, got := p.Handlers.Root("p.run"); got != want {
			t.Errorf("%s\nrun is a handler: %v, want %v", body, got, want)
		}
	}
}
