//go:build go1.25

package engine

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/plan"
)

func TestProductionFaults(t *testing.T) {
	const lost = "accounts.cents too low + missing inbox"
	correct := settleAfter(time.Second, credit)
	subscribesOnce := service{broker: &brokerConfig{isLog: true}, main: func(a *app) {
		a.consumeOnce(correct)
		<-a.alive.Done()
	}}
	// skipsFailedRow goes on with the next row after a failed publish, and so reorders the events.
	skipsFailedRow := func(a *app) error {
		rows, err := a.db.find("outbox", noLock, everyRow)
		for _, r := range rows {
			if a.Publish("credited", map[string]string{"account_id": "ann", "event_id": r.ID}) == nil {
				a.db.delete("outbox", withID(r.ID))
			}
		}
		return err
	}
	// discardsOldRows returns a server whose relay discards the rows that exist when the relay starts.
	discardsOldRows := func(servesFirst bool) service {
		return service{isServer: true, broker: new(brokerConfig), main: func(a *app) {
			startRelay := func() {
				a.db.deleteAs(statement(op.Write, "TRUNCATE", "outbox"), everyRow)
				a.every(time.Second, relayWith(skipLocked))
			}
			if servesFirst {
				a.spawn(startRelay)
			} else {
				startRelay()
			}
			a.serve(func(a *app, e event) error {
				a.sleep(500 * time.Millisecond) // the start must wait for a slow request too
				return storeEvent(a, e)
			})
		}}
	}
	// inBatches returns a consumer that settles all waiting messages with the one error that store returns.
	inBatches := func(store func(*app, []event) error) service {
		return consumer(func(a *app, first received) {
			batch := []received{first}
			ctx, cancel := context.WithTimeout(a.alive, 100*time.Millisecond)
			defer cancel()
			for m, ok := first.from.next(ctx); ok; m, ok = first.from.next(ctx) {
				batch = append(batch, m)
			}
			var events []event
			for _, m := range batch {
				events = append(events, m.event)
			}
			err := store(a, events)
			for _, m := range batch {
				settleAfter(time.Second, func(*app, event) error { return err })(a, m)
			}
		})
	}
	// creditAll returns all errors, or only the last error.
	creditAll := func(keepsErrors bool) func(*app, []event) error {
		return func(a *app, events []event) (err error) {
			for _, e := range events {
				if !keepsErrors {
					err = nil
				}
				err = errors.Join(err, credit(a, e))
			}
			return err
		}
	}
	// uncheckedBulk ignores the error of a statement that it makes only for several messages.
	uncheckedBulk := func(a *app, events []event) error {
		if len(events) == 1 {
			_, err := a.db.insert("payments", row{ID: events[0].ID})
			return err
		}
		a.db.send(statement(op.Write, "COPY", "payments"), func(s *session) []row {
			for _, e := range events {
				s.written[rowKey{"payments", e.ID}] = &row{ID: e.ID}
			}
			return nil
		})
		return nil
	}
	// clearsAfterAny deletes all rows that it has read, if it has published at least one.
	clearsAfterAny := func(a *app) error {
		rows, err := a.db.find("outbox", noLock, everyRow)
		for i, r := range rows {
			if err := a.announce(r.ID); err != nil && i == 0 {
				return err
			} else if err != nil {
				break
			}
		}
		for _, r := range rows {
			a.db.delete("outbox", withID(r.ID))
		}
		return err
	}
	runCases(t, []testCase{
		{name: "a batch fails as a whole", service: inBatches(creditAll(true)), messages: 2, only: "backlog/(backlog|failure)"},
		{name: "a batch keeps only its last error", service: inBatches(creditAll(false)), messages: 2, only: "backlog/failure", fails: []string{"failure: " + lost}},
		{name: "a batch has a statement of its own", service: inBatches(uncheckedBulk), messages: 2, only: "backlog/failure", fails: []string{"failure: missing payments"}},
		{
			name: "a failed message is skipped, and the next is acknowledged", messages: 2, only: "backlog/failure",
			service: consumer(func(a *app, m received) {
				if credit(a, m.event) == nil {
					m.ack()
				}
			}),
			fails: []string{"failure: no acknowledgement"}, omits: "cannot tell",
		},
		{name: "workers have their own variables", service: consumer(func(a *app, m received) { a.spawn(func() { correct(a, m) }) }), messages: 2, only: "backlog/backlog"},
		{
			name: "a relay deletes the rows behind a failure", service: service{handle: storeEvent, relay: clearsAfterAny}, method: plan.Requests, messages: 2, only: "backlog",
			fails: []string{"failure: missing publish:credited"},
		},
		{
			name: "the relay of a program deletes the rows behind a failure", method: plan.Requests, messages: 2, only: "backlog/failure",
			service: server(storeEvent, 200*time.Millisecond, clearsAfterAny),
			fails:   []string{"failure: missing publish:credited"},
		},
		{
			name: "an order that also differs without a fault", method: plan.Requests, only: "failure at publish",
			service: func() service {
				var calls atomic.Int32
				return service{handle: func(a *app, _ event) error {
					order := []int{1, 2}
					if calls.Add(1) > 2 { // only the first two fault-free runs agree
						order = []int{2, 1}
					}
					for _, n := range order {
						for a.Publish("items", map[string]any{"key": "k", "n": n}) != nil && a.alive.Err() == nil {
						}
					}
					return setStatus(a, events[0])
				}}
			}(),
			fails: []string{"sometimes order of publish:items"},
		},
		{name: "a consumer joins its group again", service: consumer(correct).with(brokerConfig{isLog: true}), messages: 2, only: "rebalance"},
		{name: "a consumer joins its group only once", service: subscribesOnce, messages: 2, only: "rebalance", fails: []string{"rebalance: stall"}},
		{name: "a consumer connects only once", service: subscribesOnce, messages: 2, only: "cut connection", fails: []string{"cut connection: stall"}},
		{
			name: "a malformed message blocks the queue", messages: 2, only: "unreadable",
			service: consumer(func(a *app, m received) {
				if m.err != nil && a.sleep(time.Second) {
					m.requeue()
					return
				}
				correct(a, m)
			}),
			fails: []string{"unreadable message: stall"},
		},
		{
			name: "a shutdown acknowledges cancelled work", messages: 2, only: "shutdown",
			service: consumer(settleAfter(time.Second, func(a *app, e event) error {
				err := deduplicate(a, e, func(tx db) error {
					if err := a.child.running.Err(); err != nil {
						return err
					}
					return addCents(tx, e)
				})
				if a.child.running.Err() != nil {
					return nil
				}
				return err
			})),
			fails: []string{"shutdown: " + lost},
		},
		{
			name: "a program that ignores SIGTERM is killed", messages: 2, only: "shutdown",
			service: service{broker: new(brokerConfig), main: func(a *app) {
				a.consume(correct)
				<-a.alive.Done()
			}},
		},
		{
			name: "workers share a variable", messages: 2, only: "backlog/backlog",
			service: service{broker: new(brokerConfig), main: func(a *app) {
				latest := make(chan event, 1)
				latest <- event{}
				a.consume(func(a *app, m received) {
					<-latest
					latest <- m.event
					a.spawn(func() {
						a.db.find("accounts", noLock, everyRow)
						e := <-latest
						latest <- e
						credit(a, e)
						m.ack()
					})
					a.sleep(10 * time.Millisecond)
				})
			}},
			fails: []string{"backlog: " + lost},
		},
		{
			name: "a start clears the inbox", messages: 2, only: "message 2/crash at INSERT",
			service: service{broker: new(brokerConfig), main: func(a *app) {
				a.db.delete("inbox", everyRow)
				a.consume(correct)
			}},
			fails: []string{"crash: missing inbox"},
		},
		{name: "a relay stops at a failed row", service: service{handle: storeEvent, relay: relayWith(skipLocked)}, method: plan.Requests, messages: 2, only: "backlog"},
		{
			name: "a relay skips a failed row", service: service{handle: storeEvent, relay: skipsFailedRow}, method: plan.Requests, messages: 2, only: "backlog",
			fails: []string{"sometimes order of publish:credited"},
		},
		{name: "a server opens its port after its start", service: discardsOldRows(false), method: plan.Requests, only: "first start"},
		{name: "a server opens its port during its start", service: discardsOldRows(true), method: plan.Requests, only: "first start", fails: []string{"first start: missing publish:credited"}},
	})
}
