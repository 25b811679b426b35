//go:build go1.25

package engine

import (
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/plan"
)

const wrongOrder = "sometimes order of publish:balances"

// publishBalance publishes a row of the outbox as an event about the account.
func (a *app) publishBalance(r row) error {
	return a.Publish("balances", map[string]any{"key": "ann", "event_id": r.Status, "cents": r.Cents})
}

// sequence gives out the IDs of a run's outbox rows, as a database's sequence does.
func (a *app) sequence() string {
	next := a.State("sequence", func() (any, func() (any, error)) { return new(byte), nil }).(*byte)
	*next++
	return string('0' + *next)
}

// storeBalance credits the account, and stores an event with the new balance. With takesIDFirst, the
// event gets its place in the outbox before the account is locked.
func storeBalance(takesIDFirst bool) handler {
	return func(a *app, e event) error {
		return deduplicate(a, e, func(tx db) error {
			id := ""
			if takesIDFirst {
				id = a.sequence()
			}
			rows, err := tx.update("accounts", withID("ann"), func(r *row) { r.Cents += e.Cents })
			if err != nil {
				return err
			}
			if !takesIDFirst {
				id = a.sequence()
			}
			_, err = tx.insert("outbox", row{ID: id, Status: e.ID, Cents: rows[0].Cents + e.Cents})
			return err
		})
	}
}

// balanceRelay returns a round that publishes and deletes the rows of the outbox.
func balanceRelay(mode lockMode) func(*app) error {
	return func(a *app) error {
		return a.db.inTx(func(tx db) error {
			rows, err := tx.find("outbox", mode, everyRow)
			for i := 0; i < len(rows) && err == nil; i++ {
				if err = a.publishBalance(rows[i]); err == nil {
					err = tx.delete("outbox", withID(rows[i].ID))
				}
			}
			return err
		})
	}
}

func TestOrderOfEvents(t *testing.T) {
	afterCommit := func(a *app, e event) error {
		rows, err := a.db.update("accounts", withID("ann"), func(r *row) { r.Cents += e.Cents })
		if err != nil {
			return err
		}
		return a.publishBalance(row{Status: e.ID, Cents: rows[0].Cents + e.Cents})
	}
	// following stores events that share no lock. Its relay marks the rows that it has sent, or only
	// remembers the highest ID.
	following := func(usesCursor bool) service {
		return service{
			handle: func(a *app, e event) error {
				return deduplicate(a, e, func(tx db) error {
					_, err := tx.insert("outbox", row{ID: a.sequence(), Status: e.ID})
					return err
				})
			},
			relay: func(a *app) error {
				return a.db.inTx(func(tx db) error {
					cursor, err := tx.find("accounts", forUpdate, everyRow)
					if err != nil {
						return err
					}
					rows, err := tx.find("outbox", noLock, func(r row) bool { return !usesCursor || int(r.ID[0]) > cursor[0].Version })
					for _, r := range rows {
						_, moveErr := tx.update("accounts", everyRow, func(c *row) { c.Version = max(c.Version, int(r.ID[0])) })
						err = errors.Join(err, moveErr, a.announce(r.Status), tx.delete("outbox", withID(r.ID)))
					}
					return err
				})
			},
		}
	}
	runCases(t, []testCase{
		{name: "a relay waits for the lock", service: service{handle: storeBalance(false), relay: balanceRelay(forUpdate)}, messages: 2, only: "relay at|race"},
		{
			name: "a relay skips locked rows", service: service{handle: storeBalance(false), relay: balanceRelay(skipLocked)}, messages: 2, only: "slow relay",
			fails: []string{wrongOrder}, says: "one relay is slow with the event of message 1.*SKIP LOCKED",
		},
		{name: "a program's relay waits for the lock", service: server(storeBalance(false), time.Second, balanceRelay(forUpdate)), method: plan.Requests, messages: 2, only: "slow relay|race|overlap"},
		{
			name: "a program's relay skips locked rows", service: server(storeBalance(false), time.Second, balanceRelay(skipLocked)), method: plan.Requests, messages: 2,
			only: "slow relay", fails: []string{wrongOrder},
		},
		{
			name: "independent events share a customer", messages: 2, only: "slow relay",
			service: service{handle: storeEvent, relay: func(a *app) error {
				return a.db.inTx(func(tx db) error {
					rows, err := tx.find("outbox", skipLocked, everyRow)
					for _, r := range rows {
						err = errors.Join(err, a.Publish("orders", map[string]string{"event_id": r.ID, "customer_id": "ann"}), tx.delete("outbox", withID(r.ID)))
					}
					return err
				})
			}},
		},
		{name: "duplicates are left to two relays", service: service{handle: storeEvent, relay: relayWith(noLock)}, messages: 2, only: "slow relay"},
		{
			name: "the outbox ID is older than the lock", service: service{handle: storeBalance(true), relay: balanceRelay(forUpdate)}, messages: 2, only: "/race",
			fails: []string{wrongOrder}, says: "lock the entity's row first",
		},
		{
			name: "the outbox ID is older than the lock in one process", service: server(storeBalance(true), time.Second, balanceRelay(forUpdate)), method: plan.Requests, messages: 2,
			only: "overlap", fails: []string{wrongOrder},
		},
		{name: "a publish after the commit", service: service{handle: afterCommit}, method: plan.Requests, messages: 2, only: "request race", fails: []string{wrongOrder}},
		{name: "a relay marks its rows", service: following(false), messages: 2, only: "/race"},
		{name: "a relay follows a cursor", service: following(true), messages: 2, only: "/race", fails: []string{"race: extra outbox + missing publish:credited"}},
	})
}

