//go:build go1.25

package engine

import (
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/plan"
)

// pay stores a payment and credits the account, in one transaction if isAtomic is true.
func pay(isAtomic bool) handler {
	return func(a *app, e event) error {
		store := func(d db) error {
			if _, err := d.insert("payments", row{ID: e.ID}); err != nil {
				return err
			}
			return addCents(d, e)
		}
		if isAtomic {
			return a.db.inTx(store)
		}
		return store(a.db)
	}
}

// Each bug gets its own report, and the Accept for one bug hides no other bug.
func TestSeparateBugs(t *testing.T) {
	counting := func(next handler) service {
		return service{handle: func(a *app, e event) error {
			if _, err := a.db.insert("visits", row{ID: e.ID}); err != nil {
				return err
			}
			return next(a, e)
		}}
	}
	thanking := func(next handler) service {
		return service{handle: func(a *app, e event) error {
			if err := next(a, e); err != nil {
				return err
			}
			a.Publish("thanks", e)
			return nil
		}}
	}
	// publishesBeforeCommit also checks its inbox without a lock.
	publishesBeforeCommit := func(a *app, e event) error {
		return a.db.inTx(func(tx db) error {
			if seen, err := tx.find("inbox", noLock, withID(e.ID)); err != nil || len(seen) > 0 {
				return err
			}
			if _, err := tx.insert("inbox", row{ID: e.ID}); err != nil {
				return err
			}
			return a.Publish("credited", e)
		})
	}
	const counter = "crash, failure, late answer: visits without accounts and payments"
	thanks := []string{"crash, late answer: accounts and payments without publish:thanks", "failure: missing publish:thanks"}
	runCases(t, []testCase{
		{name: "a counter", service: counting(pay(true)), method: plan.Requests, only: "crash|failure|late", fails: []string{counter}},
		{
			name: "a counter and no transaction", service: counting(pay(false)), method: plan.Requests, only: "crash|failure|late", accept: []string{counter},
			fails: []string{"crash, failure, late answer: payments and visits without accounts"},
			says:  `Done, although the request has failed[^\n]*\n +payments has the extra row .*Not done[^\n]*\n +accounts.cents where id = "ann": got 0, want 100`,
		},
		{name: "a note that may be lost", service: thanking(pay(true)), method: plan.Requests, only: "crash|failure|late", fails: thanks},
		{
			name: "that note and no transaction", service: thanking(pay(false)), method: plan.Requests, only: "crash|failure|late", accept: thanks,
			fails: []string{"crash, failure, late answer: payments without accounts and publish:thanks"},
		},
		{name: "a stored line for a lost note", service: thanking(pay(true)), method: plan.Requests, accept: []string{"fault: missing publish:thanks"}},
		{
			name: "that stored line and no transaction", service: thanking(pay(false)), method: plan.Requests, only: "crash", accept: []string{"fault: missing publish:thanks"},
			fails: []string{"crash: payments without accounts and publish:thanks"},
		},
		{
			name: "a race and a publish before the commit", service: service{handle: publishesBeforeCommit}, only: "race|crash|failure",
			fails: []string{"duplicate race: copies of credited", "crash, failure: copies of credited"},
		},
		{
			name: "a missing inbox costs one line", service: consumer(settleAfter(time.Second, func(a *app, e event) error { return addCents(a.db, e) })), messages: 2,
			fails: []string{"redelivery: accounts.cents too high"},
			says:  `1. Message 1 is delivered.\n +UPDATE accounts\n.*2. Message 1 is delivered again. +<-- injected fault: duplicate\n +UPDATE accounts\n`,
		},
		{
			name: "half of a transfer", method: plan.Requests, only: "crash",
			service: service{handle: func(a *app, e event) error {
				_, err := a.db.insert("accounts", row{ID: "bob", Cents: -e.Cents})
				return errors.Join(err, addCents(a.db, e))
			}},
			fails: []string{"crash: accounts without accounts.cents too low"},
		},
		{
			name: "a failed request only leaves a log", method: plan.Requests, only: "failure",
			service: service{handle: func(a *app, e event) error {
				err := pay(true)(a, e)
				if err != nil {
					a.db.insert("log", row{ID: e.ID})
				}
				return err
			}},
			fails: []string{"failure: extra log"}, says: `add to Ignore: "log"`,
		},
		{
			name: "an accepted duplicate hides no wrong order", method: plan.Requests, only: "failure at publish items$", accept: []string{"copies of items"},
			service: service{handle: func(a *app, e event) error {
				send := func(n int) error { return a.Publish("items", map[string]any{"key": "k", "n": n}) }
				if err := errors.Join(setStatus(a, e), send(1), send(2)); err != nil {
					return errors.Join(send(1), send(2))
				}
				return nil
			}},
			fails: []string{"sometimes order of publish:items"},
		},
	})
}

