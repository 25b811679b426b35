package settlement_test

import (
	"fmt"
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/query/settlement"
)

// TestReactions checks that a handler is described by what its loop does with an error.
func TestReactions(t *testing.T) {
	const resend = `if ch.Publish("", "later", false, false, amqp.Publishing{Body: d.Body}) != nil { d.Nack(false, true); continue }`
	for _, test := range []struct{ onError, more, want string }{
		{"d.Nack(false, true); continue", "", "[redeliver]"},
		{"d.Nack(false, false); continue", "", "[reject]"},
		{resend, "", "[forward]"},
		{"println(err)", "", "[drop]"},
		{"d.Nack(false, false); continue", `db.Exec("DELETE FROM holds WHERE id = $1", body)`, "[reject drop]"},
		{"if isPermanent(err) { d.Nack(false, false) } else { d.Nack(false, true) }; continue", "", "[]"},
	} {
		p := enginetest.Build(t, `
func isPermanent(error) bool
func Start() { consume(handle) }
func consume(work func([]byte) error) {
	in, _ := ch.Consume("in", "", false, false, false, false, nil)
	for d := range in {
		if err := work(d.Body); err != nil { `+test.onError+` }
		d.Ack(false)
	}
}
func handle(body []byte) error {
	if _, err := db.Exec("UPDATE seats SET taken = true WHERE id = $1", body); err != nil { return err }
	`+test.more+`
	return nil
}`).Result
		f := p.IR.Funcs["p.handle"]
		h, _ := p.Handlers.HandlerFor(f.Symbol)
		if got := fmt.Sprint(settlement.NewEvaluator(p.Program, p.Recovery).Reactions(f, h)); got != test.want {
			t.Errorf("%s, %s: got %s, want %s", test.onError, test.more, got, test.want)
		}
	}
}

// TestReactionAfterAck checks that a message which is acknowledged before its work is not said to come again.
func TestReactionAfterAck(t *testing.T) {
	for before, want := range map[string]string{
		"d.Ack(false)":                        "[drop]",
		"if d.Ack(false) != nil { continue }": "[drop]",
		"confirm(d)":                          "[drop]",
		"if len(d.Body) == 0 { d.Ack(false); continue }": "[redeliver]",
	} {
		p := enginetest.Build(t, `
func confirm(d amqp.Delivery) { d.Ack(false) }
func Consume() {
	in, _ := ch.Consume("in", "", false, false, false, false, nil)
	for d := range in {
		`+before+`
		if _, err := db.Exec("UPDATE seats SET taken = true WHERE id = $1", d.Body); err != nil { d.Nack(false, true) }
	}
}`).Result
		f := p.IR.Funcs["p.Consume"]
		h, _ := p.Handlers.HandlerFor(f.Symbol)
		if got := fmt.Sprint(settlement.NewEvaluator(p.Program, p.Recovery).Reactions(f, h)); got != want {
			t.Errorf("%s: got %s, want %s", before, got, want)
		}
	}
}
