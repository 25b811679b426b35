package analyzers_test

import (
	"strings"
	"testing"
)

// consumer runs the function body in place of BODY for each delivery, and requeues the
// delivery if that fails.
const consumer = `
const schema = "CREATE TABLE stock (id text PRIMARY KEY, n int); CREATE TABLE notes (id text, body text)"
func Migrate() { db.Exec(schema) }
func Run() {
	in, _ := ch.Consume("in", "", false, false, false, false, nil)
	for m := range in {
		if apply(m.MessageId, int(m.Body[0])) == nil { m.Ack(false) } else { m.Nack(false, true) }
	}
}
func take(id string, n int) error { _, err := db.Exec("UPDATE stock SET n = n - $1 WHERE id = $2", n, id); return err }
func apply(id string, n int) (err error) { BODY; return err }
`

func TestConsumers(t *testing.T) {
	const (
		read = `var have, rev int; db.QueryRow("SELECT n, version FROM stock WHERE id = $1", id).Scan(&have, &rev); `
		note = `if _, err := db.Exec("INSERT INTO notes (id) VALUES ($1)", id); err != nil { return err }; `
		pool = `type task struct { id string; n int; done chan error }
			type Pool struct{ tasks chan task }
			var pool *Pool
			func (p *Pool) Work() { for t := range p.tasks { t.done <- take(t.id, t.n) } }
			func (p *Pool) add(t task) { p.tasks <- t }
			func (p *Pool) do(t task) error { p.tasks <- t; return <-t.done }
			func (p *Pool) await(t task) error { p.tasks <- t; return reply(t.done) }
			func reply(c chan error) error { return <-c }`
		status = `(id string, n int) error { _, err := db.Exec("UPDATE orders SET status = $1 WHERE id = $2", n, id); return err }`
		audit  = `if _, err := db.Exec("INSERT INTO audit_logs (id) VALUES ($1)", id); err != nil { return nil }`
	)
	for _, test := range []struct{ name, rule, settings, body, decls, want string }{
		{name: "bound on a total", rule: "missinginbox", want: "no-dedupe", body: read + `if have < n { return nil }; err = take(id, n)`},
		{name: "bound on a version", rule: "missinginbox",
			body: read + `if rev >= n { return nil }; _, err = db.Exec("UPDATE stock SET n = n - 1, version = version + 1 WHERE id = $1", id)`},
		{name: "flag written back", rule: "missinginbox", want: "no-dedupe",
			body: `var open bool; db.QueryRow("SELECT open FROM stock WHERE id = $1", id).Scan(&open); if !open { return nil }
				_, err = db.Exec("UPDATE stock SET n = n + $1, open = $2 WHERE id = $3", n, open, id)`},
		{name: "bound in SQL", rule: "missinginbox", want: "no-dedupe",
			body: `_, err = db.Exec("UPDATE stock SET held = held + $1 WHERE id = $2 AND n >= held + $1", n, id)`},
		{name: "optimistic lock", rule: "missinginbox", want: "no-dedupe",
			body: read + `_, err = db.Exec("UPDATE stock SET n = $1, version = $2 WHERE id = $3 AND version = $4", have-n, rev+1, id, rev)`},
		{name: "version from the message", rule: "missinginbox",
			body: read + `_, err = db.Exec("UPDATE stock SET n = $1, version = $2 WHERE id = $3 AND version = $4", have-1, n+1, id, n)`},
		{name: "get or create", rule: "missinginbox", want: "no-dedupe",
			body: `var have int
				if db.QueryRow("SELECT n FROM stock WHERE id = $1", id).Scan(&have) != nil {
					if _, err := db.Exec("INSERT INTO stock (id, n) VALUES ($1, 0)", id); err != nil { return err }
				}
				err = take(id, n)`},
		{name: "get or create without an error result", rule: "missinginbox", want: "no-dedupe",
			body: `if ensure(id) == nil { return errors.New(id) }; err = take(id, n)`,
			decls: `func ensure(id string) *int {
				have := new(int)
				if db.QueryRow("SELECT n FROM stock WHERE id = $1", id).Scan(have) == nil { return have }
				if _, err := db.Exec("INSERT INTO stock (id, n) VALUES ($1, 0)", id); err != nil { return nil }
				return have
			}`},
		{name: "subquery on a table of the handler", rule: "missinginbox",
			body: `db.Exec("UPDATE stock SET n = n + $1 WHERE NOT EXISTS (SELECT 1 FROM moves WHERE ref = $2)", n, id)
				_, err = db.Exec("INSERT INTO moves (ref) VALUES ($1) ON CONFLICT DO NOTHING", id)`},
		{name: "subquery on another table", rule: "missinginbox", want: "no-dedupe",
			body: `_, err = db.Exec("UPDATE stock SET n = n + $1 WHERE id = $2 AND EXISTS (SELECT 1 FROM shops WHERE open)", n, id)`},
		{name: "version in a subquery", rule: "assignstate",
			body: `_, err = db.Exec("UPDATE orders SET status = $1 WHERE id = $2 AND $1 >= (SELECT max(seq) FROM changes WHERE ref = $2)", n, id)`},
		{name: "key in a subquery", rule: "assignstate", want: "unguarded",
			body: `_, err = db.Exec("UPDATE orders SET status = $1 WHERE id = (SELECT order_id FROM parcels WHERE id = $2)", n, id)`},
		{name: "procedure", rule: "missinginbox", body: `_, err = db.Exec("CALL credit($1, $2)", id, n)`},
		{name: "failed procedure", rule: "earlyack", want: "on-failure", body: `if _, err := db.Exec("CALL credit($1, $2)", id, n); err != nil { return nil }`},
		{name: "failed function", rule: "earlyack", want: "on-failure", body: `if _, err := db.Exec("SELECT credit($1, $2)", id, n); err != nil { return nil }`},
		{name: "failed procedure run as a query", rule: "earlyack", want: "on-failure", body: `if _, err := db.Query("CALL shop.addItem($1, $2)", id, n); err != nil { return nil }`},
		{name: "failed function that reads", rule: "earlyack", body: `if _, err := db.Query("SELECT address_of($1, $2)", id, n); err != nil { return nil }`},
		{name: "total in a statistics table", rule: "missinginbox", want: "no-dedupe",
			body: `_, err = db.Exec("UPDATE daily_stats SET revenue = revenue + $1", n)`},
		{name: "undeclared inbox", rule: "missinginbox", want: "no-dedupe", body: note + `err = take(id, n)`},
		{name: "declared inbox", rule: "missinginbox", settings: "inbox: {tables: [marks]}",
			body: `if _, err = db.Exec("INSERT INTO marks (body) VALUES ($1)", id); err == nil { err = take(id, n) }`},
		{name: "declared inbox without a key", rule: "missinginbox", want: "no-dedupe", settings: "inbox: {tables: [notes]}", body: note + `err = take(id, n)`},
		{name: "declared log", rule: "missinginbox", settings: "tables: {notes: {role: log, reason: debugging}}", body: note},
		{name: "undeclared check", rule: "missinginbox", want: "no-dedupe",
			body: `if err = admit(id); err == nil { err = take(id, n) }`, decls: "func admit(string) error { return nil }"},
		{name: "declared check", rule: "missinginbox",
			body: `if err = admit(id); err == nil { err = take(id, n) }`, decls: "//deliverylint:dedupe\nfunc admit(string) error { return nil }"},
		{name: "test and set", rule: "checkthenact", want: "volatile-store", body: `if again(id) { return nil }; err = take(id, n)`,
			decls: `var ids map[string]bool; func again(id string) bool { if ids[id] { return true }; ids[id] = true; return false }`},
		{name: "write in a worker", rule: "missinginbox", want: "no-dedupe", body: `err = pool.do(task{id, n, make(chan error)})`, decls: pool},
		{name: "worker not awaited", rule: "earlyack", want: "before-effect", body: `pool.add(task{id: id})`, decls: pool},
		{name: "goroutine with a logger", rule: "earlyack",
			body:  `log := &Logger{id}; go func() { println(log); db.Exec("DELETE FROM sessions") }()`,
			decls: `type Logger struct{ id string }`},
		{name: "worker awaited by a helper", rule: "earlyack", body: `err = pool.await(task{id, n, make(chan error)})`, decls: pool},
		{name: "only error discarded", rule: "earlyack", want: "on-failure", body: `take(id, n)`},
		{name: "only a log", rule: "earlyack", want: "on-failure", body: audit},
		{name: "log after the work", rule: "earlyack", body: `if err := take(id, n); err != nil { return err }; ` + audit},
		{name: "reference", rule: "assignstate", want: "unguarded", body: `_, err = db.Exec("UPDATE trips SET driver_id = $1 WHERE id = $2", n, id)`},
		{name: "creation of the row", rule: "assignstate", body: `if id == "order.created" { err = onOrderCreated(id, n) }`, decls: "func onOrderCreated" + status},
		{name: "creation of another entity", rule: "assignstate", want: "unguarded", body: `if id == "parcel.created" { err = onParcelCreated(id, n) }`, decls: "func onParcelCreated" + status},
		{name: "assignment after a scan", rule: "assignstate", want: "unguarded",
			body: `var row struct{ Price int }
				db.QueryRow("SELECT price FROM stock WHERE id = $1", id).Scan(&row.Price)
				row.Price = n
				_, err = db.Exec("UPDATE stock SET price = $1 WHERE id = $2", row.Price, id)`},
	} {
		t.Run(test.name, func(t *testing.T) {
			got, pass := categories(t, test.rule, test.settings, strings.Replace(consumer, "BODY", test.body, 1)+test.decls)
			if len(pass.Results()) == 0 || got != test.want {
				t.Errorf("got findings %q, want %q; sites: %v", got, test.want, pass.Results())
			}
		})
	}
}
