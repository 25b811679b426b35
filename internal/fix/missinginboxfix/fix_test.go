package missinginboxfix_test

import (
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/analyzers/missinginbox"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/fix/fixtest"
)

func TestFix(t *testing.T) {
	const (
		prelude = `
type Event struct{ EventID, Account string }
type Book struct{ name string; seen *Log }
type Log struct{}
func (*Log) First(tx *sql.Tx, id, name string) (bool, error) {
	res, err := tx.Exec("INSERT INTO inbox (consumer, message_id) VALUES ($1, $2) ON CONFLICT DO NOTHING", name, id)
	if err != nil { return false, err }
	n, err := res.RowsAffected()
	return n > 0, err
}
func export() error
var slots chan int
//deliverylint:handler ack=return on-error=redeliver message=0
func (b *Book) Handle(e Event) error {
`
		table  = "consumer text, message_id text, PRIMARY KEY (consumer, message_id)"
		work   = "if _, err := db.Exec(\"UPDATE accounts SET n = n + 1 WHERE id = $1 AND book = $2\", e.Account, b.name); err != nil {\nreturn err\n}\n"
		add    = "if err := b.add(e); err != nil {\nreturn err\n}\n"
		line   = "if _, err := db.Exec(\"INSERT INTO lines (id) VALUES ($1)\", e.Account); err != nil {\nreturn err\n}\n"
		join   = "if _, err := db.Exec(\"INSERT INTO people (id) VALUES ($1) ON CONFLICT DO NOTHING\", e.Account); err != nil {\nreturn err\n}\n"
		serial = "const lines = \"CREATE TABLE lines (n bigserial PRIMARY KEY, id text)\"\n"
		each   = "func each(f func(int) error) error { f(1); return f(2) }\nfunc (b *Book) add(e Event) error {\n" + work + "return nil\n}"
	)
	with := strings.ReplaceAll
	for _, test := range []struct{ name, table, body, more, want string }{
		{"own function", table, work, "", `b.seen.First(tx, e.EventID, "p.Book.Handle")`},
		{"row count", table, `res, err := db.Exec("UPDATE accounts SET n = n + 1 WHERE id = $1", e.Account)
			if err != nil { return err }
			if n, _ := res.RowsAffected(); n == 0 { return errors.New("no account yet") }
			`, "", "return tx.Commit()"},

		{"missing row that is only logged", table, `res, err := db.Exec("UPDATE accounts SET n = n + 1 WHERE id = $1", e.Account)
			if err != nil { return err }
			if n, _ := res.RowsAffected(); n == 0 { logWarning("send it again later") }
			`, "func logWarning(text string) { println(text) }", "no: skip a replay"},
		{"missing row that sets a status", table, `var w http.ResponseWriter; status := 200
			res, err := db.Exec("UPDATE accounts SET n = n + 1 WHERE id = $1", e.Account)
			if err != nil { return err }
			if n, _ := res.RowsAffected(); n == 0 { status = 404 }
			w.WriteHeader(status)
			`, "", "no: still refuse"},
		{"refusal before the commit", table, `var w http.ResponseWriter; var n int
			tx, err := db.Begin()
			if err != nil { return err }
			defer tx.Rollback()
			if _, err := tx.Exec("UPDATE accounts SET n = n + 1 WHERE id = $1", e.Account); err != nil { return err }
			if err := tx.QueryRow("SELECT n FROM accounts WHERE id = $1", e.Account).Scan(&n); err != nil { w.WriteHeader(404) }
			if err := tx.Commit(); err != nil { return err }
			`, "", "no: still refuse"},
		{"refusal by the caller", table, `var ready bool; db.QueryRow("SELECT open FROM days").Scan(&ready);` + add + `if !ready { return errors.New("later") };`, each, "no: after the commit"},
		{"own error after the commit", table, "var err error\nif e.Account == \"\" {\nerr = errors.New(\"later\")\n}\n" + work + "if b != nil {\nreturn err\n}\n", "", "no: a redelivery would skip it"},
		{"opposite lock order", table, work + with(work, "accounts", "totals"), `func Close() { tx, _ := db.Begin(); tx.Exec("UPDATE totals SET n = 0"); tx.Exec("UPDATE accounts SET n = 0"); tx.Commit() }`, "no: locks totals before accounts"},
		{"opposite order of an insert that waits", table, work + join, `func Post(id string) { tx, _ := db.Begin(); tx.Exec("INSERT INTO people (id) VALUES ($1) ON CONFLICT DO NOTHING", id); tx.Exec("UPDATE accounts SET n = 0"); tx.Commit() }`, "no: locks people before accounts"},
		{"insert that waits", table, work + join, "", "b.seen.First"},
		{"reader that follows a serial key", table, line + work, serial + `func Tail(n int) { db.Query("SELECT id FROM lines WHERE n > $1 ORDER BY n", n) }`, "no: from its last serial key on"},
		{"serial row after the wait", table, work + line, serial + `func Tail(n int) { db.Query("SELECT id FROM lines WHERE n > $1 ORDER BY n", n) }`, "b.seen.First"},
		{"reader of one serial key", table, line + work, serial + `func Get(n int) { db.Query("SELECT id FROM lines WHERE n = $1", n) }`, "b.seen.First"},
		{"deferred constraint", table, line, `const lines = "CREATE TABLE lines (id text REFERENCES carts (id) DEFERRABLE INITIALLY DEFERRED)"`, "no: deferred constraint"},
		{"no ack after the commit", table, "var d amqp.Delivery\n" + work + "if e.Account == \"\" {\nreturn nil\n}\nd.Ack(false)\n", "", "no: leaves the message unacknowledged"},
		{"refusal by the result of the write", table, `var w http.ResponseWriter
			res, err := db.Exec("UPDATE accounts SET n = n + 1 WHERE id = $1", e.Account)
			if err != nil { return err }
			if res == nil { w.WriteHeader(404); return nil }
			`, "", "no: still refuse"},
		{"other row count", table, `res, err := db.Exec("UPDATE accounts SET n = n + 1 WHERE id = $1", e.Account)
			if err != nil { return err }
			if n, _ := res.RowsAffected(); n > 1 { return errors.New("odd") }
			`, "", "no: runs after the commit"},
		{"sum of uncommitted rows", table, work + line + with(line, "INSERT INTO lines (id) VALUES ($1)", "UPDATE totals SET n = (SELECT count(*) FROM lines) WHERE id = $1"), "", "no: would miss the rows"},
		{"rows of another handler", table, work + with(line, "VALUES ($1)", "SELECT id FROM holds WHERE id = $1"), "//deliverylint:handler ack=return on-error=redeliver message=0\nfunc Hold(id string) error {\n" + `_, err := db.Exec("INSERT INTO holds (id) VALUES ($1) ON CONFLICT DO NOTHING", id); return err }`, "no: reads holds, and would miss"},
		{"rows that nothing writes", table, work + with(line, "VALUES ($1)", "SELECT id FROM holds WHERE id = $1"), "", "b.seen.First"},
		{"update of a row that is inserted the other way round", table, work + with(work, "accounts", "holds"), `func Hold(id string) { db.Exec("INSERT INTO holds (id) VALUES ($1)", id); db.QueryRow("SELECT n FROM accounts").Scan(new(int)) }`, "no: reads holds, and would miss"},
		{"engine without transactions", table, work, `const accounts = "CREATE TABLE accounts (id char(9), book char(9), n int) ENGINE=MyISAM"`, "no: has no transactions"},
		{"replaced rows", table, work + with(line, "INSERT INTO lines (id) VALUES ($1)", "DELETE FROM lines WHERE id = $1") + line, "", "no: replaces rows of lines"},
		{"trigger", table, work + line, `const lines = "CREATE TABLE lines (id text); CREATE TRIGGER t AFTER INSERT ON lines FOR EACH ROW UPDATE totals SET n = n + 1"`, "no: what a trigger would lock"},
		{"savepoint", table, `tx, _ := db.Begin(); defer tx.Rollback(); tx.Exec("SAVEPOINT s");` + with(work, "db.", "tx.") + "tx.Commit()\n", "", "no: savepoint"},
		{"narrow column", with(table, "message_id text", "message_id varchar(20)"), work, "", "no: not known to hold"},
		{"dropped panic", table, "defer func() { _ = recover() }()\n" + add, each, "no: recovers from a panic"},
		{"dropped error", table, with(add, "return err", "println(err)"), with(each, work, work+line), "no: not shown to come again"},
		{"unknown call before the commit", table, work + "_ = hook()\n" + line, "var hook func() error", "no: before the writes are committed"},
		{"result set by a callee", table, add + "if done {\nreturn nil\n}\n", with(each, work, work+"finish()\n") + "\nvar done bool\nfunc finish() { done = true }", "no: a change to done"},
		{"flag reset by a callee", table, "busy = true\n" + work + "finish()\n", "var busy bool\nfunc finish() { busy = false }", "no: the handler changes busy before"},
		{"release by a closure", table, "unlock := lock()\n" + work + "unlock()\n", "func lock() func() { return func() {} }", "no: would skip unlock()"},
		{"lock raised after a foreign key", table, work + line + with(line, "INSERT INTO lines (id) VALUES ($1)", "DELETE FROM carts WHERE id = $1"), `const lines = "CREATE TABLE lines (id text REFERENCES carts (id))"`, "no: must raise"},
		{"key without the consumer", "consumer text, message_id text PRIMARY KEY", work, "", "no: not keyed by exactly"},
		{"foreign key", with(table, "consumer text", "consumer text REFERENCES consumers (id)"), work, "", "no: foreign key"},
		{"work reads the inbox", table, with(work, "n + 1", "n + (SELECT count(*) FROM inbox)"), "", "no: would see the claim"},
		{"later step", table, work + "if err := export(); err != nil {\nreturn err\n}\n", "", "no: a redelivery would skip it"},
		{"fallthrough", table, "switch {\ncase b != nil:\n" + work + "fallthrough\ndefault:\n" + work + "}\n", "", "no: jumps to more work"},
		{"semaphore", table, work + "<-slots\n", "", "no: would skip <-slots"},
		{"reset by the caller", table, with(work, "n = n + 1", "state = 'busy'") + add, each, "no: a duplicate would repeat"},
		{"read by the caller", table, add + `db.QueryRow("SELECT n FROM accounts").Scan(new(int))` + "\n", each, "no: reads accounts afterwards"},
		{"failure stored by the caller", table, with(add, "return err", `db.Exec("UPDATE accounts SET state = 'failed'"); return err`), each, "no: a duplicate would repeat"},
		{"result in the receiver", table, work + "b.seen = nil\n", "", "no: b.seen unset"},
		{"routine in the caller", table, `db.Exec("SELECT reset_accounts()");` + add, each, "no: a duplicate would repeat"},
		{"kept error", table, work + "if e.Account == \"\" {\nreturn later[0]\n}\n", "var later []error", "no: a redelivery would skip it"},
		{"rows with a time", table, work + line + line, `const lines = "CREATE TABLE lines (id text, at timestamptz DEFAULT now())"`, "no: now() is constant"},
		{"two instances", table, work, `var books = []*Book{{name: "a"}, {name: "b"}}`, "no: differ in their name"},
		{"callback for each item", table, "each(func(int) error { return b.add(e) })\n", each, "no: more than once"},
	} {
		t.Run(test.name, func(t *testing.T) {
			src := prelude + test.body + "return nil\n}\n" + test.more + "\nconst schema = \"CREATE TABLE inbox (" + test.table + ")\"\n"
			fixtest.Expect(t, fixtest.Build(t, src), missinginbox.Check(enginetest.Build(t, src).Result, nil), missinginbox.Fix, test.want)
		})
	}
}
