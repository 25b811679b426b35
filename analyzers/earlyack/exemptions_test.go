package earlyack

import (
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

const declarations = `
func save(id string) error { _, err := db.Exec("UPDATE orders SET paid = true WHERE id = $1", id); return err }
func ship(id string) error { _, err := db.Exec("UPDATE parcels SET sent = true WHERE id = $1", id); return err }
func load(id string) error { return db.QueryRow("SELECT name FROM users WHERE id = $1", id).Scan(&id) }
func seen(id string) bool { return db.QueryRow("SELECT id FROM processed WHERE id = $1", id).Scan(&id) == nil }
func mark(id string) error { _, err := db.Exec("INSERT INTO processed (id) VALUES ($1)", id); return err }
func Subscribe(handler func(id string) error)
func Term(m amqp.Delivery) error
func Remove(id string) error
`

const settings = `functions:
  p.Subscribe: {kind: handler, func: 0, broker: jobs, ack: return, on-error: redeliver}
  p.Remove: {kind: ack, broker: redis}
  p.Term: {kind: nack, broker: nats, on-error: skip}
`

// consume returns a consumer that runs body for each delivery m with the ID id.
func consume(body string) string {
	return `
func Consume(ctx context.Context, opts struct{ AutoAck, Fast bool }) {
	in, _ := ch.Consume("in", "", false, false, false, false, nil)
	n := 0
	for m := range in { id := m.MessageId; _ = id; n++; ` + body + ` }
}
`
}

// answers returns the case that exempts each candidate of src, or "" for a violation.
func answers(t *testing.T, src string) []string {
	c := newChecker(check.NewPass(Name, enginetest.BuildWith(t, settings, declarations+src).Result))
	candidates := c.walk()
	calls := c.compensatedCalls(candidates)
	var cases []string
	for _, s := range candidates {
		if s.Category != compensated {
			why, _ := exemption(candidate{&s, c.rule, calls})
			cases = append(cases, why.Case)
		}
	}
	return cases
}

// Each exemption applies to its program, and the near miss of that program is a violation.
func TestExemptions(t *testing.T) {
	const (
		ack     = `; m.Ack(false)`
		requeue = ` != nil { m.Nack(false, true); continue }`
	)
	for name, src := range map[string]string{
		"autoAckOption": consume(`if opts.<<AutoAck~Fast>> { m.Ack(false) }; if save(id) != nil { return }`),
		"triggerOnly":   `func Setup() { Subscribe(func(id string) error { if err := save(<<"all"~id>>); err != nil { println() }; return nil }) }`,
		"triggerOnly/wrapped": `func Setup() { Subscribe(job); Subscribe(func(id string) error { if id == "" { return nil }; return job(id) }) }
			func job(id string) error { if err := save(<<"all"~id>>); err != nil { println() }; return nil }`,
		"ackedByFlush": consume(`b.add(m)`) + `type batch struct{ ids []string }
			var b = new(batch)
			func (b *batch) add(m amqp.Delivery) { b.ids = append(b.ids, m.MessageId); b.settle(m) }
			func (b *batch) settle(m amqp.Delivery) { <<for _, id := range b.ids { println(id) }~>>; m.Ack(false) }
			func (b *batch) Flush() { for _, id := range b.ids { save(id) } }`,
		"readOnlyGoroutine": consume(`go <<load~save>>(id)` + ack),
		"awaitedInLoop":     consume(`done := make(chan error); go func() { done <- save(id) }(); for range 1 { <<_ = <-done~println()>> }` + ack),
		"sequentialAck": `func Run() { go func() { in, _ := ch.Consume("in", "", false, false, false, false, nil)
			for m := range in { <<go load(m.MessageId); if save(m.MessageId) == nil { m.Ack(true) }~go func() { if save(m.MessageId) == nil { m.Ack(true) } }()>> } }() }`,
		"triggerOnly/logged": `func Setup() { Subscribe(func(id string) error { slog.Info(id); if save(<<"all"~id>>) != nil { println() }; return nil }) }`,
		"backgroundHelper": consume(`if place(id)`+requeue+ack) + `func place(id string) error { warm(id); return <<check(id)~nil>> }
			func check(id string) error { if id == "" { return save(id) }; return nil }
			func warm(id string) { go ship(id) }`,
		"handoffBesideWork": consume(`<<if id == "" { if save(id)`+requeue+` }~>>; notify(id)`+ack) + `func notify(id string) { go ship(id) }`,
		"inProcessAlternative": consume(`if tasks.Add(id)`+requeue+ack) + `var tasks interface{ Add(id string) error }
			type local struct{}
			func (local) Add(id string) error { go run(id); return nil }
			func run(id string) { if ship(id) == nil { ch.Publish("", "done", false, false, amqp.Publishing{}) } }
			type remote struct{}
			func (remote) Add(id string) error { return <<ch.Publish("", "q", false, false, amqp.Publishing{Body: []byte(id)})~save(id)>> }
			func Setup(lite bool) { tasks = remote{}; if lite { tasks = local{} } }`,

		"publishAfterWork": consume(`if place(id)`+requeue+ack) + `func maybe(id string) error { if id == "" { return nil }; return save(id) }
			func place(id string) error {
				<<if err := maybe(id); err != nil { return err }~>>
				if ch.Publish("", "q", false, false, amqp.Publishing{Body: []byte(id)}) != nil { println() }
				return nil
			}`,
		"compensatedFailure": consume(`if save(id) != nil && n < 3 { <<if ship(id) != nil { continue }~println()>> }` + ack),
		"discardedError":     consume(`<<if id == "" { if save(id)` + requeue + ` }~>>; _ = ship(id)` + ack),
		"failedLog":          consume(`if id == "" { ship(id); continue }; if note(id) != nil { println() }`+ack) + `func note(id string) error { _, err := db.Exec("UPDATE <<log_entries~orders>> SET n = 1 WHERE id = $1", id); return err }`,
		"acceptedRequest": `type ResponseWriter interface{ WriteHeader(status int) }
			func Upload(w ResponseWriter, id string) {
				if <<save(id)~ch.Publish("", "q", false, false, amqp.Publishing{Body: []byte(id)})>> != nil { println() }
				w.WriteHeader(202)
			}`,
		"failedRecord": `func Setup(next func(string) error) { Subscribe(func(id string) error {
				if seen(id) { return nil }
				if id != "" { if err := save(id); err != nil { return err } }
				if <<mark~ship>>(id) != nil { println() }
				return nil
			}) }`,
		"unusedRead": consume(`if load(id) != nil { m.Ack(false); continue }; <<println()~if save(id)` + requeue + `>>` + ack),
		"optionalHelper": consume(`if place(id)`+requeue+ack) + `func place(id string) error { <<if id == "" { if err := save(id); err != nil { return err } }~>>; remind(id); return nil }
			func remind(id string) { if ship(id) != nil { println() } }`,
		"rejectedToDeadLetter": consume(`if save(id) != nil { <<m.Nack(false, false)~m.Ack(false)>>; continue }` + ack),
		"explicitReject":       consume(`if save(id) != nil { <<Term(m)~m.Ack(false)>>; continue }` + ack),
	} {
		name, _, _ = strings.Cut("earlyack."+name, "/") // a second program of one case has a suffix
		enginetest.NearMiss(t, name, src, func(t *testing.T, src string) []string {
			got := answers(t, src)
			if !slices.Contains(got, name) && !slices.Contains(got, "") {
				t.Errorf("no violation among %q", got)
			}
			return got
		})
	}
}
