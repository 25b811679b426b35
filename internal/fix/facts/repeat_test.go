package facts_test

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/analyzers/assignstate"
	"github.com/deliverylint/deliverylint/analyzers/checkthenact"
	"github.com/deliverylint/deliverylint/analyzers/effectunkeyed"
	"github.com/deliverylint/deliverylint/analyzers/missinginbox"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/fixtest"
)

// retriedJob takes the statements of a handler and of the function work that it calls.
const retriedJob = `
const schema = "CREATE TABLE seats (id text PRIMARY KEY); CREATE TABLE fees (id text); CREATE TABLE processed_events (id text PRIMARY KEY)"
type Event struct{ ID, Note string; Cents int }
var (seen map[string]bool; ledger interface{ Write([]byte) (int, error) }; last string; total int; counts []struct{ n int }; mails chan string; hook func(Event) error; _ = fmt.Errorf)
var ErrA, ErrB, ErrC = errors.New("a"), errors.New("b"), errors.New("c")
func load(e Event) (n int, err error) { err = db.QueryRow("SELECT cents FROM accounts WHERE id = $1", e.ID).Scan(&n); return n, err }
func store(e Event, n int) error { _, err := db.Exec("UPDATE accounts SET cents = $2 WHERE id = $1", e.ID, n); return err }
func add(e Event) error { _, err := db.Exec("UPDATE accounts SET cents = cents + $2 WHERE id = $1", e.ID, e.Cents); return err }
func free(e Event) error { _, err := db.Exec("DELETE FROM holds WHERE id = $1", e.ID); return err }
func insert(e Event) error { _, err := db.Exec("INSERT INTO seats (id) VALUES ($1)", e.ID); return err }
func NewWriter(w any) interface{ Write([]byte) (int, error) }
func migrate() { db.Exec(schema) }

//deliverylint:handler broker=river ack=return on-error=redeliver message=0
func Handle(e Event) error { %s; return nil }
func work(e Event) error { %s }`

var rules = facts.Rules{MissingInbox: missinginbox.Run, CheckThenAct: checkthenact.Run, AssignState: assignstate.Run, EffectUnkeyed: effectunkeyed.Run}

