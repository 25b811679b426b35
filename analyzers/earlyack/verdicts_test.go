package earlyack_test

import (
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/analyzers/earlyack"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

func TestAckBeforeCommandBus(t *testing.T) {
	for route, want := range map[string]verdict.Code{
		`_, err := db.Exec("UPDATE seats SET taken = taken + 1 WHERE id = $1", id); return err`: verdict.Finding,
		`return nil`: verdict.AckAfterEffects,
	} {
		pass := check.NewPass(earlyack.Name, enginetest.BuildWith(t, "", `
type Bus struct{ routes map[int]func(string) error }
func (b *Bus) Register(kind int, h func(string) error) { b.routes[kind] = h }
func (b *Bus) Dispatch(id string) error { return b.routes[len(id)](id) }
func (b *Bus) Process(body []byte) error { return b.Dispatch(string(body)) }
func Setup(b *Bus) { b.Register(1, func(id string) error { `+route+` }) }
func Consume(b *Bus) {
	in, _ := ch.Consume("in", "", false, false, false, false, nil)
	for m := range in {
		m.Ack(false)
		if err := b.Process(m.Body); err != nil { println(err) }
	}
}`).Result)
		earlyack.Run(pass)
		var got []verdict.Code
		for _, r := range pass.Results() {
			if r.Function == "Consume" {
				got = append(got, r.Reasons[0].Code)
			}
		}
		if len(got) != 1 || got[0] != want {
			t.Errorf("%s\ngot %v, want %v", route, got, want)
		}
	}
}

func TestHiddenFailures(t *testing.T) {
	const program = `
func save(id string) error { _, err := db.Exec("UPDATE orders SET paid = true WHERE id = $1", id); return err }
func ship(id string) error { _, err := db.Exec("INSERT INTO parcels (id, size) VALUES ($1, 1)", id); return err }
func again(id string) error { return ch.Publish("", "in", false, false, amqp.Publishing{Body: []byte(id)}) }
func outer(id string) { inner(id) }
func inner(id string) { if err := save(id); err != nil { println(err) } }
func done(ctx context.Context) bool { return ctx.Err() != nil }
func try(id string) bool { return save(id) == nil }
func background(f func()) { go func() { f() }() }
var routes = map[int]func(string){}
func register(h func(string)) { routes[1] = h }
func Setup() { register(inner) }
func Consume(ctx context.Context) {
	in, _ := ch.Consume("in", "", false, false, false, false, nil)
	for m := range in {
		if err := handle(ctx, string(m.Body)); err != nil { m.Nack(false, true); continue }
		m.Ack(false)
	}
}
func handle(ctx context.Context, id string) error { `
	const lookup = `err := db.QueryRow("SELECT id FROM refs WHERE ref = $1", id).Scan(&id); if err == sql.ErrNoRows { return nil }; `
	const remove = `if _, err := tx.Exec("DELETE FROM carts WHERE id = $1", id); err != nil { return err }`
	for body, want := range map[string]verdict.Verdict{
		`tx, err := db.Begin(); if err != nil { return err }; ` + remove + `; return tx.Commit()`:                                                          verdict.Safe,
		`tx, err := db.Begin(); if err != nil { return nil }; ` + remove + `; return tx.Commit()`:                                                          verdict.Unsafe,
		`tx, err := db.Begin(); if err != nil { return err }; defer tx.Commit(); ` + remove:                                                                verdict.Unsafe,
		`tx, err := db.Begin(); if err != nil { return nil }; defer tx.Rollback(); ` + remove + `; return tx.Commit()`:                                     verdict.Unsafe,
		`tx, err := db.Begin(); if err != nil { return err }; defer tx.Rollback(); ` + remove + `; return tx.Commit()`:                                     verdict.Safe,
		`var err error; for i := range id { err = save(id[i:]) }; return err`:                                                                              verdict.Unsafe,
		`var err error; for range 3 { if err = save(id); err == nil { break } }; return err`:                                                               verdict.Safe,
		`tx, err := db.Begin(); if err != nil { return err }; if _, err := tx.Exec("DELETE FROM carts"); err != nil { tx.Rollback() }; return tx.Commit()`: verdict.Safe,

		`outer(id); _, err := db.Exec("INSERT INTO processed (id) VALUES ($1)", id); return err`: verdict.Unsafe,

		`defer func() { println(recover()) }(); return save(id)`: verdict.Unknown,
		`defer func() { panic(recover()) }(); return save(id)`:   verdict.Safe,

		`println(save(id))`:                                          verdict.Unsafe,
		`if !try(id) { println(id) }`:                                verdict.Unsafe,
		`if !try(id) { return sql.ErrNoRows }`:                       verdict.Safe,
		`background(func() { inner(id) })`:                           verdict.Unsafe,
		`background(func() { println(id) })`:                         verdict.Safe,
		`outer(id)`:                                                  verdict.Unsafe,
		`routes[len(id)](id)`:                                        verdict.Unsafe,
		`_ = save(id); _ = ship(id)`:                                 verdict.Unsafe,
		`db.Exec("DELETE FROM carts WHERE id = $1", id)`:             verdict.Unsafe,
		`if save(id) != nil { _ = again(id) }`:                       verdict.Unsafe,
		`if save(id) != nil { return again(id) }`:                    verdict.Safe,
		lookup + `if err != nil { return nil }; return save(id)`:     verdict.Unsafe,
		lookup + `if err != nil { return err }; return save(id)`:     verdict.Safe,
		`if err := ship(id); err != nil { return err }; outer(id)`:   verdict.Unknown,
		`if err := save(id); err != nil && done(ctx) { return err }`: verdict.Unsafe,

		`if _, err := db.Exec("INSERT INTO taken (event_id) VALUES ($1) ON CONFLICT DO NOTHING", id); err != nil { return err }; outer(id)`: verdict.Unsafe,
	} {
		pass := check.NewPass(earlyack.Name, enginetest.Build(t, program+body+"; return nil }").Result)
		earlyack.Run(pass)
		got := verdict.Safe
		for _, r := range pass.Results() {
			if got != verdict.Unsafe && r.Verdict != verdict.Safe {
				got = r.Verdict
			}
		}
		if got != want || len(pass.Results()) == 0 {
			t.Errorf("%s\ngot %v, want %v", body, pass.Results(), want)
		}
	}
}

func TestForwardedMessage(t *testing.T) {
	for _, test := range []struct {
		autoAck, body string
		want          verdict.Code
	}{
		{"true", `if ch.Publish("", "out", false, false, amqp.Publishing{Body: m.Body}) != nil { return }`, verdict.Finding},
		{"false", `out <- m.Body; m.Ack(false)`, verdict.OptionalStep},
	} {
		pass := check.NewPass(earlyack.Name, enginetest.Build(t, `
func Consume(out chan []byte) {
	in, _ := ch.Consume("in", "", `+test.autoAck+`, false, false, false, nil)
	for m := range in { `+test.body+` }
}`).Result)
		earlyack.Run(pass)
		if got := pass.Results(); len(got) != 1 || got[0].Reasons[0].Code != test.want {
			t.Errorf("%s\ngot %v, want %v", test.body, got, test.want)
		}
	}
}

func TestResultSelectsAcknowledgement(t *testing.T) {
	for _, settle := range []string{
		`switch handle(m.MessageId) { case done: m.Ack(false); case retry: m.Nack(false, true) }`,
		`if handle(m.MessageId) == retry { continue }; m.Ack(false)`,
	} {
		for body, want := range map[string]int{
			`if err != nil { return retry }; return done`: 0,
			`if err == nil { return done }; return retry`: 0,
			`if err != nil { return done }; return done`:  1,
		} {
			pass := check.NewPass(earlyack.Name, enginetest.Build(t, `
type action int
const (done action = iota; retry)
func handle(id string) action { _, err := db.Exec("DELETE FROM carts WHERE id = $1", id); `+body+` }
func Consume() {
	in, _ := ch.Consume("in", "", false, false, false, false, nil)
	for m := range in { `+settle+` }
}`).Result)
			earlyack.Run(pass)
			if got := pass.Findings(); len(got) != want {
				t.Errorf("%s\n%s\ngot %v, want %d findings", settle, body, pass.Results(), want)
			}
		}
	}
}

// Each handler turns a failure into a value. It loses the message only if it ignores that value.
func TestFailureReportedAsData(t *testing.T) {
	const program = `
type tally struct{ n int }
func (t *tally) add(error) { t.n++ }
type reply struct{ ok bool }
func save(id string) error { _, err := db.Exec("DELETE FROM carts WHERE id = $1", id); return err }
func problem(id string) *reply { if save(id) != nil { return new(reply) }; return nil }
func respond(id string) (*reply, error) { if save(id) != nil { return &reply{}, nil }; return &reply{true}, nil }
func all(id string) []error { if err := save(id); err != nil { return []error{err} }; return nil }
func Consume() {
	in, _ := ch.Consume("in", "", false, false, false, false, nil)
	for m := range in { if handle(m.MessageId) == nil { m.Ack(false) } }
}
func handle(id string) error { `
	for _, test := range []struct {
		work, failed string
	}{
		{`v := problem(id)`, `v != nil`},
		{`v, err := respond(id); if err != nil { return err }`, `!v.ok`},
		{`v := "ok"; if save(id) != nil { v = "failed" }`, `v != "ok"`},
		{`v := ""; if err := save(id); err != nil { v = err.Error() }`, `v != ""`},
		{`var v tally; if save(id) != nil { v.n++ }`, `v.n > 0`},
		{`v := 0; for i := range id { if save(id[i:]) != nil { continue }; v++ }`, `v != len(id)`},
		{`v := all(id)`, `len(v) > 0`},
		{`var v tally; if err := save(id); err != nil { v.add(err) }`, `v.n > 0`},
		{`v := make(chan error, 1); if err := save(id); err != nil { v <- err }`, `len(v) > 0`},
	} {
		for use, want := range map[string]int{"if " + test.failed + " { return sql.ErrNoRows }": 0, "_ = v": 1} {
			pass := check.NewPass(earlyack.Name, enginetest.Build(t, program+test.work+"; "+use+"; return nil }").Result)
			earlyack.Run(pass)
			if len(pass.Findings()) != want {
				t.Errorf("%s; %s\ngot %v, want %d findings", test.work, use, pass.Results(), want)
			}
		}
	}
}

func TestAckBeforeWrappedHandler(t *testing.T) {
	pass := check.NewPass(earlyack.Name, enginetest.Build(t, `
func save(id string) error { _, err := db.Exec("DELETE FROM carts WHERE id = $1", id); return err }
func decoding(next func(string) error) func([]byte) error { return func(b []byte) error { return next(string(b)) } }
var handlers = map[string]func([]byte) error{}
func Setup() { handlers["a"] = decoding(save) }
func Consume() {
	in, _ := ch.Consume("in", "", false, false, false, false, nil)
	for m := range in { m.Ack(false); println(handlers[m.MessageId](m.Body)) }
}`).Result)
	earlyack.Run(pass)
	if len(pass.Findings()) != 1 {
		t.Errorf("got %v, want one finding", pass.Results())
	}
}

// TestInnerHandler checks that the site of a handler which a loop calls leaves the acknowledgement to that loop.
func TestInnerHandler(t *testing.T) {
	pass := check.NewPass(earlyack.Name, enginetest.Build(t, `
func Start() { consume(handle) }
func consume(work func([]byte) error) {
	in, _ := ch.Consume("in", "", false, false, false, false, nil)
	for d := range in {
		d.Ack(false)
		if err := work(d.Body); err != nil { println(err) }
	}
}
func handle(body []byte) error {
	_, err := db.Exec("UPDATE seats SET taken = true WHERE id = $1", body)
	return err
}`).Result)
	earlyack.Run(pass)
	got := map[string]verdict.Reason{}
	for _, r := range pass.Results() {
		got[r.Function] = r.Reasons[0]
	}
	if inner := got["handle"]; got["consume"].Code != verdict.Finding || !inner.IsSafe() || !strings.HasSuffix(inner.String(), "is up to its caller") {
		t.Errorf("got %v", got)
	}
}
