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
		`e.ID = newID()`:                    differs,
		`at := time.Now(); e.ID = text(at)`: differs,
		`for i := 0; i < 3; i++ { if send(ctx, e) == nil { return nil } }`: "",
		`if err := send(ctx, e); err != nil { return err }`:                "several messages",
		`for range p.hooks { send(ctx, e) }; return nil`:                   "several messages",
		`err := send(ctx, e); if err != nil { send(ctx, e) }; return err`:  "another message",
		`for _, hook := range p.hooks { hook(e) }`:                         "at each attempt",
		`<-p.local`:                          "",
		`e = <-p.local`:                      "from a channel",
		`return send(ctx, <-p.local)`:        "from a channel",
		`for e = range p.local { break }`:    "from a channel",
		`p.local <- e`:                       "at each attempt",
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

type Publisher struct{ closed bool; validate func(any) error; hooks []func(Event); local chan Event }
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

func TestStateOfPublisher(t *testing.T) {
	for change, want := range map[string]bool{
		`p.closed = true`: false, `p.unread = ""`: false, `_ = p.config.topic`: false,

		`p.muted = true`: true, `p.config = nil`: true, `p.config.topic = ""`: true, `*p.config = config{}`: true,
		`p.headers["a"] = ""`: true, `clear(p.headers)`: true, `db.QueryRow("SELECT 1").Scan(&p.muted)`: true,
	} {
		f := fixtest.Build(t, `
//deliverylint:publish
func send(string, map[string]string) error { return nil }

type config struct{ topic string }
type Publisher struct{ closed, muted bool; unread string; config *config; headers map[string]string }
func (p *Publisher) Publish() error {
	if p.closed { return errors.New("") }
	if p.muted { return nil }
	c := p.config
	return send(c.topic, p.headers)
}
func Place(p *Publisher) error { `+change+`; return p.Publish() }`)
		s := fixtest.Call(t, f, "p.Publish")
		if got := facts.SetsAny(f, s.Body(), facts.StateOfPublisher(s)); got != want {
			t.Errorf("%s: got %t", change, got)
		}
	}
}

func TestDecodesOffline(t *testing.T) {
	for body, want := range map[string]bool{
		``: true, `if len(b) == 0 { return errors.New("") }`: true,

		`if !ready { return errors.New("") }`: false, `_ = time.Now()`: false, `db.QueryRow("SELECT 1").Scan(&e.ID)`: false,
	} {
		f := fixtest.Build(t, `
var ready bool
type Event struct{ ID string }
func (e *Event) UnmarshalJSON(b []byte) error { `+body+`; return nil }
func Handle(b []byte) error { var batch struct{ Events []Event }; return decode(b, &batch) }
func decode([]byte, any) error { return nil }`)
		if got := facts.DecodesOffline(fixtest.Call(t, f, "decode")); got != want {
			t.Errorf("%s: got %t", body, got)
		}
	}
}
