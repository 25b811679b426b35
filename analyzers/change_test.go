package analyzers_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/analyzers"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

// bystander is a consumer with findings that shares no code and no table with the programs of
// changes. It follows them, so that an edit may move it.
const bystander = `
func Bystander() {
	all, _ := ch.Consume("visits", "", false, false, false, false, nil)
	for d := range all {
		d.Ack(false)
		count(d.MessageId)
	}
}
func count(id string) { db.Exec("UPDATE pages SET visits = visits + 1 WHERE id = $1", id) }
`

func ackingLoop(name, body string) string {
	return "func " + name + `() { all, _ := ch.Consume("` + name + `", "", false, false, false, false, nil)
		for d := range all { if ` + body + ` != nil { d.Nack(false, true); continue }; d.Ack(false) } }
		`
}

func statement(name, params, sql, args string) string {
	return "func " + name + "(" + params + `) error { _, err := db.Exec("` + sql + `", ` + args + "); return err }\n"
}

const send = `func send(id string) error { return ch.Publish("", "paid", false, false, amqp.Publishing{Body: []byte(id)}) }
`

// polled publishes after a write, and has a poller that makes up for a lost publish.
func polled(start, state, work string) string {
	return `package main; func main() { ` + start + `; http.HandleFunc("/pay", func(http.ResponseWriter, *http.Request) { pay("1") }) }
		func pay(id string) error { if err := setState(id, "queued"); err != nil { return err }; return send(id) }
		func loop() { for range time.Tick(1) { for _, id := range waiting(` + state + `) { ` + work + ` } } }
		func waiting(state string) (ids []string) {
			rows, _ := db.Query("SELECT id FROM orders WHERE state = $1", state)
			for rows.Next() { var id string; rows.Scan(&id); ids = append(ids, id) }
			return ids
		}
		` + send + statement("setState", "id, state string", "UPDATE orders SET state = $2 WHERE id = $1", "id, state") +
		statement("mark", "id string", "UPDATE orders SET state = 'sent' WHERE id = $1", "id")
}

const resend = `if send(id) != nil { continue }; mark(id)`

// changes lists edits, written <<old~new>>, and the function in which each changes a result.
var changes = []struct{ name, in, src string }{
	{"handler", "Stock", `func Stock() { all, _ := ch.Consume("q", "", false, false, false, false, nil)
		for d := range all { <<~d.Ack(false);>> if add(d.MessageId) == nil { <<d.Ack(false)~>> } } }
		` + statement("add", "id string", "UPDATE stock SET n = n + 1 WHERE id = $1", "id")},
	{"constant of a callee", "add", `const update = "UPDATE stock SET n = <<1~n + 1>> WHERE id = $1"
		func add(id string) error { _, err := db.Exec(update, id); return err }
		` + ackingLoop("Stock", "add(d.MessageId)")},
	{"lines above a finding", "Bystander", "<<~\n\n>>" + ackingLoop("Stock", "add(d.MessageId)") +
		statement("add", "id string", "UPDATE stock SET n = n + 1 WHERE id = $1", "id")},
	{"one caller of a shared write", "add", ackingLoop("Stock", `add(d.MessageId, 1)`) + ackingLoop("Returns", "add(d.MessageId, <<1~len(d.Body)>>)") +
		statement("add", "id string, n int", "UPDATE stock SET n = $2 WHERE id = $1", "id, n")},
	{"transaction of a caller", "notify", `func Pay(id string) error {
			tx, _ := db.Begin(); tx.Exec("UPDATE orders SET paid = true WHERE id = $1", id)
			<<notify(id); return tx.Commit()~tx.Commit(); return nil>>
		}
		func notify(id string) error { db.QueryRow("SELECT name FROM users WHERE id = $1", id); return send(id) }
		` + send},
	{"consumer whose helper runs the handler", "consume", `func consume(handle func(amqp.Delivery) error) {
			all, _ := ch.Consume("q", "", false, false, false, false, nil)
			for d := range all { <<~d.Ack(false);>> if deliver(d, handle) == nil { <<d.Ack(false)~>> } }
		}
		func deliver(d amqp.Delivery, handle func(amqp.Delivery) error) error { return handle(d) }
		func Run() { consume(stock) }
		func stock(d amqp.Delivery) error { return add(d.MessageId) }
		` + statement("add", "id string", "UPDATE stock SET n = n + 1 WHERE id = $1", "id")},
	{"last caller of a wrapper", "send", send + `func Remind(id string) { db.QueryRow("SELECT name FROM users WHERE id = $1", id); <<send(id)~>> }`},
	{"helper that another flow gives a transaction", "Remind", `type execer interface{ Exec(string, ...any) (sql.Result, error) }
		func Pay(id string) error { tx, _ := db.Begin(); store(tx, id); return tx.Commit() }
		func Remind(id string) { store(nil, id); <<~send(id);>> db.QueryRow("SELECT name FROM users WHERE id = $1", id) }
		func store(x execer, id string) { x.Exec("UPDATE orders SET paid = true WHERE id = $1", id); send(id) }
		` + send},
	{"function that a handler captures", "Start$1", `func Start(mux *asynq.ServeMux) {
			var step func() error = <<checked~careless>>
			mux.HandleFunc("add", func(*asynq.Task) error { return step() })
		}
		func Both() { checked(); careless() }
		func checked() error { _, err := db.Exec("DELETE FROM holds"); return err }
		func careless() error { if err := checked(); err != nil { return nil }; return nil }`},

	// The edit is in another flow than the result.
	{"start of a poller", "pay", polled("<<go loop()~>>", `"queued"`, resend)},
	{"rows of a poller", "pay", polled("go loop()", `"<<queued~late>>"`, resend)},
	{"order in a poller", "pay", polled("go loop()", `"queued"`, "<<"+resend+"~mark(id); send(id)>>")},
	{"statement of another handler", "ship", ackingLoop("Ship", "ship(d.MessageId)") + ackingLoop("Cancel", "cancel(d.MessageId)") +
		statement("ship", "id string", "UPDATE orders SET status = 'shipped' WHERE id = $1", "id") +
		statement("cancel", "id string", "UPDATE <<parcels~orders>> SET status = 'cancelled' WHERE id = $1", "id")},
	{"state that another handler passes", "ship", ackingLoop("Ship", "ship(d.MessageId)") + ackingLoop("Other", `set(d.MessageId, "<<shipped~cancelled>>")`) +
		statement("ship", "id string", "UPDATE orders SET status = 'shipped' WHERE id = $1", "id") +
		statement("set", "id, status string", "UPDATE orders SET status = $2 WHERE id = $1", "id, status")},
	{"state that a request stores", "ship", ackingLoop("Ship", "ship(d.MessageId)") + `func Cancel(id string) { set(id, "<<shipped~cancelled>>") }
		` + statement("ship", "id string", "UPDATE orders SET status = 'shipped' WHERE id = $1", "id") +
		statement("set", "id, status string", "UPDATE orders SET status = $2 WHERE id = $1", "id, status")},
	{"reader of a channel", "Accept", `func Run() { queue := make(chan string); add(""); go work(queue); Accept(queue) }
		func Accept(queue chan string) { all, _ := ch.Consume("q", "", false, false, false, false, nil); for d := range all { queue <- d.MessageId; d.Ack(false) } }
		func work(queue chan string) { for id := range queue { <<println(id)~add(id)>> } }
		` + statement("add", "id string", "UPDATE stock SET n = n + 1 WHERE id = $1", "id")},
	{"subscriber of a topic", "Pay", `var nc *nats.Conn
		func Pay(id string) error { if err := save(id); err != nil { return err }; return nc.Publish("paid", []byte(id)) }
		func Watch() { nc.Subscribe("paid", func(m *nats.Msg) { show(string(m.Data)) }) }
		var screen = make(chan string)
		func show(text string) { <<screen <- text~println(text)>> }
		` + statement("save", "id string", "UPDATE orders SET paid = true WHERE id = $1", "id")},
}

