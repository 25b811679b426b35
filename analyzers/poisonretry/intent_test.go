package poisonretry_test

import (
	"testing"

	"github.com/deliverylint/deliverylint/analyzers/poisonretry"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

func TestDeclaredIntent(t *testing.T) {
	for settings, want := range map[string]string{
		"": "republish-not-atomic",
		"topics: {q: {ordered: true, reason: one consumer}}":       "loses-place",
		"topics: {q: {delivery: best-effort, reason: only hints}}": "",
	} {
		p := enginetest.BuildWith(t, settings, `
func Consume() {
	deliveries, _ := ch.Consume("q", "", false, false, false, false, nil)
	for d := range deliveries {
		if _, err := db.Exec("DELETE FROM carts WHERE id = $1", d.Body); err != nil {
			ch.Publish("", "q.retry", false, false, amqp.Publishing{Body: d.Body})
		}
		d.Ack(false)
	}
}`)
		got := ""
		for _, f := range poisonretry.Check(p.Result, nil) {
			got += f.Category
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", settings, got, want)
		}
	}
}

func TestHelperRejects(t *testing.T) {
	for reaction, want := range map[string]int{"println(err)": 1, "discard(d)": 0} {
		p := enginetest.Build(t, `
func decode(body []byte) error
func discard(d amqp.Delivery) { d.Nack(false, false) }
func handle(d amqp.Delivery) error {
	if err := decode(d.Body); err != nil { `+reaction+`; return err }
	return nil
}
func Consume() {
	ch.QueueDeclare("q", true, false, false, false, nil)
	deliveries, _ := ch.Consume("q", "", false, false, false, false, nil)
	for d := range deliveries {
		if err := handle(d); err != nil { d.Nack(false, true); continue }
		d.Ack(false)
	}
}`)
		if got := poisonretry.Check(p.Result, nil); len(got) != want {
			t.Errorf("%s: got %v, want %d findings", reaction, got, want)
		}
	}
}