var errRefused = errors.New("refused")

// addOptimistically credits the account, and returns errRefused if its version changes meanwhile.
func addOptimistically(d db, e event) error {
	rows, err := d.find("accounts", noLock, everyRow)
	if err != nil {
		return err
	}
	isUnchanged := func(r row) bool { return r.Version == rows[0].Version }
	changed, err := d.update("accounts", isUnchanged, func(r *row) { r.Cents, r.Version = rows[0].Cents+e.Cents, r.Version+1 })
	if err == nil && len(changed) == 0 {
		return errRefused
	}
	return err
}

func TestConcurrentRequests(t *testing.T) {
	// withLimit credits the account unless its balance would exceed 150.
	withLimit := func(mode lockMode) handler {
		return func(a *app, e event) error {
			return a.db.inTx(func(tx db) error {
				rows, err := tx.find("accounts", mode, everyRow)
				if err != nil || rows[0].Cents+e.Cents > 150 {
					return errors.Join(err, errRefused)
				}
				return addCents(tx, e)
			})
		}
	}
	// approving lets only one request change the status. Unless isConditional is set, it checks first.
	approving := func(isConditional bool) handler {
		return func(a *app, _ event) error {
			isNew := func(r row) bool { return r.Status == "new" }
			if rows, err := a.db.find("accounts", noLock, isNew); err != nil || len(rows) == 0 {
				return errRefused
			}
			rows, err := a.db.update("accounts", func(r row) bool { return !isConditional || isNew(r) }, func(r *row) { r.Status = "approved" })
			if err != nil || len(rows) == 0 {
				return errRefused
			}
			return nil
		}
	}
	optimistic := func(a *app, e event) error { return addOptimistically(a.db, e) }
	// withMutex guards a read and a write by a lock that replicas do not share.
	withMutex := func(a *app, e event) error {
		mu := a.State("mutex of "+a.name, func() (any, func() (any, error)) { return newChanMutex(), nil }).(chanMutex)
		mu.lock()
		defer mu.unlock()
		return readThenWrite(noLock)(a, e)
	}
	// sharingField keeps the request in a variable that all handlers of a process share.
	sharingField := func(a *app, e event) error {
		current := a.State("request of "+a.name, func() (any, func() (any, error)) { return new(event), nil }).(*event)
		*current = e
		return deduplicate(a, e, func(tx db) error { return addCents(tx, *current) })
	}
	inTurn := func(a *app, e event) error {
		rows, err := a.db.update("accounts", func(r row) bool { return r.Version == e.Version-1 }, func(r *row) { r.Version = e.Version })
		if err == nil && len(rows) == 0 {
			return errRefused
		}
		return err
	}
	const concurrent = "request race|overlap"
	var cases []testCase
	for _, c := range []struct {
		name     string
		handle   handler
		messages int
		fails    []string
	}{
		{"a locking read", readThenWrite(forUpdate), 2, nil},
		{"a lost update", readThenWrite(noLock), 2, []string{"request race, overlap: accounts.cents too low"}},
		{"a limit under a lock", withLimit(forUpdate), 1, nil},
		{"a limit without a lock", withLimit(noLock), 1, []string{"request race: accounts.cents too high + both succeed"}},
		{"a conditional update", approving(true), 1, nil},
		{"a double approval", approving(false), 1, []string{"request race: both succeed"}},
		{"an optimistic lock", optimistic, 2, nil},
		{"a mutex in memory", withMutex, 2, []string{"request race: accounts.cents too low"}},
		{"a shared variable", sharingField, 2, []string{"overlap: accounts.cents too low"}},
		{"a request needs its predecessor", inTurn, 2, nil},
	} {
		test := testCase{name: c.name, service: service{handle: c.handle}, method: plan.Requests, messages: c.messages, only: concurrent, fails: c.fails}
		cases = append(cases, test)
		test.name += " in a program"
		test.service = service{isServer: true, main: func(a *app) { a.serve(c.handle) }}
		cases = append(cases, test)
	}
	// The second replica must not be stopped before it has published, however slow it is.
	publishingLater := server(func(a *app, e event) error {
		delay := time.Millisecond
		if a.IsStandby {
			delay = 3 * time.Second
		}
		a.spawn(func() {
			a.sleep(delay)
			a.announce(e.ID)
		})
		return readThenWrite(forUpdate)(a, e)
	}, 0, nil)
	cases = append(cases, testCase{name: "a publish after the response", service: publishingLater, method: plan.Requests, messages: 2, only: "request race at UPDATE"})
	runCases(t, append(cases, testCase{
		name: "the wide Accept for races covers no requests", service: service{handle: readThenWrite(noLock)}, method: plan.Requests, messages: 2,
		only: "request race", accept: []string{"sometimes race"}, fails: []string{"request race: accounts.cents too low"},
	}))
}