func TestConfinedRunEqualsWholeRun(t *testing.T) {
	for _, change := range changes {
		t.Run(change.name, func(t *testing.T) {
			old, now := enginetest.Sides(change.src + bystander)
			for _, c := range []*enginetest.Change{enginetest.NewChange(t, "", old, now), enginetest.NewChange(t, "", now, old)} {
				if c.Region == nil || c.Region.Contains(c.Now.Func("p.Bystander")) {
					t.Error("the region has code that the change cannot affect")
				}
				var before, after []string
				for _, rule := range analyzers.All() {
					was, whole, confined := c.Run(rule.Name, rule.Run)
					if confined != nil && !slices.Equal(confined, whole) {
						t.Errorf("confined:\n%s\nwhole:\n%s", strings.Join(confined, "\n"), strings.Join(whole, "\n"))
					}
					before, after = append(before, resultsIn(change.in, was)...), append(after, resultsIn(change.in, whole)...)
				}
				if slices.Equal(before, after) {
					t.Errorf("the edit changes no result in %s:\n%s", change.in, strings.Join(after, "\n"))
				}
			}
		})
	}
}

func resultsIn(function string, lines []string) []string {
	return slices.DeleteFunc(lines, func(line string) bool { return !strings.Contains(line, " "+function+":") })
}

// An edit that leaves the findings as they are must not cost a second run, even if it adds a site.
func TestHarmlessChangeStaysConfined(t *testing.T) {
	old, now := enginetest.Sides(ackingLoop("Stock", "restock(d.MessageId)") +
		"func restock(id string) error {<<~\n" + `if _, err := db.Exec("DELETE FROM holds WHERE id = $1", id); err != nil { return err }` + "\n>> return add(id) }\n" +
		statement("add", "id string", "UPDATE stock SET n = n + 1 WHERE id = $1", "id") + bystander)
	c := enginetest.NewChange(t, "", old, now)
	for _, rule := range analyzers.All() {
		if _, whole, confined := c.Run(rule.Name, rule.Run); confined == nil || !slices.Equal(confined, whole) {
			t.Errorf("%s: confined:\n%s\nwhole:\n%s", rule.Name, strings.Join(confined, "\n"), strings.Join(whole, "\n"))
		}
	}
}

func TestChangeOfWiringHasNoRegion(t *testing.T) {
	for name, src := range map[string]string{
		"library function": `func Claim(ctx context.Context, c redis.StreamCmdable) { <<~c.XAutoClaim(ctx, nil)>> }`,
		"table":            `func Migrate() { db.Exec("CREATE TABLE pages (id text<<~ PRIMARY KEY>>)") }`,
		"transaction in a field": `type execer interface{ Exec(string, ...any) (sql.Result, error) }
			type store struct{ db execer }
			func newStore(db execer) *store { return &store{db} }
			func Open() *store { tx, _ := db.Begin(); _ = tx; return newStore(<<db~tx>>) }`,
	} {
		if old, now := enginetest.Sides(src + bystander); enginetest.NewChange(t, "", old, now).Region != nil {
			t.Errorf("%s: the change has a region", name)
		}
	}
}
