package checkthenactfix_test

import (
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/analyzers/checkthenact"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/fix/fixtest"
)

func exec(handle, query, args string) string {
	return "if _, err := " + handle + `.Exec("` + query + `", ` + args + "); err != nil {\nreturn err\n}\n"
}

func TestPassDown(t *testing.T) {
	const (
		program = `
const schema = "CREATE TABLE processed (event_id text PRIMARY KEY); CREATE TABLE accounts (id text PRIMARY KEY, n int)"
type Event struct{ EventID, Account string }
type Store struct{ db, other *sql.DB }
type Crediter interface{ add(string) error }
var errLimit = errors.New("limit")
func (s *Store) has(id string) (seen bool, err error) {
	err = s.db.QueryRow("SELECT EXISTS (SELECT 1 FROM processed WHERE event_id = $1)", id).Scan(&seen)
	return seen, err
}
func (s *Store) mark(id string) error {
	_, err := s.db.Exec("INSERT INTO processed (event_id) VALUES ($1)", id)
	return err
}
func (s *Store) credit(id string) error {
	if _, err := s.db.Exec("UPDATE accounts SET n = n + 1 WHERE id = $1", id); err != nil {
		return err
	}
	return nil // done
}
//deliverylint:handler ack=return on-error=redeliver message=0
func (s *Store) Handle(e Event) error {
	if seen, err := s.has(e.EventID); err != nil || seen {
		return err
	}
	if err := s.credit(e.Account); err != nil {
		return err
	}
	return s.mark(e.EventID)
}
`
		end, work, update = "return nil // done", "if err := s.credit(e.Account); err != nil {\n\t\treturn err\n\t}\n", `if _, err := s.db.Exec("UPDATE`
	)
	// Each test replaces parts of the program. want is as in TestFix. Since its folder cannot be
	// searched for tests, each helper counts as having other callers.
	for _, test := range []struct {
		name, want string
		changes    []string
	}{
		{"record first", "defer tx.Rollback()\n\tif err := s.markTx(tx, e.EventID)", nil},
		{"record with a foreign key stays last", "s.markTx(tx, e.EventID); err != nil {\n\t\treturn err\n\t}\n\treturn tx.Commit()", []string{"event_id text PRIMARY KEY", "event_id text PRIMARY KEY REFERENCES accounts (id)"}},
		{"helper of a helper", "return s.applyTx(s.db, id)", []string{"s.credit(e", "s.apply(e", end, end + "\n}\nfunc (s *Store) apply(id string) error {\nreturn s.credit(id)"}},
		{"open transaction", "s.markTx(tx, e.EventID)", []string{work, "tx, err := s.db.Begin()\nif err != nil {\nreturn err\n}\ndefer tx.Rollback()\n" +
			exec("tx", "UPDATE accounts SET n = n + 1 WHERE id = $1", "e.Account") + "if err := tx.Commit(); err != nil {\nreturn err\n}\n"}},

		{"interface", "no: through an interface", []string{"s.credit(e", "c.add(e", ") credit(", ") add(", "var errLimit", "var c Crediter = new(Store)\nvar errLimit"}},
		{"other pool", "no: the same connection pool", []string{update, strings.Replace(update, "s.db", "s.other", 1)}},
		{"refusal after the write", "no: undo that write", []string{end, "if id == \"x\" {\nreturn errLimit\n}\nreturn nil"}},
		{"read after the write", "no: undo that write", []string{end, `return s.db.QueryRow("SELECT n FROM accounts WHERE id = $1", id).Scan(new(int))`}},
		{"second helper refuses", "no: an error of its own", []string{work, work + strings.Replace(work, "credit", "audit", 1), end, end +
			"\n}\nfunc (s *Store) audit(id string) error {\nif id == \"\" {\nreturn errLimit\n}\n" + exec("s.db", "INSERT INTO entries (id) VALUES ($1)", "id") + "return nil"}},
		{"record may be refused", "no: may refuse the record", []string{"mark(id string) error {", "mark(id string) error {\nif id == \"\" {\nreturn errLimit\n}"}},
		{"dropped failure", "no: was not shown to return an error after", []string{end, `s.db.Exec("INSERT INTO entries (id) VALUES ($1)", id)` + "\nreturn nil"}},
		{"goroutine", "no: more than run SQL", []string{end, "go println()\nreturn nil"}},
		{"own transaction", "no: a transaction of its own", []string{update, "tx, _ := s.db.Begin()\n" + strings.Replace(update, "s.db", "tx", 1), end, "return tx.Commit()"}},
		{"statement after a failure", "no: after a statement has failed", []string{"id); err != nil {\n\t\treturn err\n\t}\n\t" + end,
			"id); err != nil {\n" + exec("s.db", "INSERT INTO entries (id) VALUES ($1)", "id") + "return err\n}\nreturn nil"}},
		{"error that states a row count", "no: undo that write", []string{end, `res, err := s.db.Exec("INSERT INTO entries (id) VALUES ($1)", id)` +
			"\nif err != nil {\nreturn err\n}\nif n, _ := res.RowsAffected(); n < 2 {\nreturn partial(n)\n}\nreturn nil\n}\ntype partial int64\nfunc (partial) Error() string {\nreturn \"\""}},
		{"two stores that open their pools", "no: the same connection pool", []string{"s.credit(e", "ledger.credit(e", "s.has(e", "inbox.has(e", "s.mark(e", "inbox.mark(e", "var errLimit",
			"func connect(dsn string) *sql.DB\nfunc open(dsn string) *Store { return &Store{db: connect(dsn)} }\nvar ledger, inbox = open(\"a\"), open(\"b\")\nvar errLimit"}},
		{"deferred constraint", "no: deferred constraint", []string{"n int)", "n int UNIQUE DEFERRABLE INITIALLY DEFERRED)"}},
		{"pause", "no: waits or signals", []string{end, "time.Sleep(1)\nreturn nil"}},
		{"two contexts", "no: has the context", []string{"credit(id string)", "credit(ctx context.Context, id string)", "mark(id string)", "mark(ctx context.Context, id string)",
			"s.credit(e", "s.credit(quick, e", "s.mark(e", "s.mark(slow, e", "var errLimit", "var quick, slow context.Context\nvar errLimit"}},
		{"detached context", "no: a context that does not end", []string{"credit(id string) error {", "credit(ctx context.Context, id string) error {\nctx = context.Background()",
			"s.credit(e", "s.credit(quick, e", "var errLimit", "var quick context.Context\nvar errLimit"}},
		{"record that reads the clock stays last", "s.markTx(tx, e.EventID); err != nil {\n\t\treturn err\n\t}\n\treturn tx.Commit()", []string{"mark(id string) error {", "mark(id string) error {\ntook := time.Now().Unix()",
			`(event_id) VALUES ($1)", id`, `(event_id, took) VALUES ($1, $2)", id, took`, "event_id text PRIMARY KEY", "event_id text PRIMARY KEY, took bigint"}},
		{"exit between the helpers", "no: would roll back", []string{work, work + "if e.Account == \"\" {\nreturn nil\n}\n"}},
	} {
		t.Run(test.name, func(t *testing.T) {
			src := strings.NewReplacer(test.changes...).Replace(program)
			fixtest.Expect(t, fixtest.Build(t, src), checkthenact.Check(enginetest.Build(t, src).Result, nil), checkthenact.Fix, test.want)
		})
	}
}

