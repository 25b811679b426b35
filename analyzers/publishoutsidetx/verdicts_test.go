package publishoutsidetx_test

import (
	"cmp"
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/analyzers/publishoutsidetx"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/run/baseline"
)

func run(t *testing.T, settings, src string) *check.Pass {
	t.Helper()
	pass := check.NewPass(publishoutsidetx.Name, enginetest.BuildWith(t, settings, src+`
func send(queue string, body []byte) error { return ch.Publish("", queue, false, false, amqp.Publishing{Body: body}) }`).Result)
	publishoutsidetx.Run(pass)
	return pass
}

// expect checks the category, or else the reason, of each site in the function Do.
func expect(t *testing.T, settings, src, want string) {
	t.Helper()
	var got []string
	for _, r := range run(t, settings, src).Results() {
		if r.Function == "Do" {
			got = append(got, cmp.Or(r.Category, r.Reasons[0].ID()))
		}
	}
	if strings.Join(got, " ") != want {
		t.Errorf("%s%s\ngot %q, want %q", settings, src, got, want)
	}
}

func TestDeclaredIntent(t *testing.T) {
	const lossy, required = "{delivery: best-effort, reason: r}", "{delivery: required, reason: r}"
	for settings, want := range map[string]string{
		"":                                    "after-commit after-commit",
		"topics: {seat.taken: " + lossy + "}": "declared-delivery after-commit",
		"topics: {seat.*: " + lossy + ", seat.taken: " + required + "}":               "after-commit declared-delivery",
		"topics: {seat.*: {ordered: true, reason: r}}":                                "after-commit after-commit",
		"publishers: {p.send: {delivery: repaired, reason: r}}":                       "declared-delivery declared-delivery",
		"publishers: {p.send: " + lossy + "}\ntopics: {seat.taken: " + required + "}": "after-commit declared-delivery",
		"tables: {seats: {role: cdc, reason: r}}":                                     "after-commit after-commit",
		"tables: {seats: {role: cdc, reason: r}, halls: {role: cache, reason: r}}":    "declared-cdc declared-cdc",
		"tables: {seats: {role: log, reason: r}, halls: {role: cache, reason: r}}":    "no-prior-write no-prior-write",
	} {
		expect(t, settings, `
func Do(id string) error {
	tx, _ := db.Begin()
	tx.Exec("UPDATE seats SET taken = true WHERE id = $1", id)
	tx.Exec("UPDATE halls SET last = $1", id)
	tx.Commit()
	send("seat.taken", nil)
	return send("seat."+id, nil)
}`, want)
	}
	expect(t, "tables: {audit_log: {role: state, reason: r}}", `
func Do(id string) error { db.Exec("INSERT INTO audit_log (id) VALUES ($1)", id); return send("q", nil) }`, "dual-write")
}

func TestDeclaredTopicDoesNotCoverOthers(t *testing.T) {
	const src = `
func Do(id string) { db.Exec("DELETE FROM seats WHERE id = $1", id); tell() }
func tell() { go func() { send("a", nil); send("b", nil) }() }`
	for topic, want := range map[string]string{"a": "dual-write", "b": "dual-write", "'*'": "declared-delivery"} {
		expect(t, "topics: {"+topic+": {delivery: best-effort, reason: r}}", src, want)
	}
}

func TestOutboxByBehavior(t *testing.T) {
	const src = `
func Do(id string) {
	tx, _ := db.Begin()
	tx.Exec("UPDATE seats SET taken = true WHERE id = $1", id)
	db.Exec("INSERT INTO notes (body) VALUES ($1)", id)
	tx.Commit()
}
func Loop() {
	for range time.Tick(1) {
		var id, body []byte
		db.QueryRow("SELECT id, body FROM notes WHERE NOT gone").Scan(&id, &body)
		if send("q", body) != nil { continue }
		db.Exec("UPDATE notes SET gone = true WHERE id = $1", id)
	}
}
`
	expect(t, "", src, "outbox-outside-tx")
	expect(t, "", strings.Replace(src, `db.Exec("INSERT`, `tx.Exec("INSERT`, 1), "outbox-in-tx")
	expect(t, "", strings.Replace(src, `"q", body`, `"q", nil`, 1), "")

	// A table that other code edits may be no outbox, but its relay covers no change that commits apart.
	const (
		edited = src + `func Edit(s string) { db.Exec("UPDATE notes SET body = $1", s) }`
		change = `Exec("UPDATE seats SET taken = true WHERE id = $1", id)`
	)
	alone := strings.Replace(edited, "tx."+change, "", 1)
	expect(t, "", edited, "unrelated-write")
	expect(t, "", strings.Replace(edited, `db.Exec("INSERT`, `tx.Exec("INSERT`, 1), "polled")
	expect(t, "", alone, "polled")
	expect(t, "", alone+"\nfunc Take(id string) { db."+change+"; Do(id) }", "unrelated-write")
	expect(t, "", alone+"\nfunc Take(id string) { Do(id); db."+change+" }", "unrelated-write")
}

