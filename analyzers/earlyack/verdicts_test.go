package earlyack_test

import (
	"testing"

	"github.com/deliverylint/deliverylint/analyzers/earlyack"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/enginetest"
	"github.com/deliverylint/deliverylint/internal/verdict"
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
	for body, want := range map[string]verdict.Verdict{
		`background(func() { inner(id) })`:                            verdict.Unsafe,
		`background(func() { println(id) })`:                          verdict.Safe,
		`outer(id)`:                                                   verdict.Unsafe,
		`routes[len(id)](id)`:                                         verdict.Unsafe,
		`_ = save(id); _ = ship(id)`:                                  verdict.Unsafe,
		`db.Exec("DELETE FROM carts WHERE id = $1", id)`:              verdict.Unsafe,
		`if save(id) != nil { _ = again(id) }`:                        verdict.Unsafe,
		`if save(id) != nil { return again(id) }`:                     verdict.Safe,
		lookup + `if err != nil { return nil }; return save(id)`:      verdict.Unsafe,
		lookup + `if err != nil { return err }; return save(id)`:      verdict.Safe,
		`if err := ship(id); err != nil { return err }; outer(id)`:    verdict.Unknown,
		`if err := save(id); err != nil && !done(ctx) { return err }`: verdict.Unknown,
		`if err := save(id); err != nil && done(ctx) { return err }`:  verdict.Unsafe,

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