func TestFix(t *testing.T) {
	const (
		prelude = `
const (
	a = "CREATE TABLE processed (event_id text PRIMARY KEY, kind text, revoked bool)"
	b = "CREATE TABLE orders (id text PRIMARY KEY, status text NOT NULL)"
	c = "CREATE TABLE processed_orders (event_id text PRIMARY KEY REFERENCES orders (id))"
	d = "CREATE TABLE processed_short (event_id varchar(8) PRIMARY KEY)"
	e = "CREATE TABLE processed_topics (event_id text PRIMARY KEY, topic text NOT NULL)"
	f = "CREATE TABLE processed_checked (event_id text PRIMARY KEY CHECK (event_id <> ''))"
)
var hook func() error
type Event struct{ EventID, Order, Kind string }
func export() error
func inTx(db *sql.DB, f func(*sql.Tx) error) error {
	tx, err := db.Begin()
	if err != nil { return err }
	defer tx.Rollback()
	if err := f(tx); err != nil { return err }
	return tx.Commit()
}
var other *sql.DB
var total int
//deliverylint:handler ack=return on-error=redeliver message=0
func Handle(e Event) error {
`
		check  = "var seen bool\nif err := db.QueryRow(\"SELECT EXISTS (SELECT 1 FROM processed WHERE event_id = $1)\", e.EventID).Scan(&seen); err != nil || seen {\nreturn err\n}\n"
		load   = "var status string\nif err := db.QueryRow(\"SELECT status FROM orders WHERE id = $1\", e.Order).Scan(&status); err != nil {\nreturn err\n}\n"
		unless = "if status != \"open\" {\nreturn nil\n}\n"
		begin  = "tx, err := db.Begin()\nif err != nil {\nreturn err\n}\ndefer tx.Rollback()\n"
		commit = "if err := tx.Commit(); err != nil {\nreturn err\n}\n"
		skip   = "if e.Kind == \"x\" {\nreturn nil\n}\n"
		insert = "INSERT INTO processed (event_id) VALUES ($1) ON CONFLICT DO NOTHING"
		add    = "UPDATE accounts SET n = n + 1 WHERE id = $1"
		claim  = "res, err := db.Exec(\"" + insert + "\", e.EventID)\nif err != nil {\nreturn err\n}\nif n, _ := res.RowsAffected(); n == 0 {\nreturn nil\n}\n"
	)
	work, txWork, record := exec("db", add, "e.Order"), exec("tx", add, "e.Order"), exec("db", insert, "e.EventID")
	ignored := exec("tx", insert, "e.EventID")
	pay := exec("tx", "UPDATE orders SET status = 'paid' WHERE id = $1", "e.Order")
	callback := func(body string) string {
		return "if err := inTx(db, func(tx *sql.Tx) error {\n" + body + "return nil\n}); err != nil {\nreturn err\n}\n"
	}
	with := strings.ReplaceAll
	// want is a part of the edits, or after "no: " of the reason.
	for _, test := range []struct{ name, body, want string }{
		{"no transaction", check + work + record, "db.Begin()"},
		{"after the commit", check + begin + txWork + commit + record, "RowsAffected"},
		{"after a callback", check + callback(txWork) + record + `_ = errors.New("")` + "\n", "another delivery"},
		{"claim", claim + work, "db.Begin()"},
		{"status", load + unless + begin + pay + txWork + commit, "AND status = 'open'"},
		{"computed status", with(load, "SELECT status", "SELECT lower(status) AS status") + unless + begin + pay + txWork + commit, "AND status <> 'paid'"},

		{"deferred record", check + "defer func() {\n" + `db.Exec("` + insert + `", e.EventID)` + "\n}()\n" + begin + txWork + commit, "no: a deferred call records"},
		{"claim in a branch", "var res sql.Result\nvar err error\nif e.Kind == \"x\" {\n" + `res, err = db.Exec("` + insert + `", e.EventID)` + "\n} else {\nreturn nil\n}\n" +
			"if err != nil {\nreturn err\n}\nif n, _ := res.RowsAffected(); n == 0 {\nreturn nil\n}\n" + work, "no: "},
		{"optional check", "if e.EventID != \"\" {\n" + check + "}\n" + work + record, "no: the row that the deduplication check looks for"},
		{"narrower check", with(check, "$1", "$1 AND NOT revoked") + work + record, "no: the row that the deduplication check looks for"},
		{"other key", check + work + exec("db", insert, "e.EventID[:8]"), "no: another key"},
		{"optional record with data", check + work + `db.Exec("INSERT INTO processed (event_id, kind) VALUES ($1, $2)", e.EventID, e.Kind)` + "\n", "no: refuses the data"},
		{"optional record with a short key", with(check+work+`db.Exec("`+insert+`", e.EventID)`+"\n", "processed", "processed_short"), "no: refuses the data"},
		{"optional record with a CHECK", with(check+work+`db.Exec("`+insert+`", e.EventID)`+"\n", "processed", "processed_checked"), "no: refuses the data"},
		{"claim and an unknown call", claim + "_ = hook()\n" + work, "no: not shown to undo hook"},
		{"optional record that lacks a column", with(check+work+`db.Exec("`+insert+`", e.EventID)`+"\n", "processed", "processed_topics"), "no: refuses the data"},
		{"ignored claim with INSERT IGNORE", begin + exec("tx", "INSERT IGNORE INTO processed_short (event_id) VALUES (?)", "e.EventID") + txWork + commit, "no: ignore its case"},
		{"optional status", load + unless + work + with(with(pay, "tx.", "db."), "return err", "println(err)"), "no: update of the status fails"},
		{"dropped panic", "defer func() { _ = recover() }()\n" + check + begin + txWork + commit + record, "no: recovers from a panic"},
		{"claim before a read on the pool", begin + claim + load + txWork + commit, "no: reads outside the transaction"},
		{"memory before the record", check + work + "total++\n" + record, "no: change to total"},
		{"other pool", check + with(begin, "db.", "other.") + txWork + commit + record, "no: not known to use db"},
		{"exit after the commit", check + begin + txWork + commit + skip + record, "no: between the commit and the record"},
		{"exit in a callback", check + callback(skip+txWork) + record, "no: gets to the end"},
		{"step after a callback", check + callback(txWork) + "if err := export(); err != nil {\nreturn err\n}\n" + record, "no: a redelivery would skip it"},
		{"claim with a foreign key", with(claim, "processed", "processed_orders") + work, "no: foreign key"},
		{"claim that stays", claim + skip + work, "no: would roll back"},
		{"claim and memory", claim + "total++\n" + work, "no: change to total"},
		{"optional record after earlier work", work + check + work + `db.Exec("` + insert + `", e.EventID)` + "\n", "no: not shown to undo"},
		{"ignored claim with a condition", begin + with(ignored, "VALUES ($1)", "SELECT $1 WHERE $1 <> 'x'") + txWork + commit, "no: has a query"},
		{"ignored claim before a step", begin + ignored + txWork + commit + "if err := export(); err != nil {\nreturn err\n}\n", "no: a redelivery would skip it"},
		{"ignored claim in a shared table", begin + ignored + txWork + commit + "return nil\n}\nfunc Other(id string) error {\n" + exec("db", insert, "id"), "no: the same key"},
		{"ignored claim with a prefix", "id := \"a\" + e.EventID\n" + begin + exec("tx", insert, "id") + txWork + commit, "no: is computed"},
		{"record with a condition", check + work + with(record, "VALUES ($1)", "SELECT $1 WHERE length($1) > 1"), "no: has a query"},
		{"dropped error", "if err := apply(e); err != nil {\nprintln(err)\n}\nreturn nil\n}\nfunc apply(e Event) error {\n" + check + work + record, "no: not shown to come again"},
		{"other row", load + unless + begin + with(pay, "e.Order", "e.Order[1:]") + txWork + commit, "no: another row"},
		{"missing row", with(load, "nil {", "nil && err != sql.ErrNoRows {") + with(unless, `!= "open"`, `== "paid"`) + begin + pay + txWork + commit, "no: finds no row"},
	} {
		t.Run(test.name, func(t *testing.T) {
			src := prelude + test.body + "return nil\n}\n"
			fixtest.Expect(t, fixtest.Build(t, src), checkthenact.Check(enginetest.Build(t, src).Result, nil), checkthenact.Fix, test.want)
		})
	}
}

