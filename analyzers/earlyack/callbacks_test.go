package earlyack

import (
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

func resultsOf(t *testing.T, src string) []verdict.Result {
	pass := check.NewPass(Name, enginetest.Build(t, src).Result)
	Run(pass)
	return pass.Results()
}

// The doubt about the rejection leaves the callback without a site, so the ack must answer for it.
func TestAckOfCallbackWithoutSite(t *testing.T) {
	for onFailure, want := range map[string]verdict.Verdict{"return err": verdict.Safe, "println(err)": verdict.Unknown} {
		results := resultsOf(t, `
var errBusy = errors.New("busy")

func consume(handle func(string) error) {
	ch.QueueDeclare("loaves", true, false, false, false, amqp.Table{"x-dead-letter-exchange": "failed"})
	in, _ := ch.Consume("loaves", "", false, false, false, false, nil)
	for d := range in {
		if err := handle(string(d.Body)); err != nil {
			if errors.Is(err, errBusy) { d.Nack(false, true) } else { d.Nack(false, false) }
			continue
		}
		d.Ack(false)
	}
}

func bake(id string) error {
	if _, err := db.Exec("UPDATE loaves SET baked = true WHERE id = $1", id); err != nil { return err }
	if err := ch.Publish("", "baked", false, false, amqp.Publishing{Body: []byte(id)}); err != nil { `+onFailure+` }
	return nil
}

func Start() { consume(func(id string) error { return bake(id) }) }`)
		i := slices.IndexFunc(results, func(r verdict.Result) bool { return r.Callee == "d.Ack" })
		if i < 0 || results[i].Verdict != want {
			t.Errorf("%s: got %v, want an ack that is %v", onFailure, results, want)
		}
	}
}

func TestDoubtNamesItsCall(t *testing.T) {
	for name, helper := range map[string]string{
		"warm":    `func assist(id string) { go warm(id) }; func warm(id string) { db.Exec("DELETE FROM carts WHERE id = $1", id) }`,
		"db.Exec": `func assist(id string) { if _, err := db.Exec("DELETE FROM carts WHERE id = $1", id); err != nil { println(err) } }`,
	} {
		results := resultsOf(t, helper+`
func place(id string) error {
	assist(id)
	_, err := db.Exec("INSERT INTO orders (id) VALUES ($1)", id)
	return err
}

func Consume() {
	in, _ := ch.Consume("orders", "", false, false, false, false, nil)
	for d := range in {
		if place(d.MessageId) != nil { d.Nack(false, true); continue }
		d.Ack(false)
	}
}`)
		namesCall := func(r verdict.Result) bool {
			return r.Verdict == verdict.Unknown && strings.Contains(r.Reasons[0].Detail, name) && r.Reasons[0].Pos.IsValid()
		}
		if !slices.ContainsFunc(results, namesCall) {
			t.Errorf("got %v, want a doubt with the name and position of %s", results, name)
		}
	}
}
