package checkthenact_test

import (
	"testing"

	"github.com/deliverylint/deliverylint/analyzers/checkthenact"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

// A claim that stops a delivery whose work was not done is never safe.
func TestClaimWithoutWork(t *testing.T) {
	const (
		schema = `const schema = "CREATE TABLE inbox (event_id text PRIMARY KEY, status text); CREATE TABLE processed_events (event_id text PRIMARY KEY)"
			func Migrate() { db.Exec(schema) }
		`
		consumer = `func Run() {
				in, _ := ch.Consume("q", "", false, false, false, false, nil)
				for d := range in { if handle(d.MessageId, len(d.Body)) != nil { d.Nack(false, true); continue }; d.Ack(false) }
			}
		`
		intake = `func store(id string) error { _, err := db.Exec("INSERT INTO inbox (event_id) VALUES ($1) ON CONFLICT DO NOTHING", id); return err }
		`
		direct = consumer + `func handle(id string, n int) error { return apply(id, n) }`
		nested = consumer + intake + `func handle(id string, n int) error { if err := store(id); err != nil { return err }; return apply(id, n) }`
		stored = consumer + intake + `func handle(id string, n int) error { return store(id) }
			func Work() {
				for {
					time.Sleep(1)
					var id string
					err := db.QueryRow("SELECT event_id FROM inbox WHERE status = 'pending' LIMIT 1").Scan(&id)
					if err == nil && apply(id, 1) == nil { db.Exec("UPDATE inbox SET status = 'done' WHERE event_id = $1", id) }
				}
			}`
	)
	for _, test := range []struct {
		name, caller, table, ifEarly string
		want                         verdict.Verdict
	}{
		{"rolled back before a retry", direct, "inbox", `return sql.ErrNoRows`, verdict.Safe},
		{"committed for good", direct, "inbox", `return tx.Commit()`, verdict.Safe},
		{"committed before a retry", direct, "inbox", `tx.Commit(); return errors.New("later")`, verdict.Unsafe},
		{"beside the stored message", stored, "processed_events", "", verdict.Safe},
		{"in the place of the stored message", stored, "inbox", "", verdict.Unsafe},
		{"after a claim in the same inbox", nested, "inbox", "", verdict.Unknown},
	} {
		pass := check.NewPass(checkthenact.Name, enginetest.BuildOwn(t, schema+test.caller+`
			func apply(id string, n int) error {
				tx, err := db.Begin(); if err != nil { return err }; defer tx.Rollback()
				res, err := tx.Exec("INSERT INTO `+test.table+` (event_id) VALUES ($1) ON CONFLICT DO NOTHING", id); if err != nil { return err }
				if rows, _ := res.RowsAffected(); rows == 0 { return nil }
				if n > 5 { `+test.ifEarly+` }
				if _, err := tx.Exec("UPDATE cards SET cents = cents + 5 WHERE id = $1", id); err != nil { return err }
				return tx.Commit()
			}`).Result)
		checkthenact.Run(pass)
		var worst verdict.Result
		for _, r := range pass.Results() {
			worst.Add(r.Reasons[0])
		}
		if worst.Verdict != test.want || len(worst.Reasons) == 0 {
			t.Errorf("%s: got %v %v, want %v", test.name, worst.Verdict, worst.Reasons, test.want)
		}
	}
}
