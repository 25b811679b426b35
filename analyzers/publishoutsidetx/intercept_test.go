package publishoutsidetx_test

import (
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/analyzers/publishoutsidetx"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

const wiredOutbox = `
type call struct{ Publish func(string, string, bool, bool, amqp.Publishing) error }

//deliverylint:wired client
func wrap(ctx context.Context, route string, c interface{ Publish(string, string, bool, bool, amqp.Publishing) error }) call {
	return call{c.Publish}
}

//deliverylint:wired tx
func withTx(ctx context.Context, tx *sql.Tx) context.Context { return context.WithValue(ctx, 0, tx) }

func startSpan(context.Context) (context.Context, func())
func detach(context.Context) context.Context { return context.Background() }

func send(ctx context.Context) error {
	ctx, end := startSpan(ctx)
	defer end()
	return wrap(ctx, "bus", ch).Publish("", "paid", false, false, amqp.Publishing{})
}
`

func TestInterceptedPublish(t *testing.T) {
	for _, test := range []struct{ name, body, want string }{
		{"in the transaction", `send(withTx(ctx, tx)); tx.Commit()`, ""},
		{"derived context", `send(context.WithValue(withTx(ctx, tx), 1, tx)); tx.Commit()`, ""},
		{"plain context", `send(ctx); tx.Commit()`, "inside-tx send"},
		{"another key", `send(context.WithValue(ctx, 1, tx)); tx.Commit()`, "inside-tx send"},
		{"detached context", `send(detach(withTx(ctx, tx))); tx.Commit()`, "inside-tx send"},
		{"ended transaction", `c := withTx(ctx, tx); tx.Commit(); send(c)`, "after-commit send"},
		{"second publish", `send(withTx(ctx, tx)); tx.Commit(); send(ctx)`, "after-commit send"},
		{"client call", `tx.Commit(); wrap(ctx, "bus", ch).Publish("", "paid", false, false, amqp.Publishing{})`, "after-commit ch.Publish"},
	} {
		t.Run(test.name, func(t *testing.T) {
			p := enginetest.Build(t, wiredOutbox+`
func Pay(ctx context.Context, id string) {
	tx, _ := db.Begin()
	tx.Exec("UPDATE orders SET state = 'paid' WHERE id = $1", id)
	`+test.body+`
}`)
			pass := check.NewPass(publishoutsidetx.Name, p.Result)
			publishoutsidetx.Run(pass)
			var got []string
			for _, f := range pass.Findings() {
				got = append(got, f.Category, strings.Fields(f.Message)[0])
			}
			if got := strings.Join(got, " "); got != test.want {
				t.Errorf("findings = %q, want %q", got, test.want)
			}
		})
	}
}
