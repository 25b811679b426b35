package delivery

import (
	"context"
	"database/sql"
	"errors"
	"fmt"

	"github.com/deliverylint/deliverylint/deliverytest"
)

const outbox = `
	CREATE TABLE orders (id bigserial PRIMARY KEY, code uuid DEFAULT gen_random_uuid(), account text, placed_at timestamptz DEFAULT now());
	CREATE TABLE outbox (id bigserial PRIMARY KEY, body text, sent_at timestamptz, tries int DEFAULT 0, due timestamptz DEFAULT now());
`

// relayCases are producers and relays that lose or invent an event, each after its right twin.
func relayCases() []testCase {
	const unsent, lock = `the topic orders.placed never gets \{"code": "<new orders.code>", "order": <?"?<new orders.id>`, "FOR UPDATE SKIP LOCKED"
	right := relay{lock: lock}
	backsOff := withRelay(storeEvent(false), relay{lock: lock, backoff: "10 minutes"}.round)
	backsOff.Ignore = []string{"outbox.due", "outbox.tries"}
	return []testCase{
		{name: "outbox", test: requests(withRelay(storeEvent(false), right.round))},
		{name: "outboxOfConsumer", test: messages(withRelay(storeEvent(false), right.round))},
		{name: "outboxOutsideTx", only: "request_1/crash", fails: "orders lacks.*is not atomic|gets the extra message", test: requests(withRelay(storeEvent(true), right.round))},
		{name: "afterCommit", only: "request_1/crash", fails: "crashes before publish orders.placed, the request is not atomic: " + unsent, test: requests(newService(outbox, func(ctx context.Context, a *app, e event) error {
			var body string
			if err := a.inTx(ctx, func(tx *sql.Tx) (err error) { body, err = place(tx, e); return err }); err != nil {
				return err
			}
			return a.Publish("orders.placed", body)
		}))},
		{name: "insideTx", only: "request_1/failure_at_COMMIT", fails: "orders.placed gets the extra message", test: requests(newService(outbox, func(ctx context.Context, a *app, e event) error {
			return a.inTx(ctx, func(tx *sql.Tx) error {
				body, err := place(tx, e)
				if err != nil {
					return err
				}
				return a.Publish("orders.placed", body)
			})
		}))},

		{name: "relayWithoutLock", only: "request_1/two_relays", fails: `two replicas run at once, the topic orders.placed gets a second copy.*Accept\("two relays: copies of orders.placed"`, test: requests(withRelay(storeEvent(false), relay{}.round))},
		{name: "relayBacksOff", test: requests(backsOff)},
		{name: "relayGivesUp", only: "request_1/outage_at_relay_publish", fails: unsent, test: requests(withRelay(storeEvent(false), relay{lock: lock, backoff: "10 minutes", filter: "AND tries < 10"}.round))},
		{name: "relayWithLease", test: requests(withRelay(storeEvent(false), leasing("due = now() + interval '5 minutes'")))},
		{name: "relayMarksFirst", only: "request_1/crash_at_relay_publish", fails: unsent, test: requests(withRelay(storeEvent(false), leasing("sent_at = now()")))},
		{name: "storedInbox", test: messages(withRelay(storeMessage, handleStored))},
	}
}

func withRelay(handle handler, round func(context.Context, *app) error) service {
	s := newService(outbox+"ALTER TABLE inbox ADD cents int, ADD done bool DEFAULT false", handle)
	s.Start = func(p *deliverytest.Process) (deliverytest.Handler[event], error) {
		a, err := newApp(p)
		p.Relay(func(ctx context.Context) error { return round(ctx, a) })
		return func(ctx context.Context, e event) error { return handle(ctx, a, e) }, err
	}
	return s
}

