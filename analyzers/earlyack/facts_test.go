package earlyack

import (
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

const factSettings = settings + `  p.Work: {kind: handler, func: 0, broker: river, ack: return, on-error: redeliver}
  p.Take: {kind: receive, result: 0, ack: explicit, on-error: redeliver}
  p.Finish: {kind: ack}
  p.PutBack: {kind: requeue}
`

const factDeclarations = declarations + `
func Work(handler func(id string) error)
func Take() ([]string, error)
func Finish(id string) error
func PutBack(id string) error
`

func TestFacts(t *testing.T) {
	const (
		maybe = `func maybe(id string) error { if id == "" { return nil }; return save(id) }` + "\n"
		steps = `func handle(id string) error { if err := maybe(id); err != nil { return err }; if ship(id) != nil { println() }; return nil }` + "\n"
		keyed = `type bus struct{ to map[string][]listener }
			var b = &bus{map[string][]listener{}}
			func (b *bus) On(topic string, l listener) { b.to[topic] = append(b.to[topic], l) }
			func Setup() { b.On("paid", first); b.On("left", second); Subscribe(func(id string) error { b.Emit("<<paid~left>>", id); return nil }) }
			`
		onFailure = `func Setup() { Subscribe(func(id string) error { if save(id) != nil { return keep(id) }; return nil }) }` + "\n"
	)
	for name, src := range map[string]string{
		"part of a job": maybe + steps + `func Setup() { <<Subscribe~Work>>(handle) }`,
		"row that a job selects": `func Setup() { Work(func(id string) error {
				rows, err := db.Query("SELECT id FROM parcels WHERE batch = $1", id)
				if err != nil { return err }
				for rows.Next() { var row string; rows.Scan(&row); if ship(<<id~row>>) != nil { println() } }
				return nil
			}) }`,
		"idle implementation": `var orders interface{ Grant(id string) error }
			type offline struct{}
			func (offline) Grant(string) error { return nil }
			type tables struct{}
			func (tables) Grant(id string) error { return <<maybe~save>>(id) }
			func handle(id string) error { if err := orders.Grant(id); err != nil { return err }; if ship(id) != nil { println() }; return nil }
			func Setup(on bool) { orders = offline{}; if on { orders = tables{} }; Subscribe(handle) }
			` + maybe,

		"topic of a function": keyed + `type listener func(id string) error
			func (b *bus) Emit(topic, id string) { for _, l := range b.to[topic] { if l(id) != nil { println() } } }
			func first(id string) error { return save(id) }
			func second(id string) error { return nil }`,
		"topic of a method": strings.NewReplacer("first", "ledger{}", "second", "screen{}").Replace(keyed) + `type listener interface{ Hear(id string) }
			func (b *bus) Emit(topic, id string) { for _, l := range b.to[topic] { l.Hear(id) } }
			type ledger struct{}
			func (ledger) Hear(id string) { if save(id) != nil { println() } }
			type screen struct{}
			func (screen) Hear(id string) {}`,
		"topic that the subscriber tests": `type event struct{ Kind, ID string }
			type bus struct{ all []interface{ Hear(event) } }
			func (b *bus) Emit(e event) { for _, l := range b.all { l.Hear(e) } }
			type ledger struct{}
			func (ledger) Hear(e event) { if e.Kind == "paid" && save(e.ID) != nil { println() } }
			func Setup(b *bus) { b.all = append(b.all, ledger{}); Subscribe(func(id string) error { b.Emit(event{"<<paid~left>>", id}); return nil }) }`,

		"audit table": onFailure + `func keep(id string) error { _, err := db.Exec("INSERT INTO <<audit_log~parked>> (id, note) VALUES ($1, 'failed')", id); return err }`,
		"audit entry": strings.Replace(onFailure, "keep", "Park", 1) +
			`func Park(id string) error { _, err := db.Exec("INSERT INTO <<audit_entries~entries>> (id, note) VALUES ($1, 'failed')", id); return err }`,
	} {
		enginetest.Fact(t, name, factSettings, factDeclarations+src, Name, Run)
	}
}

// A helper that posts an error to a chat neither keeps the message nor is its work. A fallback may keep it.
func TestErrorReporter(t *testing.T) {
	const post = "  p.Post: {kind: side-effect}\n"
	for call, want := range map[string]string{
		`alert(id, err)`:       "save",
		`Errorf(id)`:           "save",
		`forward(err.Error())`: "save",
		`forward(id)`:          "Post",
	} {
		src := factDeclarations + `func Post(text string) error
			func alert(id string, err error) { if Post(id + err.Error()) != nil { println() } }
			func Errorf(text string) { if Post(text) != nil { println() } }
			func forward(id string) { if Post(id) != nil { println() } }
			func Setup() { Subscribe(func(id string) error { if err := save(id); err != nil { ` + call + ` }; return nil }) }`
		found := check.Findings(Name, Run, enginetest.BuildWith(t, factSettings+post, src).Result, nil)
		if len(found) != 1 || !strings.HasPrefix(found[0].Message, want+" ") {
			t.Errorf("%s: got %v, want one finding that names %s", call, found, want)
		}
	}
}

func TestCaughtUp(t *testing.T) {
	const (
		topics = `  p.Listen: {kind: handler, topic: 0, func: 1, broker: jobs, ack: return, on-error: redeliver}
  p.Send: {kind: publish, broker: jobs, topic: 0, payload: 1}
`
		work = `func Listen(topic string, handler func(id string) error)
			func Send(topic, id string) error
			func set(id, state string) error { _, err := db.Exec("UPDATE mails SET state = $2 WHERE id = $1", id, state); return err }
			func deliver(id string) error { return set(id, "sent") }
			`
		dropsError = `func Setup() { Listen("mail", func(id string) error { if deliver(id) != nil { println() }; return nil }) }`
		acksFirst  = `func Run() { in, _ := ch.Consume("mail", "", true, false, false, false, nil); for m := range in { start(m.MessageId) } }`
	)
	sweep := func(loop, filter, body string) string {
		return `
			func Sweep() { ` + loop + ` { round() } }
			func round() {
				rows, _ := db.Query("SELECT id FROM mails WHERE ` + filter + `")
				for rows.Next() { var id string; rows.Scan(&id); ` + body + ` }
			}
			`
	}
	const tick, pending = "for range time.Tick(1)", "state = 'pending'"
	for name, src := range map[string]string{
		"no timer":        dropsError + sweep("<<~"+tick+">>", pending, "deliver(id)"),
		"other work":      dropsError + sweep(tick, pending, `<<set(id, "expired")~deliver(id)>>`),
		"other column":    dropsError + sweep(tick, "<<kind~state>> = 'pending'", "deliver(id)"),
		"other topic":     dropsError + sweep(tick, pending, `Send("<<report~mail>>", id)`),
		"relay":           dropsError + sweep(tick, pending, `Send("mail", id); <<set(id, "queued")~>>`),
		"row has left it": acksFirst + sweep(tick, pending, "start(id)") + `func start(id string) { <<set(id, "running");~>> ship(id); deliver(id) }`,
	} {
		enginetest.Fact(t, name, factSettings+topics, factDeclarations+work+src, Name, Run)
	}
}

// The walk does not follow a list of errors, and the evaluator cannot get through a long handler.
func TestCollectedErrorInLongHandler(t *testing.T) {
	enginetest.Fact(t, "returned", factSettings, factDeclarations+`
func Setup() { Subscribe(handle) }
func handle(id string) error {
	err := saveAll(id, len(id))
	if err == nil { return nil }
	`+strings.Repeat("err = relay(err); ", 100)+`
	return err
}
func relay(err error) error { `+strings.Repeat("err = same(err); ", 100)+`return err }
func same(err error) error { return err }
func saveAll(id string, n int) error {
	var errs []error
	for range n { if err := save(id); err != nil { errs = append(errs, err) } }
	if len(errs) > 0 { <<println()~return errs[0]>> }
	return nil
}`, Name, Run)
}

// The record of a processed message may be written by a function that gets the decoded message.
func TestFailedRecordInHelper(t *testing.T) {
	enginetest.Fact(t, "checked", factSettings, factDeclarations+`
func Setup() { Subscribe(func(id string) error { if id == "" { return nil }; return apply(id, len(id)) }) }
func apply(id string, size int) error {
	<<~if seen(id) { return nil }>>
	if size > 9 { if err := save(id); err != nil { return err } }
	if err := mark(id); err != nil { println() }
	return nil
}`, Name, Run)
}

// A requeue keeps a message only if its own failure prevents the acknowledgement of the batch.
func TestFailedRequeue(t *testing.T) {
	for onFailure, want := range map[string]verdict.Verdict{"println()": verdict.Unsafe, "return err": verdict.Safe} {
		pass := check.NewPass(Name, enginetest.BuildWith(t, factSettings, factDeclarations+`
func Drain() error {
	batch, err := Take()
	if err != nil { return err }
	for _, id := range batch {
		if save(id) == nil { continue }
		if err := PutBack(id); err != nil { `+onFailure+` }
	}
	return Finish(batch[0])
}`).Result)
		Run(pass)
		if got := pass.Results(); len(got) == 0 || got[0].Verdict != want {
			t.Errorf("%s: got %v, want %v", onFailure, got, want)
		}
	}
}
