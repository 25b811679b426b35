//go:build go1.25

package engine

import (
	"errors"
	"testing"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/plan"
)

// checkThenCredit is a wrong handler, which looks into the inbox before its transaction.
func checkThenCredit(a *app, e event) error {
	if seen, err := a.db.find("inbox", noLock, withID(e.ID)); err != nil || len(seen) > 0 {
		return err
	}
	return a.db.inTx(func(tx db) error {
		if err := addCents(tx, e); err != nil {
			return err
		}
		_, err := tx.insert("inbox", row{ID: e.ID})
		return err
	})
}

// readThenWrite returns a handler that computes the new balance in Go. It is correct if it locks the row.
func readThenWrite(mode lockMode) handler {
	return func(a *app, e event) error {
		return deduplicate(a, e, func(tx db) error {
			rows, err := tx.find("accounts", mode, everyRow)
			for err == nil && len(rows) == 0 { // another transaction has the lock
				rows, err = tx.find("accounts", mode, everyRow)
			}
			if err != nil {
				return err
			}
			_, err = tx.update("accounts", everyRow, func(r *row) { r.Cents = rows[0].Cents + e.Cents })
			return err
		})
	}
}

// withExpiringLock runs checkThenCredit under a lock such as one in Redis. Unless checksOwner is
// set, the lock is released by a plain delete, which would also remove the lock of another replica.
func withExpiringLock(checksOwner bool) handler {
	return func(a *app, e event) error {
		take := statement(op.Write, "SET", "locks")
		take.IsAtomic = true
		take.Lock = "ann"
		release := statement(op.Write, "DEL", "locks")
		release.IsAtomic = true
		if !checksOwner {
			release.Lock = "ann"
			release.Unlocks = true
		}
		if isMine, err := a.db.insertAs(take, row{ID: "ann"}); err != nil || !isMine {
			return errors.New("the account is locked")
		}
		defer a.db.deleteAs(release, withID("ann"))
		return checkThenCredit(a, e)
	}
}

// sharingLatestApp returns a service whose Start replaces a global, so that each process uses the latest one's connections.
func sharingLatestApp(handle handler) service {
	var latest *app
	return service{
		start: func(a *app) error {
			latest = a
			return nil
		},
		handle: func(_ *app, e event) error { return handle(latest, e) },
	}
}

func TestRaces(t *testing.T) {
	const lostUpdate = "race: accounts.cents too low"
	runCases(t, []testCase{
		{
			name: "a check before the transaction", service: service{handle: checkThenCredit}, only: "duplicate race at UPDATE",
			fails: []string{"duplicate race: accounts.cents too high"},
			says: `BEGIN\n +UPDATE accounts +<-- injected fault: PAUSED before this\n2. [^\n]* to process B.\n +SELECT inbox\n +BEGIN\n` +
				` +UPDATE accounts\n +INSERT inbox\n +COMMIT\n +Process B returns nil.\n3. Process A goes on.\n +UPDATE accounts\n +INSERT inbox\n`,
		},
		{
			name: "a replica waits for a row lock", service: service{handle: checkThenCredit}, only: "duplicate race at COMMIT",
			fails: []string{"duplicate race: accounts.cents too high"},
			says:  `UPDATE accounts +<-- waits for a lock\n3. Process A goes on.\n +COMMIT\n`,
		},
		{name: "a locking read", service: service{handle: readThenWrite(forUpdate)}, messages: 2, only: "race"},
		{name: "a replica polls for a lock", service: service{handle: readThenWrite(skipLocked)}, messages: 2, only: "messages 1 and 2"},
		{name: "a lost update", service: service{handle: readThenWrite(noLock)}, messages: 2, only: "race", fails: []string{lostUpdate}},
		{name: "a lost update through a global", service: sharingLatestApp(readThenWrite(noLock)), messages: 2, only: "race", fails: []string{lostUpdate}},
		{name: "a locking read through a global", service: sharingLatestApp(readThenWrite(forUpdate)), messages: 2, only: "race"},
		{
			name: "one statement that checks and inserts", only: "duplicate race",
			service: service{handle: func(a *app, e event) error {
				// This is INSERT ... WHERE NOT EXISTS, without a unique key.
				_, err := a.db.send(statement(op.Write, "INSERT", "payments"), func(s *session) []row {
					if len(s.scan("payments", noLock, withID(e.ID))) > 0 {
						return nil
					}
					s.written[rowKey{"payments", a.name}] = &row{ID: e.ID}
					return []row{{}}
				})
				return err
			}},
			fails: []string{"duplicate race: extra payments"}, says: "PAUSED before this commits.*that statement commits",
		},
		{name: "a lock with an owner", service: service{handle: withExpiringLock(true)}, only: "race|expired lock"},
		{
			name: "a lock without an owner", service: service{handle: withExpiringLock(false)}, only: "race|expired lock",
			fails: []string{"expired lock: accounts.cents too high"},
		},
		{
			name: "a lock in memory that replicas share", only: "duplicate race at COMMIT",
			service: func() service {
				var mu chanMutex
				return service{
					start: func(*app) error {
						if mu == nil {
							mu = newChanMutex()
						}
						return nil
					},
					handle: func(a *app, e event) error {
						mu.lock()
						defer mu.unlock()
						return credit(a, e)
					},
				}
			}(),
			fails: []string{"no Accept"}, says: "lock in memory",
		},
		{
			name: "two relays without a lock", service: service{handle: storeEvent, relay: relayWith(noLock)}, only: "two relays",
			fails: []string{"two relays: copies of credited"},
		},
		{
			name: "two slow relays without a lock", only: "two relays at relay DELETE",
			service: service{handle: storeEvent, relay: func(a *app) error {
				a.sleep(5 * time.Second)
				return relayWith(noLock)(a)
			}},
			fails: []string{"two relays: copies of credited"},
		},
		{name: "a lost update is accepted", service: service{handle: readThenWrite(noLock)}, messages: 2, only: "race", accept: []string{"race"}},
		{
			// Only the user knows whether message 2 is a reply to what message 1 publishes.
			name: "a message needs its predecessor", messages: 2, only: "messages 2 and 1",
			service: service{handle: func(a *app, e event) error {
				if e.Version == 1 {
					return storeEvent(a, e)
				}
				requests, err := a.db.find("outbox", noLock, everyRow)
				if err != nil {
					return err
				}
				_, err = a.db.update("accounts", func(r row) bool { return r.Cents > 0 }, func(r *row) { r.Version = 1 + len(requests) })
				return err
			}},
			fails: []string{"race: accounts.version too low"},
		},
		{
			name: "two programs check before the transaction", service: consumer(settleAfter(time.Second, checkThenCredit)), only: "duplicate race",
			fails: []string{"duplicate race: accounts.cents too high"},
		},
		{
			name: "the relays of two programs without a lock", service: server(storeEvent, time.Second, relayWith(noLock)), method: plan.Requests, only: "two relays",
			fails: []string{"two relays: copies of credited"},
		},
		{name: "the relays of two programs wait for a lock", service: server(storeEvent, time.Second, relayWith(forUpdate)), method: plan.Requests, only: "two relays"},
		{
			// The second replica must not take the row before the first has been paused with it.
			name: "the relay of the second program polls more often", method: plan.Requests, only: "two relays at publish",
			service: service{isServer: true, broker: new(brokerConfig), main: func(a *app) {
				period := time.Second
				if a.IsStandby {
					period /= 10
				}
				a.every(period, relayWith(skipLocked))
				a.serve(storeEvent)
			}},
		},
		{
			name: "a fixed port leaves out the races", only: "duplicate",
			service: service{isServer: true, fixedPort: 8080, main: func(a *app) { a.serve(checkThenCredit) }},
			says:    `fixed port 8080.*left out: "duplicate race"`,
		},
	})
}

