package publishoutsidetx

import (
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

const factSettings = library + `  p.Work: {kind: handler, broker: river, func: 0, ack: return, on-error: redeliver}`

const factDeclarations = declarations + `
func Work(handle func(string) error)
func send(id string) error { return ch.Publish("", "paid", false, false, amqp.Publishing{Body: []byte(id)}) }
func set(id, state string) { db.Exec("UPDATE orders SET state = $2 WHERE id = $1", id, state) }
func note(id string) error { _, err := db.Exec("INSERT INTO reminders (member) VALUES ($1)", id); return err }
`

// withRecords is like do for a function that takes an order o and a user u.
func withRecords(calls ...string) string {
	return "type order struct{ ID string }; type user struct{ ID string }" + strings.Replace(do(calls...), "id, other string", "o order, u user", 1)
}

// job returns a handler of jobs that loads the state of an order, and then runs body.
func job(body string) string {
	return `func Setup() { Work(handle) }
func handle(id string) error {
	var state string
	if err := db.QueryRow("SELECT state FROM orders WHERE id = $1", id).Scan(&state); err != nil { return err }
	` + body + `
}`
}

// timer returns a loop that runs body for the orders that satisfy filter.
func timer(loop, filter, body string) string {
	return `func Loop(ids chan string) { for ` + loop + `; round() } }
func round() {
	rows, _ := db.Query("SELECT id FROM orders WHERE ` + filter + `")
	for rows.Next() { var id string; rows.Scan(&id); ` + body + ` }
}`
}

// repeated returns a for statement, in which run writes and then publishes.
func repeated(loop string) string {
	return `func Loop(id string, ids []string) { for ` + loop + ` }
func run(id string) error { if err := note(id); err != nil { return err }; return send(id) }`
}

func TestFacts(t *testing.T) {
	const (
		tick  = "range time.Tick(1) {"
		label = `db.Exec("UPDATE orders SET label = $1 WHERE id = $1", id); send(id)`
	)
	for name, src := range map[string]string{
		"shared value":    withRecords("save(o.ID)", "send(<<o~u>>.ID)"),
		"earlier write":   withRecords("save(<<o~u>>.ID)", "ship(u.ID)", "send(o.ID)"),
		"loaded row":      withRecords("save(o.ID)", "send(state(u.ID))") + `func state(k string) (s string) { db.QueryRow("SELECT state FROM <<orders~users>> WHERE k = $1", k).Scan(&s); return s }`,
		"optional write":  `func Do(id string, on bool) error { if on { if err := save(id); err != nil { <<return err~println()>> } }; return send(id) }`,
		"unchecked write": `func Do(id string, on bool) error { <<~if on>> { save(id) }; return send(id) }`,
		"row of the callee": `func remind(id string) error { if err := send(id); err != nil { return err }; return note(id) }
			func Do(id string, on bool) error { <<~if on>> { if err := note(id); err != nil { return err } }; return remind(id) }`,
		"separate pass": `func Recover() {
			db.Exec("UPDATE <<orders~runs>> SET state = 'stuck' WHERE state = 'running'")
			rows, _ := db.Query("SELECT id FROM orders WHERE late")
			for rows.Next() { var id string; rows.Scan(&id); send(id) }
		}`,
		"copy of a failed delivery": `func Run() {
			in, _ := ch.Consume("in", "", false, false, false, false, nil)
			for m := range in {
				if err := ship(m.MessageId); err != nil { note(m.MessageId); ch.Publish("", "next", false, false, amqp.Publishing{Body: <<[]byte(m.MessageId)~m.Body>>}) }
				m.Ack(false)
			}
		}`,

		"job drops the error":    job(`if state == "done" { return nil }; set(id, "waiting"); <<send(id); return nil~return send(id)>>`),
		"job stops at its state": job(`if state == "done" { return nil }; set(id, "<<done~waiting>>"); return send(id)`),
		"job requires a state":   job(`if state != "new" { return nil }; set(id, "<<sent~new>>"); return send(id)`),
		"retry conflicts": job(`if err := note(id); err != nil { return err }; return send(id)`) +
			"\n" + `const schema = "CREATE TABLE reminders (n bigserial PRIMARY KEY, member text <<UNIQUE~>>)"`,
		"key is not known": job(`if err := note(id); err != nil { return err }; return send(id)`) +
			"\n" + `const schema = "CREATE TABLE <<reminders~others>> (n bigserial PRIMARY KEY, member text UNIQUE)"`,

		"timer deselects the row": timer(tick, "<<label~kind>> IS NULL", label),
		"call before the timer":   `func Loop(id string) { <<run(id)~>>; for range time.Tick(1) { <<~run(id)>> } }` + "\n" + `func run(id string) error { save(id); return send(id) }`,
		"loop before the timer": `func Loop(ids []string) { <<for _, id := range ids { run(id) }~>>; for { <<~for _, id := range ids { run(id) }>>; time.Sleep(1) } }` +
			"\n" + `func run(id string) error { if err := note(id); err != nil { return err }; return send(id) }`,
		"list with pauses":    repeated("<<_, id := range ids~range time.Tick(1)>> { run(id); time.Sleep(1) }"),
		"bounded retry":       repeated("<<try := 0; try < 3; try++~>> { <<if run(id) == nil { return }~run(id)>>; time.Sleep(1) }"),
		"endless retry":       repeated("{ if run(id) == nil { <<return~println()>> }; time.Sleep(1) }"),
		"loop over a channel": timer("<<id := range ids { time.Sleep(1); println(id)~"+tick+">>", "kind IS NULL", label),
	} {
		enginetest.Fact(t, name, factSettings, factDeclarations+src, Name, Run)
	}
}

// A job that saves a whole row changes only the fields that it assigns.
func TestSavedRow(t *testing.T) {
	enginetest.Fact(t, "tested field", factSettings, factDeclarations+`
type Task struct { ID, Stage string; Draft *string }
var orm *gorm.DB
func find(id string) (*Task, error) { var t Task; if err := orm.First(&t, id).Error; err != nil { return nil, err }; return &t, nil }
func store(t *Task) error { return orm.Save(t).Error }
func advance(id string) error {
	t, err := find(id)
	if err != nil { return err }
	<<t.Draft = &id~t.Stage = "images">>
	return store(t)
}
func Setup() { Work(handle) }
func handle(id string) error {
	t, err := find(id)
	if err != nil { return err }
	if t == nil || t.Draft != nil { return nil }
	if err := advance(id); err != nil { return err }
	return send(id)
}`, Name, Run)
}

// A finding names the write that its message describes, although another comes later.
func TestNamedWrite(t *testing.T) {
	found := check.Findings(Name, Run, enginetest.BuildWith(t, factSettings, factDeclarations+withRecords("save(o.ID)", "ship(u.ID)", "send(o.ID)")).Result, nil)
	if len(found) != 1 || !strings.Contains(found[0].Message, "follows save ") {
		t.Errorf("got %v, want one finding that names save", found)
	}
}

// migration returns a program whose main calls boot, which has the given body.
func migration(body string) string {
	return "package main;" + factDeclarations + `
var name string
func main() { boot(name) }
func boot(id string) error { ` + body + ` }
func apply(script, id string) error {
	tx, err := db.Begin()
	if err != nil { return err }
	defer tx.Rollback()
	if _, err := tx.Exec(script + name); err != nil { return err }
	if _, err := tx.Exec("INSERT INTO versions (name) VALUES ($1)", id); err != nil { return err }
	return tx.Commit()
}
func migrate(id string) error { db.Exec("CREATE TABLE IF NOT EXISTS versions (name text)"); return apply(name, id) }
func migrateAccount(id string) error { return save(id) }
func prepare(id string) error { _, err := db.Exec("CREATE TABLE IF NOT EXISTS plans (id text); INSERT INTO plans (id) VALUES ($1)", id); return err }
`
}

func TestMigration(t *testing.T) {
	const orFail = "; err != nil { return err };"
	for name, body := range map[string]string{
		"name without a schema":  "if err := <<migrateAccount~migrate>>(id)" + orFail + "return send(id)",
		"schema without a name":  `if err := prepare(<<id~"free">>)` + orFail + "return send(id)",
		"a tenant for each item": "<<for range 3~>> { if err := migrate(id)" + orFail + "send(id) }; return nil",
	} {
		enginetest.Fact(t, name, factSettings, migration(body), Name, Run)
	}
	for _, body := range []string{
		"if err := migrate(id)" + orFail + "if err := save(id)" + orFail,
		"if err := save(id)" + orFail + "if err := migrate(id)" + orFail,
	} {
		found := check.Findings(Name, Run, enginetest.BuildWith(t, factSettings, migration(body+"return send(id)")).Result, nil)
		if len(found) != 1 || !strings.Contains(found[0].Message, "follows save ") {
			t.Errorf("%s: got %v, want one finding that names save", body, found)
		}
	}
}

// A redelivery finds the value unchanged, so it repeats only a publish that does not depend on that.
func TestUnchangedValue(t *testing.T) {
	const helper = `var shop interface{ Price(id string) (string, error) }
func setPrice(id string) (changed bool, err error) {
	old, err := shop.Price(id)
	if err != nil { return false, err }
	if old == id { return false, nil }
	return true, save(id)
}
func Setup() { Work(handle) }
`
	for test, want := range map[string]verdict.Verdict{"if !changed { return nil }": verdict.Unsafe, "println(changed)": verdict.Safe} {
		src := `func handle(id string) error { changed, err := setPrice(id); if err != nil { return err }; ` + test + `; return send(id) }`
		pass := check.NewPass(Name, enginetest.BuildWith(t, factSettings, factDeclarations+helper+src).Result)
		Run(pass)
		if got := pass.Results(); len(got) != 1 || got[0].Verdict != want {
			t.Errorf("%s: got %v, want %v", test, got, want)
		}
	}
}

// A failed publish that requeues its delivery is repeated, whatever becomes of another publish.
func TestRequeuedBesideLostPublish(t *testing.T) {
	for answer, want := range map[string]int{"m.Nack(false, true); return": 1, "if len(id) > 9 { m.Nack(false, true); return }": 2} {
		src := `func Run() { in, _ := ch.Consume("in", "", false, false, false, false, nil); for m := range in { handle(m, m.MessageId) } }
func handle(m amqp.Delivery, id string) {
	if len(m.Body) > 0 {
		set(id, "waiting")
		if err := send(id); err != nil { ` + answer + ` }
	} else {
		set(id, "failed")
		if err := send(id); err != nil { println() }
	}
	m.Ack(false)
}`
		if found := check.Findings(Name, Run, enginetest.BuildWith(t, factSettings, factDeclarations+src).Result, nil); len(found) != want {
			t.Errorf("%s: got %d findings, want %d", answer, len(found), want)
		}
	}
}
