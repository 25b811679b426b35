package checkthenact

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

const factSettings = `functions:
  p.Work: {kind: handler, broker: river, func: 0, ack: return, on-error: redeliver}
  p.Listen: {kind: handler, broker: nats, func: 0, ack: return, on-error: redeliver}`

const factDeclarations = `
func Work(handle func(string) error)
func Listen(handle func(string) error)
func add(id string) error { _, err := db.Exec("UPDATE totals SET n = n + 1 WHERE id = $1", id); return err }
func finish(id string) error { _, err := db.Exec("UPDATE exports SET state = 'done' WHERE id = $1", id); return err }
func load(id string) (state string) { db.QueryRow("SELECT state FROM exports WHERE id = $1", id).Scan(&state); return state }
`

func TestFacts(t *testing.T) {
	const (
		work   = `if err := add(id); err != nil { return err }; return finish(id) }` + "\n"
		handle = `func handle(id string) error { if load(id) == "done" { return nil }; ` + work
		create = `func Create(id string) { db.Exec("INSERT INTO exports (id) VALUES ($1)", id) }` + "\n"
	)
	for name, src := range map[string]string{
		"other use in a job": handle + `<<~` + create + `>>func Setup() { Work(handle) }`,
		"broker or job":      handle + create + `func Setup() { <<Listen~Work>>(handle) }`,
		"key":                `func handle(id string) error { if load(<<id~"all">>) == "done" { return nil }; ` + work + `func Setup() { Listen(handle) }`,
		"table of the record": `func Setup() { Listen(handle) }
			func handle(id string) error {
				if load(id) != "open" { return sql.ErrNoRows }
				db.Exec("UPDATE <<exports~daily_export_runs>> SET state = 'done' WHERE id = $1", id)
				return add(id)
			}`,
		"same key in each delivery": `func Setup() { Listen(handle) }
			func handle(id string) error {
				key, found := id + string(rune(<<1~time.Now().Unix()>>)), false
				db.QueryRow("SELECT EXISTS (SELECT 1 FROM bills WHERE number = $1)", key).Scan(&found)
				if found { return nil }
				if _, err := db.Exec("INSERT INTO bills (number) VALUES ($1) ON CONFLICT DO NOTHING", key); err != nil { return err }
				_, err := db.Exec("UPDATE totals SET owner = $1 WHERE id = 1", id)
				return err
			}`,
		"durable mark": `func Setup() { Listen(handle) }
			type executor interface{ Exec(string, ...any) (sql.Result, error) }
			var pool *sql.DB
			func handle(id string) error {
				if load(id) == "done" { return nil }
				var x executor = db
				var tx *sql.Tx
				if pool != nil { tx, _ = pool.Begin(); <<~x = tx>> }
				if _, err := x.Exec("UPDATE exports SET state = 'done' WHERE id = $1", id); err != nil { return err }
				if _, err := db.Exec("UPDATE totals SET owner = $1 WHERE id = 1", id); err != nil { return err }
				if tx != nil { return tx.Commit() }
				return nil
			}`,
		"returned value": `func Setup() { Work(func(id string) error { _, err := quote(id); return err }) }
			func quote(id string) (string, error) {
				state := load(id)
				if state == "done" { return <<""~state>>, nil }
				if err := add(id); err != nil { return "", err }
				return "", finish(id)
			}`,
	} {
		enginetest.Fact(t, name, factSettings, factDeclarations+src, Name, Run)
	}
}

// A late record is reported only if nothing else keeps a redelivery from the effect.
func TestRepeatedEffect(t *testing.T) {
	const helpers = `
const schema = "CREATE TABLE bills (n bigserial PRIMARY KEY, export text)"
func Setup() { Listen(handle) }
func billed(id string) (ok bool) { db.QueryRow("SELECT EXISTS (SELECT 1 FROM bills WHERE export = $1)", id).Scan(&ok); return ok }
func pay(id string) bool {
	r, _ := db.Exec("UPDATE orders SET phase = 'paid' WHERE id = $1 AND phase = 'open'", id)
	n, _ := r.RowsAffected()
	return n == 1
}
`
	for _, test := range []struct{ name, work, guard string }{
		{"claim", `if %s { add(id) }`, "pay(id)"},
		{"lookup", `if %s { db.Exec("INSERT INTO bills (export) VALUES ($1)", id) }`, "!billed(id)"},
		{"second test", `if %s { return nil }; db.Exec("UPDATE exports SET state = 'busy' WHERE id = $1", id); add(id)`, `state == "busy"`},
	} {
		for condition, want := range map[string]bool{test.guard: false, "len(id) > 9": true} {
			src := `func handle(id string) error { state := load(id); if state == "done" { return nil }; ` +
				fmt.Sprintf(test.work, condition) + `; return finish(id) }`
			found := check.Findings(Name, Run, enginetest.BuildWith(t, factSettings, factDeclarations+helpers+src).Result, nil)
			if got := slices.ContainsFunc(found, func(f finding.Finding) bool { return f.Category == recordOutside }); got != want {
				t.Errorf("%s, if %s: reported = %v, want %v", test.name, condition, got, want)
			}
		}
	}
}

