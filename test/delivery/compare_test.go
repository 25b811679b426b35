package delivery

import (
	"context"
	"crypto/rand"
	"database/sql"
	"fmt"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest"
)

// twins returns the case of a flaw, which meets only the given runs, and that of the same service without it.
// The right one meets all runs only with isLong.
func twins(name, only, fails string, test func(isFlawed bool) func(*testing.T)) []testCase {
	right := testCase{name: name + "Mended", test: test(false)}
	if !isLong {
		right.only = only
	}
	return []testCase{right, {name: name, only: only, fails: fails, test: test(true)}}
}

// repeating returns a service that claims its message, and runs a statement for the account. The flaw does so for a duplicate too.
func repeating(schema, statement string) func(bool) func(*testing.T) {
	return func(isFlawed bool) func(*testing.T) {
		return messages(newService(schema, func(ctx context.Context, a *app, e event) error {
			return a.inTx(ctx, func(tx *sql.Tx) error {
				if isNew, err := changes(ctx, tx, claimSQL, e.ID); err != nil || !isNew && !isFlawed {
					return err
				}
				return run(ctx, tx, statement, e.Account)
			})
		}))
	}
}

// atomicUnless runs work in a transaction, unless it is flawed.
func (a *app) atomicUnless(ctx context.Context, isFlawed bool, work func(execer) error) error {
	if isFlawed {
		return work(a.db)
	}
	return a.inTx(ctx, func(tx *sql.Tx) error { return work(tx) })
}

