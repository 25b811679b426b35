package publishoutsidetx

import (
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

const declarations = `
func save(id string) error { _, err := db.Exec("UPDATE orders SET state = 'paid' WHERE id = $1", id); return err }
func ship(id string) error { _, err := db.Exec("UPDATE parcels SET owner = $1 WHERE id = $1", id); return err }
func Live(topic, body string) error
func Watch(topic string, handler func(body string))
func Enqueue(body string) (string, error)
`

const library = `functions:
  p.Live: {kind: publish, broker: live, topic: 0, payload: 1, transient: true}
  p.Watch: {kind: handler, broker: live, func: 1, topic: 0, ack: auto}
  p.Enqueue: {kind: publish, broker: jobs, payload: 0}
`

// do returns a function that runs the calls in order, and returns the first error.
func do(calls ...string) string {
	src := "\nfunc Do(id, other string) error {\n"
	for _, call := range calls {
		src += "if err := " + call + "; err != nil { return err }\n"
	}
	return src + "return nil }\n"
}

// exec returns a call that runs the statement with the argument id.
func exec(statement string) string {
	return `func(id string) error { _, err := db.Exec("` + statement + `", id); return err }(id)`
}

// poller returns a function that runs body for each order that satisfies filter.
func poller(filter, body string) string {
	return `
func Poll(state string) {
	rows, _ := db.Query("SELECT id FROM orders WHERE ` + filter + `", state)
	for rows.Next() { var id string; rows.Scan(&id); ` + body + ` }
}
`
}

// consume returns a consumer that acknowledges unless onFailure runs.
func consume(write, onFailure string) string {
	return `
func Consume() {
	in, _ := ch.Consume("in", "", false, false, false, false, nil)
	for m := range in {
		if ` + write + `(m.MessageId) != nil { m.Nack(false, true); continue }
		if send(m.MessageId) != nil { ` + onFailure + ` }
		m.Ack(false)
	}
}
`
}

// answers returns the case that exempts each candidate of src, or "" for a violation.
func answers(t *testing.T, settings, src string) []string {
	if strings.Contains(src, "send(") { // its mere declaration makes the module publish persistent messages
		src += `
func send(id string) error { return ch.Publish("", "paid", false, false, amqp.Publishing{Body: []byte(id)}) }`
	}
	var cases []string
	for _, why := range newChecker(check.NewPass(Name, enginetest.BuildWith(t, library+settings, declarations+src).Result)).exemptions {
		cases = append(cases, why.Case)
	}
	return cases
}

// Each exemption applies to its program, and the near miss of that program is a violation.
func TestExemptions(t *testing.T) {
	const (
		own      = "publishoutsidetx."
		sendMark = `if send(id) == nil { db.Exec("UPDATE orders SET state = 'sent', sent_at = now() WHERE id = $1", id) }`
		outbox   = "outbox: {tables: [events_out]}"
		store    = `tx.Exec("INSERT INTO events_out (body) VALUES ($1)", id)`
	)
	pay := do("save(id)", "send(id)")
	named := func(name string) string {
		return do("save(id)", "post("+name+"{id})") + "type " + name + " struct{ ID string }; func post(m " + name + ") error { return send(m.ID) }\n"
	}
	for _, test := range []struct{ name, settings, src string }{
		{own + "declaredLoss", "topics: {<<paid~other>>: {delivery: best-effort, reason: r}}", pay},
		{own + "forwarderPair", "", `func Loop() { for range time.Tick(1) {
			var id string
			tx, _ := db.Begin()
			tx.QueryRow("SELECT id FROM notes WHERE NOT gone").Scan(&id)
			if send(id) == nil { tx.Exec("DELETE FROM <<notes~orders>> WHERE id = $1", id) }
			tx.Commit()
		} }`},
		{own + "capturedChange", "tables: {<<orders~parcels>>: {role: cdc, reason: r}}", pay},
		{own + "logWrite", "<<~tables: {log_entries: {role: state, reason: r}}>>", do(exec("INSERT INTO log_entries (id) VALUES ($1)"), "send(id)")},
		{own + "nonEvent", "<<~topics: {paid: {delivery: required, reason: r}}>>", named("Metrics")},
		{own + "calleeTransaction", "", `type unit struct{ tx *sql.Tx }
			var current = new(unit)
			var finish func(*unit)
			func store(id string) error { current.tx, _ = db.Begin(); _, err := current.tx.Exec("DELETE FROM carts WHERE id = $1", id); finish(current); return err }
			func commit() error { return current.tx.Commit() }` + do("store(id)", "send(id)", "<<ship(id)~commit()>>")},
		{own + "jobInCallerTransaction", "", `type handle interface { Exec(string, ...any) (sql.Result, error) }
			type queries struct{ db handle }
			var pooled = &queries{db}
			func (q *queries) withTx(tx *sql.Tx) *queries { return &queries{tx} }
			func (q *queries) add(id string) error { _, err := q.db.Exec("INSERT INTO repos (id) VALUES ($1)", id); return err }
			func (q *queries) enqueue(id string) error { _, err := q.db.Exec("INSERT INTO jobs (body) VALUES ($1)", id); return err }
			func Work() { var id string; db.QueryRow("SELECT id FROM jobs FOR UPDATE SKIP LOCKED").Scan(&id); db.Exec("DELETE FROM jobs WHERE id = $1", id) }
			func Both(q *queries, id string) error { if id != "" { q.add(id) }; return q.enqueue(id) }
			func Do(id string) error { save(id); <<tx, _ := db.Begin(); Both(pooled.withTx(tx), id); return tx.Commit()~return Both(pooled, id)>> }`},
		{own + "outboxInLoop", outbox, do("place(id)", "send(id)") + `func place(id string) error {
			tx, _ := db.Begin(); tx.Exec("DELETE FROM carts WHERE id = $1", id); <<for range id~if id != "">> { ` + store + ` }; return tx.Commit() }`},
		{own + "periodicResend", "", do(`db.QueryRow("SELECT id FROM parcels").Scan(&other)`, "send(id)", "ship(id)") + `func Loop(id string) { for range <<time.Tick(1)~id>> { Do(id, id) } }`},

		{own + "periodicResend", "", do(`db.QueryRow("SELECT id FROM parcels").Scan(&other)`, "send(id)", "ship(id)") +
			`func Start(c *cron.Cron, id string) { <<c.AddFunc("@daily", ~workerpool.SubmitWait(>>func() { Do(id, id) }) }`},
		{own + "firstAttempt", outbox, `func add(tx *sql.Tx, id string) (row string) { tx.QueryRow("INSERT INTO events_out (body) VALUES ($1) RETURNING id", id).Scan(&row); return row }
			func Do(id string, n int) error {
				tx, _ := db.Begin(); tx.Exec("DELETE FROM carts WHERE id = $1", id)
				row := ""; if n > 0 { row = add(tx, id) }; println(row)
				tx.Commit(); if n > 0 { return send(<<row~id>>) }; return nil }`},
		{own + "reply", "", `func answer(to string) error { return ch.Publish("", to, false, false, amqp.Publishing{}) }
			func Do(m amqp.Delivery) error { save(m.MessageId); return answer(m.<<ReplyTo~MessageId>>) }`},
		{own + "awaitedRequest", "", do("save(id)", "ask(id)") + `var replies chan error
			func ask(id string) error { ch.Publish("", "quotes", false, false, amqp.Publishing{ReplyTo: "me"}); return <<(<-replies)~nil>> }`},
		{own + "pendingRow", "", poller("state = 'new'", `ship(id); if send(id) != nil { <<continue~println()>> }; save(id)`)},
		{own + "pendingRow", "", poller("state = 'new'", `<<ship~save>>(id); if send(id) != nil { continue }; db.Exec("UPDATE orders SET state = 'sent' WHERE id = $1", id)`)},
		{own + "pendingRow", "", poller("state = 'new'", `if bill(id) != nil { continue }; save(id)`) + `
			func bill(id string) error { ship(id); return send(id) }
			func Tick() { Poll("new") }
			func Do(id string) { <<~bill(id)>> }`},

		{own + "storesReceipt", "", `func Do(id string) error { job, _ := Enqueue(id); println(job); return ship(<<job~id>>) }`},
		{own + "calleeWroteFirst", "", do("reserve(id)", "ship(id)") + `func reserve(id string) error { <<if id == "" { save(id) }~>>; return send(id) }`},
		{own + "cleanup", "", do("<<send~sendDeleted>>(id)", exec("DELETE FROM carts WHERE id = $1")) + `func sendDeleted(id string) error { return send(id) }`},
		{own + "noSharedData", "", do("send(id)", "ship(<<other~id>>)")},
		{own + "uncheckedWrite", "", `func Do(id string) error { send(id); <<_ = ship(id); return nil~return ship(id)>> }`},
		{own + "insertOfOtherValue", "", `func run(id string) string { return id + "!" }
			func add(id string) error { _, err := db.Exec("INSERT INTO runs (id) VALUES ($1)", id); return err }` + do("send(id)", "add(<<run(id)~id>>)")},

		{own + "displayOnly", "", do("save(id)", `Live("scores", id)`) + `func Show(out chan string) { Watch("scores", func(body string) { out <- body; <<~ship(body)>> }) }`},
		{own + "fireAndForget", "", `func tell(id string) error { return Live("scores", id) }
			func Do(id string) <<~error>> { save(id); <<~return>> tell(id) }`},
		{own + "fireAndForget", "", `func tell(id string) error { return Live("scores", id) }
			func Do(id string) <<~error>> { save(id); go func() { tell(id) }(); return <<~nil>> }`},
		{own + "fireAndForget", "", `func tell(id string) error { return Live("scores", id) }
			func detached(id string) { tell(id) }
			func Do(id string) <<~error>> { save(id); go detached(id); return <<~nil>> }`},
		{own + "uncheckedNotification", "", `type Notification struct{ To string }; func post(n Notification) error { return send(n.To) }
			func Do(id string) error { save(id); <<_ = post(Notification{id}); return nil~return post(Notification{id})>> }`},
		{own + "uncheckedNotification", "", `type Notification struct{ To string }; func SendNotification(n Notification) error { send(n.To); return nil }
			func Do(id string) error { save(id); if send("a") != nil { println() }; <<SendNotification(Notification{id}); return nil~return SendNotification(Notification{id})>> }`},
		{own + "requestedMail", "", named("<<ResetLink~Receipt>>")},

		{own + "declaredPoller", "", "\n//deliverylint:polled table=<<orders~parcels>> a cron job resends them" + pay},
		{"recovery.selectsWrittenState", "", pay + poller("state = '<<paid~late>>'", sendMark)},
		{"recovery.selectsUnmarkedRow", "", do(exec("INSERT INTO orders (id, sent_at) VALUES ($1, <<NULL~now()>>)"), "send(id)") + poller("sent_at IS NULL", sendMark)},
		{"recovery.resendsWaitingRow", "", do(exec("UPDATE orders SET state = '<<pending~paid>>' WHERE id = $1"), "send(id)") + poller("state = '<<pending~paid>>'", `ch.Publish(id, id, false, false, amqp.Publishing{})`)},
		{"recovery.resendsSelectedRow", "", pay + poller("state = '<<paid~late>>'", "send(id)")},
		{"recovery.publishesOtherTopics", "", pay + poller("state = '<<paid~late>>'", `if ch.Publish("", "other", false, false, amqp.Publishing{}) == nil { db.Exec("DELETE FROM orders WHERE id = $1", id) }`)},
		{"recovery.unresolvedFilter", "", pay + poller("<<state~id>> = $1", sendMark)},
		{own + "sweptRow", "", `type Order struct{ ID string }
			func announce(o Order) error { return ch.Publish("", "paid", false, false, amqp.Publishing{Body: []byte(o.ID)}) }
			func process(o Order) error { return ship(o.ID) }
			func paid() (list []Order) { rows, _ := db.Query("SELECT id FROM orders WHERE state = '<<paid~late>>'"); for rows.Next() { var o Order; rows.Scan(&o.ID); list = append(list, o) }; return }
			func sweep() { for _, o := range paid() { process(o) } }
			func Loop() { for range time.Tick(1) { sweep() } }
			func Consume() { in, _ := ch.Consume("paid", "", true, false, false, false, nil); for m := range in { process(Order{m.MessageId}) } }` + do("save(id)", "announce(Order{id})")},
		{own + "redelivered", "", `func alert(id string) { save(id); if err := send(id); err != nil { <<panic~println>>(err) } }
			//deliverylint:handler broker=amqp ack=return on-error=redeliver
			func Handle(id string) error { alert(id); return nil }`},
		{own + "redelivered", "", consume("save", "<<m.Nack(false, true); continue~println()>>")},
	} {
		enginetest.NearMiss(t, test.name, test.settings+"\f"+test.src, func(t *testing.T, both string) []string {
			settings, src, _ := strings.Cut(both, "\f")
			got := answers(t, settings, src)
			if !slices.Contains(got, test.name) && !slices.Contains(got, "") {
				t.Errorf("no violation among %q", got)
			}
			return got
		})
	}
}

// A redelivery repairs nothing if the first delivery has deleted its input.
func TestDeletedInput(t *testing.T) {
	const settings = "functions: {p.Work: {kind: handler, broker: jobs, func: 0, ack: return, on-error: redeliver}}"
	enginetest.NearMiss(t, "error-unfollowed", declarations+`
var files, locks interface{ Get(id string) (string, error); Delete(id string) error }
func Handle(id string) error {
	body, err := files.Get(id)
	if err != nil { return err }
	if err := save(id); err != nil { return err }
	defer func() { <<files~locks>>.Delete(id) }()
	return ch.Publish("", "paid", false, false, amqp.Publishing{Body: []byte(body)})
}
func Setup() { Work(Handle) }
func Work(handle func(string) error)`, func(t *testing.T, src string) (codes []string) {
		for _, why := range newChecker(check.NewPass(Name, enginetest.BuildWith(t, settings, src).Result)).exemptions {
			codes = append(codes, why.Code.String())
		}
		return codes
	})
}

// mainAnswers is like answers for a program with a main function.
func mainAnswers(t *testing.T, src string) (cases []string) {
	for _, why := range newChecker(check.NewPass(Name, enginetest.Build(t, "package main;"+src).Result)).exemptions {
		cases = append(cases, why.Case)
	}
	return cases
}

func TestUndrainedTable(t *testing.T) {
	enginetest.NearMiss(t, "publishoutsidetx.undrainedTable", declarations+`
func post(id string) error { _, err := db.Exec("INSERT INTO outbox_posts (body) VALUES ($1)", id); return err }
func list() {
	rows, _ := db.Query("SELECT body FROM outbox_posts")
	for rows.Next() { var body string; rows.Scan(&body); <<println(body)~ch.Publish("", "posts", false, false, amqp.Publishing{Body: []byte(body)})>> }
}
func main() { if save("a") == nil { post("a") }; list() }`, mainAnswers)
}

func TestStartupWrite(t *testing.T) {
	enginetest.NearMiss(t, "publishoutsidetx.startupWrite", declarations+`
func send(id string) error { return ch.Publish("", "paid", false, false, amqp.Publishing{Body: []byte(id)}) }
func setUp() error { return save("") }
var ids chan string
func main() { if setUp() == nil { for id := range <<ids~map[string]int{}>> { send(id) } } }`, mainAnswers)
}

func TestCacheFill(t *testing.T) {
	const helpers = `
var remote func(string) string
func hash(s string) string { return s + "#" }
func put(key, value string) error { _, err := db.Exec("INSERT INTO phrases (k, v) VALUES ($1, $2)", key, value); return err }
func Do(id string) error { text, err := lookUp(id); if err != nil { return err }; return send(text) }
`
	for body, isChange := range map[string]bool{
		`_ = put(key, out); return out, nil`:                           false,
		`if put(hash(key), out) != nil { println() }; return out, nil`: false,
		`return out, put(key, out)`:                                    true,
		`_ = save(out); return out, nil`:                               true,
		`_ = put(key, out); return key, nil`:                           true,
		`_ = put(key, out); return out, save(key)`:                     true,
	} {
		got := answers(t, "", helpers+`func lookUp(key string) (string, error) { out := remote(key); `+body+` }`)
		if slices.Contains(got, "") != isChange {
			t.Errorf("%s: got the cases %q, want a violation: %t", body, got, isChange)
		}
	}
}

// A non-persistent publish in a closure is judged like one in the enclosing function.
func TestPublishInClosure(t *testing.T) {
	for src, isLost := range map[string]bool{
		`func Do(id string) error { save(id); go func() { Live("paid", id) }(); return nil }`:            true,
		`func Do(id string) error { save(id); go func(id string) { Live("paid", id) }(id); return nil }`: true,
		`func Do(id string) error { save(id); defer func() { Live("paid", id) }(); return nil }`:         true,
		`func Do(id string) { save(id); go func() { Live("paid", id) }() }`:                              false,
		`func Do() error { Watch("in", func(id string) { save(id); Live("paid", id) }); return nil }`:    false,
	} {
		if got := answers(t, "", src); slices.Contains(got, "") != isLost {
			t.Errorf("%s: got the cases %q, want a violation: %t", src, got, isLost)
		}
	}
}
