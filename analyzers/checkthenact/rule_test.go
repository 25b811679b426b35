package checkthenact_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/analyzers/checkthenact"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

const consumer = `
type conn interface {
	Exec(string, ...any) (sql.Result, error)
	QueryRow(string, ...any) *sql.Row
}
type repo struct{ c conn }
func (r *repo) has(id string) (ok bool) { r.c.QueryRow("SELECT EXISTS (SELECT 1 FROM t1 WHERE c1 = $1)", id).Scan(&ok); return }
func (r *repo) put(id string) error { _, err := r.c.Exec("INSERT INTO t1 (c1) VALUES ($1)", id); return err }
type rejected struct{}
func (rejected) Error() string { return "" }
type getter interface{ GetContext(context.Context, any, string, ...any) error }
var rows getter
var store = &repo{db}
func add(c conn, id string) error { _, err := c.Exec("UPDATE t2 SET c2 = c2 + 1 WHERE id = $1", id); return err }
func ensure(id string) error { if store.has(id) { return nil }; return store.put(id) }
const schema = "CREATE TABLE t4 (c1 text PRIMARY KEY, c2 int, c3 text)"
func migrate() { db.Exec(schema) }
func absent(id string) bool { return !store.has(id) }
func refuse(id string) error { if store.has(id) { return rejected{} }; return nil }
type row struct{ c3 string }
func load(id string) *row { var r row; db.QueryRow("SELECT c3 FROM t3 WHERE id = $1", id).Scan(&r.c3); return &r }
func (r *row) check() error { if r.c3 != "k1" { return rejected{} }; return nil }
func fill(id string) int64 { r, _ := db.Exec("INSERT INTO t1 (c1) VALUES ($1) ON CONFLICT DO NOTHING", load(id).c3); n, _ := r.RowsAffected(); return n }
func open(id string) error { db.QueryRow("SELECT 1 FROM t9"); if load(id).c3 != "k1" { return rejected{} }; return nil }
func is(s string) bool { return s == "k2" }
func Run() {
	msgs, _ := ch.Consume("q", "", false, false, false, false, nil)
	for m := range msgs {
		if apply(m.MessageId, string(m.Body)) == nil { m.Ack(false) } else { m.Nack(false, true) }
	}
}
`

// steps are the statements of a handler; c is the pool or the open transaction.
// No name in them suggests its purpose.
var steps = map[string]string{
	"begin":          `c, _ := db.Begin()`,
	"committed":      `c, _ := db.BeginTx(nil, &sql.TxOptions{Isolation: sql.LevelReadCommitted})`,
	"serializable":   `c, _ := db.BeginTx(nil, &sql.TxOptions{Isolation: sql.LevelSerializable})`,
	"commit":         `if err := c.Commit(); err != nil { return err }`,
	"advisory":       `c.Exec("SELECT pg_advisory_xact_lock(hashtext($1))", id)`,
	"add":            `if err := add(c, id); err != nil { return err }`,
	"has":            `if store.has(id) { return nil }`,
	"reject":         `if store.has(id) { return rejected{} }`,
	"require":        `if !store.has(id) { return rejected{} }`,
	"get":            `var ok bool; rows.GetContext(nil, &ok, "SELECT EXISTS (SELECT 1 FROM t1 WHERE c1 = $1)", id); if ok { return nil }`,
	"put":            `if err := store.put(id); err != nil { return err }`,
	"ensure":         `if err := ensure(id); err != nil { return err }`,
	"insert":         `if _, err := c.Exec("INSERT INTO t1 (c1) VALUES ($1)", id); err != nil { return err }`,
	"insertIgnore":   `c.Exec("INSERT INTO t1 (c1) VALUES ($1) ON CONFLICT DO NOTHING", id)`,
	"claim":          `r, _ := c.Exec("INSERT INTO t1 (c1) VALUES ($1) ON CONFLICT DO NOTHING", id); if n, _ := r.RowsAffected(); n == 0 { return nil }`,
	"take":           `r, _ := c.Exec("DELETE FROM t1 WHERE c1 = $1", id); if n, _ := r.RowsAffected(); n == 0 { return nil }`,
	"addOrRelease":   `if err := add(c, id); err != nil { c.Exec("DELETE FROM t1 WHERE c1 = $1", id); return err }`,
	"addThenRelease": `add(c, id); if value == "" { c.Exec("DELETE FROM t1 WHERE c1 = $1", id) }`,
	"open":           `if err := open(id); err != nil { return err }`,
	"release":        `defer c.Exec("DELETE FROM t1 WHERE c1 = $1", id)`,
	"test":           `var s string; c.QueryRow("SELECT c3 FROM t3 WHERE id = $1", id).Scan(&s); if s != "k1" { return nil }`,
	"testLocked":     `var s string; c.QueryRow("SELECT c3 FROM t3 WHERE id = $1 FOR UPDATE", id).Scan(&s); if s != "k1" { return nil }`,
	"absent":         `if !absent(id) { return nil }`,
	"refuse":         `if err := refuse(id); err != nil { return err }`,
	"noRows":         `var s string; if err := c.QueryRow("SELECT c1 FROM t1 WHERE c1 = $1", id).Scan(&s); err != sql.ErrNoRows { return err }`,
	"validate":       `if err := load(id).check(); err != nil { return err }`,
	"predicate":      `if is(load(id).c3) { return nil }`,
	"testOther":      `if load(id).c3 == "k3" { return nil }`,
	"nested":         `if load(id).c3 == "k1" { c.Exec("UPDATE t3 SET c3 = 'k2' WHERE id = $1", id); add(c, id) }`,
	"nestedSet":      `if load(id).c3 == "k1" { c.Exec("UPDATE t3 SET c3 = 'k2' WHERE id = $1", id) }`,
	"create":         `if _, err := c.Exec("INSERT INTO t4 (c1, c2, c3) VALUES ($1, 0, $2)", id, value); err != nil { return err }`,
	"fill":           `if fill(id) == 0 { return nil }`,
	"addOrElse":      `if value == "" { return add(c, id) }`,
	"set":            `c.Exec("UPDATE t3 SET c3 = 'k2' WHERE id = $1", id)`,
	"setOther":       `c.Exec("UPDATE t3 SET c4 = 'k2' WHERE id = $1", id)`,
	"setValue":       `c.Exec("UPDATE t3 SET c3 = $2 WHERE id = $1", id, value)`,
	"setAndAdd":      `c.Exec("UPDATE t3 SET c3 = 'k2', c5 = c5 + 1 WHERE id = $1", id)`,
	"swap":           `r, _ := c.Exec("UPDATE t3 SET c3 = 'k2' WHERE id = $1 AND c3 = 'k1'", id); if n, _ := r.RowsAffected(); n == 0 { return nil }`,
}

