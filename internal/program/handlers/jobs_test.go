package handlers_test

import (
	"cmp"
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

func TestJobTable(t *testing.T) {
	const (
		claim  = `UPDATE chores SET state = 'running' WHERE id = (SELECT id FROM chores WHERE state = 'new' FOR UPDATE SKIP LOCKED) RETURNING id`
		expire = `db.Exec("UPDATE chores SET state = 'new' WHERE started < $1", time.Now()); `
		work   = `if run(j) == nil { db.Exec("DELETE FROM chores WHERE id = $1", j.ID) }`
	)
	for body, want := range map[string]string{
		expire + work: "return",
		work:          "unknown", // nothing repeats a job that was claimed
		expire + `tx, _ := db.Begin(); ` + work + `; tx.Commit()`: "none",
	} {
		p := enginetest.Build(t, `
type Job struct{ ID string }
func next() (j Job) { db.QueryRow("`+claim+`").Scan(&j.ID); return j }
func run(j Job) error { _, err := db.Exec("UPDATE accounts SET n = n + 1 WHERE id = $1", j.ID); return err }
func Work() { for { j := next(); `+body+` } }`)
		got := "none"
		if h, ok := p.Handlers.Root("p.run"); ok {
			got = cmp.Or(h.Ack, "unknown")
		}
		if got != want {
			t.Errorf("%s\nthe ack mode of run is %s, want %s", body, got, want)
		}
	}
}

// Work in the transaction that locks its row runs once, also if a helper begins that transaction.
func TestJobInTxCallback(t *testing.T) {
	for helper, want := range map[string]bool{`tx, _ := db.Begin(); fn(); tx.Commit()`: false, `fn()`: true} {
		p := enginetest.Build(t, creditFunc+`
type Job struct{ ID string }
func next() (j Job) { db.QueryRow("SELECT id FROM chores FOR UPDATE SKIP LOCKED").Scan(&j.ID); return j }
func run(j Job) error { return credit(j.ID) }
func with(fn func()) { `+helper+` }
func Work() { for { with(func() { if j := next(); run(j) == nil { db.Exec("DELETE FROM chores WHERE id = $1", j.ID) } }) } }`)
		if _, got := p.Handlers.Root("p.run"); got != want {
			t.Errorf("%s: run is a handler: %t, want %t", helper, got, want)
		}
	}
}

// A failed update of the row repeats the job, so the handler's result acknowledges nothing.
func TestJobMarksItself(t *testing.T) {
	p := enginetest.Build(t, creditFunc+`
type Job struct{ ID string }
func next() (j Job) { db.QueryRow("SELECT id FROM jobs WHERE status = 'pending'").Scan(&j.ID); return j }
func run(j Job) error { credit(j.ID); db.Exec("DELETE FROM jobs WHERE id = $1", j.ID); return nil }
func Work() { for { run(next()) } }`)
	if h, _ := p.Handlers.Root("p.run"); h.Ack != "explicit" || !h.Settles(p.Call("p.run", "db.Exec").Node) {
		t.Errorf("run is %+v, want an explicit acknowledgement by its DELETE", h)
	}
}

func TestPolledTaskIsRow(t *testing.T) {
	p := enginetest.Build(t, creditFunc+`
func find() (id string, err error) { return id, db.QueryRow("SELECT id FROM accounts").Scan(&id) }
func run(id string) error { return credit(id) }
func start() { (&sqljobs.Loop[string, string]{Find: find, Run: run}).Setup() }`)
	if run := p.Func("p.run"); p.Handlers.IsMessageParam(run, 0) || !p.Handlers.IsStoredParam(run, 0) {
		t.Error("the task counts as a message, want a stored row")
	}
}

// TestPolledTable checks which workers of a table are handlers. The name of a case is the function.
func TestPolledTable(t *testing.T) {
	const due = `
type Row struct{ ID, Account string }
func due() (rows []Row) {
	found, _ := db.Query("SELECT id, account FROM payouts WHERE run_at <= now()")
	for found.Next() { var r Row; found.Scan(&r.ID, &r.Account); rows = append(rows, r) }
	return rows
}
func finish(r Row) { db.Exec("DELETE FROM payouts WHERE id = $1", r.ID) }
`
	for name, src := range map[string]string{
		"p.onlyReader": `
func onlyReader(r Row) error { return credit(r.Account) }
func poll() { for range time.Tick(1) { for _, r := range due() { if onlyReader(r) == nil { finish(r) } } } }
func show(id string) { <<~db.QueryRow("SELECT account FROM payouts WHERE id = $1", id)>> }`,
		"p.counted": `
func counted(r Row) error { return credit(r.Account) }
func poll() {
	for range time.Tick(1) {
		for _, r := range due() {
			if counted(r) != nil { db.Exec("UPDATE payouts SET <<attempts~total>> = 1 WHERE id = $1", r.ID); continue }
			finish(r)
		}
	}
}
func show(id string) { db.QueryRow("SELECT account FROM payouts WHERE id = $1", id) }`,
		"p.periodic": `
func periodic(r Row) error { return credit(r.Account) }
func poll() { for _, r := range due() { if periodic(r) == nil { finish(r) } } }
func start() { <<for { time.Sleep(1); poll() }~poll()>> }`,
		"p.marksItself": `
func marksItself(r Row) { <<credit(r.Account)~ch.Publish("", "q", false, false, amqp.Publishing{})>>; finish(r) }
func poll() { for range time.Tick(1) { for _, r := range due() { marksItself(r) } } }`,
		"p.pooled": `
func pooled(r Row) error { return credit(r.Account) }
func work(rows <-chan Row) { for r := range rows { if pooled(r) == nil { finish(r) } } }
func poll() {
	rows := make(chan Row)
	go work(<<rows~make(chan Row)>>)
	for range time.Tick(1) { for _, r := range due() { rows <- r } }
}`,
	} {
		enginetest.NearMiss(t, name, due+src, listed)
	}
}

func TestUnsentKind(t *testing.T) {
	for values, want := range map[string]string{
		"('wash')":          "dry",
		"('wash'), ('dry')": "",
		"('wash') ON CONFLICT (id) DO UPDATE SET kind = 'dry'": "",
	} {
		p := enginetest.Build(t, `
type Job struct{ ID, Kind string }
func Add() { db.Exec("INSERT INTO chores (kind) VALUES `+values+`") }
func next() (j Job) {
	db.QueryRow("UPDATE chores SET state = 'running' WHERE id = (SELECT id FROM chores WHERE state = 'new' FOR UPDATE SKIP LOCKED) RETURNING id, kind").Scan(&j.ID, &j.Kind)
	return j
}
func run(j Job) (err error) {
	if j.Kind == "dry" { _, err = db.Exec("UPDATE accounts SET n = n + 1 WHERE id = $1", j.ID) }
	return err
}
func Work() { for { if j := next(); run(j) == nil { db.Exec("DELETE FROM chores WHERE id = $1", j.ID) } } }`)
		if got := p.Handlers.UnsentKind(p.Func("p.run").CallSites()[:1]); got != want {
			t.Errorf("VALUES %s: the unsent kind is %q, want %q", values, got, want)
		}
	}
}
