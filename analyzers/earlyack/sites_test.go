package earlyack

import (
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

// TestSiteCases covers the cases that show only in the verdicts of a whole run. In its
// programs, "---" precedes further settings.
func TestSiteCases(t *testing.T) {
	const (
		saveAndAck = `if save(id) != nil { m.Nack(false, true); continue }; m.Ack(false)`
		listen     = `func Listen(func(id string) error); func Setup() { Listen(save) } ---  p.Listen: `
	)
	answered := func(t *testing.T, src string) (names []string) {
		src, more, _ := strings.Cut(src, "---")
		pass := check.NewPass(Name, enginetest.BuildWith(t, settings+more, declarations+src).Result)
		Run(pass)
		for _, r := range pass.Results() {
			for _, why := range r.Reasons {
				names = append(names, why.Case)
			}
		}
		return names
	}
	for name, src := range map[string]string{
		"declaredLoss": consume(`m.Ack(false); if save(id) != nil { return }`) + `---topics: {<<in~other>>: {delivery: best-effort, reason: r}}`,

		"untracedHandoff":  strings.Replace(consume(`<<out <- m.Body~println(m.Body)>>; `+saveAndAck), "ctx context.Context", "out chan []byte", 1),
		"unresolvedOption": strings.Replace(consume(saveAndAck), `"", false`, `"", <<opts.Fast~false>>`, 1),
		"ackInEachRound":   consume(`for range len(id) { if save(id) != nil { return }; <<m.Ack(false) }~}; m.Ack(false)>>`),
		"withoutEffects":   subscribe(`<<println(id); return nil~return save(id)>>`),
		"unknownMode":      listen + `{kind: handler, func: 0<<~, ack: return, on-error: redeliver>>}`,
		"neverRedelivered": listen + `{kind: handler, func: 0, ack: <<none~return, on-error: redeliver>>}`,
		"doubt": subscribe(`jobs <- id; return <-results`) + `var jobs, results = make(chan string), make(chan error)
			func Work() { for id := range jobs { <<results <- save(id)~println(id); results <- nil>> } }`,

		"skippedEffect": consume(saveAndAck + `; if _, err := db.Exec("INSERT INTO <<audit_log~parcels>> (id) VALUES ($1)", id); err != nil { return }`),
		"unknownWrite":  subscribe(`if err := save(id); err != nil { return err }; if <<forward~load>>(id) != nil { println() }; return nil`) + `var forward func(string) error`,
		"unfollowedCall": subscribe(`return bus.Dispatch(id)`) + `type Bus struct{ routes map[int]func(string) error }
			var bus = new(Bus)
			func (b *Bus) Register(kind int, h func(string) error) { b.routes[kind] = h }
			func (b *Bus) Dispatch(id string) error { return b.routes[len(id)]("all") }
			func Wire() { bus.Register(1, <<save~load>>) }`,
	} {
		enginetest.NearMiss(t, "earlyack."+name, src, answered)
	}
	// A loop that advances through a batch in memory acknowledges another message in each round.
	for _, advance := range []string{`b.next++`, `b.pending = b.pending[1:]`} {
		src := consume(`b := &struct{ pending []amqp.Delivery; next int }{pending: []amqp.Delivery{m}}
			for range len(id) { if save(id) != nil { return }; <<m~b.pending[b.next]>>.Ack(false); ` + advance + ` }`)
		enginetest.NearMiss(t, "earlyack.ackInEachRound", src, answered)
	}
}

// The first program of each pair acknowledges after a failure, and the second is safe.
func TestUnprovenAcks(t *testing.T) {
	for name, src := range map[string]string{
		"droppedByCaller": subscribe(`<<defer~return>> func() error { return ship(id) }()<<; return nil~>>`),
		"failureInEarlierLoop": `func Flush(batch []amqp.Delivery) {
			again := map[int]bool{}
			for i, m := range batch { if err := save(m.MessageId); err != nil { again[i] = false<<~; return>> } }
			for i, m := range batch { if again[i] { m.Nack(false, true) } else { m.Ack(false) } } }`,
		"hiddenError": subscribe(`if err := ship(id); err != nil { return err }; <<report(save(id)); return nil~return save(id)>>`) + `func report(...any)`,
	} {
		enginetest.NearMiss(t, name, src, func(t *testing.T, src string) []string {
			pass := check.NewPass(Name, enginetest.BuildWith(t, settings, declarations+src).Result)
			Run(pass)
			if slices.ContainsFunc(pass.Results(), func(r verdict.Result) bool { return r.Verdict != verdict.Safe }) {
				return []string{name}
			}
			return nil
		})
	}
}

func subscribe(body string) string {
	return `func Setup() { Subscribe(func(id string) error { ` + body + ` }) }` + "\n"
}
