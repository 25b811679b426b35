package assignstate_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/analyzers/assignstate"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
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
			func admitFresh(stored, next string) error { if isStale(stored, next) { return sql.ErrNoRows }; return nil }
			func isSame(stored, next string) bool { return next == stored }
			func admitOther(stored, next string) error { if isSame(stored, next) { return sql.ErrNoRows }; return nil }
			func format(s string) error { if s > "z" { return sql.ErrNoRows }; return nil }
			func parse(s string) time.Time { return time.Time{}.AddDate(len(s), 0, 0) }`
		load  = `tx, _ := db.Begin(); var old string; tx.QueryRow("SELECT version FROM t WHERE id = $1 FOR UPDATE", id).Scan(&old);`
		store = `; tx.Exec("UPDATE t SET status = $2, version = $3 WHERE id = $1", id, x, v); tx.Commit()`
	)
	type edit struct{ old, new, want string }
	ofRead := func(edits ...edit) []edit {
		return append(edits, edit{" FOR UPDATE", "", "without locking"}, edit{"tx.QueryRow", "db.QueryRow", "without locking"}, edit{"id).Scan", "x).Scan", "another row"})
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
			{"NULL OR", "NULL AND", "guard-name"},
			{"x, v", "x, time.Now()", arrival}, {", version = $3", "", "does not store"}, {"version IS NULL OR version <", "version <>", unguarded},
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
		{`db.Exec("UPDATE passes SET status = $2 WHERE id = $1 AND (status IS NULL OR status = $2 OR CASE $2 ` +
			`WHEN 'open' THEN status NOT IN ('paid', 'used', 'void') WHEN 'paid' THEN status NOT IN ('used', 'void') ` +
			`WHEN 'used' THEN status <> 'void' WHEN 'void' THEN status = 'open' ELSE TRUE END)", id, x, v)`,
			"conditional-write", []edit{
				{"status IS NULL OR status = $2 OR ", "", "conditional-write"},
				{"'paid', 'used'", "'used'", "state paid"}, {"<> 'void'", "= 'void'", "state void"},
				{"WHEN 'used' THEN status <> 'void' ", "", "state void"}, {"status = 'open'", "FALSE", "guard-name"},
				{"status = $2 OR CASE $2", "CASE $3", "guard-name"}, {"OR CASE", "OR NOT CASE", "guard-name"},
				{"END)", "END) OR forced", "guard-name"}, {"<> 'void'", "<> 'void' OR forced", "guard-name"},
				{"status <> 'void'", "phase <> 'void'", "guard-name"},
			}},
		{load + `if v <= old { return nil }` + store, "stored-state-check", ofRead(
			edit{"<=", ">", reversed}, edit{"v <= old", "!(old < v)", "stored-state-check"}, edit{"<=", "==", unguarded},
			edit{"if v <= old", "println(format(old)); if format(v) != nil", unguarded},
		)},
		{load + `if isStale(old, v) { return nil }` + store, "stored-state-check", ofRead(swapped, edit{"if ", "if !", reversed}, edit{"isStale", "isSame", unguarded})},
		{load + `if admitFresh(old, v) != nil { return nil }` + store, "stored-state-check", ofRead(swapped, edit{"Fresh", "Other", unguarded})},
		{load + `if isStaleBranch(old, v) { return nil }` + store, "stored-state-check", ofRead(swapped)},
		{load + `if admit(old, v) != nil { return nil }` + store, "stored-state-check", ofRead(swapped)},
		{strings.Replace(load, "string", "time.Time", 1) + `if old.After(parse(v)) { return nil }` + store, "stored-state-check", ofRead(
			edit{"if ", "if !", reversed}, edit{"parse(v)", "time.Now()", arrival}, edit{"After", "Equal", unguarded},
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
	checkReasons(t, settings, src)
}

func TestExcludedStateIsStored(t *testing.T) {
	for state, want := range map[string]string{"closed": "conditional-write", "completed": "nothing is seen to store completed"} {
		checkReasons(t, "", fmt.Sprintf(consumer, 0, `db.Exec("UPDATE t SET status = 'closed' WHERE id = $1", id)`)+
			fmt.Sprintf(consumer, 1, `db.Exec("UPDATE t SET status = 'held' WHERE id = $1 AND status <> '`+state+`'", id) // want `+want))
	}
}

// checkReasons compares the reason of each site with the want comment on its line.
func checkReasons(t *testing.T, settings, src string) {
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

// TestSetters breaks a guard in the method that assigns the fields.
func TestSetters(t *testing.T) {
	const (
		setter = "\ntype T%[1]d struct{ Status, Version string }; func (o *T%[1]d) apply(s, v string) error { if v %s }; o.Status, o.Version = s, v; return nil } // want %s\n"
		body   = `tx, _ := db.Begin(); var o T%d; tx.QueryRow("SELECT status, version FROM t WHERE id = $1 FOR UPDATE", id).Scan(&o.Status, &o.Version)
			if err := o.apply(x, v); err != nil { return err }
			tx.Exec("UPDATE t SET status = $2, version = $3 WHERE id = $1", id, o.Status, o.Version); tx.Commit()`
	)
	var src string
	for i, c := range [][2]string{
		{"<= o.Version { return sql.ErrNoRows", "stored-state-check"},
		{">= o.Version { return sql.ErrNoRows", "wrong way round"},
		{"== o.Version { return sql.ErrNoRows", "no version"},
		{"<= o.Version { return nil", "possible-guard"},
		{">= o.Version { return nil", "wrong way round"},
		{"== o.Version { return nil", "no version"},
	} {
		src += fmt.Sprintf(setter, i, c[0], c[1]) + fmt.Sprintf(consumer, i, fmt.Sprintf(body, i))
	}
	checkReasons(t, "", src)
}

// With SKIP LOCKED, a row that another delivery holds looks like a missing one.
func TestSkippedLock(t *testing.T) {
	const src = `package p
import ("gorm.io/gorm"; "gorm.io/gorm/clause")
type Pass struct { ID, Status string; Version int }
var db *gorm.DB

//deliverylint:handler ack=return on-error=redeliver message=0
func OnChanged(e Pass) error {
	return db.Transaction(func(tx *gorm.DB) error {
		var old Pass
		err := tx.Clauses(clause.Locking{Strength: "UPDATE", Options: %q}).Where("id = ?", e.ID).Find(&old).Error
		if err != nil || e.Version <= old.Version { return err }
		return tx.Model(&Pass{}).Where("id = ?", e.ID).Updates(map[string]any{"status": e.Status, "version": e.Version}).Error
	})
}`
	for option, wantSafe := range map[string]bool{"NOWAIT": true, "SKIP LOCKED": false} {
		pass := check.NewPass(assignstate.Name, enginetest.BuildModule(t, "", map[string]string{"p": fmt.Sprintf(src, option)}))
		assignstate.Run(pass)
		if got := pass.Results(); len(got) != 1 || (got[0].Verdict == verdict.Safe) != wantSafe {
			t.Errorf("%s: got %v", option, got)
		}
	}
}

// A guard proves nothing if it compares a version in another unit than the write stores.
func TestUnits(t *testing.T) {
	const (
		head = `package p
import ("database/sql"; "time")
type Event struct { ID, Status string; Version int64; At time.Time }
var db *sql.DB
func millis(t time.Time) int64 { return t.UnixMilli() }

//deliverylint:handler ack=return on-error=redeliver message=0
func OnChanged(e Event) error { scaled := e.Version * 10; _ = scaled;`
		update = `"UPDATE t SET status = $2, version = $3 WHERE id = $1`
		inSQL  = `_, err := db.Exec(` + update + ` AND version < $4", e.ID, e.Status, %[2]s, %[1]s); return err }`
		inGo   = `tx, _ := db.Begin(); var old int64
			tx.QueryRow("SELECT version FROM t WHERE id = $1 FOR UPDATE", e.ID).Scan(&old)
			if %s <= old { return nil }
			tx.Exec(` + update + `", e.ID, e.Status, %s); return tx.Commit() }`
	)
	expect := func(body string, want verdict.Verdict) {
		pass := check.NewPass(assignstate.Name, enginetest.BuildModule(t, "", map[string]string{"p": head + body}))
		assignstate.Run(pass)
		if got := pass.Results(); len(got) != 1 || got[0].Verdict != want {
			t.Errorf("%s: got %v, want %v", body, got, want)
		}
	}
	for _, c := range []struct {
		compared, stored string
		want             verdict.Verdict
	}{
		{"e.At.Unix()", "e.At.Unix()", verdict.Safe},
		{"e.At.UnixMilli()", "millis(e.At)", verdict.Safe},
		{"e.At.Unix()", "e.At.UnixMilli()", verdict.Unknown},
		{"millis(e.At)", "e.At.Unix()", verdict.Unknown},
		{"e.Version*1000", "e.Version", verdict.Unknown},
		{"e.Version*1000", "scaled", verdict.Unknown},
	} {
		expect(fmt.Sprintf(inSQL, c.compared, c.stored), c.want)
		expect(fmt.Sprintf(inGo, c.compared, c.stored), c.want)
	}
	expect(fmt.Sprintf(inSQL, "scaled", "scaled"), verdict.Safe)
	expect(strings.Replace(fmt.Sprintf(inGo, "e.Version", "e.Version"), "<= old", "<= old/1000", 1), verdict.Unknown)
}
