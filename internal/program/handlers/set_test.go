package handlers_test

import (
	"slices"
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
)

func TestAckModes(t *testing.T) {
	for _, test := range []struct {
		name, autoAck, body string
		ack, onError        string
	}{
		{"automatic", "true", "save(d.Body)", ir.AckAuto, ir.Drop},
		{"on success", "false", "if save(d.Body) == nil { d.Ack(false) }", ir.AckExplicit, ir.Redeliver},
		{"always", "false", "save(d.Body); d.Ack(false)", ir.AckExplicit, ir.Drop},
	} {
		p := enginetest.Build(t, `
func save(body []byte) error { _, err := db.Exec("INSERT INTO orders (body) VALUES ($1)", body); return err }
func unrelated() { db.Exec("DELETE FROM orders") }
func consume() {
	deliveries, _ := ch.Consume("q", "", `+test.autoAck+`, false, false, false, nil)
	for d := range deliveries { `+test.body+` }
}`)
		h, ok := p.Handlers.Root("p.consume")
		if !ok || h.Discovery != handlers.ByLoop || h.Ack != test.ack || h.OnError != test.onError {
			t.Errorf("%s: handler = %+v, want a loop with ack %s and %s on error", test.name, h, test.ack, test.onError)
		}
		if !p.Handlers.Reaches("p.save") || p.Handlers.Reaches("p.unrelated") {
			t.Errorf("%s: the handler must reach save and nothing else", test.name)
		}
		if got := p.Handlers.Context("p.save") == handlers.RedeliveredOnError; got != (test.onError == ir.Redeliver) {
			t.Errorf("%s: save is redelivered on error: %v", test.name, got)
		}
	}
}

func TestDispatchTargetInheritsAckMode(t *testing.T) {
	p := enginetest.Build(t, `
func start() { consume(target) }
func target(d amqp.Delivery) error { _, err := db.Exec("DELETE FROM orders WHERE id = $1", d.MessageId); return err }
func consume(next func(amqp.Delivery) error) {
	deliveries, _ := ch.Consume("q", "", true, false, false, false, nil)
	for d := range deliveries { next(d) }
}`)
	if h, ok := p.Handlers.Dispatched("p.target"); !ok || h.Ack != ir.AckAuto || !slices.Equal(h.Messages, []int{0}) {
		t.Errorf("target = %+v, want an automatically acknowledged handler of parameter 0", h)
	}
}

func TestDispatchPastExcludedBranch(t *testing.T) {
	p := enginetest.Build(t, `
func retry(func() error) error
var routes = map[string]func(amqp.Delivery) error{"a": target}
func target(d amqp.Delivery) error { _, err := db.Exec("DELETE FROM orders WHERE id = $1", d.MessageId); return err }
func route(d amqp.Delivery, slow bool) error {
	if slow { time.Sleep(1) }
	return retry(func() error { return routes[d.MessageId](d) })
}
func consume() {
	deliveries, _ := ch.Consume("q", "", false, false, false, false, nil)
	for d := range deliveries { if route(d, false) == nil { d.Ack(false) } }
}`)
	if _, ok := p.Handlers.Dispatched("p.target"); !ok {
		t.Error("target is not a handler")
	}
}

func TestConsumerThatNothingStarts(t *testing.T) {
	for settings, want := range map[string]bool{"": false, "require: {idempotent-handlers: true}": true} {
		p := enginetest.BuildWith(t, settings, `package main; func main() { db.Begin() }
func consume() {
	deliveries, _ := ch.Consume("q", "", false, false, false, false, nil)
	for d := range deliveries { db.Exec("INSERT INTO orders (body) VALUES ($1)", d.Body); d.Ack(false) }
}`)
		if _, got := p.Handlers.Root("p.consume"); got != want {
			t.Errorf("with %q, consume is a handler: %t, want %t", settings, got, want)
		}
	}
}