func TestMayRepeat(t *testing.T) {
	const count = `res, err := db.Exec("DELETE FROM carts WHERE id = $1", e.ID); if err != nil { return err }; n, _ := res.RowsAffected();`
	move := func(from, to string) string {
		return fmt.Sprintf(`_, err := db.Exec("UPDATE orders SET status = '%s' WHERE id = $1 AND status = '%s'", e.ID); return err`, to, from)
	}
	for _, c := range []struct{ name, handler, work, obstacle string }{
		{"delete", "", "", ""},
		{"chain of states", `if e.Note == "" { ` + move("new", "open") + ` }; work(e)`, move("open", "paid"), ""},
		{"increment in another branch", `if e.Note == "" { return add(e) }; work(e)`, "", ""},
		{"insert after a success", `if work(e) != nil { return nil }; db.Exec("INSERT INTO fees (id) VALUES ($1)", e.ID)`, "", ""},
		{"pointer field of a local value", `var c struct{ note *string }; c.note = &e.Note; work(e)`, "", ""},
		{"total after a success", "if work(e) != nil { return nil }\ntotal++", "", ""},
		{"row count that is only logged", "", count + `if n == 0 { println("no cart") }; return free(e)`, ""},
		{"own list", `l := []struct{ n int }{}; l = append(l, counts[0]); l[0].n++; work(e)`, "", ""},
		{"element of a new list", `l := make([]string, 1); l[0] = e.ID; work(e)`, "", ""},
		{"field of a new value", `c := &struct{ notes []string }{}; c.notes = nil; work(e)`, "", ""},

		{"target of a pointer field", `var c struct{ note *string }; c.note = &last; *c.note = e.Note; work(e)`, "", "*c.note"},
		{"increment", "", `return add(e)`, "idempotent"},
		{"earlier increment", `add(e); work(e)`, "", "idempotent"},
		{"deferred increment", `defer add(e); work(e)`, "", "idempotent"},
		{"increment in a goroutine", `go func() { add(e) }(); work(e)`, "", "idempotent"},
		{"sum", "", `n, _ := load(e); return store(e, e.Cents+n)`, "idempotent"},
		{"sum in a variable", "", `n, _ := load(e); n += e.Cents; return store(e, n)`, "idempotent"},
		{"insert without a key", "", `_, err := db.Exec("INSERT INTO fees (id) VALUES ($1)", e.ID); return err`, "idempotent"},
		{"unknown statement", "", `_, err := db.Exec(e.Note); return err`, "idempotent"},
		{"publish", `ch.Publish("", "", false, false, amqp.Publishing{}); work(e)`, "", "twice"},
		{"channel", `mails <- e.ID; work(e)`, "", "channel"},
		{"map", `if seen[e.ID] { return nil }; seen[e.ID] = true; work(e)`, "", "map"},
		{"variable", `if last == e.ID { return nil }; last = e.ID; work(e)`, "", "last"},
		{"total in memory", "", `total += e.Cents; return free(e)`, "total"},
		{"total of earlier items", "for range 2 { if work(e) != nil { return nil }\ntotal++ }", "", "total"},
		{"increment for earlier items", `for range 2 { if work(e) != nil { return nil }; add(e) }`, "", "idempotent"},
		{"total behind a pointer", `func(n *int) { *n += e.Cents }(&total); work(e)`, "", "*n"},
		{"getter", `get := func() *int { return &total }; *get() += e.Cents; work(e)`, "", "get()"},
		{"extended list", `l := append(counts, counts[0]); l[0].n++; work(e)`, "", "l[0]"},
		{"replaced list", `l := make([]struct{ n int }, 1); l = counts; l[0] = l[1]; work(e)`, "", "l[0]"},
		{"target of an element", `l := make([]*int, 1); l[0] = &total; *l[0]++; work(e)`, "", "*l[0]"},
		{"alias", `p := &last; *p = e.ID; work(e)`, "", "*p"},
		{"total of the failures", `if work(e) != nil { func() { total++ }() }`, "", "total"},
		{"value from a channel", `e.Note = <-mails; work(e)`, "", "mails"},
		{"channel in a condition", `if <-mails == "" { return nil }; work(e)`, "", "mails"},
		{"channel in a return", `next := func() string { return <-mails }; e.Note = next(); work(e)`, "", "mails"},
		{"all rows of an owner", `if e.Note == "" { return insert(e) }; work(e)`,
			`_, err := db.Exec("UPDATE seats SET status = 'free' WHERE owner = $1 AND status = 'held'", e.ID); return err`, "newer rows"},
		{"only a final state is protected", "", `_, err := db.Exec("UPDATE orders SET status = $2 WHERE id = $1 AND status <> 'cancelled'", e.ID, e.Note); return err`, "newer"},
		{"cycle of states", `if e.Note == "" { ` + move("paid", "open") + ` }; work(e)`, move("open", "paid"), "newer"},
		{"reset of a total", `if e.Note == "" { return add(e) }; work(e)`, `_, err := db.Exec("UPDATE accounts SET cents = 0 WHERE id = $1", e.ID); return err`, "newer"},
		{"time that another message clears", `if e.Note == "" { db.Exec("UPDATE users SET banned = NULL WHERE id = $1", e.ID); return nil }; work(e)`,
			`_, err := db.Exec("UPDATE users SET banned = now() WHERE id = $1", e.ID); return err`, "newer"},
		{"equal times", "", `_, err := db.Exec("UPDATE orders SET note = $2, occurred_at = $3 WHERE id = $1 AND occurred_at <= $3", e.ID, e.Note, e.Cents); return err`, "newer"},
		{"equal versions", "", `_, err := db.Exec("UPDATE orders SET note = $2, version = $3 WHERE id = $1 AND version <= $3", e.ID, e.Note, e.Cents); return err`, "newer"},
		{"oldest row", "", `_, err := db.Exec("DELETE FROM holds WHERE id = (SELECT min(id) FROM holds WHERE owner = $1)", e.ID); return err`, "idempotent"},
		{"writer", `ledger.Write(nil); work(e)`, "", "ledger"},
		{"wrapped writer", `NewWriter(ledger).Write(nil); work(e)`, "", "idempotent"},
		{"unknown callee", `hook(e); work(e)`, "", "not known"},
		{"overwrite", "", `return store(e, e.Cents)`, "newer"},
		{"later overwrite", `if work(e) != nil { return nil }; store(e, e.Cents)`, "", "newer"},
		{"work after the failure", `work(e); db.Exec("INSERT INTO fees (id) VALUES ($1)", e.ID)`, "", "would skip"},
		{"row count as a gate", "", count + `if n == 0 { return nil }; return free(e)`, "may skip"},
		{"row count as a part of a gate", "", count + `if n == 0 && e.Cents > 0 { return nil }; return free(e)`, "may skip"},
		{"fallback for a missing row", "", count + `if n > 0 { return nil }; return free(e)`, "may skip"},
		{"row count as an operand", "", count + `_, err = db.Exec("DELETE FROM holds WHERE id = $1 AND n = $2", e.ID, n); return err`, "may skip"},
		{"returned row", "", `var id string; db.QueryRow("DELETE FROM carts WHERE id = $1 RETURNING hold", e.ID).Scan(&id)
			_, err := db.Exec("DELETE FROM holds WHERE id = $1", id); return err`, "may skip"},
		{"input is deleted", `if _, err := load(e); err != nil { return nil }; db.Exec("DELETE FROM accounts WHERE id = $1", e.ID); work(e)`, "", "may skip"},
	} {
		t.Run(c.name, func(t *testing.T) {
			f := fixtest.Build(t, fmt.Sprintf(retriedJob, cmp.Or(c.handler, "work(e)"), cmp.Or(c.work, "return free(e)")))
			err := facts.MayRepeat(fixtest.Call(t, f, "work("), rules)
			if !strings.Contains(fmt.Sprint(err), cmp.Or(c.obstacle, "<nil>")) {
				t.Errorf("got %v, want %q", err, c.obstacle)
			}
		})
	}
}

