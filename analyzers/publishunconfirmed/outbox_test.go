package publishunconfirmed_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/analyzers/publishunconfirmed"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

func TestInterceptedPublish(t *testing.T) {
	for ctx, want := range map[string]string{"withTx(ctx, tx)": "outbox-in-tx", "ctx": "finding"} {
		pass := check.NewPass(publishunconfirmed.Name, enginetest.Build(t, `
type call struct{ Publish func(string, string, bool, bool, amqp.Publishing) error }

//deliverylint:wired client
func wrap(ctx context.Context, route string, c *amqp.Channel) call

//deliverylint:wired tx
func withTx(ctx context.Context, tx *sql.Tx) context.Context { return context.WithValue(ctx, 0, tx) }

func open() *amqp.Channel
func send(ctx context.Context) error {
	return wrap(ctx, "bus", open()).Publish("", "paid", false, false, amqp.Publishing{})
}
func Pay(ctx context.Context, id string) error {
	tx, _ := db.Begin()
	tx.Exec("UPDATE orders SET state = 'paid' WHERE id = $1", id)
	if err := send(`+ctx+`); err != nil { return err }
	return tx.Commit()
}`).Result)
		publishunconfirmed.Run(pass)
		var got []string
		for _, r := range pass.Results() {
			got = append(got, r.Reasons[0].ID())
		}
		if strings.Join(got, " ") != want {
			t.Errorf("send(%s): got %v, want %s", ctx, got, want)
		}
	}
}

func TestRelayThatLogs(t *testing.T) {
	for reaction, want := range map[string]bool{"println(err); continue": false, "println(err)": true} {
		p := enginetest.Build(t, `
func Relay() {
	rows, _ := db.Query("SELECT id, body FROM outbox WHERE sent_at IS NULL")
	var sent []string
	for rows.Next() {
		var id string
		var body []byte
		rows.Scan(&id, &body)
		if err := ch.Publish("", "q", false, false, amqp.Publishing{Body: body}); err != nil { `+reaction+` }
		sent = append(sent, id)
	}
	db.Exec("UPDATE outbox SET sent_at = now() WHERE id = ANY($1)", sent)
}`)
		found := publishunconfirmed.Check(p.Result, nil)
		if got := slices.ContainsFunc(found, func(f finding.Finding) bool { return f.Category == "logged-error" }); got != want {
			t.Errorf("%s: logged-error is %v, want %v", reaction, got, want)
		}
	}
}
