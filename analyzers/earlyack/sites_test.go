package earlyack

import (
	"strings"
	"testing"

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
	subscribe := func(body string) string {
		return `func Setup() { Subscribe(func(id string) error { ` + body + ` }) }` + "\n"
	}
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
		"droppedByCaller": subscribe(`if err := remind(id); err != nil { <<println()~return err>> }; return nil`) +
			`func remind(id string) error { if err := ship(id); err != nil { return err }; return nil }`,

		"untracedHandoff":  strings.Replace(consume(`<<out <- m.Body~println(m.Body)>>; `+saveAndAck), "ctx context.Context", "out chan []byte", 1),
		"unresolvedOption": strings.Replace(consume(saveAndAck), `"", false`, `"", <<opts.Fast~false>>`, 1),
		"withoutEffects":   subscribe(`<<println(id); return nil~return save(id)>>`),
		"unknownMode":      listen + `{kind: handler, func: 0<<~, ack: return, on-error: redeliver>>}`,
		"neverRedelivered": listen + `{kind: handler, func: 0, ack: <<none~return, on-error: redeliver>>}`,
		"doubt": subscribe(`jobs <- id; return <-results`) + `var jobs, results = make(chan string), make(chan error)
			func Work() { for id := range jobs { <<results <- save(id)~println(id); results <- nil>> } }`,

		"hiddenError":   subscribe(`<<report(save(id)); return nil~return save(id)>>`) + `func report(...any)`,
		"telemetryFunc": subscribe(`if err := save(id); err != nil { return err }; <<PublishMetrics~announce>>(id); return nil`) + `func <<PublishMetrics~announce>>(id string) { ship(id) }`,
		"skippedEffect": consume(saveAndAck + `; db.Exec("INSERT INTO <<audit_log~parcels>> (id) VALUES ($1)", id)`),
		"unknownWrite":  subscribe(`if err := save(id); err != nil { return err }; store.<<SaveOrder~Name>>(id); return nil`) + `var store interface{ SaveOrder(string); Name(string) }`,
		"unfollowedCall": subscribe(`dispatch(id); return nil`) + `var routes = map[int]func(string) error{}
			func Register(kind int, h func(string) error) { routes[kind] = h }
			func Wire() { Register(1, <<save~load>>) }
			func dispatch(id string) { routes[len(id)]("all") }`,
	} {
		enginetest.NearMiss(t, "earlyack."+name, src, answered)
	}
}
