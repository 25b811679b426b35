package analyzers_test

import (
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
)

// TestSafeNeedsEvidence pairs each protection of a handler with similar code that does not
// protect it. The verdict is that of the last site.
func TestSafeNeedsEvidence(t *testing.T) {
	const (
		ship   = `"UPDATE orders SET state = 'shipped' WHERE id = $1 AND state = 'packed'"`
		insert = `"INSERT INTO stock (id) VALUES ($1) ON CONFLICT DO NOTHING"`
		remove = `"DELETE FROM stock WHERE id = $1"`
		plain  = `"UPDATE orders SET state = 'shipped' WHERE id = $1"`

		count   = `; if err != nil { return err }; k, _ := res.RowsAffected(); `
		skip    = count + `if k == 0 { return nil }; `
		log     = count + `if k == 0 { println(id) }; `
		send    = `err = ` + publish
		begin   = `tx, err := db.Begin(); if err != nil { return err }; defer tx.Rollback(); `
		commit  = `if err = tx.Commit(); err != nil { return err }; `
		take    = `if _, err = tx.Exec("UPDATE stock SET n = n - $1 WHERE id = $2", n, id); err != nil { return err }; ` + commit
		version = `var v int; tx.QueryRow("SELECT version FROM orders WHERE id = $1 FOR UPDATE", id).Scan(&v); `
		assign  = `if _, err = tx.Exec("UPDATE orders SET status = $1, version = $1 WHERE id = $2", n, id); err != nil { return err }; ` + commit

		try     = `func try(id string) (bool, error) { res, err := db.Exec(` + ship + `, id); if err != nil { return false, err }; k, _ := res.RowsAffected(); return k > 0, nil }`
		require = `func require(id string) error { res, err := db.Exec(` + ship + `, id)` + count + `if k == 0 { return sql.ErrNoRows }; return nil }`
	)
	exec := func(handle, query string) string { return `res, err := ` + handle + `.Exec(` + query + `, id)` }
	update := func(clauses string) string {
		return `_, err = db.Exec("UPDATE orders SET ` + clauses + ` AND id = $2", n, id)`
	}
	for _, test := range []struct {
		rule, name, body, decls string
		want                    verdict.Verdict
	}{
		{"publishoutsidetx", "transition", exec("db", ship) + skip + send, "", verdict.Unsafe},
		{"publishoutsidetx", "transition in a transaction", begin + exec("tx", ship) + skip + commit + send, "", verdict.Unsafe},
		{"publishoutsidetx", "insert", exec("db", insert) + skip + send, "", verdict.Unsafe},
		{"publishoutsidetx", "delete", exec("db", remove) + skip + send, "", verdict.Unsafe},
		{"publishoutsidetx", "bool result", `ok, err := try(id); if err != nil || !ok { return err }; ` + send, try, verdict.Unsafe},
		{"publishoutsidetx", "error result", `if err := require(id); err != nil { return err }; ` + send, require, verdict.Unsafe},
		{"publishoutsidetx", "returned row", `if err := db.QueryRow(` + ship + ` + " RETURNING n", id).Scan(&n); err != nil { return err }; ` + send, "", verdict.Unsafe},
		{"publishoutsidetx", "repeatable update", exec("db", plain) + skip + send, "", verdict.Safe},
		{"publishoutsidetx", "logged count", exec("db", ship) + log + send, "", verdict.Safe},
		{"publishoutsidetx", "ignored result", `if _, err := try(id); err != nil { return err }; ` + send, try, verdict.Safe},
		{"publishoutsidetx", "duplicate is announced", exec("db", ship) + count + `if k == 0 { return ` + publish + ` }; ` + send, "", verdict.Safe},

		{"missinginbox", "claim", begin + exec("tx", insert) + skip + take, "", verdict.Safe},
		{"missinginbox", "logged claim", begin + exec("tx", insert) + log + take, "", verdict.Unsafe},
		{"missinginbox", "claim on one branch", begin + `if n > 5 { ` + exec("tx", insert) + skip + `}; ` + take, "", verdict.Unknown},
		{"missinginbox", "claim of the time", begin + `res, err := tx.Exec(` + insert + `, time.Now())` + skip + take, "", verdict.Unsafe},
		{"missinginbox", "newer version", update(`n = n + 1, version = $1 WHERE version < $1`), "", verdict.Safe},
		{"missinginbox", "equal version", update(`n = n + 1, version = $1 WHERE version <= $1`), "", verdict.Unsafe},
		{"missinginbox", "state is left", update(`n = n + $1, state = 'paid' WHERE state = 'open'`), "", verdict.Safe},
		{"missinginbox", "state remains", update(`n = n + $1, state = 'part' WHERE state IN ('open', 'part')`), "", verdict.Unsafe},

		{"assignstate", "newer version", update(`status = $1, version = $1 WHERE version < $1`), "", verdict.Safe},
		{"assignstate", "other version", update(`status = $1, version = $1 WHERE version <> $1`), "", verdict.Unsafe},
		{"assignstate", "any version", update(`status = $1, version = $1 WHERE version > 0`), "", verdict.Unsafe},
		{"assignstate", "stored version is not older", begin + version + `if v >= n { return nil }; ` + assign, "", verdict.Safe},
		{"assignstate", "stored version is equal", begin + version + `if v == n { return nil }; ` + assign, "", verdict.Unsafe},
		{"assignstate", "any state", update(`status = $1 WHERE status IS NOT NULL`), "", verdict.Unsafe},
	} {
		t.Run(test.rule+"/"+test.name, func(t *testing.T) {
			_, pass := categories(t, test.rule, "", strings.Replace(handler, "ROUTE", test.body, 1)+"\n"+test.decls)
			if sites := pass.Results(); len(sites) == 0 || sites[len(sites)-1].Verdict != test.want {
				t.Errorf("got %v, want the verdict %v", sites, test.want)
			}
		})
	}
}

