//go:build go1.25

package engine

import (
	"context"
	"testing"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/plan"
)

func TestCrashes(t *testing.T) {
	recordsFirst := func(a *app, e event) error {
		if isNew, err := a.db.insert("inbox", row{ID: e.ID}); err != nil || !isNew {
			return err
		}
		return addCents(a.db, e)
	}
	publishesAfterCommit := func(a *app, e event) error {
		if err := credit(a, e); err != nil {
			return err
		}
		return a.announce(e.ID)
	}
	runCases(t, []testCase{
		{name: "an inbox passes each scenario", service: service{handle: credit}, messages: 2},
		{
			name: "an inbox row before the effect", service: service{handle: recordsFirst}, only: "crash",
			fails: []string{"crash: accounts.cents too low"},
			says:  `INSERT inbox\n +UPDATE accounts +<-- injected fault: the process CRASHES before this\n2. Message 1 is delivered again, to process B`,
		},
		{
			name: "an inbox row after the effect", only: "duplicate$|crash",
			service: service{handle: func(a *app, e event) error {
				if seen, err := a.db.find("inbox", noLock, withID(e.ID)); err != nil || len(seen) > 0 {
					return err
				}
				if err := addCents(a.db, e); err != nil {
					return err
				}
				_, err := a.db.insert("inbox", row{ID: e.ID})
				return err
			}},
			fails: []string{"crash: accounts.cents too high"},
		},
		{
			name: "an inbox whose answer is ignored", only: "duplicate$|crash",
			service: service{handle: func(a *app, e event) error {
				return a.db.inTx(func(tx db) error {
					if _, err := tx.insert("inbox", row{ID: e.ID}); err != nil {
						return err
					}
					return addCents(tx, e)
				})
			}},
			fails: []string{"redelivery: accounts.cents too high"},
		},
		{
			name: "an inbox row outside the transaction", only: "crash",
			service: service{handle: func(a *app, e event) error {
				return a.db.inTx(func(tx db) error {
					if isNew, err := a.db.insert("inbox", row{ID: e.ID}); err != nil || !isNew {
						return err
					}
					return addCents(tx, e)
				})
			}},
			fails: []string{"crash: accounts.cents too low"}, says: "on another connection: INSERT inbox",
		},
		{
			name: "memory is lost before the acknowledgement", only: "duplicate$|crash",
			service: service{handle: func(a *app, e event) error {
				if a.memory[e.ID] {
					return nil
				}
				a.memory[e.ID] = true
				return addCents(a.db, e)
			}},
			fails: []string{"crash: accounts.cents too high"}, says: "CRASHES before its acknowledgement",
		},
		{
			name: "a crashed process has no further effect", only: "crash at UPDATE",
			service: service{handle: func(a *app, e event) error {
				err := setStatus(a, e)
				if err != nil {
					a.Publish("errors", err.Error())
				}
				return err
			}},
		},
		{
			name: "a panic after a fault is a crash", only: "failure",
			service: service{handle: func(a *app, e event) error {
				if err := credit(a, e); err != nil {
					panic(err)
				}
				return nil
			}},
		},
		{
			name: "a publish after the commit", service: service{handle: publishesAfterCommit}, method: plan.Requests, only: "crash",
			fails: []string{"crash: accounts and inbox without publish:credited"},
		},
		{
			name: "a publish after the commit of a program", service: server(publishesAfterCommit, 0, nil), method: plan.Requests, only: "crash",
			fails: []string{"crash: accounts and inbox without publish:credited"},
		},
		{
			name: "a request comes again if its response is lost in a crash", only: "crash at acknowledgement",
			service: service{isServer: true, main: func(a *app) {
				a.serve(func(a *app, e event) error { return addCents(a.db, e) })
			}},
			fails: []string{"crash: accounts.cents too high"},
		},
		{
			name: "an acceptance covers no other fault", service: service{handle: recordsFirst}, only: "crash|failure",
			accept: []string{"failure at UPDATE accounts"}, fails: []string{"crash: accounts.cents too low"},
		},
		{name: "an outbox passes each scenario", service: service{handle: storeEvent, relay: relayWith(skipLocked)}, method: plan.Requests},
		{
			name: "a relay deletes a row before it publishes", service: service{handle: storeEvent, relay: relayDeletingFirst}, only: "crash at relay",
			fails: []string{"crash: missing publish:credited"},
		},
		{
			name: "the first of two relays deletes before it publishes", only: "crash at relay",
			service: service{handle: storeEvent, relay: func(*app) error { return nil }, start: func(a *app) error {
				a.Relay(func(context.Context) error { return relayDeletingFirst(a) })
				return nil
			}},
			fails: []string{"crash: missing publish:credited"},
		},
		{name: "a lease of minutes ends", service: service{handle: storeEvent, relay: leasingRelay(5 * time.Minute)}, only: "crash at relay"},
		{name: "a lease of hours ends", service: service{handle: storeEvent, relay: leasingRelay(6 * time.Hour)}, only: "crash at relay"},
		{
			name: "a lease of a week does not end", service: service{handle: storeEvent, relay: leasingRelay(7 * 24 * time.Hour)}, only: "crash at relay publish",
			fails: []string{"crash: extra outbox + missing publish:credited"}, says: "An hour passes.*A day passes",
		},
		{name: "the lease of a program ends", service: server(storeEvent, time.Second, leasingRelay(6*time.Hour)), method: plan.Requests, only: "crash at publish"},
		{name: "a consumer passes each scenario", service: consumer(settleAfter(time.Second, credit)), messages: 2},
		{
			name: "a program that exits after a fault starts again", only: "failure",
			service: consumer(func(a *app, m received) {
				if credit(a, m.event) != nil {
					a.child.Kill()
					return
				}
				m.ack()
			}),
		},
		{
			name: "a program that exits for a duplicate", only: "duplicate$",
			service: consumer(func(a *app, m received) {
				if a.memory[m.ID] {
					a.child.Kill()
					return
				}
				a.memory[m.ID] = true
				settleAfter(time.Second, credit)(a, m)
			}),
			fails: []string{"duplicate: exit"},
		},
	})
}

func TestLostPublishes(t *testing.T) {
	through := func(broker brokerConfig) service {
		return service{handle: storeEvent, relay: relayWith(skipLocked), broker: &broker}
	}
	// retrying repeats a publish once if it fails, with the ID that id returns.
	retrying := func(id func(attempt int) string) service {
		return service{broker: new(brokerConfig), handle: func(a *app, e event) error {
			a.db.find("accounts", noLock, everyRow)
			if a.announce(id(1)) == nil {
				return nil
			}
			return a.announce(id(2))
		}}
	}
	runCases(t, []testCase{
		{name: "a confirmed publish", service: through(brokerConfig{}), only: "publish"},
		{
			name: "an unconfirmed publish", service: through(brokerConfig{risk: op.Unconfirmed}), only: "publish",
			fails: []string{"no confirmation: missing publish:credited"},
		},
		{
			name: "a transient publish", service: through(brokerConfig{risk: op.Transient}), only: "publish",
			fails: []string{"broker restart: missing publish:credited"},
		},
		{
			name: "a publish without a queue", service: through(brokerConfig{isExchange: true}), only: "publish",
			fails: []string{"no queue: missing publish:credited"},
		},
		{name: "a retry with the same ID", service: retrying(func(int) string { return "e1" }), method: plan.Requests, only: "late answer"},
		{
			name: "a retry with a new ID", service: retrying(func(attempt int) string { return events[attempt].ID }), method: plan.Requests, only: "late answer",
			fails: []string{"late answer: extra publish:credited"},
		},
	})
}
