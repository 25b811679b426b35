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