// Correct code beside a bug does not make the bug pass.
func TestNoExcuses(t *testing.T) {
	const lost = "accounts.cents too low + missing inbox + missing publish:credited"
	ignoresErrors := func(a *app, e event) error {
		storeEvent(a, e)
		return nil
	}
	cleansUp := func(a *app) error {
		return errors.Join(relayWith(skipLocked)(a), a.db.delete("inbox", func(r row) bool { return r.Version > 100 }))
	}
	// extending lets each message add an hour to a deadline, in the inbox's transaction if isAtomic is true.
	extending := func(isAtomic bool) service {
		extend := func(d db) error {
			_, err := d.update("tickets", everyRow, func(r *row) { r.Due = r.Due.Add(5 * time.Hour) })
			return err
		}
		return service{
			handle: func(a *app, e event) error {
				isNew := false
				err := deduplicate(a, e, func(tx db) error {
					isNew = true
					tx.insert("outbox", row{ID: e.ID})
					if _, err := tx.insert("tickets", row{ID: "t", Due: time.Now().Add(2 * time.Hour)}); err != nil || !isAtomic {
						return err
					}
					return extend(tx)
				})
				if err != nil || !isNew || isAtomic {
					return err
				}
				return extend(a.db)
			},
			relay: func(a *app) error {
				_, err := a.db.update("tickets", func(r row) bool { return r.Due.Before(time.Now()) }, func(r *row) { r.Status = "closed" })
				return errors.Join(err, relayWith(skipLocked)(a))
			},
		}
	}
	// decoding goes on with the zero message after an error unless returns is true.
	decoding := func(returns bool) service {
		return consumer(func(a *app, m received) {
			if m.err == nil || !returns {
				a.db.insert("payments", row{ID: m.ID})
			}
			m.ack()
		})
	}
	// invalidating clears a cache after its commit, and returns the error of that delete only if checks is true.
	invalidating := func(checks bool) service {
		return service{handle: func(a *app, e event) error {
			if err := credit(a, e); err != nil {
				return err
			}
			if err := a.db.delete("cache", withID("ann")); checks {
				return err
			}
			return nil
		}}
	}
	// parking keeps the first row that fails as a dead letter. It deletes the rows behind it too if dropsBatch is true.
	parking := func(dropsBatch bool) service {
		return service{handle: storeEvent, relay: func(a *app) error {
			return a.db.inTx(func(tx db) error {
				rows, err := tx.find("outbox", forUpdate, everyRow)
				hasFailed := false
				for _, r := range rows {
					if !(hasFailed && dropsBatch) && a.announce(r.ID) != nil {
						hasFailed = true
						tx.insert("dead", r)
					}
					tx.delete("outbox", withID(r.ID))
				}
				return err
			})
		}}
	}
	withDeadTable := func(s *Spec) { s.DeadLetters = []string{"dead"} }
	// watchesOutbox publishes from its handler, beside a loop that reads an empty table called outbox.
	watchesOutbox := consumer(settleAfter(time.Second, func(a *app, e event) error {
		return deduplicate(a, e, func(db) error { return a.announce(e.ID) })
	}))
	watchesOutbox.main = func(consume func(*app)) func(*app) {
		return func(a *app) {
			a.every(time.Second, relayWith(skipLocked))
			consume(a)
		}
	}(watchesOutbox.main)
	// publishesAtOnce sends its outbox row right after the commit, and has a relay for what is left.
	publishesAtOnce := server(func(a *app, e event) error {
		if err := storeEvent(a, e); err != nil || a.announce(e.ID) != nil {
			return err
		}
		return a.db.delete("outbox", withID(e.ID))
	}, time.Second, relayWith(skipLocked))
	runCases(t, []testCase{
		{
			name: "a cleanup beside a lost message", only: "failure at UPDATE", fails: []string{"failure: " + lost},
			service: service{handle: ignoresErrors, relay: cleansUp}, omits: "add to Ignore",
		},
		{
			name: "a cleanup acts when the test ends a lease", only: "crash at relay publish",
			service: service{
				handle: func(a *app, e event) error {
					_, err := a.db.insert("receipts", row{ID: e.ID, Due: time.Now().Add(30 * time.Minute)})
					return errors.Join(err, storeEvent(a, e))
				},
				relay: func(a *app) error {
					return errors.Join(leasingRelay(time.Minute)(a), a.db.delete("receipts", func(r row) bool { return r.Due.Before(time.Now()) }))
				},
			},
			fails: []string{"crash: missing receipts"}, says: `add to Ignore: "receipts"`,
		},
		{name: "a worker beside a lost time", service: extending(false), only: "crash at UPDATE", fails: []string{"crash: tickets.due too early"}},
		{name: "a worker beside a right time", service: extending(true), only: "crash"},
		{name: "a malformed message is booked", service: decoding(false), messages: 2, only: "unreadable", fails: []string{"unreadable message: extra payments"}},
		{name: "a malformed message is dropped", service: decoding(true), messages: 2, only: "unreadable"},
		{name: "a delete from an empty cache is lost", service: invalidating(false), only: "failure", fails: []string{"failure: skipped DELETE cache"}, says: "cannot tell"},
		{name: "a delete from an empty cache is repeated", service: invalidating(true)},
		{name: "a lost delete from an ignored cache", service: invalidating(false), configure: func(s *Spec) { s.Ignore = []string{"cache"} }},
		{name: "a dead letter for each lost event", service: parking(false), method: plan.Requests, messages: 2, only: "backlog", configure: withDeadTable},
		{
			name: "one dead letter for two lost events", service: parking(true), method: plan.Requests, messages: 2, only: "backlog", configure: withDeadTable,
			fails: []string{"failure: missing publish:credited"},
		},
		{name: "an idle relay beside a handler's duplicate", service: watchesOutbox, only: "crash at COMMIT", fails: []string{"crash: copies of credited"}},
		{name: "a fallback relay's duplicate", service: publishesAtOnce, method: plan.Requests, only: "crash at DELETE", says: "which a relay sends"},
		{
			name: "a lost confirmation on another topic", method: plan.Requests, only: "late answer at publish second",
			service: service{broker: new(brokerConfig), handle: func(a *app, e event) error {
				send := func() error { return errors.Join(a.broker.publish("first", e), a.broker.publish("second", e)) }
				if err := setStatus(a, e); err != nil || send() == nil {
					return err
				}
				return send()
			}},
			fails: []string{"late answer: copies of first"},
		},
	})
}

