//go:build go1.25

package engine

import (
	"errors"
	"testing"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fault"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op/optest"
	"github.com/deliverylint/deliverylint/deliverytest/internal/plan"
)

// retrying returns a handler that tries to credit several times. It then returns the result of giveUp.
func retrying(attempts int, giveUp handler) handler {
	return func(a *app, e event) error {
		for range attempts {
			if err := credit(a, e); err == nil || a.alive.Err() != nil {
				return err
			}
		}
		return giveUp(a, e)
	}
}

func drop(*app, event) error { return nil }

func publishDeadLetter(a *app, e event) error { return a.Publish("dead", e) }

func withDeadLetters(s *Spec) { s.DeadLetters = []string{"publish:dead"} }

func TestOutages(t *testing.T) {
	const lost = "outage: accounts.cents too low + missing inbox"
	ignoresErrors := func(a *app, e event) error {
		credit(a, e)
		return nil
	}
	rejectsDuplicate := func(a *app, e event) error {
		isNew, err := a.db.insert("inbox", row{ID: e.ID})
		if err == nil && !isNew {
			return errors.New("duplicate key")
		}
		return err
	}
	limited := brokerConfig{deliveryLimit: 20}
	// countingDeliveries returns each error of its publish, until it has stored the given number of attempts.
	countingDeliveries := func(limit int) service {
		return service{handle: func(a *app, e event) error {
			rows, err := a.db.update("accounts", everyRow, func(r *row) { r.Version++ })
			if err != nil || rows[0].Version >= limit {
				return err
			}
			return a.announce(e.ID)
		}}
	}
	ignoringCount := func(s *Spec) { s.Ignore = []string{"accounts.version"} }
	doubling := consumer(settleAfter(0, func(a *app, e event) error {
		for pause := time.Second; credit(a, e) != nil && a.sleep(pause); pause *= 2 {
		}
		return nil
	}))
	runCases(t, []testCase{
		{name: "an ignored error", service: service{handle: ignoresErrors}, only: "failure", fails: []string{"failure: accounts.cents too low + missing inbox"}},
		{name: "ignored errors are accepted", service: service{handle: ignoresErrors}, only: "failure|outage", accept: []string{"ignored errors"}},
		{name: "each fault at one operation is accepted", service: service{handle: ignoresErrors}, only: "at COMMIT", accept: []string{"fault at COMMIT"}},
		{
			name: "a record of failed attempts", only: "failure",
			service: service{handle: func(a *app, e event) error {
				err := credit(a, e)
				if err != nil {
					a.db.insert("failed_attempts", row{ID: e.ID})
				}
				return err
			}},
			fails: []string{"failure: extra failed_attempts"}, says: `add to Ignore: "failed_attempts"`,
		},
		{
			name: "a relay ignores an error", only: "failure at relay publish",
			service: service{handle: storeEvent, relay: func(a *app) error {
				rows, err := a.db.find("outbox", noLock, everyRow)
				for _, r := range rows {
					a.announce(r.ID)
					a.db.delete("outbox", withID(r.ID))
				}
				return err
			}},
			fails: []string{"failure: missing publish:credited"},
		},
		{name: "12 attempts end in the outage", service: service{handle: retrying(12, drop)}, only: "outage at BEGIN", fails: []string{lost}},
		{name: "13 attempts outlast the outage", service: service{handle: retrying(13, drop)}, only: "outage at BEGIN"},
		{
			name: "a program gives up after ten attempts", only: "outage",
			service: consumer(settleAfter(time.Second, retrying(10, drop))), fails: []string{lost},
		},
		{name: "a program outlasts the outage", service: consumer(settleAfter(time.Second, retrying(13, drop))), only: "outage"},
		{
			name: "a backoff that keeps doubling", service: doubling, only: "outage",
			fails: []string{"no Accept"}, says: "add to the Service: Attempts: 8",
		},
		{name: "that backoff with fewer attempts", service: doubling, only: "outage", configure: func(s *Spec) { s.Attempts = 8 }},
		{
			name: "only the second message ignores an error", messages: 2, only: "message ./failure at UPDATE",
			service: consumer(settleAfter(time.Second, func(a *app, e event) error {
				if err := credit(a, e); e.Version == 1 {
					return err
				}
				return nil
			})),
			fails: []string{"failure: accounts.cents too low + missing inbox"},
		},
		{
			name: "a handler gives up after ten deliveries", service: countingDeliveries(10), only: "outage at publish", configure: ignoringCount,
			fails: []string{"outage: missing publish:credited"},
		},
		{name: "a handler's deliveries outlast the outage", service: countingDeliveries(13), only: "outage at publish", configure: ignoringCount, omits: "the same as"},
		{name: "a shorter outage", service: service{handle: retrying(3, drop)}, only: "outage at BEGIN", configure: func(s *Spec) { s.Attempts = 2 }},
		{name: "an outage without a retry repeats the failure", service: service{handle: credit}, only: "at BEGIN", says: "the same as the scenario failure at BEGIN"},
		{name: "a dead letter comes again", service: service{handle: retrying(2, publishDeadLetter)}, configure: withDeadLetters},
		{
			name: "an undeclared dead letter", service: service{handle: retrying(2, publishDeadLetter)}, only: "outage at BEGIN",
			fails: []string{"outage: accounts.cents too low + extra publish:dead + missing inbox"}, says: `add to DeadLetters instead: "publish:dead"`,
		},
		{
			name: "a duplicate is always a dead letter", only: "duplicate$", configure: withDeadLetters,
			service: service{handle: func(a *app, e event) error {
				if rejectsDuplicate(a, e) != nil {
					return publishDeadLetter(a, e)
				}
				return nil
			}},
			fails: []string{"duplicate: dead letter"},
		},
		{name: "a duplicate always fails", service: service{handle: rejectsDuplicate}, only: "duplicate$", fails: []string{"duplicate: no acknowledgement"}},
		{
			name: "a backoff that outlasts the timeout", only: "outage at BEGIN",
			service: service{handle: func(a *app, e event) error {
				for credit(a, e) != nil && a.sleep(10*time.Second) {
				}
				return nil
			}},
			fails: []string{"no Accept"}, says: "An outage lasts for 12 attempts",
		},
		{
			name: "an error releases the inbox row", only: "late answer",
			service: service{handle: func(a *app, e event) error {
				err := credit(a, e)
				if err != nil {
					a.db.delete("inbox", withID(e.ID))
				}
				return err
			}},
			fails: []string{"late answer: accounts.cents too high"},
		},
		{
			name: "a later message would overwrite the loss", messages: 2, only: "message 1/failure",
			service: service{handle: func(a *app, e event) error {
				err := setStatus(a, e)
				if e.Version == 1 {
					return nil
				}
				return err
			}},
			fails: []string{"failure: accounts.status + accounts.version too low"},
		},
		{name: "redeliveries without a pause use up the limit", service: consumer(settleAfter(0, credit)).with(limited), only: "outage", fails: []string{lost}},
		{name: "redeliveries with a pause outlast the outage", service: consumer(settleAfter(time.Second, credit)).with(limited), only: "outage"},
		{
			name: "the broker keeps a dead letter", only: "outage",
			service: consumer(settleAfter(0, credit)).with(brokerConfig{deliveryLimit: 3, keepsDeadLetters: true}),
		},
		{
			name: "a program never tries again", only: "failure at UPDATE",
			service: consumer(func(a *app, m received) {
				if credit(a, m.event) == nil {
					m.ack()
				}
			}),
			fails: []string{"failure: no acknowledgement"},
		},
		{
			name: "a relay stops after an error", method: plan.Requests, only: "failure at poll",
			service: service{isServer: true, broker: new(brokerConfig), main: func(a *app) {
				a.spawn(func() {
					for a.sleep(time.Second) && leasingRelay(time.Minute)(a) == nil {
					}
				})
				a.serve(storeEvent)
			}},
			fails: []string{"no Accept"}, says: "does not repeat its poll UPDATE outbox",
		},
	})
}

