package analyzers_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
)

const onMessage = "\n//deliverylint:handler ack=return on-error=redeliver\n"

// declarationForms are the ways to declare the function CALLEE. A form with a body has no readable one.
var declarationForms = map[string]struct{ decls, symbol, callee string }{
	"function":       {`COMMENT func op SIG { BODY }`, "p.op", "op"},
	"no body":        {`COMMENT func op SIG`, "p.op", "op"},
	"method":         {`type T struct{}; var x *T; COMMENT func (*T) op SIG { BODY }`, "p.T.op", "x.op"},
	"implementation": {`type T struct{}; var x interface{ op SIG } = &T{}; COMMENT func (*T) op SIG { BODY }`, "p.T.op", "x.op"},
	"abstract":       {`type I interface{ COMMENT op SIG }; var x I`, "p.I.op", "x.op"},
	"implemented":    {`type I interface{ COMMENT op SIG }; type T struct{}; var x I = T{}; func (T) op SIG { BODY }`, "p.I.op", "x.op"},
	"field":          {`type S struct{ COMMENT op func SIG }; var x *S`, "p.S.op", "x.op"},
}

// verdictsOf returns the worst verdict of a rule, as its reason or category, or "none".
func verdictsOf(t *testing.T, rule, settings, src string) string {
	t.Helper()
	const common = `type Msg struct{ ID, Status string; N int }; var text map[string]string
		const _ = "CREATE TABLE seen (id text PRIMARY KEY); CREATE TABLE receipts (event_id text PRIMARY KEY); CREATE TABLE loose (id text); CREATE TABLE votes (id serial PRIMARY KEY, n int)"; `
	found, pass := categories(t, rule, settings, common+src)
	for _, f := range pass.Findings() {
		if f.Pos.Line == 0 || strings.Contains(f.Message, "line 0") {
			t.Errorf("a position is missing from %v: %s", f.Pos, f.Message)
		}
	}
	worst := "none"
	for _, s := range pass.Results() {
		if worst = s.Verdict.String(); s.Verdict == verdict.Unknown {
			break
		}
	}
	return cmp.Or(found, worst)
}

const (
	beginTx    = `tx, err := db.Begin(); if err != nil { return err }; defer tx.Rollback(); `
	creditInTx = `if _, err := tx.Exec("UPDATE wallets SET cents = cents + $1 WHERE id = $2", m.N, m.ID); err != nil { return err }; return tx.Commit()`
)