// A verdict is the same in each execution, or says that it depends on chance.
func TestChance(t *testing.T) {
	// everyThirdTime loses its message at every third failure.
	var failures atomic.Int32
	everyThirdTime := func(a *app, e event) error {
		err := credit(a, e)
		if err != nil && failures.Add(1)%3 == 1 {
			return nil
		}
		return err
	}
	// rarelySkips goes on past one in five failed rows, and so reorders the events.
	var failedRows atomic.Int32
	rarelySkips := func(a *app) error {
		rows, err := a.db.find("outbox", noLock, everyRow)
		for _, r := range rows {
			if err := a.Publish("credited", map[string]string{"account_id": "ann", "event_id": r.ID}); err == nil {
				a.db.delete("outbox", withID(r.ID))
			} else if failedRows.Add(1)%5 != 0 {
				return err
			}
		}
		return err
	}
	// exiting returns a consumer whose nth process exits as it starts. The first three processes are
	// those of the setup and of the fault-free runs.
	exiting := func(n int32, handle handler) service {
		var starts atomic.Int32
		return service{broker: new(brokerConfig), main: func(a *app) {
			if starts.Add(1) != n {
				a.consume(settleAfter(time.Second, handle))
			}
		}}
	}
	// sendsInBackground gives its event to a producer that sends after two seconds. That happens in
	// the middle of a long transaction if isEarly is true, and otherwise after the commit.
	sendsInBackground := func(isEarly bool) handler {
		return func(a *app, e event) error {
			send := func() {
				a.sleep(2 * time.Second)
				a.announce(e.ID)
			}
			err := a.db.inTx(func(tx db) error {
				if isEarly {
					go send()
				}
				if err := addCents(tx, e); err != nil {
					return err
				}
				a.sleep(3 * time.Second)
				return nil
			})
			if err == nil && !isEarly {
				send()
			}
			return err
		}
	}
	var tosses, slowStarts atomic.Int32
	// slowToRestart takes longer than the timeout to start after a crash, as on an overloaded machine.
	slowToRestart := service{broker: new(brokerConfig), main: func(a *app) {
		if slowStarts.Add(1) == 5 {
			a.sleep(30 * time.Second)
		}
		a.consume(settleAfter(time.Second, func(a *app, e event) error {
			return deduplicate(a, e, func(tx db) error {
				a.sleep(time.Second)
				return addCents(tx, e)
			})
		}))
	}}
	const phantom = "failure: publish:credited without accounts"
	runCases(t, []testCase{
		{
			name: "a loss in one of three tries", service: service{handle: everyThirdTime}, only: "failure at UPDATE",
			fails: []string{"sometimes failure: accounts.cents too low + missing inbox"}, says: "only sometimes: in 1 of 3 tries",
		},
		{
			name: "only the field of a random message is to be ignored", stops: `add to Ignore: "publish:coins.body"\n`,
			service: service{handle: func(a *app, e event) error {
				return errors.Join(setStatus(a, e), a.Publish("coins", []string{"heads", "tails"}[tosses.Add(1)%2]))
			}},
		},
		{name: "a line with sometimes may stay unused", service: service{handle: credit}, accept: []string{"sometimes failure: missing inbox"}},
		{
			name: "a rare reordering", service: service{handle: storeEvent, relay: rarelySkips}, method: plan.Requests, messages: 2, only: `backlog/failure at relay publish credited$`,
			fails: []string{"sometimes order of publish:credited"}, says: "in 1 of 5 tries",
		},
		{name: "a slow restart", service: slowToRestart, only: "crash at COMMIT"},
		{name: "a rare exit", service: exiting(4, credit), only: "crash at COMMIT", fails: []string{"sometimes rare exit"}, says: "No fault had been injected"},
		{
			name: "a rare exit hides no bug", only: "duplicate$", accept: []string{"sometimes rare exit"},
			service: exiting(4, func(a *app, e event) error { return addCents(a.db, e) }),
			fails:   []string{"duplicate: accounts.cents too high"},
		},
		{name: "a late publish of a failed request", service: server(sendsInBackground(true), 0, nil), method: plan.Requests, only: "failure at UPDATE", fails: []string{phantom}},
		{name: "that publish in an in-process test", service: service{handle: sendsInBackground(true)}, method: plan.Requests, only: "failure at UPDATE", fails: []string{phantom}},
		{name: "no publish for a failed request", service: server(sendsInBackground(false), 0, nil), method: plan.Requests, only: "failure at UPDATE"},
		{
			name: "a scenario without its fault is skipped", method: plan.Requests, only: "after a failure",
			service: service{
				handle: func(a *app, e event) error {
					a.db.find("accounts", noLock, everyRow)
					return a.announce(e.ID)
				},
				relay: func(*app) error { return nil },
			},
			says: "skipped 2 of 2 scenarios, since the service never reached the fault",
		},
	})
}

