//go:build go1.25

package engine

import (
	"testing"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/plan"
)

// An operation hangs before its process crashes, so that code which does not wait for it shows its bug.
func TestHangs(t *testing.T) {
	const lost = "accounts.cents too low + missing inbox"
	// within runs f in a goroutine, and reports whether f has succeeded in time.
	within := func(a *app, limit time.Duration, f func() error) bool {
		succeeded := make(chan struct{})
		a.spawn(func() {
			if f() == nil {
				close(succeeded)
			}
		})
		return closesWithin(succeeded, limit)
	}
	inPool := func(a *app, m received) { a.spawn(func() { settleAfter(time.Second, credit)(a, m) }) }
	// marking returns a relay that publishes the rows that it has read, and then deletes either those rows or all.
	marking := func(deletesAll bool) func(*app) error {
		return func(a *app) error {
			rows, err := a.db.find("outbox", noLock, everyRow)
			for _, r := range rows {
				if err := a.announce(r.ID); err != nil {
					return err
				}
				a.db.delete("outbox", func(other row) bool { return deletesAll || other.ID == r.ID })
			}
			return err
		}
	}
	runCases(t, []testCase{
		{
			name: "an acknowledgement before the work", only: "crash at UPDATE|duplicate$",
			service: consumer(func(a *app, m received) {
				m.ack()
				credit(a, m.event)
			}),
			fails: []string{"crash: " + lost, "early acknowledgement"},
		},
		{
			name: "an acknowledgement after a fixed time", only: "crash at UPDATE",
			service: consumer(func(a *app, m received) {
				within(a, 200*time.Millisecond, func() error { return credit(a, m.event) })
				m.ack()
			}),
			fails: []string{"crash: " + lost}, says: "HANGS.*acknowledges the message.*CRASHES",
		},
		{
			name: "a relay takes a timeout for a success", method: plan.Requests, only: "crash at publish",
			service: server(storeEvent, time.Second, func(a *app) error {
				rows, err := a.db.find("outbox", noLock, everyRow)
				for _, r := range rows {
					within(a, 2*time.Second, func() error { return a.announce(r.ID) })
					a.db.delete("outbox", withID(r.ID))
				}
				return err
			}),
			fails: []string{"crash: missing publish:credited"},
		},
		{
			// The timeout equals a quarter of the test's Timeout, and must end before the crash each time.
			name: "a request takes a timeout of five seconds for a success", method: plan.Requests, only: "crash at publish",
			service: server(func(a *app, e event) error {
				err := addCents(a.db, e)
				within(a, 5*time.Second+time.Millisecond, func() error { return a.announce(e.ID) })
				return err
			}, 0, nil),
			fails: []string{"crash: missing publish:credited"},
		},
		{
			// If the retry got through, the acknowledgement would follow an insert, and hide the bug.
			name: "a retry of the operation that hangs", only: "crash at INSERT",
			service: consumer(func(a *app, m received) {
				insert := func() error {
					_, err := a.db.insert("payments", row{ID: m.ID})
					return err
				}
				if !within(a, 350*time.Millisecond, insert) {
					a.spawn(func() { insert() })
				}
				a.sleep(200 * time.Millisecond)
				m.ack()
			}),
			fails: []string{"crash: missing payments"}, says: "HANGS too",
		},
		{
			name: "an acknowledgement waits for the retry", only: "crash at INSERT",
			service: consumer(func(a *app, m received) {
				for !within(a, 350*time.Millisecond, func() error { return credit(a, m.event) }) && a.alive.Err() == nil {
				}
				m.ack()
			}),
		},
		{name: "workers acknowledge single messages", service: consumer(inPool), messages: 2, only: "overtaking"},
		{
			name: "workers commit an offset", service: consumer(inPool).with(brokerConfig{isLog: true}), messages: 2, only: "overtaking",
			fails: []string{"overtaking: " + lost},
		},
		{name: "a relay deletes the rows that it has read", service: server(storeEvent, time.Second, marking(false)), method: plan.Requests, messages: 2, only: "overtaking"},
		{
			name: "a relay deletes all rows", service: server(storeEvent, time.Second, marking(true)), method: plan.Requests, messages: 2, only: "overtaking",
			fails: []string{"overtaking: missing publish:credited"},
		},
		{
			name: "a function does not wait for its publish", method: plan.Requests, only: "crash at publish",
			service: service{broker: new(brokerConfig), handle: func(a *app, e event) error {
				_, err := a.db.find("accounts", noLock, everyRow)
				go a.announce(e.ID)
				a.sleep(time.Millisecond)
				return err
			}},
			fails: []string{"crash: missing publish:credited"}, says: "had returned nil by then",
		},
	})
}