func TestOrder(t *testing.T) {
	overwrite := func(a *app, e event) error {
		_, err := a.db.update("accounts", everyRow, func(r *row) { r.Status = e.Status })
		return err
	}
	// inSequence applies only the next version, and returns the given error for a version that is too early.
	inSequence := func(tooEarly error) handler {
		return func(a *app, e event) error {
			isPrevious := func(r row) bool { return r.Version == e.Version-1 }
			rows, err := a.db.update("accounts", isPrevious, func(r *row) { r.Status, r.Version = e.Status, e.Version })
			if err == nil && len(rows) == 0 {
				return tooEarly
			}
			return err
		}
	}
	// announcing records each message in an inbox. If heedsVersion is set, it publishes only for a newer version.
	announcing := func(heedsVersion bool) handler {
		return func(a *app, e event) error {
			return deduplicate(a, e, func(tx db) error {
				isOlder := func(r row) bool { return r.Version < e.Version }
				rows, err := tx.update("accounts", isOlder, func(r *row) { r.Version = e.Version })
				if err != nil || heedsVersion && len(rows) == 0 {
					return err
				}
				return a.announce(e.ID)
			})
		}
	}
	errTooEarly := errors.New("too early")
	runCases(t, []testCase{
		{name: "a version guard", service: service{handle: setStatus}, method: plan.AnyOrder, messages: 3},
		{name: "no guard", service: service{handle: overwrite}, method: plan.AnyOrder, messages: 3, only: "order", fails: []string{"order: accounts.status"}},
		{name: "no guard for a late message", service: service{handle: overwrite}, method: plan.Late, messages: 2, only: "late", fails: []string{"late: accounts.status"}},
		{name: "no guard for a late duplicate", service: service{handle: overwrite}, messages: 2, only: "late duplicate", fails: []string{"late duplicate: accounts.status"}},
		{name: "no guard in a program", service: consumer(settleAfter(time.Second, overwrite)), method: plan.AnyOrder, messages: 2, only: "order", fails: []string{"order: accounts.status"}},
		{name: "an early message comes again", service: service{handle: inSequence(errTooEarly)}, method: plan.AnyOrder, messages: 3},
		{name: "an early message waits for a late one", service: service{handle: inSequence(errTooEarly)}, method: plan.Late, messages: 3},
		{
			name: "an early message is dropped", service: service{handle: inSequence(nil)}, method: plan.AnyOrder, messages: 2, only: "order",
			fails: []string{"order: accounts.status + accounts.version too low"},
		},
		{name: "a late message is only recorded", service: service{handle: announcing(true)}, method: plan.Late, messages: 2, only: "late", fails: []string{"late: extra inbox"}},
		{name: "a late message is published", service: service{handle: announcing(false)}, method: plan.Late, messages: 2, only: "late", accept: []string{"late: extra inbox"}, fails: []string{"late: extra publish:credited"}},
		{
			name: "only one state is final", method: plan.Late, messages: 2, only: "late",
			service: service{handle: func(a *app, e event) error {
				_, err := a.db.update("accounts", func(r row) bool { return r.Status != "open" }, func(r *row) { r.Status = e.Status })
				return err
			}},
			fails: []string{"late: accounts.status"},
		},
		{
			name: "the first message leads to a final state", method: plan.Late, messages: 2, only: "late",
			service: service{handle: func(a *app, e event) error {
				_, err := a.db.update("accounts", func(r row) bool { return r.Status == "new" }, func(r *row) { r.Status = e.Status })
				return err
			}},
		},
	})
}