func TestOrderOfSteps(t *testing.T) {
	for program, want := range map[string]string{
		"has add put":                            "record-outside-tx",
		"has put add":                            "mark-before-effect",
		"reject add put":                         "record-outside-tx",
		"require add put":                        "",
		"get add put":                            "record-outside-tx",
		"begin setOther insertIgnore add commit": "",
		"addOrElse insertIgnore add":             "claim-ignored",
		"add insertIgnore add":                   "",
		"fill setOther":                          "",
		"ensure add":                             "",
		"absent add put":                         "record-outside-tx",
		"refuse add put":                         "record-outside-tx",
		"noRows add put":                         "record-outside-tx",
		"validate set add":                       "mark-before-effect",
		"predicate set add":                      "mark-before-effect",
		"test setValue add":                      "mark-before-effect",
		"test add setValue":                      "record-outside-tx",
		"testOther add set":                      "",
		"testOther set add":                      "",
		"nested setOther":                        "mark-before-effect",
		"nestedSet add":                          "",
		"create add":                             "mark-before-effect",
		"create setOther":                        "",
		"begin create add commit":                "",
		"has begin add insert commit":            "",
		"has begin add insertIgnore commit":      "check-outside-tx",
		"has begin insertIgnore add commit":      "claim-ignored",
		"begin claim add commit":                 "",
		"take add":                               "mark-before-effect",
		"begin take add commit":                  "",
		"claim addOrRelease":                     "mark-before-effect",
		"claim addThenRelease":                   "mark-before-effect",
		"open add set":                           "check-outside-tx",
		"open begin add set commit":              "check-outside-tx",
		"begin advisory open add set commit":     "",
		"open begin swap add commit":             "",
		"claim release add":                      "",
		"test add set":                           "record-outside-tx",
		"test set add":                           "mark-before-effect",
		"test setOther add":                      "",
		"test set":                               "",
		"test setAndAdd":                         "check-outside-tx",
		"test begin setValue commit":             "check-outside-tx",
		"swap add":                               "mark-before-effect",
		"begin test set add commit":              "check-outside-tx",
		"committed test set add commit":          "check-outside-tx",
		"serializable test set add commit":       "",
		"begin testLocked set add commit":        "",
		"begin advisory test set add commit":     "",
		"test begin swap add commit":             "",
		"begin claim test set add commit":        "",
	} {
		t.Run(program, func(t *testing.T) {
			names := strings.Fields(program)
			body := "c := db; _ = c\n"
			for _, name := range names {
				body += "{" + steps[name] + "\n"
			}
			p := enginetest.Build(t, consumer+"func apply(id, value string) error {"+body+strings.Repeat("}", len(names))+"; return nil }")
			var got []string
			for _, f := range checkthenact.Check(p.Result, nil) {
				got = append(got, f.Category)
			}
			if strings.Join(got, " ") != want {
				t.Errorf("got %q, want %q", got, want)
			}
		})
	}
}

