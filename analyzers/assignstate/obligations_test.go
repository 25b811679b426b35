package assignstate_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/analyzers/assignstate"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

// TestObligations breaks each guard in one place at a time. The package obligations in testdata
// does so for the stores that have no stub.
func TestObligations(t *testing.T) {
	const (
		reversed, arrival, unguarded = "wrong way round", "time of arrival", "no version or transition guard"

		settings = "tables: {passes: {columns: {status: {transitions: {open: [paid, void], paid: [used]}}}}}"
		decls    = `
			func isStale(stored, next string) bool { return next <= stored }
			func isStaleBranch(stored, next string) bool { if next > stored { return false }; return true }
			func admit(stored, next string) error { if next <= stored { return sql.ErrNoRows }; return nil }
			func format(s string) error { if s > "z" { return sql.ErrNoRows }; return nil }
			func parse(s string) time.Time { return time.Time{}.AddDate(len(s), 0, 0) }`
		load  = `tx, _ := db.Begin(); var old string; tx.QueryRow("SELECT version FROM t WHERE id = $1 FOR UPDATE", id).Scan(&old);`
		store = `; tx.Exec("UPDATE t SET status = $2, version = $3 WHERE id = $1", id, x, v); tx.Commit()`
	)
	type edit struct{ old, new, want string }
	ofRead := func(edits ...edit) []edit {
		return append(edits, edit{" FOR UPDATE", "", "without locking"}, edit{"id).Scan", "x).Scan", "another row"})
	}
	swapped := edit{"old, v", "v, old", reversed}
	onStates := strings.NewReplacer("version FROM t", "status FROM passes").Replace(load) + `%s; tx.Exec("UPDATE passes SET status = 'paid' WHERE id = $1", id); tx.Commit()`
	src := decls
	for _, guard := range []struct {
		body, safe string
		edits      []edit
	}{
		{`db.Exec("UPDATE t SET status = $2, version = $3 WHERE id = $1 AND (version IS NULL OR version < $3)", id, x, v)`, "conditional-write", []edit{
			{"version < $3", "$3 >= version", "conditional-write"}, {"<", ">", reversed}, {"version < $3", "NOT version < $3", reversed},
			{"x, v", "x, time.Now()", arrival}, {", version = $3", "", "guard-name"}, {"version IS NULL OR version <", "version <>", unguarded},
		}},
		{`db.Exec("INSERT INTO jobs (id, c, seq) VALUES ($1, $2, $3) ON CONFLICT (id) DO UPDATE SET c = $2, seq = EXCLUDED.seq WHERE EXCLUDED.seq > jobs.seq", id, x, v)`, "conditional-write", []edit{
			{">", "<", reversed}, {"$3", "now()", arrival},
		}},
		{`db.Exec("UPDATE t SET c = $2, first_seq = $3 WHERE id = $1 AND first_seq < $3", id, x, v)`, "conditional-write", []edit{{"<", ">", "guard-name"}}},
		{`db.Exec("UPDATE passes SET status = 'paid' WHERE id = $1 AND status = 'open'", id)`, "conditional-write", []edit{
			{"'open'", "'used'", "state used"}, {"= 'open'", "<> 'used'", "state void"}, {"= 'open'", "NOT IN ('used', 'void')", "conditional-write"},
		}},
		{`db.Exec("UPDATE t SET status = $2 WHERE id = $1 AND status = 'open'", id, x)`, "conditional-write", []edit{
			{"= 'open'", "<> 'open'", "possible-guard"}, {"= 'open'", "<> 'pending'", unguarded},
			{"'open'", "'cancelled'", "possible-guard"}, {"AND status", "AND phase", unguarded},
		}},
		{load + `if v <= old { return nil }` + store, "stored-state-check", ofRead(
			edit{"<=", ">", reversed}, edit{"v <= old", "!(old < v)", "stored-state-check"}, edit{"<=", "==", unguarded},
			edit{"if v <= old", "println(format(old)); if format(v) != nil", unguarded},
		)},
		{load + `if isStale(old, v) { return nil }` + store, "stored-state-check", ofRead(swapped, edit{"if ", "if !", reversed})},
		{load + `if isStaleBranch(old, v) { return nil }` + store, "stored-state-check", ofRead(swapped)},
		{load + `if admit(old, v) != nil { return nil }` + store, "stored-state-check", ofRead(swapped)},
		{strings.Replace(load, "string", "time.Time", 1) + `if old.After(parse(v)) { return nil }` + store, "stored-state-check", ofRead(
			edit{"if ", "if !", reversed}, edit{"parse(v)", "time.Now()", arrival},
		)},
		{fmt.Sprintf(onStates, `if old != "open" { return nil }`), "stored-state-check", ofRead(
			edit{"!=", "==", "state used"}, edit{"if ", `if old != "void" && `, "state void"},
			edit{`!= "open"`, `== "used" || old == "void"`, "stored-state-check"},
		)},
	} {
		for _, e := range append(guard.edits, edit{want: guard.safe}) {
			src += fmt.Sprintf(consumer, len(src), strings.Replace(guard.body, e.old, e.new, 1)+" // want "+e.want)
		}
	}
	pass := check.NewPass(assignstate.Name, enginetest.BuildWith(t, settings, src).Result)
	assignstate.Run(pass)
	got := map[int]string{}
	for _, r := range pass.Results() {
		got[r.Site.Line] = r.Reasons[0].ID() + " " + r.Reasons[0].Detail
	}
	for i, line := range strings.Split(src, "\n") {
		if _, want, ok := strings.Cut(line, "// want "); ok && !strings.Contains(got[i+1], want) {
			t.Errorf("%s: got %q", line, got[i+1])
		}
	}
}