// place stores an order, and returns its event.
func place(tx *sql.Tx, e event) (body string, err error) {
	var id int
	var code string
	if spoken == postgreSQL {
		err = tx.QueryRow(`INSERT INTO orders (account) VALUES ($1) RETURNING id, code`, e.Account).Scan(&id, &code)
	} else if _, err = tx.Exec(`INSERT INTO orders (account) VALUES (?)`, e.Account); err == nil {
		err = tx.QueryRow(`SELECT id, code FROM orders WHERE id = LAST_INSERT_ID()`).Scan(&id, &code)
	}
	return fmt.Sprintf(`{"order": %d, "code": %q}`, id, code), err
}

func storeEvent(isOutsideTx bool) handler {
	return func(ctx context.Context, a *app, e event) error {
		return a.once(ctx, e.ID, func(tx *sql.Tx) error {
			body, err := place(tx, e)
			if err != nil {
				return err
			}
			if isOutsideTx {
				return run(ctx, a.db, `INSERT INTO outbox (body) VALUES ($1)`, body)
			}
			return run(ctx, tx, `INSERT INTO outbox (body) VALUES ($1)`, body)
		})
	}
}

// A relay sends one row in each round.
type relay struct {
	lock, filter, backoff string
}

func (r relay) round(ctx context.Context, a *app) error {
	return a.inTx(ctx, func(tx *sql.Tx) error {
		var id int
		var body string
		if err := queryRow(tx, `SELECT id, body FROM outbox WHERE sent_at IS NULL AND due <= now() `+r.filter+` ORDER BY id LIMIT 1 `+r.lock).Scan(&id, &body); err != nil {
			return err
		}
		switch err := a.Publish("orders.placed", body); {
		case err == nil:
			return run(ctx, tx, `UPDATE outbox SET sent_at = now() WHERE id = $1`, id)
		case r.backoff != "":
			return run(ctx, tx, `UPDATE outbox SET tries = tries + 1, due = now() + interval '`+r.backoff+`' WHERE id = $1`, id)
		default:
			return err
		}
	})
}

// leasing returns a round that takes a row by an assignment, outside any transaction.
func leasing(assignment string) func(context.Context, *app) error {
	return func(ctx context.Context, a *app) error {
		id, body, err := a.take(ctx, assignment)
		if err != nil {
			return err
		}
		if err := a.Publish("orders.placed", body); err != nil {
			return err
		}
		return run(ctx, a.db, `DELETE FROM outbox WHERE id = $1`, id)
	}
}

// take makes an assignment to a row of the outbox that is due, and returns that row.
func (a *app) take(ctx context.Context, assignment string) (id int64, body string, err error) {
	const isDue = ` WHERE sent_at IS NULL AND due <= now()`
	if spoken == postgreSQL {
		err = a.db.QueryRow(`UPDATE outbox SET `+assignment+isDue+` RETURNING id, body`).Scan(&id, &body)
		return id, body, err
	}
	res, err := a.db.ExecContext(ctx, spoken.translate(`UPDATE outbox SET id = LAST_INSERT_ID(id), `+assignment+isDue+` LIMIT 1`))
	if err != nil {
		return 0, "", err
	}
	if id, _ = res.LastInsertId(); id == 0 {
		return 0, "", sql.ErrNoRows
	}
	err = a.db.QueryRow(`SELECT body FROM outbox WHERE id = ?`, id).Scan(&body)
	return id, body, err
}

func storeMessage(ctx context.Context, a *app, e event) error {
	return run(ctx, a.db, `INSERT INTO inbox (id, cents) VALUES ($1, $2) ON CONFLICT DO NOTHING`, e.ID, e.Cents)
}

func handleStored(ctx context.Context, a *app) error {
	return a.inTx(ctx, func(tx *sql.Tx) error {
		var id string
		var cents int
		if err := tx.QueryRow(`SELECT id, cents FROM inbox WHERE NOT done LIMIT 1 FOR UPDATE`).Scan(&id, &cents); err != nil {
			return err
		}
		return errors.Join(run(ctx, tx, creditSQL, "ann", cents), run(ctx, tx, `UPDATE inbox SET done = true WHERE id = $1`, id))
	})
}