// TestDeclarations checks that a comment and an entry mean the same on each form of function.
func TestDeclarations(t *testing.T) {
	const (
		unread  = `_, err = db.Exec(text[m.ID]); return`
		plain   = `(m Msg) (err error)`
		inTx    = `(tx *sql.Tx, m Msg) (ok bool, err error)`
		call    = `return CALLEE(m)`
		change  = `db.Exec("INSERT INTO votes (n) VALUES (1)"); CALLEE(m); return nil`
		heeded  = beginTx + `if ok, err := CALLEE(tx, m); err != nil || !ok { return err }; ` + creditInTx
		ignored = beginTx + `if _, err := CALLEE(tx, m); err != nil { return err }; ` + creditInTx
		claim   = `sql INSERT INTO receipts (event_id) VALUES ($1.ID) ON CONFLICT DO NOTHING`
	)
	for _, test := range []struct{ comment, entry, sig, body, use, rule, want string }{
		{"sql UPDATE wallets SET cents = cents + $0.N WHERE id = $0.ID", "", plain, unread, call, "missinginbox", "no-dedupe"},
		{"sql UPDATE orders SET status = $0.Status WHERE id = $0.ID", "", plain, unread, call, "missinginbox", "safe"},
		{"sql UPDATE orders SET status = $0.Status WHERE id = $0.ID", "", plain, unread, call, "assignstate", "unguarded"},
		{"sql UPDATE orders SET status = $0.Status, version = $0.N WHERE id = $0.ID AND version < $0.N", "", plain, unread, call, "assignstate", "safe"},
		{"sql DELETE FROM seen WHERE id = $0.ID; INSERT INTO votes (n) VALUES ($0.N)", "", plain, unread, call, "missinginbox", "no-dedupe"},
		{claim, "", inTx, unread, heeded, "missinginbox", "safe"},
		{claim, "", inTx, unread, heeded, "checkthenact", "safe"},
		{claim, "", inTx, unread, ignored, "missinginbox", "unknown|no-dedupe"}, // checkthenact reports a direct call
		{claim, "", `(pool *sql.DB, m Msg) (ok bool, err error)`, unread, strings.Replace(heeded, "(tx,", "(db,", 1), "checkthenact", "mark-before-effect"},
		{"sql SELECT n FROM votes WHERE id = $0.ID", "", `(m Msg) (row Msg, err error)`, unread,
			`row, err := CALLEE(m); db.Exec("UPDATE votes SET n = $1 WHERE id = $2", row.N+m.N, m.ID); return err`, "missinginbox", "no-dedupe"},
		{"write table=wallets add=cents where=id=0.ID", "kind: write, table: wallets, add: cents, where: id=0.ID", plain, unread, call, "missinginbox", "no-dedupe"},
		{"write", "kind: write", plain, unread, call, "missinginbox", "unknown"},
		{"write op=update", "kind: write, op: update", plain, unread, call, "missinginbox", "unknown"},
		{"write op=delete", "kind: write, op: delete", plain, unread, call, "missinginbox", "unknown"},
		{"write op=save entity=0", "kind: write, op: save, entity: 0", plain, unread, call, "missinginbox", "unknown"},
		{"write op=update entity=0", "kind: write, op: update, entity: 0", plain, unread, `return CALLEE(Msg{ID: m.ID, Status: m.Status})`, "assignstate", "unguarded"},
		{"read it only selects", "kind: read", plain, unread, call, "missinginbox", "none"},
		{"publish", "kind: publish", plain, "return", change, "publishoutsidetx", "dual-write"},
		{"notify a hint", "kind: notify", plain, unread, call, "missinginbox", "none"},
		{"outbox", "kind: outbox-write", inTx, "return", ignored, "publishoutsidetx", "safe"},
		{"dedupe", "kind: dedupe", inTx, "return", heeded, "missinginbox", "safe"},
		{"dedupe", "kind: dedupe", inTx, "return", ignored, "missinginbox", "no-dedupe"},
		{"tx", "kind: run-in-tx, func: 1, tx-param: 0", `(id string, f func(*sql.Tx) error) error`, beginTx + `if err := f(tx); err != nil { return err }; return tx.Commit()`,
			`return CALLEE(m.ID, func(tx *sql.Tx) error { _, err := tx.Exec("UPDATE votes SET n = n + $1", m.N); return err })`, "missinginbox", "no-dedupe"},
		{"tx", "kind: run-in-tx, func: 1, tx-param: 0", `(id string, f func(*sql.Tx) error) error`, beginTx + `if err := f(tx); err != nil { return err }; return tx.Commit()`,
			`return via(func(tx *sql.Tx) error { _, err := tx.Exec("UPDATE votes SET n = n + $1", m.N); return err }) }
			func via(f func(*sql.Tx) error) error { return CALLEE("", f)`, "missinginbox", "no-dedupe"},
		{"tx", "kind: run-in-tx, func: 1, ctx-param: 0", `(ctx context.Context, f func(context.Context) error) error`, `return f(ctx)`,
			`return via(func() error { _, err := db.Exec("UPDATE votes SET n = n + $1", m.N); return err }) }
			func via(f func() error) error { return CALLEE(nil, func(context.Context) error { return f() })`, "missinginbox", "no-dedupe"},
	} {
		entry := cmp.Or(test.entry, fmt.Sprintf("sql: %q", strings.TrimPrefix(test.comment, "sql ")))
		for name, form := range declarationForms {
			for way, in := range map[string]struct{ comment, settings string }{
				"comment": {comment: "\n//deliverylint:" + test.comment + "\n"},
				"entry":   {settings: fmt.Sprintf("functions: {%s: {%s}}", form.symbol, entry)},
			} {
				fill := strings.NewReplacer("COMMENT ", in.comment, "SIG", test.sig, "BODY", test.body, "CALLEE", form.callee)
				src := fill.Replace(form.decls + onMessage + "func On(m Msg) error { " + test.use + " }")
				if got := verdictsOf(t, test.rule, in.settings, src); !slices.Contains(strings.Split(test.want, "|"), got) {
					t.Errorf("%.30s, as %s on %s: %s says %s, want %s", test.comment, way, name, test.rule, got, test.want)
				}
			}
		}
	}
}

