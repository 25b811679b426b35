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
	const requeue = ` != nil { m.Nack(false, true); continue }`
	for call, src := range map[string]string{
		"ship": consume(`if id == "" { if save(id)`+requeue+` }; notify(id); m.Ack(false)`) + `func notify(id string) { go ship(id) }`,
		"save": consume(`if save(id) != nil && n < 3 { m.Nack(false, true); continue }; m.Ack(false)`),
	} {
		results := resultsOf(t, declarations+src)
		namesCall := func(r verdict.Result) bool {
			why := r.Reasons[0]
			return why.Code == verdict.OptionalStep && strings.Contains(why.Detail, call) && why.Pos.IsValid()
		}
		if !slices.ContainsFunc(results, namesCall) {
			t.Errorf("got %v, want a doubt with the name and position of %s", results, call)
		}
	}
}
