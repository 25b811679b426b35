package facts_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/fixtest"
)

func TestMayReplay(t *testing.T) {
	const rejects, differs = "can reject a message", "sends twice"
	for body, want := range map[string]string{
		``:                                  "",
		`if p.closed { return errInvalid }`: "",
		`if e.ID == "" { return nil }`:      "",
		`if err := p.validate(nil); err != nil { return err }`: "",

		`if e.ID == "" { return errInvalid }`:                      rejects,
		`if n := len(e.ID); n > 9 { return tooLong(n) }`:           rejects,
		`if err := e.check(); err != nil { return err }`:           rejects,
		`switch e.ID { case "a": default: return errInvalid }`:     rejects,
		`if e.ID != "" { return send(ctx, e) }; return errInvalid`: rejects,
		`if err := p.validate(e); err != nil { return err }`:       rejects,
		`e.ID = newID()`:                     differs,
		`at := time.Now(); e.ID = text(at)`:  differs,
		`go send(ctx, e)`:                    "in a goroutine",
		`e.ID, _ = ctx.Value("id").(string)`: "value of its context",
	} {
		f := fixtest.Build(t, `
type Event struct{ ID string }
func (e Event) check() error {
	if e.ID != "" { return nil }
	return errInvalid
}
type tooLong int
func (tooLong) Error() string { return "" }
var errInvalid error = tooLong(0)
func text(any) string { return "" }
func newID() string { return text(time.Now()) }

//deliverylint:publish
func send(context.Context, Event) error { return nil }

type Publisher struct{ closed bool; validate func(any) error }
func (p *Publisher) Publish(ctx context.Context, e Event) error {
	`+body+`
	return send(ctx, e)
}
func Place(ctx context.Context, p *Publisher) error { return p.Publish(ctx, Event{newID()}) }`)
		err := facts.MayReplay(fixtest.Call(t, f, "p.Publish"), false)
		if (err == nil) != (want == "") || !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: got %v, want %q", body, err, want)
		}
	}
}