func TestBoundCopy(t *testing.T) {
	const program = `
const schema = "CREATE TABLE processed (event_id text PRIMARY KEY, host text); CREATE TABLE accounts (id text PRIMARY KEY, n int)"
type Event struct{ EventID, Account string }
type Execer interface{ Exec(string, ...any) (sql.Result, error) }
type Store struct{ pool *sql.DB; db Execer; host string }
var store, other = &Store{db, db, "a"}, &Store{db, db, "b"}
func (s *Store) inTx(fn func(*Store) error) error {
	tx, err := s.pool.Begin()
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if err := fn(&Store{db: tx}); err != nil {
		return err
	}
	return tx.Commit()
}
func (s *Store) mark(id string) error {
	_, err := s.db.Exec("INSERT INTO processed (event_id, host) VALUES ($1, $2)", id, "here")
	return err
}
func (s *Store) credit(id string) error {
	_, err := s.db.Exec("UPDATE accounts SET n = n + 1 WHERE id = $1", id)
	return err
}
//deliverylint:handler ack=return on-error=redeliver message=0
func Handle(e Event) error {
	var seen bool
	if err := db.QueryRow("SELECT EXISTS (SELECT 1 FROM processed WHERE event_id = $1)", e.EventID).Scan(&seen); err != nil || seen {
		return err
	}
	if err := store.inTx(func(bound *Store) error {
		return bound.credit(e.Account)
	}); err != nil {
		return err
	}
	return store.mark(e.EventID)
}
`
	for _, test := range []struct{ name, old, new, want string }{
		{"same handle", "", "", "bound.mark(e.EventID)"},
		{"field that the copy lacks", `"here"`, "s.host", "no: may not do the same on bound"},
		{"other handle", `s.db.Exec("INSERT`, `s.pool.Exec("INSERT`, "no: may not do the same on bound"},
		{"copy of another store", "store.inTx", "other.inTx", "no: the same connection pool"},
	} {
		t.Run(test.name, func(t *testing.T) {
			src := strings.Replace(program, test.old, test.new, 1)
			fixtest.Expect(t, fixtest.Build(t, src), checkthenact.Check(enginetest.Build(t, src).Result, nil), checkthenact.Fix, test.want)
		})
	}
}