func TestDuplicateBranch(t *testing.T) {
	const (
		lookup = `var seen bool
	if err := tx.QueryRow("SELECT true FROM orders WHERE id = $1", id).Scan(&seen); err != nil { return err }
	if seen `
		claim = `res, err := tx.Exec("INSERT INTO marks (id) VALUES ($1) ON CONFLICT DO NOTHING", id)
	if err != nil { return err }
	if n, _ := res.RowsAffected(); n == 0 `
	)
	for branch, want := range map[string]int{
		lookup + `{ return send("q", id) }`:        0,
		claim + `{ return send("q", id) }`:         0,
		lookup + `{ return nil }`:                  1,
		claim + `{ return nil }`:                   1,
		lookup + `{ return send("other", id) }`:    1,
		lookup + `{ send("q", id); return nil }`:   1,
		`if len(id) == 0 { return send("q", id) }`: 1,
	} {
		got := run(t, "", `
func Consume() {
	in, _ := ch.Consume("in", "", false, false, false, false, nil)
	for m := range in {
		if handle(m.Body) != nil { m.Nack(false, true); continue }
		m.Ack(false)
	}
}
func handle(id []byte) error {
	tx, err := db.Begin()
	if err != nil { return err }
	defer tx.Rollback()
	`+branch+`
	if _, err := tx.Exec("INSERT INTO orders (id) VALUES ($1)", id); err != nil { return err }
	if err := tx.Commit(); err != nil { return err }
	return send("q", id)
}`).Findings()
		if len(got) != want {
			t.Errorf("%s\ngot %d findings, want %d", branch, len(got), want)
		}
	}
}

func TestAsyncHelperAndBaseline(t *testing.T) {
	findings := func(callers ...string) []finding.Finding {
		src := `func tell(id []byte) { go func() { send("q", id) }() }`
		for _, name := range callers {
			src += "\nfunc " + name + `(id []byte) { db.Exec("DELETE FROM seats WHERE id = $1", id); tell(id) }`
		}
		list := run(t, "", src).Findings()
		finding.Fingerprint(list)
		if !slices.EqualFunc(list, callers, func(f finding.Finding, name string) bool {
			return f.Function == name && f.Publisher == "p.send" && f.Topic == "q"
		}) {
			t.Fatalf("findings = %+v, want one in each of %v", list, callers)
		}
		return list
	}
	// This stored entry is for the call in the goroutine.
	stored := &baseline.File{Entries: []baseline.Entry{{Fingerprint: "31affe9ce82877a998a4893f18bafe24", State: baseline.Accepted, Reason: "r"}}}
	if left, met := stored.Split(findings("A", "B")); len(left) != 0 || len(met) != 1 {
		t.Errorf("the stored entry leaves %+v", left)
	}
	rewritten := stored.With(findings("A", "B"))
	if e := rewritten.Entries; len(e) != 2 || e[1].State != baseline.Accepted || e[1].Reason != "r" {
		t.Errorf("rewritten entries = %+v", e)
	}
	if left, _ := rewritten.Split(findings("A", "B", "C")); len(left) != 1 || left[0].Function != "C" {
		t.Errorf("the rewritten baseline leaves %+v, want the new caller", left)
	}
}

func TestAsyncHelperShowsEveryPublish(t *testing.T) {
	const src = `
func Do(id string) { db.Exec("DELETE FROM seats WHERE id = $1", id); tell() }
func tell() { go func() { send("a", nil); hook() }() }
func hook() { send("b", nil) }`
	for settings, want := range map[string]bool{"": true, "topics: {b: {delivery: best-effort, reason: r}}": false} {
		got := run(t, settings, src).Findings()
		if len(got) != 1 || slices.ContainsFunc(got[0].Flow, func(s finding.Step) bool { return s.Message == "hook also publishes" }) != want {
			t.Errorf("settings %q: got %+v, want one finding with a step for hook: %t", settings, got, want)
		}
	}
}