func TestOverlappingMessages(t *testing.T) {
	overwrite := func(a *app, e event) error {
		_, err := a.db.update("accounts", everyRow, func(r *row) { r.Status = e.Status })
		return err
	}
	inPool := func(handle handler) service {
		return consumer(func(a *app, m received) { a.spawn(func() { settleAfter(time.Second, handle)(a, m) }) })
	}
	ackingFirst := func(isConcurrent bool, handle handler) service {
		return consumer(func(a *app, m received) {
			m.ack()
			if isConcurrent {
				a.spawn(func() { handle(a, m.event) })
			} else {
				handle(a, m.event)
			}
		})
	}
	// parkingConflicts has an optimistic lock, and makes a dead letter of the message that loses.
	parkingConflicts := func(a *app, e event) error {
		err := deduplicate(a, e, func(tx db) error { return addOptimistically(tx, e) })
		if errors.Is(err, errRefused) {
			return a.broker.publish("dead", e)
		}
		return err
	}
	const swapped = "sometimes order of messages"
	runCases(t, []testCase{
		{
			name: "both messages come again after a dead letter", service: inPool(parkingConflicts), messages: 2, only: "overlap",
			configure: func(s *Spec) { s.DeadLetters = []string{"publish:dead"} },
		},
		{name: "one message at a time", service: consumer(settleAfter(time.Second, overwrite)), messages: 2, only: "overlap"},
		{name: "workers with a guard", service: inPool(setStatus), messages: 2, only: "overlap"},
		{name: "workers that add up", service: inPool(credit), messages: 2, only: "overlap"},
		{name: "workers that overwrite", service: inPool(overwrite), messages: 2, only: "overlap", fails: []string{swapped}, says: "message 2 takes effect first"},
		{name: "no order without a key", service: inPool(overwrite).with(brokerConfig{isLog: true}), messages: 2, only: "overlap"},
		{
			name: "the order of messages hides no lost update", service: inPool(readThenWrite(noLock)), messages: 2, only: "overlap",
			accept: []string{swapped}, fails: []string{"overlap: accounts.cents too low"},
		},
		{name: "an early acknowledgement in order", service: ackingFirst(false, overwrite), messages: 2, only: "overlap|/race"},
		{name: "an early acknowledgement and a goroutine", service: ackingFirst(true, overwrite), messages: 2, only: "overlap", fails: []string{swapped}},
		{name: "an early acknowledgement and a lost update", service: ackingFirst(false, readThenWrite(noLock)), messages: 2, only: "/race", fails: []string{"race: accounts.cents too low"}},
	})
}

