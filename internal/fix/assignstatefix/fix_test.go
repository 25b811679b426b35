package assignstatefix_test

import (
	"slices"
	"testing"

	"github.com/deliverylint/deliverylint/analyzers/assignstate"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/fix/fixtest"
)

func TestUndeclaredVersion(t *testing.T) {
	for _, test := range []struct{ name, message, key, before, more, want string }{
		{"plain", "PlanUpdated", "PlanID", "", "", "version <= $3"},
		{"validated", "PlanUpdated", "PlanID", "if e.Version == 0 { return nil }", "", "version <= $3"},

		{"read back", "PlanUpdated", "PlanID", "defer verify()", `func verify() { db.QueryRow("SELECT status FROM plans").Scan(new(string)) }`, "no: must also skip verify"},
		{"unknown call", "PlanUpdated", "PlanID", "_ = hook(e.Status)", "var hook func(string) error", "no: must also skip hook"},
		{"row created with a version", "PlanUpdated", "PlanID", "", `func Add(id string) { db.Exec("INSERT INTO plans (id, version) VALUES ($1, 1)", id) }`, "no: could look outdated"},
		{"copy in memory", "PlanUpdated", "PlanID", "last = e.Status", "var last string", "no: the change to last"},
		{"row of a parent", "PlanUpdated", "ParentID", "", "", "no: other than this one row"},
		{"shortened key", "PlanUpdated", "PlanID", "e.PlanID = e.PlanID[:4]", "", "no: other than this one row"},
		{"earlier revision", "PlanRestored", "PlanID", "", "", "no: even an earlier one"},
		{"optional", "PlanUpdated", "PlanID", "if e.Version == 0 { println() }", "", "no: may lack PlanUpdated.Version"},
		{"default", "PlanUpdated", "PlanID", "println(max(e.Version, 1))", "", "no: may lack PlanUpdated.Version"},
		{"counter in memory", "PlanUpdated", "PlanID", "", "var n int64\nfunc New(s string) PlanUpdated { n++; return PlanUpdated{s, s, s, n} }", "no: its own counter"},
	} {
		t.Run(test.name, func(t *testing.T) {
			src := "type " + test.message + ` struct{ ID, ` + test.key + `, Status string; Version int64 }
//deliverylint:handler ack=return on-error=redeliver message=0
func Handle(e ` + test.message + ") error {\n" + test.before + `
	_, err := db.Exec("UPDATE plans SET status = $2, version = $3 WHERE id = $1", e.` + test.key + `, e.Status, e.Version)
	return err
}
` + test.more
			fixtest.Expect(t, fixtest.Build(t, src), assignstate.Check(enginetest.Build(t, src).Result, nil), assignstate.Fix, test.want)
		})
	}
}

// TestNewColumn checks that no column is added to a table whose whole rows are copied.
func TestNewColumn(t *testing.T) {
	const retire = `const retire = "CREATE TABLE old (id text); CREATE FUNCTION retire() RETURNS void LANGUAGE sql AS $$ INSERT INTO old SELECT * FROM plans $$"`
	for more, want := range map[string]string{"": "event_version <= $3", retire: "no: the function retire of the schema"} {
		src := `type PlanUpdated struct{ PlanID, Status string; Version int64 }
//deliverylint:handler ack=return on-error=redeliver message=0
func Handle(e PlanUpdated) error {
	_, err := db.Exec("UPDATE plans SET status = $2 WHERE id = $1", e.PlanID, e.Status)
	return err
}
` + more
		fixtest.Expect(t, fixtest.Build(t, src), assignstate.Check(enginetest.Build(t, src).Result, nil), assignstate.Fix, want)
	}
}