// TestMayRepeatOverwrite checks which overwrites are safe to repeat. A late retry may still be an obstacle.
func TestMayRepeatOverwrite(t *testing.T) {
	const (
		pay     = `_, err := db.Exec("UPDATE seats SET status = 'paid' WHERE id = $1", e.ID); return err`
		payOnce = `_, err := db.Exec("UPDATE seats SET status = 'paid' WHERE id = $1 AND status = 'held'", e.ID); return err`
		stamp   = "BEGIN UPDATE seats SET updated_at = datetime('now') WHERE id = NEW.id; END"
		charge  = " INSERT INTO fees (id) VALUES ('a')"
		either  = `if e.Note == "" { n, _ := load(e); return store(e, n%e.Cents) }; work(e)`
	)
	for _, c := range []struct{ name, handler, work, trigger, obstacle string }{
		{"overwrite", "", "return store(e, e.Cents)", "", ""},
		{"stored value from another caller", either, "return store(e, e.Cents)", "", ""},
		{"trigger that stores the time", "", pay, stamp, ""},
		{"row trigger that a retry misses", "", payOnce, "FOR EACH ROW" + charge, ""},

		{"increment", "", "return add(e)", "", "idempotent"},
		{"stored value from both callers", either, "n, _ := load(e); return store(e, n%e.Cents)", "", "idempotent"},
		{"trigger that also counts", "", pay, strings.Replace(stamp, " WHERE", ", n = n + 1 WHERE", 1), "trigger"},
		{"row trigger", "", pay, "FOR EACH ROW" + charge, "trigger"},
		{"statement trigger", "", payOnce, "FOR EACH STATEMENT EXECUTE FUNCTION charge()", "trigger"},
	} {
		t.Run(c.name, func(t *testing.T) {
			src := fmt.Sprintf(retriedJob, cmp.Or(c.handler, "work(e)"), c.work)
			if c.trigger != "" {
				src = strings.Replace(src, `KEY)"`, "KEY); CREATE TRIGGER g AFTER UPDATE ON seats "+c.trigger+`"`, 1)
			}
			err := facts.MayRepeat(fixtest.Call(t, fixtest.Build(t, src), "work("), rules)
			isOnlyLate := err == nil || strings.Contains(err.Error(), "after a newer message")
			if isOnlyLate != (c.obstacle == "") || !strings.Contains(fmt.Sprint(err), c.obstacle) {
				t.Errorf("got %v, want %q", err, c.obstacle)
			}
		})
	}
}

func TestMissingParent(t *testing.T) {
	const webhook = `
const schema = "CREATE TABLE plans (id text PRIMARY KEY, club text REFERENCES clubs (id), name text)"
type Event struct{ ID, Club, Name string }
//deliverylint:handler broker=http ack=response on-error=redeliver message=0
func Handle(e Event) {
	var club string
	if db.QueryRow("SELECT club FROM plans WHERE id = $1", e.ID).Scan(&club) != nil { return }
	db.Exec("INSERT INTO plans (id, club, name) VALUES ($1, $2, $3) ON CONFLICT (id) DO UPDATE SET name = $3", e.ID, %s, e.Name)
}`
	for key, want := range map[string]string{"club": "<nil>", "e.Club": "foreign key"} {
		src := fmt.Sprintf(webhook, key)
		chained := strings.NewReplacer("db.Exec", "db.QueryRow", `$3"`, `$3 RETURNING id"`, "e.Name)", "e.Name).Scan(new(string))")
		for call, src := range map[string]string{"db.Exec": src, `db.QueryRow("INSERT`: chained.Replace(src)} {
			_, err := facts.ExpectedErrors(fixtest.Call(t, fixtest.Build(t, src), call))
			if !strings.Contains(fmt.Sprint(err), want) {
				t.Errorf("%s in %s: got %v, want %q", key, call, err, want)
			}
		}
	}
}