// TestHangUpWithoutResponse has a program that is silent for a while after its caller has gone.
func TestHangUpWithoutResponse(t *testing.T) {
	hasCallerGone := func(a *app) *atomic.Bool {
		return a.State("caller", func() (any, func() (any, error)) { return new(atomic.Bool), nil }).(*atomic.Bool)
	}
	pausing := func(isFlawed bool) service {
		s := server(func(a *app, e event) error {
			err := a.db.inTx(func(tx db) error {
				err := addCents(tx, e)
				a.sleep(2 * time.Second)
				return err
			})
			if err != nil || isFlawed && hasCallerGone(a).Load() {
				return err
			}
			_, err = a.db.insert("payments", row{ID: e.ID})
			return err
		}, 0, nil)
		s.broker = nil
		s.onHangUp = func(a *app) { hasCallerGone(a).Store(true) }
		return s
	}
	const first = "hang-up at UPDATE"
	runCases(t, []testCase{
		{name: "it goes on", service: pausing(false), method: plan.Requests, only: first},
		{name: "it stops after its commit", service: pausing(true), method: plan.Requests, only: first, fails: []string{"hang-up: accounts without payments"}},
	})
}

func TestErrorPath(t *testing.T) {
	// parking returns a handler that publishes a failed message to the topic. The flaw drops the error of
	// that publish.
	parking := func(topic string, isFlawed bool) handler {
		return func(a *app, e event) error {
			if credit(a, e) == nil {
				return nil
			}
			if err := a.broker.publish(topic, e); !isFlawed {
				return err
			}
			return nil
		}
	}
	deadLetters := func(s *Spec) { s.DeadLetters = []string{"publish:dead"} }
	retrying := func(isFlawed bool) service {
		return service{broker: new(brokerConfig), main: func(a *app) { a.consume(settleAfter(time.Second, parking("retry", isFlawed)), "retry") }}
	}
	ignoresRetries := func(s *Spec) { s.Ignore = []string{"publish:retry"} }
	// refunding takes back its credit by the same statement if its publish fails.
	refunding := func(isFlawed bool) service {
		return service{handle: func(a *app, e event) error {
			if err := addCents(a.db, e); err != nil {
				return err
			}
			err := a.announce(e.ID)
			for err != nil && addCents(a.db, event{Cents: -e.Cents}) != nil && !isFlawed {
				a.sleep(time.Second)
			}
			return err
		}}
	}
	// transferring makes a debit, a credit and the undoing of the debit with one statement.
	transferring := func(isFlawed bool) service {
		return service{handle: func(a *app, e event) error {
			if err := addCents(a.db, event{Cents: -e.Cents}); err != nil {
				return err
			}
			err := addCents(a.db, event{Cents: 3 * e.Cents})
			for err != nil && addCents(a.db, e) != nil && !isFlawed {
				a.sleep(time.Second)
			}
			return err
		}}
	}
	const lost = "error path: accounts.cents too low + missing inbox"
	runCases(t, []testCase{
		{name: "no error path", service: service{handle: credit}, only: "error path", says: "no error leads to a write or publish"},
		{name: "a dead letter", service: service{broker: new(brokerConfig), handle: parking("dead", false)}, configure: deadLetters},
		{
			name: "a lost dead letter", service: service{broker: new(brokerConfig), handle: parking("dead", true)}, configure: deadLetters,
			accept: []string{"sometimes fault: accounts.cents too low + missing inbox"}, fails: []string{lost}, says: "and then publish dead fails too",
		},
		{name: "a refund", service: refunding(false), method: plan.Requests, only: "error path"},
		{name: "a lost refund", service: refunding(true), method: plan.Requests, only: "error path", fails: []string{"error path: accounts without publish:credited"}},
		{name: "a transfer is undone", service: transferring(false), method: plan.Requests, only: "error path"},
		{name: "a transfer is not undone", service: transferring(true), method: plan.Requests, only: "error path", fails: []string{"error path: accounts without accounts.cents too low"}},
		{name: "a retry topic", service: retrying(false), configure: ignoresRetries, only: "error path"},
		{name: "a lost retry", service: retrying(true), configure: ignoresRetries, only: "error path", fails: []string{lost}},
	})
}