// TestInvocationDeclarations is like TestDeclarations for those that say how a method is run.
func TestInvocationDeclarations(t *testing.T) {
	const (
		src = `type I interface{ ABSTRACT Run(Msg) error }; type T struct{}; func Route(func(Msg) error) {}; func Wire() { Route(T{}.Run) }
			CONCRETE func (T) Run(m Msg) error { if _, err := db.Exec("UPDATE votes SET n = n + $1", m.N); err != nil { println(err) }; return nil }`
		routed = "p.Route: {kind: handler, func: 0, ack: return, on-error: redeliver}"
	)
	for _, test := range []struct{ comment, entry, route, rule, without, want string }{
		{"handler ack=return on-error=redeliver", "kind: handler, func: self, ack: return, on-error: redeliver", "", "missinginbox", "none", "no-dedupe"},
		{"no-handler", "kind: no-handler", routed, "missinginbox", "no-dedupe", "none"},
		{"no-handler", "kind: no-handler", routed, "earlyack", "on-failure", "none"},
		{"idempotent a trigger checks", "kind: idempotent, reason: a trigger checks", routed, "missinginbox", "no-dedupe", "safe"},
		{"periodic", "kind: periodic", routed, "earlyack", "on-failure", "safe"},
		{"periodic", "kind: periodic", routed, "missinginbox", "no-dedupe", "no-dedupe"},
	} {
		comment, entry := "\n//deliverylint:"+test.comment+"\n", ": {"+test.entry+"}"
		for _, in := range []struct{ abstract, concrete, entry, want string }{
			{want: test.without}, {abstract: comment}, {concrete: comment}, {entry: "p.I.Run" + entry}, {entry: "p.T.Run" + entry},
		} {
			fill := strings.NewReplacer("ABSTRACT ", in.abstract, "CONCRETE ", in.concrete)
			got := verdictsOf(t, test.rule, "functions:\n  "+test.route+"\n  "+in.entry, fill.Replace(src))
			if want := cmp.Or(in.want, test.want); got != want {
				t.Errorf("%q: %s says %s, want %s", in, test.rule, got, want)
			}
		}
	}
}