func TestConditionalOutboxInCaller(t *testing.T) {
	const settings, src = "outbox: {tables: [outbox]}", `
func Place(id string) {
	tx, _ := db.Begin()
	tx.Exec("UPDATE seats SET taken = true WHERE id = $1", id)
	if len(id) > 1 { tx.Exec("INSERT INTO outbox (body) VALUES ($1)", id) }
	tx.Commit()
	Do(id)
}
func Do(id string) {
	db.QueryRow("SELECT name FROM halls").Scan(&id)
	for range id { send("a", nil) }
	send("b", nil)
}`
	expect(t, settings, src, "unrelated-write")
	expect(t, settings, strings.Replace(src, "if len(id) > 1", "", 1), "outbox-wake-up outbox-wake-up")
}

func TestRejectedAfterFailedPublish(t *testing.T) {
	for answer, want := range map[string]verdict.Code{
		`m.Nack(false, true)`:  verdict.Redelivered,
		`m.Nack(false, false)`: verdict.Finding,
		`if len(m.Body) > 9 { m.Nack(false, false) } else { m.Nack(false, true) }`: verdict.Redelivered,
	} {
		pass := check.NewPass(publishoutsidetx.Name, enginetest.Build(t, `
func Run() {
	in, _ := ch.Consume("in", "", false, false, false, false, nil)
	for m := range in {
		if _, err := db.Exec("UPDATE orders SET paid = true WHERE id = $1", m.MessageId); err != nil { m.Nack(false, true); continue }
		if err := ch.Publish("", "paid", false, false, amqp.Publishing{}); err != nil { `+answer+`; continue }
		m.Ack(false)
	}
}`).Result)
		publishoutsidetx.Run(pass)
		if got := pass.Results(); len(got) != 1 || got[0].Reasons[0].Code != want {
			t.Errorf("%s: got %v, want %v", answer, got, want)
		}
	}
}

func TestLongScript(t *testing.T) {
	script := strings.Repeat("INSERT INTO plans (id) VALUES (1); ", 64)
	p := enginetest.Build(t, `
func Do() error {
	if _, err := db.Exec("`+script+`"); err != nil { return err }
	return ch.Publish("", "plans", false, false, amqp.Publishing{})
}`)
	if got := publishoutsidetx.Check(p.Result, nil); len(got) != 1 {
		t.Errorf("got %v, want one finding", got)
	}
}

func TestPublishAfterOutboxRow(t *testing.T) {
	const src = `
type Event struct{ Kind, ID string }
func add(tx *sql.Tx, e Event) (row string) {
	tx.QueryRow("INSERT INTO outbox (kind, body) VALUES ($1, $2) RETURNING id", e.Kind, e.ID).Scan(&row)
	return row
}
func emit(e Event) { send(e.Kind, []byte(e.ID)) }
func Do(id string) {
	tx, _ := db.Begin()
	tx.Exec("UPDATE seats SET taken = true WHERE id = $1", id)
	e := Event{"placed", id}
	row := add(tx, e)
	tx.Commit()
	_ = row
`
	for publish, want := range map[string]string{
		`send("outbox", nil)`:          "outbox-wake-up",
		`send("outbox", []byte(row))`:  "outbox-wake-up",
		`emit(e)`:                      "outbox-wake-up",
		`emit(Event{"reserved", id})`:  "unrelated-write",
		`send("reserved", []byte(id))`: "unrelated-write",
	} {
		t.Run(publish, func(t *testing.T) {
			expect(t, "outbox: {tables: [outbox]}", src+publish+"}", "outbox-in-tx "+want)
		})
	}
}

// TestRowOfBypassedTransaction checks that the finding at a change that uses the pool also stands for its outbox row.
func TestRowOfBypassedTransaction(t *testing.T) {
	for handle, want := range map[string]string{"tx": "outbox-in-tx", "db": "outbox-outside-tx"} {
		expect(t, "outbox: {tables: [outgoing]}", `
func Do(id string) error {
	tx, err := db.Begin()
	if err != nil { return err }
	defer tx.Rollback()
	if _, err := `+handle+`.Exec("INSERT INTO rentals (id) VALUES ($1)", id); err != nil { return err }
	if _, err := tx.Exec("INSERT INTO outgoing (payload) VALUES ($1)", id); err != nil { return err }
	return tx.Commit()
}`, want)
	}
}