// TestMarks checks which writes count as the mark of a message.
func TestMarks(t *testing.T) {
	const (
		settings = `functions: {p.call: {kind: side-effect}}`
		decls    = `func call(id string) error { return nil }
			const parts = "CREATE TABLE t6 (id serial PRIMARY KEY, owner_id text UNIQUE)"
			func Migrate() { db.Exec(parts) }
			func Prune() { db.Exec("DELETE FROM t7 WHERE at < now()") }
			`
		claim = `r, _ := db.Exec("INSERT INTO t7 (KEY, total, body) VALUES ($1, 1, $2) ON CONFLICT (KEY) DO NOTHING", id, value)
			if n, _ := r.RowsAffected(); n == 0 { return nil };`
		finish = `; db.Exec("UPDATE t7 SET status = 'done' WHERE event_id = $1", id)`
		child  = `if _, err := db.Exec("INSERT INTO t6 (owner_id) VALUES ($1)", owner); err != nil { return err }
			return add(db, id)`
		parent = `var owner string
			db.QueryRow("INSERT INTO t8 (id) VALUES ($1) RETURNING id", time.Now()).Scan(&owner);`
	)
	byMessage, byOrder := strings.ReplaceAll(claim, "KEY", "event_id"), strings.ReplaceAll(claim, "KEY", "order_id")
	for _, test := range []struct{ name, body, want string }{
		{"payload beside the ID of the message", byMessage + `call(id)`, "mark-before-effect"},
		{"business row and an optional call", byOrder + `call(id)`, ""},
		{"business row and a required call", byOrder + `return call(id)`, "mark-before-effect"},
		{"status that nothing reads", byMessage + `add(db, id)` + finish, "mark-before-effect"},
		{"status without other work", byMessage + finish, ""},
		{"child of the message's row", `owner := id;` + child, "mark-before-effect"},
		{"child of a new row", parent + child, ""},
	} {
		src := consumer + decls + "func apply(id, value string) error {" + test.body + "; return nil }"
		var got []string
		for _, f := range checkthenact.Check(enginetest.BuildWith(t, settings, src).Result, nil) {
			got = append(got, f.Category)
		}
		if strings.Join(got, " ") != test.want {
			t.Errorf("%s: got %q, want %q", test.name, got, test.want)
		}
	}
}

// TestLockBesideCache checks that a cache entry is not taken for the record behind a lock.
func TestLockBesideCache(t *testing.T) {
	const locked = `var (db *sql.DB; rdb *redis.Client)
func apply(ctx context.Context, id string) error {
	key := fmt.Sprint("busy:", id)
	if ok, err := rdb.SetNX(ctx, key, 1, time.Minute).Result(); err != nil || !ok { return err }
	if _, err := db.Exec("UPDATE cards SET cents = cents + 5 WHERE id = $1", id); err != nil {
		rdb.Del(ctx, key)
		return err
	}
`
	results := analyzeConsumers(t, map[string]string{
		"cache":  locked + `rdb.Set(ctx, fmt.Sprint("view:", id), 1, 0); return rdb.Del(ctx, key).Err() }`,
		"record": locked + `return rdb.Set(ctx, key, "done", 0).Err() }`,
	})
	isFinding := func(r verdict.Result) bool { return r.Rule == checkthenact.Name && r.Verdict == verdict.Unsafe }
	if slices.ContainsFunc(results["cache"], isFinding) || !slices.ContainsFunc(results["record"], isFinding) {
		t.Errorf("want a finding only for the record, got %v", results)
	}
}

// The message of a race in a transaction names the commit, and its trace names the write.
func TestTraceOfRace(t *testing.T) {
	body := strings.Join([]string{steps["begin"], steps["test"], steps["add"], steps["set"], steps["commit"]}, "\n")
	p := enginetest.Build(t, consumer+"func apply(id, value string) error {"+body+"; return nil }")
	found := checkthenact.Check(p.Result, nil)
	if len(found) != 1 || len(found[0].Flow) != 3 || found[0].Flow[1].Message != "add makes the write that is repeated" {
		t.Errorf("got %+v, want one finding whose trace passes through add", found)
	}
}
