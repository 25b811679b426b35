package facts_test

import (
	"cmp"
	"testing"

	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/fixtest"
)

const dropsPrelude = `
type Publisher interface { Publish(ctx context.Context, id string) error }
type Service struct { bus, audit Publisher }
func (s *Service) Place(ctx context.Context) error { return s.bus.Publish(ctx, "a") }

type Bus struct { ch *amqp.Channel; isMuted bool; tries int }
var errOffline, isUp = errors.New("offline"), false
func (b *Bus) send(id string) error { return b.ch.Publish("", "orders", false, false, amqp.Publishing{Body: []byte(id)}) }
func (b *Bus) sendIfUp(id string) error { if b.ch == nil { return nil }; return b.send(id) }
func (b *Bus) connect() error { return db.QueryRow("SELECT 1").Scan() }
func offline() error { return errors.New("offline") }
func retry(f func() error) (err error) { for i := 0; i < 3; i++ { if err = f(); err == nil { break } }; return err }
func try(f func() error) error { if isUp { return f() }; return nil }
func Migrate() error { return retry(func() error { return nil }) }

type ( noop struct{}; stubBus struct{}; refuser struct{}; logged struct{ Publisher }; Func func(context.Context, string) error )
func (noop) Publish(context.Context, string) error { return nil }
func (stubBus) Publish(context.Context, string) error { return nil }
func (refuser) Publish(context.Context, string) error { return errOffline }
func (f Func) Publish(ctx context.Context, id string) error { return f(ctx, id) }
`

// TestAlwaysSends checks which publishers a relay may be given.
func TestAlwaysSends(t *testing.T) {
	for _, c := range []struct {
		// body is that of the real publisher's method, and setup may put another in its place.
		body, setup string
		sends       bool
	}{
		{sends: true},
		{body: `if b.ch == nil { return errOffline }; return b.send(id)`, sends: true},
		{body: `if b.ch != nil { return b.send(id) }; return errOffline`, sends: true},
		{body: `err := errOffline; if b.ch != nil { err = b.send(id) }; return err`, sends: true},
		{body: `switch { case b.ch == nil: return offline(); default: return b.send(id) }`, sends: true},
		{body: `if err := ctx.Err(); err != nil { return err }; return b.send(id)`, sends: true},
		{body: `if ctx.Err() != nil { return ctx.Err() }; return b.send(id)`, sends: true},
		{body: `if err := b.connect(); err != nil { return err }; return b.send(id)`, sends: true},
		{body: `return retry(func() error { return b.send(id) })`, sends: true},

		{body: `if b.ch == nil { return nil }; return b.send(id)`},
		{body: `if b == nil || b.isMuted { return nil }; return b.send(id)`},
		{body: `var err error; if b.ch != nil { err = b.send(id) }; return err`},
		{body: `if ctx.Err() != nil { return nil }; return b.send(id)`},
		{body: `if ctx.Err() != nil { return ctx.Err() }; if ctx.Err() != nil { return nil }; return b.send(id)`},
		{body: `select { case <-ctx.Done(): return nil; default: }; return b.send(id)`},
		{body: `if b.connect() != nil { return nil }; return b.send(id)`},
		{body: `return b.sendIfUp(id)`},
		{body: `if b.send(id) != nil { println() }; return nil`},
		{body: `if err := b.send(id); err != errOffline { return err }; return nil`},
		{body: `go b.send(id); return nil`},
		{body: `var err error; for range b.tries { err = b.send(id) }; return err`},
		{body: `return retry(func() error { return b.sendIfUp(id) })`},
		{body: `return try(func() error { return b.send(id) })`},

		{setup: `if !isUp { bus = refuser{} }`, sends: true},
		{setup: `audit = noop{}`, sends: true},
		{setup: `audit = stubBus{}`, sends: true},
		{setup: `bus = logged{&Bus{}}`, sends: true},
		{setup: `bus = Func(new(Bus).Publish)`, sends: true},

		{setup: `if !isUp { bus = noop{} }`},
		{setup: `if !isUp { bus = &stubBus{} }`},
		{setup: `if !isUp { bus = logged{noop{}} }`},
		{setup: `if !isUp { bus = Func(func(context.Context, string) error { return nil }) }`},
		{setup: `bus = map[bool]Publisher{true: bus, false: stubBus{}}[isUp]`},
	} {
		f := fixtest.Build(t, dropsPrelude+`
func (b *Bus) Publish(ctx context.Context, id string) error { `+cmp.Or(c.body, `return b.send(id)`)+` }
func New() *Service { var bus, audit Publisher = &Bus{}, nil; `+c.setup+`; return &Service{bus, audit} }`)
		if err := facts.CheckAlwaysSends(fixtest.Call(t, f, "s.bus.Publish")); (err == nil) != c.sends {
			t.Errorf("%s%s: got the error %v", c.body, c.setup, err)
		}
	}
}

// TestDeclaredPublisherAlwaysSends checks publishers whose client is not in the catalog.
func TestDeclaredPublisherAlwaysSends(t *testing.T) {
	for body, sends := range map[string]bool{
		`return client.Send(id)`: true,
		`if client == nil { return errors.New("offline") }; return client.Send(id)`:  true,
		`if err := client.Dial(); err != nil { return err }; return client.Send(id)`: true,

		`if client == nil { return nil }; return client.Send(id)`:                                            false,
		`if err := client.Dial(); err != nil { return err }; if isUp { return client.Send(id) }; return nil`: false,
		`client.Send(id); return nil`:                                                   false,
		`if !isUp { return client.Print(id) }; return client.Send(id)`:                  false,
		`if err := client.Send(id); err != nil { return client.Print(id) }; return nil`: false,
	} {
		f := fixtest.Build(t, `
var client interface { Dial() error; Print(string) error; Send(string) error }
var isUp bool
//deliverylint:publish
func emit(id string) error { `+body+` }
func Place() error { return emit("a") }`)
		if err := facts.CheckAlwaysSends(fixtest.Call(t, f, "emit")); (err == nil) != sends {
			t.Errorf("%s: got the error %v", body, err)
		}
	}
}

// TestDeclaredStandIn checks that a declaration does not make up for a body that sends nothing.
func TestDeclaredStandIn(t *testing.T) {
	for body, sends := range map[string]bool{`return client.Send(id)`: true, `return nil`: false} {
		f := fixtest.Build(t, `
var client interface { Send(string) error }
type ( Bus interface { Emit(id string) error }; first struct{}; second struct{} )
//deliverylint:publish
func (first) Emit(id string) error { return client.Send(id) }
//deliverylint:publish
func (second) Emit(id string) error { `+body+` }
func Place(isUp bool) error { var bus Bus = first{}; if !isUp { bus = second{} }; return bus.Emit("a") }`)
		if err := facts.CheckAlwaysSends(fixtest.Call(t, f, "bus.Emit")); (err == nil) != sends {
			t.Errorf("%s: got the error %v", body, err)
		}
	}
}
