package publishoutsidetxfix

import (
	"fmt"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/fix/fixtest"
)

func TestPlainPublisher(t *testing.T) {
	const plain, other = "", "may do more than build one message"
	for body, want := range map[string]string{
		``:                                  plain,
		`if p.closed { return errInvalid }`: plain,
		`if e.ID == "" { e.ID = "none" }`:   plain,
		`e.ID = prefixed(e.ID)`:             plain,
		`tags := map[string]string{}; for k, v := range e.Tags { tags[k] = v }`: plain,

		// The outcome depends on the message.
		`if e.ID == "" { return errInvalid }`:                      other,
		`if n := len(e.ID); n > 9 { return tooLong(n) }`:           other,
		`if err := e.check(); err != nil { return err }`:           other,
		`switch e.ID { case "a": default: return errInvalid }`:     other,
		`if e.ID != "" { return send(ctx, e) }; return errInvalid`: other,
		`if err := p.validate(e); err != nil { return err }`:       other,

		// The message depends on more than the arguments.
		`e.ID = newID()`:                                          other,
		`at := time.Now(); e.ID = text(at)`:                       other,
		`e = <-p.local`:                                           other,
		`e.ID, _ = ctx.Value("id").(string)`:                      other,
		`tags := map[string]string{}; p.tracer.Inject(ctx, tags)`: other,

		// It sends more than once, or has another effect.
		`if err := send(ctx, e); err != nil { return err }`:               other,
		`for range p.hooks { send(ctx, e) }; return nil`:                  other,
		`err := send(ctx, e); if err != nil { send(ctx, e) }; return err`: other,
		`for _, hook := range p.hooks { hook(e) }`:                        other,
		`p.local <- e`:                other,
		`go send(ctx, e)`:             other,
		`p.closed = true`:             other,
		`e.Tags["sent"] = "yes"`:      other,
		`tags := e.Tags; clear(tags)`: other,

		`e.Tags = map[string]string{"Nats-Expected-Last-Sequence": "0"}`: "may make the broker refuse",
		`if err := send(ctx, e); err != nil { return nil }; return nil`:  "does not return the error",
	} {
		if !strings.HasSuffix(body, "return nil") {
			body += "\nreturn send(ctx, e)"
		}
		f := fixtest.Build(t, `
type Event struct{ ID string; Tags map[string]string }
func (e Event) check() error {
	if e.ID != "" { return nil }
	return errInvalid
}
type tooLong int
func (tooLong) Error() string { return "" }
var errInvalid error = tooLong(0)
func text(any) string { return "" }
func newID() string { return text(time.Now()) }
func prefixed(id string) string { if id == "" { return id }; return "a" + id }

//deliverylint:publish
func send(ctx context.Context, _ Event) error { return ctx.Err() }

type Publisher struct {
	closed bool; validate func(any) error; hooks []func(Event); local chan Event
	tracer interface{ Inject(context.Context, map[string]string) }
}
func (p *Publisher) Publish(ctx context.Context, e Event) error {
	`+body+`
}
func Place(ctx context.Context, p *Publisher) error { return p.Publish(ctx, Event{ID: newID()}) }`)
		job := fixtest.Call(t, f, "p.Publish")
		sends, err := checkRepeatable(job)
		if err == nil {
			err = checkConfirmed(job, sends)
		}
		if (err == nil) != (want == plain) || !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: got %v, want %q", body, err, want)
		}
	}
}
