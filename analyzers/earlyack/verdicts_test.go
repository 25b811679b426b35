package earlyack_test

import (
	"testing"

	"github.com/deliverylint/deliverylint/analyzers/earlyack"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/enginetest"
	"github.com/deliverylint/deliverylint/internal/verdict"
)

func TestAckBeforeCommandBus(t *testing.T) {
	for route, want := range map[string]verdict.Code{
		`_, err := db.Exec("UPDATE seats SET taken = taken + 1 WHERE id = $1", id); return err`: verdict.Finding,
		`return nil`: verdict.AckAfterEffects,
	} {
		pass := check.NewPass(earlyack.Name, enginetest.BuildWith(t, "", `
type Bus struct{ routes map[int]func(string) error }
func (b *Bus) Register(kind int, h func(string) error) { b.routes[kind] = h }
func (b *Bus) Dispatch(id string) error { return b.routes[len(id)](id) }
func (b *Bus) Process(body []byte) error { return b.Dispatch(string(body)) }
func Setup(b *Bus) { b.Register(1, func(id string) error { `+route+` }) }
func Consume(b *Bus) {
	in, _ := ch.Consume("in", "", false, false, false, false, nil)
	for m := range in {
		m.Ack(false)
		if err := b.Process(m.Body); err != nil { println(err) }
	}
}`).Result)
		earlyack.Run(pass)
		var got []verdict.Code
		for _, r := range pass.Results() {
			if r.Function == "Consume" {
				got = append(got, r.Reasons[0].Code)
			}
		}
		if len(got) != 1 || got[0] != want {
			t.Errorf("%s\ngot %v, want %v", route, got, want)
		}
	}
}