// TestDeclaredFacts checks that a declaration is neither dropped nor trusted too far.
func TestDeclaredFacts(t *testing.T) {
	const (
		count    = `_, err := db.Exec("UPDATE hits SET n = n + $1 WHERE id = $2", m.N, m.ID); return err`
		required = `topics: {"*": {delivery: required, reason: all matter}}`
		inbox    = `inbox: {tables: [seen, loose]}`
		must     = `func must(err error) { if err != nil { db.Exec("UPDATE parcels SET status = 'broken'"); LOG(err) } }
			var Panic, Print func(error); var logger interface{ Fatal(...any) }
			func Ship(err error) error { must(err); return ch.Publish("", "out", false, false, amqp.Publishing{}) }`
		label = `func label(name string) (id int, fresh bool, err error) {
			if err = db.QueryRow("SELECT id FROM seen WHERE id = $1", name).Scan(&id); err == nil { return id, false, nil }
			err = db.QueryRow("INSERT INTO seen (id) VALUES ($1) RETURNING id", name).Scan(&id); return id, true, err }`
	)
	on := func(body string) string { return onMessage + "func On(m Msg) error { " + body + " }\n" }
	lossy := func(mode string) string { return strings.Replace(on(count), "ack=return on-error=redeliver", mode, 1) }
	record := func(statement string) string {
		return on(beginTx + `if _, err := tx.Exec("` + statement + `", m.ID); err != nil { return err }; ` + creditInTx)
	}
	logs := func(name string) string { return "tables: {" + name + ": {role: log, reason: statistics}}" }
	for name, test := range map[string]struct{ settings, src, rule, want string }{
		"partial entry":   {"functions: {p.add: {kind: write, op: update, entity: 0}}", on("return add(m)") + "func add(m Msg) error { " + count + " }", "missinginbox", "no-dedupe"},
		"partial comment": {"", on("return add(m)") + "//deliverylint:write op=update\nfunc add(m Msg) error { " + count + " }", "missinginbox", "no-dedupe"},
		"second handle": {inbox + "\nfunctions: {p.inTx: {kind: run-in-tx, func: 1, tx-param: 0}}", `type Q struct{ h interface{ Exec(string, ...any) (sql.Result, error) } }
			func inTx(db *sql.DB, f func(*sql.Tx, *Q) error) error { ` + beginTx + `if err := f(tx, &Q{tx}); err != nil { return err }; return tx.Commit() }` +
			on(`return inTx(db, func(tx *sql.Tx, q *Q) error { if _, err := tx.Exec("INSERT INTO seen (id) VALUES ($1)", m.ID); err != nil { return err }; `+strings.Replace(count, "db.", "q.h.", 1)+` })`), "missinginbox", "safe"},
		"ignored body":   {"functions: {p.add: {kind: ignore}}", on("return add(m)") + "func add(m Msg) error { " + count + " }", "missinginbox", "none"},
		"function value": {`functions: {p.add: {sql: "INSERT INTO votes (n) VALUES ($0.N)"}}`, on("return step(m)") + "var step = add; func add(m Msg) error { return func() error { return nil }() }", "missinginbox", "no-dedupe"},
		"entity":         {"functions: {p.put: {kind: write, op: update, entity: 1}}\n" + logs("Request"), on("return put(&Request{}, &m)") + "type Request struct{}; func put(*Request, *Msg) error", "assignstate", "unguarded"},

		"log":          {logs("hits"), on(count), "missinginbox", "safe"},
		"row type":     {logs("Hit"), on(count) + "type Hit struct{}", "missinginbox", "safe"},
		"no such type": {logs("Hit"), on(count), "missinginbox", "no-dedupe"},
		"TableName":    {logs("p.Visit"), on(count) + `type Visit struct{}; func (*Visit) TableName() string { return "hits" }`, "missinginbox", "safe"},
		"tag":          {logs("Visit"), on(count) + "type Visit struct{ BaseModel int `bun:\"table:hits\"` }", "missinginbox", "safe"},
		"other table":  {logs("Hit"), on(count) + `type Hit struct{}; func (Hit) TableName() string { return "songs" }`, "missinginbox", "no-dedupe"},
		"SQL name":     {"functions: {p.put: {kind: write, op: insert, entity: 0}}\n" + logs("msgs"), on("return put(&m)") + "func put(*Msg) error", "missinginbox", "safe"},

		"inbox":             {inbox, record("INSERT INTO seen (id) VALUES ($1)"), "missinginbox", "safe"},
		"inbox without key": {inbox, record("INSERT INTO loose (id) VALUES ($1)"), "missinginbox", "no-dedupe"},
		"inbox updated":     {inbox, record("UPDATE seen SET at = now() WHERE id = $1"), "missinginbox", "no-dedupe"},
		"inbox upserted":    {inbox, record("INSERT INTO seen (id) VALUES ($1) ON CONFLICT (id) DO UPDATE SET at = now()"), "missinginbox", "no-dedupe"},
		"inbox untested":    {inbox, record("INSERT INTO seen (id) VALUES ($1) ON CONFLICT DO NOTHING"), "checkthenact", "claim-ignored"},

		"lossy":              {"", lossy("ack=auto on-error=drop"), "earlyack", "unknown"},
		"required, acked":    {required, lossy("ack=auto on-error=drop"), "earlyack", "on-failure"},
		"required, skipped":  {required, lossy("ack=return on-error=skip"), "earlyack", "on-failure"},
		"required, retried":  {required, on(count), "earlyack", "safe"},
		"goroutine":          {"", on("go add(m); return nil") + "func add(m Msg) error { " + count + " }", "earlyack", "before-effect"},
		"declared goroutine": {"functions: {p.add: {kind: write}}", on("go add(m); return nil") + "func add(m Msg) error", "earlyack", "before-effect"},

		"panic": {"", strings.Replace(must, "LOG", "Panic", 1), "publishoutsidetx", "unknown"},
		"fatal": {"", strings.Replace(must, "LOG", "logger.Fatal", 1), "publishoutsidetx", "unknown"},
		"print": {"", strings.Replace(must, "LOG", "Print", 1), "publishoutsidetx", "dual-write"},

		"get or create": {"", label + on(`id, fresh, e := label(m.Status); if e != nil { return e }
			if fresh { if _, err := db.Exec("DELETE FROM gaps WHERE id = $1", id); err != nil { return err } }; `+count), "missinginbox", "no-dedupe"},
		"unrelated read":   {`functions: {p.off: {sql: "SELECT off FROM flags WHERE id = $0"}}`, on("if off(m.ID) { return nil }; "+count) + "func off(string) bool", "missinginbox", "no-dedupe"},
		"read of no table": {`functions: {p.off: {kind: read}}`, on("if off(m.ID) { return nil }; "+count) + "func off(string) bool", "missinginbox", "no-dedupe"},
	} {
		if got := verdictsOf(t, test.rule, test.settings, test.src); got != test.want {
			t.Errorf("%s: %s says %s, want %s", name, test.rule, got, test.want)
		}
	}
}
