//go:build go1.25

package engine

import (
	"testing"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/plan"
)

func TestProductionFaults(t *testing.T) {
	const lost = "accounts.cents too low, missing inbox"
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
			a.serve(storeEvent)
		}}
	}
	runCases(t, []testCase{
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
			name: "a start clears the inbox", messages: 2, only: "restart",
			service: service{broker: new(brokerConfig), main: func(a *app) {
				a.db.delete("inbox", everyRow)
				a.consume(correct)
			}},
			fails: []string{"restart: missing inbox"},
		},
		{name: "a relay stops at a failed row", service: service{handle: storeEvent, relay: relayWith(skipLocked)}, method: plan.Requests, messages: 2, only: "backlog"},
		{
			name: "a relay skips a failed row", service: service{handle: storeEvent, relay: skipsFailedRow}, method: plan.Requests, messages: 2, only: "backlog",
			fails: []string{"failure: order of publish:credited"},
		},
		{name: "a server opens its port after its start", service: discardsOldRows(false), method: plan.Requests, only: "first start"},
		{name: "a server opens its port during its start", service: discardsOldRows(true), method: plan.Requests, only: "first start", fails: []string{"first start: missing publish:credited"}},
	})
}