// TestWriters checks that a guard compares the stored column only if all that writes that column is known.
func TestWriters(t *testing.T) {
	const reused, declined = "OR version <= $3", "no: could look outdated"
	const helpers = `
func run(query string, args ...any) { exec(query, args...) }
func exec(query string, args ...any) { db.Exec(query, args...) }`
	const load = `var v int64; db.QueryRow("SELECT version FROM plans WHERE id = $1", id).Scan(&v); `
	for _, test := range []struct{ name, code, more, want string }{
		{"other column", `db.Exec("UPDATE plans SET name = $2 WHERE id = $1", id, text)`, "", reused},
		{"other table", `db.Exec("UPDATE teams SET version = version + 1 WHERE id = $1", id)`, "", reused},
		{"other column of any table", `db.Exec("UPDATE " + text + " SET name = '' WHERE id = $1", id)`, "", reused},
		{"other column in a helper", `run("UPDATE plans SET name = $2 WHERE id = $1", id, text)`, helpers, reused},
		{"earliest version", `db.Exec("INSERT INTO plans (id, version) VALUES ($1, 0)", id)`, "", reused},
		{"written back", load + `db.Exec("UPDATE plans SET name = $2, version = $3 WHERE id = $1", id, text, v)`, "", declined},
		{"delete", `db.Exec("DELETE FROM plans WHERE " + text)`, "", reused},
		{"routine of another table", "", `const f = "CREATE TABLE teams (version int); CREATE FUNCTION f() RETURNS void LANGUAGE sql AS $$ UPDATE teams SET version = 1 $$"`, reused},

		{"increment", `db.Exec("UPDATE plans SET version = version + 1 WHERE id = $1", id)`, "", declined},
		{"increment in Go", load + `db.Exec("UPDATE plans SET version = $2 WHERE id = $1", id, v+1)`, "", declined},
		{"increment on conflict", `db.Exec("INSERT INTO plans (id) VALUES ($1) ON CONFLICT (id) DO UPDATE SET version = plans.version + 1", id)`, "", declined},
		{"increment in a helper", `run("UPDATE plans SET version = version + 1 WHERE id = $1", id)`, helpers, declined},
		{"increment of any table", `db.Exec("UPDATE " + text + " SET version = version + 1 WHERE id = $1", id)`, "", declined},
		{"second row", `db.Exec("INSERT INTO plans (id, version) VALUES ('a', 0), ('b', 7)")`, "", declined},
		{"unread assignments", `db.Exec("UPDATE plans SET " + text + " WHERE id = $1", id)`, "", declined},
		{"unread statement", `db.Exec(queries[id], id)`, "", declined},
		{"unread statement in a helper", `run(queries[id], id)`, helpers, declined},
		{"unread query", `db.QueryRow(queries[id], id)`, "", declined},
		{"unknown routine", `db.Exec("CALL touch($1)", id)`, "", declined},
		{"routine", "", `const f = "CREATE TABLE teams (id text); CREATE FUNCTION f() RETURNS void LANGUAGE sql AS $$ UPDATE plans SET version = version + 1 $$"`, declined},
		{"trigger of another table", "", `const t = "CREATE TABLE teams (id text); CREATE TRIGGER t AFTER UPDATE ON teams FOR EACH ROW UPDATE plans SET version = version + 1"`, declined},
	} {
		t.Run(test.name, func(t *testing.T) {
			src := `type PlanUpdated struct{ PlanID, Status string; Version int64 }
//deliverylint:handler ack=return on-error=redeliver message=0
func Handle(e PlanUpdated) error {
	_, err := db.Exec("UPDATE plans SET status = $2, version = $3 WHERE id = $1", e.PlanID, e.Status, e.Version)
	return err
}
var queries map[string]string
func Edit(id, text string) { ` + test.code + " }\n" + test.more
			findings := assignstate.Check(enginetest.Build(t, src).Result, nil)
			fixtest.Expect(t, fixtest.Build(t, src), findings, assignstate.Fix, test.want)
			if t.Failed() || test.want != reused {
				return
			}
			if assumed := findings[0].Fixes[0].Assumptions; !slices.Contains(assumed, "no other service or script writes version") {
				t.Errorf("the fix assumes only %q", assumed)
			}
		})
	}
}