func TestMayRepeatInLoop(t *testing.T) {
	for stmt, want := range map[string]bool{
		`n := total; n++`: true, `err = nil`: true, `n := 0; func() { n++ }()`: true,
		`total++`: false, `func() { total++ }()`: false,
	} {
		f := fixtest.Build(t, `func Run() (total int, err error) {
	in, err := ch.Consume("q", "", false, false, false, false, nil)
	total = 1
	for d := range in { `+stmt+`; db.Exec("DELETE FROM holds WHERE id = $1", d.Body); d.Ack(false) }
	return
}`)
		if err := facts.MayRepeat(fixtest.Call(t, f, "db.Exec"), rules); (err == nil) != want {
			t.Errorf("%s: got %v", stmt, err)
		}
	}
}

func TestExpectedErrors(t *testing.T) {
	const declines = ""
	for _, c := range []struct{ name, work, want string }{
		{"none", `return free(e)`, "[]"},
		{"outage as text", `if err := free(e); err != nil { return fmt.Errorf("free: %v", err) }; return nil`, "[]"},
		{"outage as a variable", `if free(e) != nil { return ErrA }; return nil`, "[]"},
		{"lookup and write", `if _, err := load(e); err != nil { return err }; return free(e)`, "[database/sql.ErrNoRows]"},
		{"wrapped", `if _, err := load(e); err != nil { return fmt.Errorf("load: %w", err) }; return nil`, "[database/sql.ErrNoRows]"},
		{"replaced", `_, err := load(e); if errors.Is(err, sql.ErrNoRows) { return ErrA }; return err`, "[p.ErrA]"},
		{"forgiven", `_, err := load(e); if err == sql.ErrNoRows { return nil }; return err`, "[]"},
		{"row count", `r, err := db.Exec("DELETE FROM holds"); if err != nil { return err }; if n, _ := r.RowsAffected(); n == 0 { return ErrA }; return nil`, "[p.ErrA]"},
		{"three", `if e.ID == "" { return ErrA }; if e.Note == "" { return ErrB }; if e.Cents < 0 { return ErrC }; return free(e)`, "[p.ErrA p.ErrB p.ErrC]"},

		{"missing row as text", `if _, err := load(e); err != nil { return fmt.Errorf("load: %v", err) }; return nil`, declines},
		{"one variable for both", `if _, err := load(e); err != nil { return ErrA }; return nil`, declines},
		{"validation", `if e.ID == "" { return errors.New("no ID") }; return free(e)`, declines},
		{"duplicate key", `return insert(e)`, declines},
	} {
		t.Run(c.name, func(t *testing.T) {
			f := fixtest.Build(t, fmt.Sprintf(retriedJob, "work(e)", c.work))
			got, err := facts.ExpectedErrors(fixtest.Call(t, f, "work("))
			if (err != nil) != (c.want == declines) || err == nil && fmt.Sprint(got) != c.want {
				t.Errorf("got %v, %v; want %q", got, err, c.want)
			}
		})
	}
}

func TestRetriesOf(t *testing.T) {
	const consumer = `func Run(name string) {
	q, _ := ch.QueueDeclare(name, true, false, false, false, amqp.Table{%s})
	in, _ := ch.Consume(q.Name, "", false, false, false, false, nil)
	for d := range in { db.Exec("DELETE FROM holds WHERE id = $1", d.Body); d.Ack(false) }
}`
	for args, want := range map[string]facts.Retries{
		`"x-dead-letter-exchange": "failed", "x-delivery-limit": 5`: facts.ByBroker,
		`"x-dead-letter-exchange": "failed"`:                        facts.OnlyDeadLetter,
		`"x-dead-letter-exchange": ""`:                              0,
		`"x-delivery-limit": 5`:                                     0,
		``:                                                          0,
	} {
		got, err := facts.RetriesOf(fixtest.Call(t, fixtest.Build(t, fmt.Sprintf(consumer, args)), "db.Exec"))
		if got != want || (err != nil) != (want == 0) {
			t.Errorf("%s: got %v, %v; want %v", args, got, err, want)
		}
	}
}
