//go:build go1.25

package engine

import (
	"time"
)

// This file has the parts from which the tests build their services.

// addCents credits the account without any deduplication.
func addCents(d db, e event) error {
	_, err := d.update("accounts", withID("ann"), func(r *row) { r.Cents += e.Cents })
	return err
}

// deduplicate runs work in the transaction that records e in the inbox, unless e is a duplicate.
func deduplicate(a *app, e event, work func(tx db) error) error {
	return a.db.inTx(func(tx db) error {
		if isNew, err := tx.insert("inbox", row{ID: e.ID}); err != nil || !isNew {
			return err
		}
		return work(tx)
	})
}

// credit is a correct handler with an inbox.
func credit(a *app, e event) error {
	return deduplicate(a, e, func(tx db) error { return addCents(tx, e) })
}

// setStatus is a correct handler that is idempotent without an inbox.
func setStatus(a *app, e event) error {
	isOlder := func(r row) bool { return r.Version < e.Version }
	_, err := a.db.update("accounts", isOlder, func(r *row) { r.Status, r.Version = e.Status, e.Version })
	return err
}

// storeEvent is a correct handler that credits the account and stores an event in the outbox.
func storeEvent(a *app, e event) error {
	return deduplicate(a, e, func(tx db) error {
		if err := addCents(tx, e); err != nil {
			return err
		}
		_, err := tx.insert("outbox", row{ID: e.ID})
		return err
	})
}

// announce publishes the event with the given ID to the topic "credited".
func (a *app) announce(id string) error {
	if a.broker.proxy == nil {
		return a.Publish("credited", event{ID: id})
	}
	return a.broker.publish("credited", event{ID: id})
}

// relayWith returns a round that publishes and deletes each row of the outbox.
// The round is correct if it locks the rows.
func relayWith(mode lockMode) func(*app) error {
	return func(a *app) error {
		return a.db.inTx(func(tx db) error {
			rows, err := tx.find("outbox", mode, everyRow)
			for _, r := range rows {
				if err := a.announce(r.ID); err != nil {
					return err
				}
				if err := tx.delete("outbox", withID(r.ID)); err != nil {
					return err
				}
			}
			return err
		})
	}
}

// leasingRelay returns a correct round that takes rows for the given time, outside any transaction.
func leasingRelay(lease time.Duration) func(*app) error {
	return func(a *app) error {
		isDue := func(r row) bool { return !r.Due.After(time.Now()) }
		rows, err := a.db.update("outbox", isDue, func(r *row) { r.Due = time.Now().Add(lease) })
		for _, r := range rows {
			if err := a.announce(r.ID); err != nil {
				return err
			}
			if err := a.db.delete("outbox", withID(r.ID)); err != nil {
				return err
			}
		}
		return err
	}
}

// relayDeletingFirst is a wrong round, which deletes each row before it publishes the row.
func relayDeletingFirst(a *app) error {
	rows, err := a.db.find("outbox", noLock, everyRow)
	for _, r := range rows {
		if err := a.db.delete("outbox", withID(r.ID)); err != nil {
			return err
		}
		if err := a.announce(r.ID); err != nil {
			return err
		}
	}
	return err
}

// spawn starts a goroutine of a program.
func (a *app) spawn(f func()) { a.child.goroutines.Go(f) }

// every starts a loop of a program, which calls round with the given period.
func (a *app) every(period time.Duration, round func(*app) error) {
	a.spawn(func() {
		for a.sleep(period) {
			round(a)
		}
	})
}

// consume calls each for each message of the given topics, until SIGTERM or a crash. It connects again
// when its connection is lost.
func (a *app) consume(each func(*app, received), topics ...string) {
	for a.child.running.Err() == nil {
		a.consumeOnce(each, topics...)
		a.sleep(500 * time.Millisecond)
	}
}

// consumeOnce is like consume, but returns when its connection is lost.
func (a *app) consumeOnce(each func(*app, received), topics ...string) {
	s, err := a.broker.subscribe(append(topics, "events")...)
	if err != nil {
		return
	}
	for m, ok := s.next(a.child.running); ok; m, ok = s.next(a.child.running) {
		each(a, m)
	}
}

// settleAfter returns the correct way to consume: it acknowledges a message after handle has
// succeeded, requeues the message after a pause if handle fails, and drops a malformed message.
func settleAfter(pause time.Duration, handle handler) func(*app, received) {
	return func(a *app, m received) {
		if m.err == nil && handle(a, m.event) != nil {
			a.sleep(pause)
			m.requeue()
			return
		}
		m.ack()
	}
}

// consumer returns a program that calls each for each message.
func consumer(each func(*app, received)) service {
	return service{broker: new(brokerConfig), main: func(a *app) { a.consume(each) }}
}

// serve lets handle answer the requests of a program, until SIGTERM or a crash.
func (a *app) serve(handle handler) {
	a.machine.setServer(a.port, func(e event) error {
		response := make(chan error, 1)
		go func() { response <- handle(a, e) }()
		select {
		case err := <-response:
			return err
		case <-a.alive.Done():
			return errCut
		}
	})
	<-a.child.running.Done()
	a.machine.setServer(a.port, nil)
}

// server returns a program that serves requests with handle. Unless round is nil, the program
// also runs round with the given period.
func server(handle handler, period time.Duration, round func(*app) error) service {
	return service{isServer: true, broker: new(brokerConfig), main: func(a *app) {
		if round != nil {
			a.every(period, round)
		}
		a.serve(handle)
	}}
}

// with returns s with another broker.
func (s service) with(broker brokerConfig) service {
	s.broker = &broker
	return s
}
