package publishoutsidetx_test

import (
	"testing"

	"github.com/deliverylint/deliverylint/analyzers/publishoutsidetx"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

func TestCallbackOfUntracedTransaction(t *testing.T) {
	for helper, want := range map[string]string{"transact": "inside-tx", "retry": "dual-write"} {
		p := enginetest.Build(t, enginetest.EntClient+`
func current() *sql.Tx
func transact(fn func() error) error { if err := fn(); err != nil { return err }; return current().Commit() }
func retry(fn func() error) error { return fn() }
func Place() error {
	return `+helper+`(func() error {
		if _, err := client.P.Create().Save(ctx); err != nil { return err }
		return ch.Publish("", "orders", false, false, amqp.Publishing{})
	})
}`)
		if got := check.Findings(publishoutsidetx.Name, publishoutsidetx.Run, p.Result, nil); len(got) != 1 || got[0].Category != want {
			t.Errorf("%s: got %v, want one %s", helper, got, want)
		}
	}
}

// Two callbacks form a pair only if one call of their helper runs both.
func TestCallbacksOfDifferentCallers(t *testing.T) {
	const decls = `
func write(id string) { db.Exec("UPDATE orders SET state = 'paid' WHERE id = $1", id) }
func send(id string) { ch.Publish("", "orders", false, false, amqp.Publishing{Body: []byte(id)}) }
func store(id string) { db.Exec("INSERT INTO outbox (id) VALUES ($1)", id) }
type step = func(string)
`
	const apart = `
func A(id string) { run(id, write) }
func B(id string) { run(id, send) }
func C(id string) { run(id, store) }`
	const together = `; func A(id string) { run(id, write, send) }`
	for src, want := range map[string]bool{
		`func run(id string, fn step) { fn(id); fn(id) }` + apart:                  false,
		`func run(id string, fn step) { for range id { fn(id) } }` + apart:         false,
		`func run(id string, fn step) { fn(id); for range id { fn(id) } }` + apart: false,
		`func run(id string, f, g step) { f(id); g(id) }` + together:               true,
		`func run(id string, fs ...step) { fs[0](id); fs[1](id) }` + together:      true,
	} {
		p := enginetest.BuildWith(t, outboxSettings, decls+src)
		if got := check.Findings(publishoutsidetx.Name, publishoutsidetx.Run, p.Result, nil); (len(got) > 0) != want {
			t.Errorf("%s: got %v, want a finding: %t", src, got, want)
		}
	}
}
