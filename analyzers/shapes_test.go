package analyzers_test

import (
	"testing"

	"github.com/deliverylint/deliverylint/analyzers"
	"github.com/deliverylint/deliverylint/analyzers/publishoutsidetx"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// TestPublisherThatOnlyLogs checks that it stands in for a broker, unlike one that does nothing.
func TestPublisherThatOnlyLogs(t *testing.T) {
	for body, want := range map[string]int{"slog.Info(topic)": 1, "": 0} {
		p := enginetest.Build(t, `type Bus interface{ Publish(topic string, event any) error }
type logBus struct{}
func (logBus) Publish(topic string, event any) error { `+body+`; return nil }
func cancel(bus Bus, id string) error {
	if _, err := db.Exec("DELETE FROM orders WHERE id = $1", id); err != nil { return err }
	return bus.Publish("order.cancelled", id)
}
func Cancel(id string) error { return cancel(logBus{}, id) }`)
		if got := publishoutsidetx.Check(p.Result, nil); len(got) != want {
			t.Errorf("%q: got %v, want %d findings", body, got, want)
		}
	}
}

func TestShapesProveNothing(t *testing.T) {
	p := enginetest.Build(t, `type Paid struct{ ID string }
type Inbox interface{ Add(tx *sql.Tx, id string) error }
//deliverylint:handler ack=return on-error=redeliver
func Known(inbox Inbox, e Paid) error {
	tx, _ := db.Begin()
	if err := inbox.Add(tx, e.ID); err != nil { return err }
	if _, err := tx.Exec("UPDATE accounts SET n = n + 1 WHERE id = $1", e.ID); err != nil { return err }
	return tx.Commit()
}
func HandleTwice(e Paid) error { _, err := db.Exec("UPDATE accounts SET balance = balance + $1", e.ID); return err }
func HandleAndPublish(e Paid) error {
	if _, err := db.Exec("DELETE FROM carts WHERE id = $1", e.ID); err != nil { return err }
	return ch.Publish("", e.ID, false, false, amqp.Publishing{})
}`)
	want := map[string]int{"missinginbox": 1, "publishoutsidetx": 1, "checkthenact": 0, "earlyack": 0}
	for _, rule := range analyzers.All() {
		count, ok := want[rule.Name]
		if !ok {
			continue
		}
		pass := check.NewPass(rule.Name, p.Result)
		rule.Run(pass)
		if found := pass.Findings(); len(found) != count || count > 0 && found[0].Presumed != "" && found[0].Tier != finding.Warning {
			t.Errorf("%s: got %v, want %d warnings", rule.Name, found, count)
		}
		for _, site := range pass.Results() {
			if site.Verdict == verdict.Safe {
				t.Errorf("%s: %s is safe: %v", rule.Name, site.Site, site.Reasons)
			}
		}
	}
}