// A test races with an increment only if it decides whether that runs.
func TestIncrementBesideTest(t *testing.T) {
	const program = `func Setup() { Listen(handle) }
		func handle(id string) error {
			state := load(id)
			if %s {
				db.Exec("UPDATE exports SET misses = misses + 1, state = 'up' WHERE id = $1", id)
			} else if %s {
				db.Exec("UPDATE exports SET misses = 0, state = 'up' WHERE id = $1", id)
			}
			db.Exec("UPDATE exports SET seen = now() WHERE id = $1", id)
			return nil
		}`
	const stored, other = `state == "down"`, "len(id) > 9"
	for conditions, want := range map[[2]string]bool{{stored, other}: true, {other, stored}: false} {
		src := factDeclarations + fmt.Sprintf(program, conditions[0], conditions[1])
		found := check.Findings(Name, Run, enginetest.BuildWith(t, factSettings, src).Result, nil)
		if got := len(found) > 0; got != want {
			t.Errorf("increment if %s: reported = %v, want %v", conditions[0], got, want)
		}
	}
}

// A restart erases a mark in memory, but an inbox still keeps the work from being applied twice.
func TestMemoryMarkBeforeInbox(t *testing.T) {
	const src = `
		var seen = map[string]bool{}
		func handle(m amqp.Delivery) error {
			if seen[m.MessageId] { return nil }
			seen[m.MessageId] = true
			tx, err := db.Begin()
			if err != nil { return err }
			defer tx.Rollback()
			res, err := tx.Exec("INSERT INTO inbox (id) VALUES ($1) ON CONFLICT DO NOTHING", m.MessageId)
			if err != nil { return err }
			if n, _ := res.RowsAffected(); n == 0 { return nil }
			if _, err := tx.Exec("UPDATE totals SET n = n + 1 WHERE id = $1", m.MessageId); err != nil { return err }
			return tx.Commit()
		}
		func Run() {
			in, _ := ch.Consume("in", "", false, false, false, false, nil)
			for m := range in { if handle(m) != nil { m.Nack(false, true); continue }; m.Ack(false) }
		}`
	got := Check(enginetest.Build(t, src).Result, nil)
	if len(got) != 1 || !strings.Contains(got[0].Message, "the redelivery is skipped") {
		t.Errorf("got %v, want one finding about a skipped redelivery", got)
	}
}

// TestMarkInCallback checks that the finding is in the handler, and that a baseline entry for the
// transaction helper covers it.
func TestMarkInCallback(t *testing.T) {
	const src = `
		func inTx(run func(*sql.Tx) error) error {
			tx, err := db.Begin()
			if err != nil { return err }
			defer tx.Rollback()
			if err := run(tx); err != nil { return err }
			return tx.Commit()
		}
		func handle(id string) error {
			return inTx(func(tx *sql.Tx) error {
				res, err := db.Exec("INSERT INTO inbox (id) VALUES ($1) ON CONFLICT DO NOTHING", id)
				if err != nil { return err }
				if n, err := res.RowsAffected(); err != nil || n == 0 { return err }
				_, err = tx.Exec("UPDATE totals SET n = n + 1 WHERE id = $1", id)
				return err
			})
		}
		func Setup() { Listen(handle) }`
	got := Check(enginetest.BuildWith(t, factSettings, factDeclarations+src).Result, nil)
	if len(got) != 1 || got[0].Callee != "db.Exec" || got[0].InHelper == nil {
		t.Fatalf("got %v, want one finding at db.Exec, with its place in the helper", got)
	}
	stored := []finding.Finding{{Rule: Name, Category: markBefore, Package: got[0].Package, Function: "inTx", Callee: "run"}}
	finding.Fingerprint(stored)
	finding.Fingerprint(got)
	if got, want := got[0].InHelper.Fingerprint, stored[0].Fingerprint; got != want {
		t.Errorf("the fingerprint in the helper is %s, want %s", got, want)
	}
}