// A service that loses an event without any fault is not told to accept the runs that send it.
func TestLossWithoutFault(t *testing.T) {
	// producing returns a service whose producer sends only the given number of events in each process.
	producing := func(limit int) handler {
		return func(a *app, e event) error {
			if _, err := a.db.insert("payments", row{ID: e.ID}); err != nil || len(a.memory) >= limit && !a.memory[e.ID] {
				return err
			}
			a.memory[e.ID] = true
			return a.announce(e.ID)
		}
	}
	var starts atomic.Int32
	greets := service{broker: new(brokerConfig), main: func(a *app) {
		a.broker.publish("started", event{ID: fmt.Sprintf("%08x-0000-4000-8000-000000000000", starts.Add(1))})
		a.consume(settleAfter(time.Second, producing(9)))
	}}
	const doubts = "message 2 makes the same statements as message 1, but only message 1 publishes\n" +
		"if the service is merely restarted between its messages, the topic credited gets the extra message"
	copies := []string{"copies of credited"}
	runCases(t, []testCase{
		{
			name: "a producer hangs", service: service{handle: producing(1)}, messages: 2, only: "message 2/crash at INSERT", records: true,
			fails: []string{"no Accept"}, says: doubts + ".*the golden file lacks it",
		},
		{
			name: "the producer of a program hangs", service: consumer(settleAfter(time.Second, producing(1))), messages: 2, only: "message 2/crash at INSERT", records: true,
			fails: []string{"no Accept"}, says: doubts,
		},
		{name: "a producer works", service: service{handle: producing(9)}, messages: 2, records: true, accept: copies, omits: "restarted|same statements"},
		{name: "a service publishes as it starts", service: greets, messages: 2, only: "failure at INSERT", records: true, omits: "restarted"},
	})
}