// TestRecoveryNeedsEvidence checks the verdict of a publish that resembles a relay's, or
// whose row a poller reads.
func TestRecoveryNeedsEvidence(t *testing.T) {
	const (
		send    = `if err = ` + publish + `; err != nil { return err }; `
		sendRow = `if err = ch.Publish("", "out", false, false, amqp.Publishing{Body: []byte(id)}); err != nil { return err }; `
		begin   = `tx, err := db.Begin(); if err != nil { return err }; defer tx.Rollback(); `
		lock    = begin + `tx.QueryRow("SELECT id FROM orders WHERE id = $1 FOR UPDATE", id).Scan(&id); `
		claim   = begin + `tx.QueryRow("SELECT id FROM orders WHERE state = 'new' FOR UPDATE SKIP LOCKED").Scan(&id); `
		pay     = `tx.Exec("UPDATE orders SET state = 'paid' WHERE id = $1", id); `
	)
	poller := func(topic string) string {
		return `func Poll() {
			rows, _ := db.Query("SELECT id FROM orders WHERE state = 'paid'")
			for rows.Next() {
				var id string
				rows.Scan(&id)
				if ch.Publish("", "` + topic + `", false, false, amqp.Publishing{}) == nil { db.Exec("UPDATE orders SET state = 'sent' WHERE id = $1", id) }
			} }`
	}
	polled := strings.Replace(pay, "tx", "db", 1) + send
	for name, test := range map[string]struct {
		body, decls string
		want        verdict.Verdict
	}{
		"relay":                   {claim + sendRow + pay + `err = tx.Commit()`, "", verdict.Safe},
		"message without the row": {claim + send + pay + `err = tx.Commit()`, "", verdict.Unknown},
		"change of a locked row":  {lock + pay + `tx.Commit(); ` + send, "", verdict.Unsafe},
		"allocation":              {claim + `tx.Exec("INSERT INTO parcels (id) VALUES ($1)", id); tx.Commit(); ` + send, "", verdict.Unknown},
		"poller":                  {polled, poller("out"), verdict.Safe},
		"poller of other topic":   {polled, poller("reminders"), verdict.Unknown},
	} {
		_, pass := categories(t, "publishoutsidetx", "", strings.Replace(function, "ROUTE", test.body, 1)+"\n"+test.decls)
		if sites := pass.Results(); len(sites) == 0 || sites[0].Verdict != test.want {
			t.Errorf("%s: got %v, want the verdict %v", name, sites, test.want)
		}
	}
}