// A relay that sends only what the handler has failed to publish has work only after a first fault.
func TestTwoFaults(t *testing.T) {
	publishOrStore := func(a *app, e event) error {
		if _, err := a.db.find("accounts", noLock, everyRow); err != nil || a.announce(e.ID) == nil {
			return err
		}
		_, err := a.db.insert("outbox", row{ID: e.ID})
		return err
	}
	const lost = "crash, failure: missing publish:credited"
	runCases(t, []testCase{
		{name: "a correct function", service: service{handle: publishOrStore, relay: leasingRelay(time.Minute)}, method: plan.Requests},
		{name: "a wrong function", service: service{handle: publishOrStore, relay: relayDeletingFirst}, method: plan.Requests, only: "after a failure", fails: []string{lost}},
		{name: "a correct program", service: server(publishOrStore, time.Second, leasingRelay(time.Minute)), method: plan.Requests, only: "after a failure"},
		{name: "a wrong program", service: server(publishOrStore, time.Second, relayDeletingFirst), method: plan.Requests, only: "after a failure", fails: []string{lost}},
	})
}

// The engine can inject any list of faults, also one that package plan does not choose.
func TestListsOfFaults(t *testing.T) {
	at := func(kind *fault.Kind, operation string) fault.Fault {
		return fault.Fault{Kind: kind, Operation: optest.ID(operation)}
	}
	onErrorPath := []fault.Fault{at(fault.Outage, "BEGIN"), at(fault.Failure, "publish dead")}
	ignoresError := func(a *app, e event) error {
		publishDeadLetter(a, e)
		return nil
	}
	twoCrashes := []fault.Fault{at(fault.Crash, "UPDATE accounts"), at(fault.Crash, "acknowledgement")}
	runCases(t, []testCase{
		{name: "a dead letter fails", service: service{handle: retrying(2, publishDeadLetter)}, configure: withDeadLetters, faults: onErrorPath},
		{
			name: "the error of a dead letter is ignored", service: service{handle: retrying(2, ignoresError)}, configure: withDeadLetters, faults: onErrorPath,
			fails: []string{"failure: accounts.cents too low + missing inbox"},
		},
		{name: "a program crashes twice", service: consumer(settleAfter(time.Second, credit)), faults: twoCrashes},
		{
			name: "a program without an inbox crashes twice", faults: twoCrashes,
			service: consumer(settleAfter(time.Second, func(a *app, e event) error { return addCents(a.db, e) })),
			fails:   []string{"crash: accounts.cents too high"}, says: "UPDATE accounts +<-- injected fault: the process CRASHES.*B starts.*acknowledges the message +<-- injected fault: the process CRASHES",
		},
		{
			name: "the first fault never comes", service: service{handle: credit}, faults: []fault.Fault{at(fault.Failure, "SELECT other"), at(fault.Crash, "COMMIT")},
			fails: []string{"crash: unreached step"}, says: `the operation "SELECT other"`,
		},
		{
			name: "a verdict that a wrapped call cannot carry out", service: service{handle: retrying(2, publishDeadLetter)},
			faults: []fault.Fault{at(fault.Outage, "BEGIN"), at(&fault.Kind{Effect: fault.Effect{Before: op.Throttle}}, "publish dead")},
			stops:  "cannot carry out the verdict Throttle",
		},
	})
}
