package earlyack

import (
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

const storeFunc = `
func store(id string) error { _, err := db.Exec("INSERT INTO parcels (id) VALUES ($1)", id); return err }
`

func TestDeferredAckIsOneCause(t *testing.T) {
	for ack, want := range map[string]string{`d.Ack(false)`: "serve", `if err == nil { d.Ack(false) } else { d.Nack(false, true) }`: ""} {
		found := Check(enginetest.Build(t, storeFunc+`
func first(id string) error { if err := store(id); err != nil { println(err) }; return nil }
func second(id string) error { if err := store(id + "2"); err != nil { println(err) }; return nil }
var routes = map[string]func(string) error{"a": first, "b": second}
func serve(d amqp.Delivery) (err error) { defer func() { `+ack+` }(); return routes[string(d.Body)](d.MessageId) }
func Consume() {
	deliveries, _ := ch.Consume("q", "", false, false, false, false, nil)
	for d := range deliveries { serve(d) }
}`).Result, nil)
		if len(found) != 2 {
			t.Errorf("%s: got %d findings, want 2", ack, len(found))
		}
		for _, f := range found {
			if f.Cause.Function != want {
				t.Errorf("%s: the cause of %q is %q, want %q", ack, f.Message, f.Cause.Function, want)
			}
		}
	}
}

func TestAckOfAnotherMessage(t *testing.T) {
	for afterFailure, want := range map[string]int{"continue": 0, "": 1} {
		found := Check(enginetest.Build(t, storeFunc+`
func drain(batch <-chan amqp.Delivery) (failed error) {
	for d := range batch {
		if d.MessageId == "" { d.Ack(false); continue }
		if err := store(d.MessageId); err != nil { failed = err; `+afterFailure+` }
		d.Ack(false)
	}
	return failed
}
func pass(batch <-chan amqp.Delivery) { if err := drain(batch); err != nil { println(err) } }
func Work(batch <-chan amqp.Delivery) { defer func() { pass(batch) }(); pass(batch) }`).Result, nil)
		if len(found) != want {
			t.Errorf("%q: got %d findings, want %d", afterFailure, len(found), want)
		}
	}
}

func TestAppendToCapturedRecord(t *testing.T) {
	for owner, want := range map[string]bool{"loaded": false, "kept": true} {
		found := Check(enginetest.Build(t, storeFunc+`
type crate struct{ ids []string }
var kept = new(crate)
func load() (*crate, error) { c := new(crate); return c, db.QueryRow("SELECT ids FROM crates").Scan(&c.ids) }
func Flush() { for _, id := range kept.ids { store(id) } }
func Handle(d amqp.Delivery) {
	loaded, err := load()
	if err != nil { d.Nack(false, true); return }
	defer func() { println(loaded) }()
	`+owner+`.ids = append(`+owner+`.ids, d.MessageId)
	d.Ack(false)
}`).Result, nil)
		isBuffer := func(f finding.Finding) bool { return f.Category == beforeEffect }
		if got := slices.ContainsFunc(found, isBuffer); got != want {
			t.Errorf("%s: reported as a buffer: %v", owner, got)
		}
	}
}

func TestLossOfOneStep(t *testing.T) {
	for body, want := range map[string]string{
		`label(id)`: "the message is lost",
		`if len(d.Body) > 0 { if store(id) != nil { d.Nack(false, true); return } }; label(id)`: "this step is not retried",
	} {
		found := Check(enginetest.Build(t, storeFunc+`
func label(id string) { if _, err := db.Exec("INSERT INTO labels (id) VALUES ($1)", id); err != nil { println(err) } }
func Handle(d amqp.Delivery) { id := d.MessageId; `+body+`; d.Ack(false) }`).Result, nil)
		if len(found) != 1 || !strings.HasSuffix(found[0].Message, want) {
			t.Errorf("%s: want one finding with %q, got %v", body, want, found)
		}
	}
}