// TestDeclaredVersion checks that no guard is safe, since it skips a message without a version.
func TestDeclaredVersion(t *testing.T) {
	const settings = "tables: {plans: {version: at}}"
	for _, test := range []struct{ field, column string }{{"time.Time", "timestamptz"}, {"int64", "bigint"}} {
		src := `const schema = "CREATE TABLE plans (id text PRIMARY KEY, status text, at ` + test.column + `)"
type PlanUpdated struct{ PlanID, Status string; OccurredAt ` + test.field + ` }
//deliverylint:handler ack=return on-error=redeliver message=0
func Handle(e PlanUpdated) error {
	_, err := db.Exec("UPDATE plans SET status = $2, at = $3 WHERE id = $1", e.PlanID, e.Status, e.OccurredAt)
	return err
}`
		findings := assignstate.Check(enginetest.BuildWith(t, settings, src).Result, nil)
		fixtest.Expect(t, fixtest.BuildWith(t, settings, src), findings, assignstate.Fix, "at <= $3")
		for _, fix := range findings[0].Fixes {
			if fix.Applicability.String() != "unsafe" {
				t.Errorf("%s: the fix is %s", test.field, fix.Applicability)
			}
		}
	}
}

// TestDeclaredVersionWriters checks that a declaration does not vouch against a statement that names the column.
// After its increment, the guard would skip the next message.
func TestDeclaredVersionWriters(t *testing.T) {
	const settings, guarded, declined = "tables: {plans: {version: version}}", "version <= $3", "no: through a join, a view or a partition"
	for _, test := range []struct{ name, query, want string }{
		{"join", `"UPDATE teams t JOIN plans p ON p.team = t.id SET p.version = p.version + 1"`, declined},
		{"view", `"UPDATE live_plans SET version = version + 1"`, declined},
		{"other column", `"UPDATE live_plans SET team = ''"`, guarded},
		{"other table", `"UPDATE teams SET version = version + 1"`, guarded},
		{"unread", `query`, guarded},
	} {
		t.Run(test.name, func(t *testing.T) {
			src := `const schema = "CREATE TABLE plans (id text PRIMARY KEY, team text, status text, version bigint); " +
	"CREATE TABLE teams (id text PRIMARY KEY, version bigint); CREATE VIEW live_plans AS SELECT * FROM plans"
type PlanUpdated struct{ PlanID, Status string; Version int64 }
//deliverylint:handler ack=return on-error=redeliver message=0
func Handle(e PlanUpdated) error {
	_, err := db.Exec("UPDATE plans SET status = $2, version = $3 WHERE id = $1", e.PlanID, e.Status, e.Version)
	return err
}
var query string
func Edit() { db.Exec(` + test.query + `) }`
			findings := assignstate.Check(enginetest.BuildWith(t, settings, src).Result, nil)
			fixtest.Expect(t, fixtest.BuildWith(t, settings, src), findings, assignstate.Fix, test.want)
		})
	}
}

// TestChildren checks that no guard makes a late message skip the children of its row. The newer
// message may have gone to another handler, which sets other columns of them.
func TestChildren(t *testing.T) {
	const src = `
const schema = "CREATE TABLE plans (id text PRIMARY KEY, status text, version bigint); CREATE TABLE steps (plan_id text REFERENCES plans, n int)"
type PlanUpdated struct{ PlanID, Status string; Version int64; N int }
//deliverylint:handler ack=return on-error=redeliver message=0
func Handle(e PlanUpdated) error {
	tx, err := db.Begin()
	if err != nil { return err }
	defer tx.Rollback()
	if _, err := tx.Exec("UPDATE plans SET status = $2, version = $3 WHERE id = $1", e.PlanID, e.Status, e.Version); err != nil { return err }
	if _, err := tx.Exec("UPDATE steps SET n = $2 WHERE plan_id = $1", e.PlanID, e.N); err != nil { return err }
	return tx.Commit()
}`
	fixtest.Expect(t, fixtest.Build(t, src), assignstate.Check(enginetest.Build(t, src).Result, nil), assignstate.Fix, "no: must also skip")
}
