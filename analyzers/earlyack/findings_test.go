package earlyack

import (
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

// Each program has a finding whose message contains the given text, and its near miss has no finding.
func TestFindings(t *testing.T) {
	const (
		pending = "nothing reads the stream's pending entries"
		queued  = "once it is in this channel"
		running = "may still handle the message"
		worker  = `
			func work(in chan string) { for id := range in { save(id) } }`
	)
	stream := func(id, onFailure string) string {
		return `func Read(ctx context.Context, c redis.StreamCmdable) { for {
			streams, _ := c.XReadGroup(ctx, &redis.XReadGroupArgs{Streams: []string{"orders", "` + id + `"}}).Result()
			for _, m := range streams[0].Messages { if save(m.ID) != nil { ` + onFailure + ` }; c.XAck(ctx, "orders", "g", m.ID) }
		} }
		`
	}
	for _, test := range []struct{ name, message, src string }{
		{"stream read for new entries", pending, stream(`<<\x3e~0>>`, "continue")},
		{"stream without a claim", pending, stream(">", "continue") + `<<~func Claim(ctx context.Context, c redis.StreamCmdable) { c.XAutoClaim(ctx, nil) }>>`},
		{"stream with a fallback", pending, stream(">", "<<continue~if ship(m.ID) != nil { continue }>>")},

		{"foreign auto-ack", "save runs after Early of example.com/acme/teamqueue has acked", `
			func Run() { teamqueue.<<Early~Careful>>(ch, func(id string) error { return save(id) }) }`},
		{"foreign ack of a failure", "save may fail, and Always of example.com/acme/teamqueue still acks", `
			type orders struct{}
			func (orders) handle(id string) error { return save(id) }
			func Run() { teamqueue.<<Always~Careful>>(ch, orders{}.handle) }`},
		{"foreign ack of a handler that cannot fail", "place may fail, and Always", `
			func place(id string) error { <<return save(id)~if err := save(id); err != nil { panic(err) }; return nil>> }
			func Run() { teamqueue.Always(ch, func(id string) error { return place(id) }) }`},
		{"foreign loop with a method", "save runs after Early", `
			type orders struct{}
			func (*orders) handle(id string) error { return save(id) }
			func Run(o *orders) { go teamqueue.<<Early~Careful>>(ch, o.handle) }`},

		{"captured channel", queued, `func Run() { q := make(chan string); go work(q); start(q) }
			func start(q chan string) { Subscribe(func(id string) error { q <- id; <<~<-q;>> return nil }) }` + worker},
		{"channel that is only displayed", queued, `func Run() { q, other := make(chan string), make(chan string); go work(<<q~other>>); _ = other
			Subscribe(func(id string) error { q <- id; return nil }) }` + worker},
		{"channel of a loop", queued, `func Run() { q := make(chan string); go work(q); feed(q) }
			func feed(q chan string) { in, _ := ch.Consume("in", "", <<true~false>>, false, false, false, nil); for m := range in { q <- m.MessageId } }` + worker},
		{"worker started before the loop", queued, `func Run() { q := make(chan string, 8); go work(q)
			in, _ := ch.Consume("in", "", false, false, false, false, nil)
			for m := range in { <<~if ship(m.MessageId) != nil { m.Nack(false, true); continue };>> q <- m.MessageId; m.Ack(false) } }` + worker},
		{"worker that acks", queued, `func Run() { q := make(chan amqp.Delivery, 8)
			go func() { for m := range q { if save(m.MessageId) == nil { <<~m.Ack(false)>> } } }()
			in, _ := ch.Consume("in", "", false, false, false, false, nil)
			for m := range in { q <- m; <<m.Ack(false)~>> } }`},

		{"constant condition", "runs before", `const eager = <<true~false>>` +
			consume(`if eager { m.Ack(false) }; if save(id) != nil { m.Nack(false, true); continue }; if !eager { m.Ack(false) }`)},
		{"switch on a constant", "runs before", `const mode = "<<first~last>>"` +
			consume(`switch mode { case "first": m.Ack(false); if save(id) != nil { return }; default: if save(id) == nil { m.Ack(false) } }`)},

		{"goroutines in a loop", running, `func Setup(done chan error) { Subscribe(func(id string) error {
			for i := range id { go func() { done <- save(id[i:]) }() }; <<~for range id { if err := <-done; err != nil { return err } };>> return nil }) }`},
		{"goroutine with a row", running, `func Setup() { Subscribe(func(id string) error {
			var owner string
			if err := db.QueryRow("SELECT owner FROM carts WHERE id = 1").Scan(&owner); err != nil { return err }
			if err := save(id); err != nil { return err }
			go ship(<<owner~"all">>); return nil }) }`},
		{"goroutine that adds an amount", running, `func Setup() { Subscribe(func(id string) error { return place(id) }) }
			func place(id string) error { if err := save(id); err != nil { return err }; go <<credit~ship>>(id); return nil }`},
		{"list in a record", "holds the message in memory", `type cart struct{ items []string }
			var shared = new(cart)
			func open(id string) (*cart, error) { return new(cart), load(id) }
			func (c *cart) Flush() { for _, id := range c.items { save(id) } }
			func Setup() { Subscribe(func(id string) error { c, err := <<shared, load(id)~open(id)>>; if err != nil { return err }; c.items = append(c.items, id); return nil }) }`},
		{"pool", running, `func Setup() { Subscribe(func(id string) error { var err error; workerpool.<<Submit~SubmitWait>>(func() { err = save(id) }); if id == "" { return err }; return <<nil~err>> }) }`},

		{"ignored commit", "tx.Commit may fail", `func Setup() { Subscribe(func(id string) error {
			tx, err := db.Begin(); if err != nil { return err }
			if _, err := tx.Exec("UPDATE orders SET paid = true WHERE id = $1", id); err != nil { return err }
			<<tx.Commit(); return nil~return tx.Commit()>> }) }`},
		{"publish after a failed commit", "tx.Commit may fail", `func announce(id string) error { return ch.Publish("", "q", false, false, amqp.Publishing{Body: []byte(id)}) }
			func Setup() { Subscribe(func(id string) error {
			tx, err := db.Begin(); if err != nil { return err }
			if _, err := tx.Exec("UPDATE orders SET paid = true WHERE id = $1", id); err != nil { return err }
			if err := tx.Commit(); err != nil { <<println()~return announce(id)>> }
			if id != "" { return announce(id) }
			return nil }) }`},
		{"read of a callback", "still acks", `func run(handle func(string) error) { in, _ := ch.Consume("in", "", false, false, false, false, nil)
			for m := range in { if handle(m.MessageId) != nil { <<println()~continue>> }; m.Ack(false) } }
			func Run() { run(func(id string) error { if id == "" { return nil }; return load(id) }) }`},
		{"success as a bool", "still acks", consume(`if handle(id) { m.Ack(false) } else { m.Nack(false, true) }`) + `
			func handle(id string) bool { err := save(id); if err != nil { println() }; return <<true~err == nil>> }`},
		{"failure in a field", "the handler returns no error", `type report struct{ problem, note string }
			func run(id string) (*report, error) { return new(report), save(id) }
			func Setup() { Subscribe(func(id string) error {
				r, err := run(id); if err != nil { r.<<note~problem>> = err.Error() }
				if r.problem != "" { return sql.ErrNoRows }
				return nil }) }`},
		{"failure in the result of a helper", "the handler returns no error", `type outcome struct{ ok bool }
			func attempt(work func() outcome) outcome { return work() }
			func Setup() { Subscribe(func(id string) error {
				res := attempt(func() outcome { if save(id) != nil { return outcome{} }; return outcome{true} })
				if !res.ok { <<println()~return sql.ErrNoRows>> }
				return nil }) }`},
		{"appended error", "may fail", `func Setup() { Subscribe(func(id string) error {
			var errs error
			if err := load(id); err != nil { errs = multierr.Append(errs, <<nil~err>>); if save(id) != nil { println() } }
			return errs }) }`},
		{"helper that retries", "still acks", consume(`if save(id) != nil && n < 9 { again(m, n); continue }; m.Ack(false)`) + `
			func again(m amqp.Delivery, n int) { if n < 3 { <<println()~m.Nack(false, false); return>> }; m.Ack(false) }`},
		{"retry that prepares each attempt", "may fail", consume(`if try(id) != nil { <<println()~continue>> }; m.Ack(false)`) + `
			var keyOf func(string) string
			func try(id string) (err error) {
				for i := 0; i < 3; i++ {
					if err = once(keyOf(id)); err == nil { break }
					select { case <-time.Tick(1): case <-time.Tick(2): }
				}
				return err }
			func once(id string) error {
				if _, err := db.Exec("INSERT INTO processed_events (id) VALUES ($1)", id); err != nil { return err }
				return save(id) }`},
		{"retry after a timer", "still acks", consume(`for { if save(id) == nil { break }; <-time.Tick(1); <<break~>> }; m.Ack(true)`)},

		{"STAN", "the handler returns no error", `func Run(c stan.Conn) {
			c.Subscribe("orders", func(m *stan.Msg) { if save(m.Subject) != nil { return }; <<~m.Ack()>> }<<~, stan.SetManualAckMode()>>) }`},
		{"Pulsar", "a later commit skips this one", `func Run(ctx context.Context, c pulsar.Consumer) { for {
			m, err := c.Receive(ctx); if err != nil { return }
			if save(m.Key()) != nil { continue }; c.<<AckCumulative~Ack>>(m) } }`},
		{"RocketMQ", "the handler's result still acks", `func Run(c rocketmq.PushConsumer) {
			c.Subscribe("orders", nil, func(_ context.Context, batch ...*primitive.MessageExt) (consumer.ConsumeResult, error) {
				if err := save(batch[0].MsgId); err != nil { return consumer.<<ConsumeSuccess~ConsumeRetryLater>>, err }
				return consumer.ConsumeSuccess, nil }) }`},
	} {
		enginetest.NearMiss(t, test.name, test.src, func(t *testing.T, src string) []string {
			pass := check.NewPass(Name, enginetest.BuildWith(t, settings, declarations+stepDeclarations+src).Result)
			pass.SkipOptional = true
			Run(pass)
			var names []string
			for _, f := range pass.Findings() {
				if !strings.Contains(f.Message, test.message) {
					t.Errorf("unexpected finding: %s", f.Message)
				}
				names = append(names, test.name)
			}
			return slices.Compact(names)
		})
	}
}

// A claim is switched off for a stream only if none of its consumers enables it.
func TestIdleStreams(t *testing.T) {
	for reclaimed, want := range map[string]bool{"refunds": true, "orders": false} {
		p := enginetest.Build(t, `type reader struct{ stream string; reclaims bool }
			func (r *reader) claim(ctx context.Context, c redis.StreamCmdable) {
				if r.reclaims { c.XAutoClaim(ctx, &redis.XAutoClaimArgs{Stream: r.stream}) }
			}
			func Claim(ctx context.Context, c redis.StreamCmdable) {
				(&reader{stream: "orders"}).claim(ctx, c)
				(&reader{stream: "`+reclaimed+`", reclaims: true}).claim(ctx, c)
			}`)
		idle := p.Func("(*p.reader).claim").CallSites()[0].Node.IdleStreams()
		if got := len(idle) > 0; got != want {
			t.Errorf("with a claim of %s: has an idle stream = %v, want %v", reclaimed, got, want)
		}
	}
}
