package assignstate_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/analyzers/assignstate"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

// consumer declares a handler with the given number and body.
const consumer = `
func Run%[1]d() {
	msgs, _ := ch.Consume("q%[1]d", "", false, false, false, false, nil)
	for m := range msgs {
		if on%[1]d(m.MessageId, string(m.Body), string(m.Body[1:])) == nil { m.Ack(false) } else { m.Nack(false, true) }
	}
}
func on%[1]d(id, x, v string) error {
%[2]s
return nil
}
`

// TestVerdicts checks the reason of each site that has a "// want" comment, and
// that no other site is reported.
func TestVerdicts(t *testing.T) {
	const (
		upsert    = `db.Exec("INSERT INTO t (id, c) VALUES ($1, $2) ON CONFLICT (id) DO UPDATE SET c = EXCLUDED.c", id, x)`
		setStatus = `db.Exec("UPDATE t SET status = $2 WHERE id = $1", id, x)`
		insert    = `db.Exec("INSERT INTO t (id, status) VALUES ($1, $2)", id, x)`
		tryInsert = `r, err := db.Exec("INSERT INTO t (id) VALUES ($1) ON CONFLICT DO NOTHING", id); if err != nil { return err };`
		load      = `var s string; db.QueryRow("SELECT status FROM t WHERE id = $1", id).Scan(&s);`
		remove    = `db.Exec("DELETE FROM t WHERE id = $1", id)`
		ordered   = "topics: {q0: {ordered: true, reason: single consumer}}"
	)
	// A line "---" separates the bodies of two handlers.
	for name, test := range map[string]struct{ settings, decls, bodies string }{
		"lone upsert":       {bodies: upsert + " // want stable-value-name"},
		"upsert and update": {bodies: upsert + " // want finding\n---\n" + `db.Exec("UPDATE t SET c = $2 WHERE id = $1", id, x) // want finding`},
		"upsert and delete": {bodies: upsert + " // want finding\n---\n" + remove + " // want recreated-row"},
		"versioned upsert":  {bodies: `db.Exec("REPLACE INTO t (id, c, version) VALUES (?, ?, ?)", id, x, v) // want finding`},
		"lone delete":       {bodies: remove + " // want no-overwrite"},
		"replacement":       {bodies: remove + "\n" + insert + " // want finding"},
		"other key deleted": {bodies: `db.Exec("DELETE FROM t WHERE id = $1", v)` + "\n" + insert + " // want no-overwrite"},

		"worker that reads its own jobs": {decls: `func Work() {
			for range time.Tick(1) {
				var id, order, status string
				db.QueryRow("SELECT id, order_id, payload FROM jobs WHERE state = 'pending'").Scan(&id, &order, &status)
				db.Exec("UPDATE t SET status = $2 WHERE id = $1", order, status) // want value-unresolved
				db.Exec("DELETE FROM jobs WHERE id = $1", id)
			}
		}`},
		"comparison with the clock": {bodies: `db.Exec("UPDATE t SET status = $2 WHERE id = $1 AND updated_at < now()", id, x) // want finding`},
		"state that is partly loaded": {decls: `func Cancel(id string) { db.Exec("UPDATE t SET status = 'cancelled' WHERE id = $1", id) }`,
			bodies: `var s string; db.QueryRow("SELECT phase FROM u WHERE id = $1", id).Scan(&s); if v == "a" { x = s }` + "\n" + setStatus + " // want value-unresolved"},
		"constant in a loaded row": {decls: `func Cancel(id string) { db.Exec("UPDATE t SET status = 'cancelled' WHERE id = $1", id) }`,
			bodies: load + `if v == "a" { s = "paid" }; x = s` + "\n" + setStatus + " // want finding"},

		"single time": {bodies: `db.Exec("UPDATE t SET dive_at = $2 WHERE id = $1", id, x) // want finding`},
		"latest time": {bodies: `db.Exec("UPDATE t SET last_dive_at = $2 WHERE id = $1", id, x) // want finding`},
		"increasing elsewhere": {bodies: `db.Exec("UPDATE t SET dive_at = $2 WHERE id = $1", id, x) // want finding
			---
			db.Exec("UPDATE t SET dive_at = GREATEST(dive_at, $2) WHERE id = $1", id, x)`},
		"jobs": {bodies: `db.Exec("UPDATE jobs SET title = $2 WHERE id = $1", id, x) // want finding
			db.Exec("UPDATE jobs SET status = 'done', output = $2 WHERE id = $1", id, x) // want auxiliary-name`},

		"guarded job":          {bodies: `db.Exec("UPDATE jobs SET status = 'done' WHERE id = $1 AND status = 'running'", id) // want conditional-write`},
		"constants in upserts": {bodies: `x = "a";` + upsert + " // want finding\n---\n" + `x = "b";` + upsert + " // want finding"},
		"own insert":           {bodies: "if _, err := " + insert + "; err != nil { return err }\n" + setStatus + " // want own-row"},
		"failed insert":        {bodies: "if _, err := " + insert + "; err == nil { return nil }\n" + setStatus + " // want finding"},
		"optional insert":      {bodies: `if v == "a" { if _, err := ` + insert + "; err != nil { return err } }\n" + setStatus + " // want finding"},
		"counted insert":       {bodies: tryInsert + "if n, _ := r.RowsAffected(); n == 0 { return nil }\n" + setStatus + " // want own-row"},
		"uncounted insert":     {bodies: tryInsert + "_ = r\n" + setStatus + " // want finding"},

		"one caller guarded": {decls: "func put(id, x string) { " + setStatus + " }", bodies: `
			var s string
			db.QueryRow("SELECT status FROM t WHERE id = $1", id).Scan(&s)
			if v == "a" {
				if s == "open" { put(id, x) }
			} else {
				put(id, x) // want finding
			}`},
		"variadic helper": {decls: `func put(rest string, args ...any) { db.Exec("UPDATE t "+rest, args...) }
			type T struct{ ID, Status string }
			func load(id string) (t T) { db.QueryRow("SELECT id, status FROM t WHERE id = $1", id).Scan(&t.ID, &t.Status); return }
			func save(t T) { put("SET status = $1 WHERE id = $2", t.Status, t.ID) }`, bodies: `
			t := load(id)
			t.Status = x // want finding
			save(t)`},
		"state of another table": {bodies: `var s string
			db.QueryRow("SELECT status FROM u WHERE id = $1", id).Scan(&s)
			if s != "open" { return nil }
			` + setStatus + " // want finding"},
		"changed state of another table": {bodies: `var s string
			db.QueryRow("SELECT status FROM u WHERE id = $1", id).Scan(&s)
			if s != "open" { return nil }
			db.Exec("UPDATE u SET status = 'closed' WHERE id = $1", id)
			` + setStatus + " // want possible-guard"},
		"locked check": {bodies: `var s string; db, _ := db.Begin()
			db.QueryRow("SELECT status FROM t WHERE id = $1 FOR UPDATE", id).Scan(&s)
			if s != "open" { return nil }
			` + setStatus + " // want stored-state-check"},
		"swap with the loaded state": {bodies: load + `db.Exec("UPDATE t SET status = $2 WHERE id = $1 AND status = $3", id, x, s) // want finding`},
		"loaded state as a default":  {bodies: load + `if x == "" { x = s };` + setStatus + " // want finding"},
		"state written back":         {bodies: load + "x = s;" + setStatus + " // want read-modify-write"},
		"key among the columns":      {bodies: `db.Exec("UPDATE t SET id = $1, status = $2 WHERE id = $1", id, x) // want finding`},
		"set while null":             {bodies: `db.Exec("UPDATE t SET c = COALESCE(c, $2) WHERE id = $1", id, x) // want no-overwrite`},
		"optional in an upsert":      {bodies: `db.Exec("INSERT INTO t (id, status) VALUES ($1, $2) ON CONFLICT (id) DO UPDATE SET status = COALESCE(EXCLUDED.status, t.status)", id, x) // want finding`},
		"one constant":               {bodies: `db.Exec("UPDATE t SET c = 'a' WHERE id = $1", id) // want only-value`},
		"competing constants": {bodies: `db.Exec("UPDATE t SET c = 'a' WHERE id = $1", id) // want finding
			---
			db.Exec("UPDATE t SET c = 'b' WHERE id = $1", id) // want finding`},
		"entity mapped from a row": {decls: `type T struct{ id, status string }
			func get(id string) *T { ` + load + ` return &T{id: id, status: s} }
			func save(t *T) { db.Exec("UPDATE t SET status = $2 WHERE id = $1", t.id, t.status) }`, bodies: `
			t := get(id)
			t.status = x // want finding
			save(t)`},

		"ordered topic":       {settings: ordered, bodies: setStatus + " // want declared-order"},
		"ordered, goroutine":  {settings: ordered, bodies: "go func() { " + setStatus + " }() // want finding"},
		"ordered, two topics": {settings: ordered, bodies: setStatus + " // want finding\n---\n" + setStatus + " // want finding"},
		"declared version":    {settings: "tables: {t: {version: n}}", bodies: upsert + " // want finding"},
		"declared version compared": {settings: "tables: {t: {version: n}}", bodies: `var n string
			db.QueryRow("SELECT n FROM t WHERE id = $1", id).Scan(&n)
			if v < n { return nil }
			` + setStatus + " // want unlocked-guard"},
		"declared final state": {settings: "tables: {t: {columns: {c: {final: [z]}}}}", bodies: `
			db.Exec("UPDATE t SET c = 'z' WHERE id = $1", id) // want declared-order
			---
			db.Exec("UPDATE t SET c = 'y' WHERE id = $1", id) // want finding`},
		"declared log": {settings: "tables: {probes: {role: log, reason: debugging}}",
			bodies: `db.Exec("UPDATE probes SET status = $2 WHERE id = $1", id, x) // want declared-cache`},
		"declared state": {settings: "tables: {jobs: {role: state, reason: vacancies}}",
			bodies: `db.Exec("UPDATE jobs SET status = $2 WHERE id = $1", id, x) // want finding`},

		"ent": {decls: enginetest.EntClient, bodies: `
			client.P.UpdateOneID(id).SetStatus(x).Exec(ctx) // want finding
			client.P.UpdateOneID(id).AddTotal(len(x)).Exec(ctx) // want no-overwrite
			client.P.UpdateOneID(id).Where(StatusEQ("open")).SetStatus(x).Exec(ctx) // want conditional-write
			u := client.P.UpdateOneID(id).SetStatus(x).SetVersion(v)
			u.Where(VersionLT(v))
			u.Exec(ctx) // want conditional-write
			---
			if row, _ := client.P.Query().Where(ID(id)).Only(ctx); v < row.Version { return nil }
			client.P.UpdateOneID(id).SetStatus(x).SetVersion(v).Exec(ctx) // want unlocked-guard
			---
			if _, err := client.P.Query().Where(ID(id), StatusEQ("open")).Only(ctx); err != nil { return err }
			client.P.UpdateOneID(id).SetStatus(x).Exec(ctx) // want possible-guard`},
	} {
		t.Run(name, func(t *testing.T) {
			src := test.decls
			for i, body := range strings.Split(test.bodies, "---") {
				src += fmt.Sprintf(consumer, i, body)
			}
			pass := check.NewPass(assignstate.Name, enginetest.BuildWith(t, test.settings, src).Result)
			assignstate.Run(pass)
			got := map[int]string{}
			for _, r := range pass.Results() {
				got[r.Site.Line] = r.Reasons[0].ID()
			}
			for i, line := range strings.Split(src, "\n") {
				if _, want, ok := strings.Cut(line, "// want "); (ok || got[i+1] == "finding") && got[i+1] != want {
					t.Errorf("%s: got %q", strings.TrimSpace(line), got[i+1])
				}
			}
		})
	}
}
