//go:build go1.25

package engine

import (
	"errors"
	"testing"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/plan"
)

func TestRefusedPublish(t *testing.T) {
	const refused = `^without any fault, the queue refuses the publish to credited: no such exchange.\nDeclare it.\n` +
		`.*add "publish:credited" to Ignore`
	// announcing returns a handler that makes up to the given number of attempts to publish.
	announcing := func(attempts int) handler {
		return func(a *app, e event) error {
			for i := 0; i < attempts && a.announce(e.ID) != nil; i++ {
			}
			return setStatus(a, e)
		}
	}
	once, always := brokerConfig{refusals: 1}, brokerConfig{refusals: 1e6}
	program := func(attempts int) service { return consumer(settleAfter(time.Second, announcing(attempts))) }
	runCases(t, []testCase{
		{name: "a function ignores the error", service: service{handle: announcing(1)}.with(always), stops: refused},
		{name: "a program ignores the error", service: program(1).with(always), stops: refused},
		{name: "only another message is taken", service: program(1).with(once), messages: 2, stops: refused},
		{name: "a retry is taken", service: program(2).with(once), only: "crash at publish credited$"},
		{
			name: "the topic is ignored", service: program(1).with(always), only: "duplicate$",
			configure: func(s *Spec) { s.Ignore = []string{"publish:credited"} },
		},
		{
			name: "a relay keeps trying", service: server(storeEvent, time.Second, relayWith(skipLocked)).with(always),
			method: plan.Requests, stops: refused,
		},
	})
}

func TestClues(t *testing.T) {
	errNoRow := errors.New("no such account")
	updateBob := func(a *app, _ event) error {
		if rows, _ := a.db.update("accounts", withID("bob"), func(*row) {}); rows == nil {
			return errNoRow
		}
		return nil
	}
	// opensThenUses creates an account with the given ID for the first event, and fails for the second.
	opensThenUses := func(id string) service {
		return service{handle: func(a *app, e event) error {
			if e.Version > 1 {
				return updateBob(a, e)
			}
			_, err := a.db.insert("accounts", row{ID: id})
			return err
		}}
	}
	insertOrphan := func(a *app, e event) error {
		_, err := a.db.insert(orphans, row{ID: e.ID})
		return err
	}
	const (
		noRow      = "UPDATE accounts has found no row. If the row should exist, insert it in Setup"
		foreignKey = "^without any fault, INSERT orphans fails[^\n]*violates foreign key.*Insert the row that the foreign key refers to"
	)
	runCases(t, []testCase{
		{
			name: "a stall after an UPDATE", service: consumer(func(a *app, m received) { updateBob(a, m.event) }),
			stops: "does not acknowledge.*" + noRow, omits: "raise Timeout",
		},
		{
			name: "a stall after an upsert",
			service: consumer(func(a *app, m received) {
				updateBob(a, m.event)
				a.db.insert("accounts", row{ID: "bob"})
			}),
			stops: "raise Timeout", omits: "no row",
		},
		{
			name: "a failure after a SELECT", stops: "SELECT accounts has found no row",
			service: service{handle: func(a *app, _ event) error {
				a.db.find("accounts", noLock, withID("bob"))
				return errNoRow
			}},
		},
		{name: "a foreign key and a retry", service: consumer(settleAfter(time.Second, insertOrphan)), stops: foreignKey},
		{name: "a foreign key in a request", service: server(insertOrphan, 0, nil), method: plan.Requests, stops: foreignKey},
		{
			name: "a rejection",
			service: consumer(func(a *app, m received) {
				updateBob(a, m.event)
				m.settle(true)
			}),
			stops: "the program rejects message 1, which changes nothing.*" + noRow, omits: "succeeds",
		},
		{
			name: "an acknowledgement after an error",
			service: consumer(func(a *app, m received) {
				insertOrphan(a, m.event)
				m.ack()
			}),
			stops: foreignKey, says: "message 1 is acknowledged, but changes nothing",
		},
		{
			name: "a generated ID", service: opensThenUses("1001"), method: plan.Requests, messages: 2,
			stops: "request 2 fails.*moves each sequence, so a new row of accounts has got the ID 1001",
		},
		{name: "no generated ID", service: opensThenUses("eve"), method: plan.Requests, messages: 2, stops: noRow, omits: "sequence"},
		{
			name: "a topic that kafka-go does not know", stops: `kafkatest.Addr\(p, "TOPIC"\)`,
			service: service{handle: func(*app, event) error { return errors.New("[3] Unknown Topic Or Partition") }},
		},
	})
}