// compareCases are flaws that a mask, a name or a skipped step could hide.
func compareCases() (cases []testCase) {
	const again = "message_1/^duplicate$"
	add := func(name, only, fails string, test func(isFlawed bool) func(*testing.T)) {
		cases = append(cases, twins(name, only, fails, test)...)
	}

	add("extendsFixedDate", again, `accounts.until[^:]*: got "2041-03-02T00:00:00\+00:00", want "2041-01-31`,
		repeating("ALTER TABLE accounts ADD until timestamptz DEFAULT '2041-01-01Z'", `UPDATE accounts SET until = until + interval '30 days' WHERE id = $1`))
	add("extendsFromNow", again, `accounts.until[^:]*: got "<now\+2h>", want "<now\+1h>"`,
		repeating("ALTER TABLE accounts ADD until timestamptz", `UPDATE accounts SET until = coalesce(until, now()) + interval '1 hour' WHERE id = $1`))
	add("countLooksLikeTime", again, `accounts.bytes[^:]*: got \d+8192, want \d+4096`,
		repeating("ALTER TABLE accounts ADD bytes bigint DEFAULT (extract(epoch FROM now())::bigint / 10000000 + 1) * 10000000", `UPDATE accounts SET bytes = bytes + 4096 WHERE id = $1`))
	add("feeByTheClock", again, `accounts.fee[^:]*: got 14\d\d\.\d+, want "<about 72`,
		repeating("ALTER TABLE accounts ADD fee numeric(12,4) DEFAULT 0, ADD since timestamptz DEFAULT now() - interval '2 hours'",
			`UPDATE accounts SET fee = fee + 0.1 * extract(epoch FROM now() - since) WHERE id = $1`))

	add("amountBesideToken", "message_1/crash_at_INSERT_mails", `mails.body[^:]*: got "You have <new mails.body> cents: /r/<new mails.body>", want "You have 100 cents`, func(isFlawed bool) func(*testing.T) {
		return messages(newService("CREATE TABLE mails (id text PRIMARY KEY, body text)", func(ctx context.Context, a *app, e event) error {
			return a.atomicUnless(ctx, isFlawed, func(db execer) error {
				isNew, err := changes(ctx, db, claimSQL, e.ID)
				if err != nil {
					return err
				} else if !isNew {
					e.Cents = 0
				}
				return run(ctx, db, `INSERT INTO mails VALUES ($1, $2) ON CONFLICT DO NOTHING`, e.ID, fmt.Sprintf("You have %d cents: /r/%s", e.Cents, rand.Text()))
			})
		}))
	})
	add("wrongParent", "messages_1_and_2", "lines.cart has the ID of another row", func(isFlawed bool) func(*testing.T) {
		parent := map[bool]string{true: "ORDER BY made DESC LIMIT 1", false: "WHERE message = $1"}[isFlawed]
		return messages(newService(`CREATE TABLE carts (id uuid DEFAULT gen_random_uuid(), message text UNIQUE, made timestamptz DEFAULT clock_timestamp());
			CREATE TABLE lines (message text UNIQUE, cart uuid)`, func(ctx context.Context, a *app, e event) error {
			if err := run(ctx, a.db, `INSERT INTO carts (message) VALUES ($1) ON CONFLICT DO NOTHING`, e.ID); err != nil {
				return err
			}
			return run(ctx, a.db, `INSERT INTO lines SELECT $1, id FROM carts `+parent+` ON CONFLICT DO NOTHING`, e.ID)
		}), first, second)
	})

	add("lostCountOfAttempts", "message_1/crash_at_UPDATE", "accounts.failed_attempts[^:]*: got 0, want 1", func(isFlawed bool) func(*testing.T) {
		return messages(newService("ALTER TABLE accounts ADD failed_attempts int DEFAULT 0", func(ctx context.Context, a *app, e event) error {
			return a.atomicUnless(ctx, isFlawed, func(db execer) error {
				if isNew, err := changes(ctx, db, claimSQL, e.ID); err != nil || !isNew {
					return err
				}
				return run(ctx, db, `UPDATE accounts SET failed_attempts = failed_attempts + 1 WHERE id = $1`, e.Account)
			})
		}))
	})
	add("lostRowOfAttempts", "message_1/failure", "exam_attempts lacks", func(isFlawed bool) func(*testing.T) {
		return messages(newService("CREATE TABLE exam_attempts (id text UNIQUE)", func(ctx context.Context, a *app, e event) error {
			if err := run(ctx, a.db, `INSERT INTO exam_attempts VALUES ($1) ON CONFLICT DO NOTHING`, e.ID); !isFlawed {
				return err
			}
			return nil
		}))
	})
	add("namedLikeInbox", "message_1_after_2", "consumed_credits has the extra row", func(isFlawed bool) func(*testing.T) {
		return func(t *testing.T) {
			newService("CREATE TABLE consumed_credits (id text UNIQUE)", func(ctx context.Context, a *app, e event) error {
				return a.inTx(ctx, func(tx *sql.Tx) error {
					if isNewer, err := changes(ctx, tx, guardSQL, e.Account, e.Status, e.Version); err != nil || !isNewer && !isFlawed {
						return err
					}
					return run(ctx, tx, `INSERT INTO consumed_credits VALUES ($1) ON CONFLICT DO NOTHING`, e.ID)
				})
			}).Late(t, first, second)
		}
	})
	add("stateWithoutExports", again, `state:views lacks .*\.n = 1`, func(isFlawed bool) func(*testing.T) {
		type counter struct{ n int }
		return messages(newService("", func(ctx context.Context, a *app, e event) error {
			views := deliverytest.State(a.Process, "views", func() *counter { return new(counter) }, func(c *counter) counter { return *c })
			if err := setStatus(ctx, a, e); err != nil {
				return err
			}
			return a.Step("cache SET", func() error { views.n = map[bool]int{true: views.n + 1, false: 1}[isFlawed]; return nil })
		}))
	})

	add("workerPaysTwice", "request_1/crash_at_relay_DELETE", "bank gets a second copy", func(isFlawed bool) func(*testing.T) {
		return requests(working(1, func(job int, sent error) (map[string]any, bool) {
			if isFlawed {
				return map[string]any{"account_id": "ann", "cents": 100}, sent == nil
			}
			return map[string]any{"account_id": "ann", "cents": 100, "idempotency_key": job}, sent == nil
		}))
	})
	add("relayReorders", "request_1/^failure_at_relay_publish_bank$", `bank gets \{[^}]*"version": 2\} before \{[^}]*"version": 1\}.*"sometimes order of publish:bank"`, func(isFlawed bool) func(*testing.T) {
		return requests(working(2, func(job int, sent error) (map[string]any, bool) {
			return map[string]any{"key": "k", "event_id": job, "version": job}, sent == nil || isFlawed
		}))
	})
	return cases
}

// working returns a service whose request stores n jobs, which its relay sends to the bank.
// decide returns the message for a job, and whether to go on after the given error of the last publish.
func working(n int, decide func(job int, sent error) (map[string]any, bool)) service {
	return withRelay(func(ctx context.Context, a *app, e event) error {
		return run(ctx, a.db, `INSERT INTO outbox (tries) SELECT generate_series(1, $1)`, n)
	}, func(ctx context.Context, a *app) error {
		return a.inTx(ctx, func(tx *sql.Tx) (sent error) {
			var from, to int
			if err := tx.QueryRow(`SELECT min(tries), max(tries) FROM (SELECT tries FROM outbox FOR UPDATE) jobs`).Scan(&from, &to); err != nil {
				return err
			}
			for job := from; job <= to; job++ {
				message, goesOn := decide(job, sent)
				if !goesOn {
					break
				}
				if sent = a.Publish("bank", message); sent == nil {
					if err := run(ctx, tx, `DELETE FROM outbox WHERE tries = $1`, job); err != nil {
						return err
					}
				}
			}
			return nil
		})
	})
}