func TestPassingTime(t *testing.T) {
	// remembering credits the account unless a row of the inbox is younger than window.
	remembering := func(window time.Duration) handler {
		return func(a *app, e event) error {
			return a.db.inTx(func(tx db) error {
				if err := tx.delete("inbox", func(r row) bool { return time.Since(r.Due) > window }); err != nil {
					return err
				}
				if isNew, err := tx.insert("inbox", row{ID: e.ID, Due: time.Now()}); err != nil || !isNew {
					return err
				}
				return addCents(tx, e)
			})
		}
	}
	// expiring has a worker that ends each payment after ten minutes.
	expiring := service{broker: new(brokerConfig), main: func(a *app) {
		a.every(time.Second, func(a *app) error {
			isOver := func(r row) bool { return r.Status == "" && time.Since(r.Due) > 10*time.Minute }
			_, err := a.db.update("payments", isOver, func(r *row) { r.Status = "expired" })
			return err
		})
		a.consume(settleAfter(time.Second, func(a *app, e event) error {
			_, err := a.db.insert("payments", row{ID: e.ID, Due: time.Now()})
			return err
		}))
	}}
	// charging first stores a payment, and then makes the idempotency key from it.
	charging := func(key func(payment row) string) service {
		return service{handle: func(a *app, e event) error {
			if _, err := a.db.insert("payments", row{ID: e.ID, Due: time.Now()}); err != nil {
				return err
			}
			rows, err := a.db.find("payments", noLock, withID(e.ID))
			if err != nil {
				return err
			}
			return a.charge(key(rows[0]), e.String())
		}}.withAPI()
	}
	ofTime := func(layout string) service {
		return charging(func(r row) string { return r.ID + "-" + time.Now().Format(layout) })
	}
	// alsoCalling makes a call with an idempotency key for each delivery, beside a mark for ten minutes.
	alsoCalling := service{handle: func(a *app, e event) error {
		if err := remembering(10*time.Minute)(a, e); err != nil {
			return err
		}
		return a.charge(e.ID, e.String())
	}}.withAPI()
	// republishing publishes the stored time of its payment for each delivery.
	republishing := service{handle: func(a *app, e event) error {
		_, err := a.db.insert("payments", row{ID: e.ID, Due: time.Now()})
		rows, findErr := a.db.find("payments", noLock, withID(e.ID))
		if err = errors.Join(err, findErr); err != nil {
			return err
		}
		return a.Publish("paid", rows[0])
	}}
	const clock = "delayed restart: clock in the key of POST pay.example/charges"
	runCases(t, []testCase{
		{name: "a mark for an hour", service: service{handle: remembering(time.Hour)}},
		{name: "a mark for ten minutes", service: service{handle: remembering(10 * time.Minute)}, fails: []string{"delayed duplicate: accounts.cents too high"}},
		{name: "a repeated call hides no short mark", service: alsoCalling, only: "delayed", fails: []string{"delayed duplicate: accounts.cents too high"}},
		{name: "a copy has a stored time", service: republishing, only: "delayed duplicate", says: "tolerated that an inbox row may expire too soon"},
		{name: "a timer changes the state meanwhile", service: expiring, only: "delayed"},
		{
			name: "a plain duplicate has the same result", service: service{handle: func(a *app, e event) error { return addCents(a.db, e) }},
			only: "1/(delayed )?duplicate$", fails: []string{"duplicate: accounts.cents too high"},
		},
		{name: "a key from a stored time", service: charging(func(r row) string { return r.ID + "-" + r.Due.Format(time.DateTime) }), only: "delayed", says: "tolerated that an inbox row may expire too soon"},
		{
			name: "a row has the date too", only: "delayed restart", says: "tolerated the present time in the idempotency key",
			service: service{handle: func(a *app, e event) error {
				today := time.Now().Format(time.DateOnly)
				_, err := a.db.insert("payments", row{ID: e.ID, Status: "paid on " + today})
				return errors.Join(err, a.charge(e.ID+"-"+today, e.String()))
			}}.withAPI(),
		},
		{name: "a key from the date", service: ofTime(time.DateOnly), only: "delayed restart", fails: []string{clock}},
		{name: "a key from the minute", service: ofTime("200601021504"), only: "delayed restart", fails: []string{clock}},
	})
}

func TestTimer(t *testing.T) {
	ticking := service{broker: new(brokerConfig), main: func(a *app) {
		a.every(2*time.Second, func(a *app) error { return a.broker.publish("reminders", event{ID: time.Now().String()}) })
		a.consume(settleAfter(time.Second, credit), "reminders")
	}}
	runCases(t, []testCase{
		{name: "the test names the timer's topic", service: ticking, stops: `If a timer does that, add "publish:reminders" to Ignore and to StopAt`},
		{
			name: "the test leaves the timer out", service: ticking, messages: 2,
			configure: func(s *Spec) { s.Ignore, s.StopAt = []string{"publish:reminders"}, []string{"publish:reminders"} },
		},
	})
}
