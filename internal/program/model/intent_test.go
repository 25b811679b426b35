package model_test

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

func TestHandlerIntent(t *testing.T) {
	for settings, want := range map[string]bool{
		"topics: {prices: {ordered: true, reason: r}}":      true,
		"topics: {stock: {ordered: true, reason: r}}":       false,
		"publishers: {p.Price: {ordered: true, reason: r}}": true,
		"publishers: {p.Stock: {ordered: true, reason: r}}": false,
	} {
		p := enginetest.BuildWith(t, settings, `
func send(queue string) error { return ch.Publish("", queue, false, false, amqp.Publishing{}) }
func Price() error { return send("prices") }
func Stock() error { return send("stock") }
func Start() { consume("prices") }
func consume(queue string) {
	in, _ := ch.Consume(queue, "", false, false, false, false, nil)
	for m := range in { apply(m.Body); m.Ack(false) }
}
func apply(b []byte) { db.Exec("UPDATE items SET price = $1", b) }`)
		if got := p.HandlerIntent("p.apply").Ordered; got != want {
			t.Errorf("%s: ordered = %v, want %v", settings, got, want)
		}
	}
}
