package delivery

import (
	"context"
	"crypto/rand"
	"database/sql"
	"errors"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest"
)

// inboxCases are handlers that apply a message twice or lose it, each after its right twin.
func inboxCases() []testCase {
	const twice, lost = `accounts.cents[^:]*: got 200, want 100`, `accounts.cents[^:]*: got 0, want 100`
	of := func(handle handler, events ...event) func(*testing.T) {
		return messages(newService("", handle), events...)
	}
	return []testCase{
		{name: "inbox", test: of(credit, first, second)},
		{name: "noDedupe", only: "message_1/duplicate$", fails: "if message 1 comes twice, " + twice, test: of(func(ctx context.Context, a *app, e event) error {
			return run(ctx, a.db, creditSQL, e.Account, e.Cents)
		})},
		{name: "markBeforeEffect", only: "message_1/crash", fails: "crashes before UPDATE accounts, " + lost + ".*CRASHES", test: of(func(ctx context.Context, a *app, e event) error {
			if isNew, err := changes(ctx, a.db, claimSQL, e.ID); err != nil || !isNew {
				return err
			}
			return run(ctx, a.db, creditSQL, e.Account, e.Cents)
		})},
		{name: "checkOutside", only: "message_1/duplicate_race", fails: "two replicas get message 1 at once, " + twice + ".*PAUSED", test: of(func(ctx context.Context, a *app, e event) error {
			if isSeen, err := a.isInInbox(e); err != nil || isSeen {
				return err
			}
			return a.inTx(ctx, func(tx *sql.Tx) error {
				return errors.Join(run(ctx, tx, creditSQL, e.Account, e.Cents), run(ctx, tx, claimSQL, e.ID))
			})
		})},
		{name: "ackOnFailure", only: "message_1/failure", fails: "BEGIN fails once, " + lost + `.*FAILS.*4 of \d+ scenarios fail.*Accept\("failure: accounts.cents too low \+ missing inbox"`, test: of(func(ctx context.Context, a *app, e event) error {
			_ = credit(ctx, a, e)
			return nil
		})},

		{name: "claimOnPool", only: "message_1/crash", fails: lost + ".*on another connection: INSERT (IGNORE )?INTO inbox", test: of(func(ctx context.Context, a *app, e event) error {
			return a.inTx(ctx, func(tx *sql.Tx) error {
				if isNew, err := changes(ctx, a.db, claimSQL, e.ID); err != nil || !isNew {
					return err
				}
				return run(ctx, tx, creditSQL, e.Account, e.Cents)
			})
		})},

		{name: "loserOfRaceFails", test: messages(readCommitted("", claimUnlessSeen))},
		{name: "claimWithoutKey", only: "message_1/duplicate_race", fails: twice, test: messages(readCommitted("ALTER TABLE inbox DROP CONSTRAINT inbox_pkey", claimUnlessSeen))},
		{name: "singleInsertWithKey", test: messages(readCommitted("CREATE TABLE payments (id text UNIQUE DEFERRABLE INITIALLY DEFERRED)", insertUnlessSeen))},
		{name: "singleInsertWithoutKey", fails: `at once, payments has the extra row.*PAUSED before this commits`, test: messages(readCommitted("CREATE TABLE payments (id text)", insertUnlessSeen))},
		{name: "duplicateFails", only: "message_1/duplicate$", fails: "message 1 is never acknowledged: .*(duplicate key|Duplicate entry)", test: of(func(ctx context.Context, a *app, e event) error {
			return run(ctx, a.db, `INSERT INTO inbox VALUES ($1)`, e.ID)
		})},

		{name: "lockedBalance", test: of(readAndWrite(" FOR UPDATE"), first, second)},
		{name: "lostUpdate", only: "messages_1_and_2", fails: "messages 1 and 2 at once, accounts.cents[^:]*: got 100, want 130", test: of(readAndWrite(""), first, second)},
		{name: "deadlock", only: "(messages_1_and_2|recorded)", test: of(func(ctx context.Context, a *app, e event) error {
			other := map[string]string{"ann": "bob", "bob": "ann"}[e.Account]
			return a.once(ctx, e.ID, func(tx *sql.Tx) error {
				return errors.Join(run(ctx, tx, creditSQL, e.Account, e.Cents), run(ctx, tx, creditSQL, other, -e.Cents))
			})
		}, first, event{ID: "e2", Account: "bob", Cents: 7})},
		{name: "spinLock", only: "(message_1|recorded)/duplicate_race", test: of(func(ctx context.Context, a *app, e event) error {
			return a.inTx(ctx, func(tx *sql.Tx) error {
				for isMine := false; !isMine; {
					if err := tx.QueryRow(spoken.pick(`SELECT pg_try_advisory_xact_lock(1)`, `SELECT count(*) FROM accounts WHERE id = 'bob' FOR UPDATE SKIP LOCKED`)).Scan(&isMine); err != nil {
						return err
					}
				}
				return run(ctx, tx, guardSQL, e.Account, e.Status, e.Version)
			})
		})},

		{name: "stableKey", test: messages(payments(func(e event) string { return e.ID }))},
		{name: "unstableKey", only: "message_1/duplicate$", fails: `payments has the extra row .*<new payments.id>`, test: messages(payments(func(event) string { return rand.Text() }))},

		{name: "retriesUntilDone", test: of(retrying(1000, nil))},
		{name: "givesUp", only: "message_1/outage", fails: "the database refuses each operation from BEGIN on, " + lost, test: of(retrying(10, nil))},
		{name: "deadLetter", test: messages(withDeadLetters())},
		{name: "duplicateIsDeadLetter", only: "message_1/duplicate$", fails: "message 1 ends as a dead letter each time.*(PostgreSQL responds: duplicate key|(MySQL|MariaDB) responds: Duplicate entry)", test: func(t *testing.T) {
			s := newService("", func(ctx context.Context, a *app, e event) error {
				if run(ctx, a.db, `INSERT INTO inbox VALUES ($1)`, e.ID) != nil {
					return a.Publish("credits.dead", e)
				}
				return nil
			})
			s.DeadLetters = []string{"publish:credits.dead"}
			s.Messages(t, first)
		}},
		{name: "leasedClaim", test: messages(leased())},

		{name: "cacheFollowsDatabase", test: messages(cached(true))},
		{name: "cacheErrorIgnored", only: "message_1/failure", fails: `cache SET fails once, state:cache lacks \{"key": "ann", "value": "open"\}`, test: messages(cached(false))},
	}
}

// readCommitted is as newService, at the level that is the default only of PostgreSQL. At that of MySQL, an INSERT locks the gaps that it reads.
func readCommitted(schema string, handle handler) service {
	s := newService(schema, nil)
	s.Start = func(p *deliverytest.Process) (deliverytest.Handler[event], error) {
		a, err := openApp(p, p.URL()+map[dialect]string{mySQL: "&transaction_isolation='READ-COMMITTED'", mariaDB: "&tx_isolation='READ-COMMITTED'"}[spoken])
		return func(ctx context.Context, e event) error { return handle(ctx, a, e) }, err
	}
	return s
}

func claimUnlessSeen(ctx context.Context, a *app, e event) error {
	return a.inTx(ctx, func(tx *sql.Tx) error {
		isNew, err := changes(ctx, tx, `INSERT INTO inbox SELECT $1 WHERE NOT EXISTS (SELECT FROM inbox WHERE id = $1)`, e.ID)
		if err != nil || !isNew {
			return err
		}
		return run(ctx, tx, creditSQL, e.Account, e.Cents)
	})
}

func insertUnlessSeen(ctx context.Context, a *app, e event) error {
	return run(ctx, a.db, `INSERT INTO payments SELECT $1::text WHERE NOT EXISTS (SELECT FROM payments WHERE id = $1)`, e.ID)
}

func readAndWrite(lock string) handler {
	return func(ctx context.Context, a *app, e event) error {
		return a.once(ctx, e.ID, func(tx *sql.Tx) error {
			var cents int
			if err := queryRow(tx, `SELECT cents FROM accounts WHERE id = $1`+lock, e.Account).Scan(&cents); err != nil {
				return err
			}
			return run(ctx, tx, `UPDATE accounts SET cents = $2 WHERE id = $1`, e.Account, cents+e.Cents)
		})
	}
}

func payments(key func(event) string) service {
	return newService("CREATE TABLE payments (id text PRIMARY KEY, cents int)", func(ctx context.Context, a *app, e event) error {
		return run(ctx, a.db, `INSERT INTO payments VALUES ($1, $2) ON CONFLICT DO NOTHING`, key(e), e.Cents)
	})
}

// retrying returns a handler that tries to credit, and then acknowledges what park accepts.
func retrying(attempts int, park func(*app, event) error) handler {
	return func(ctx context.Context, a *app, e event) error {
		for range attempts {
			if err := credit(ctx, a, e); err == nil || ctx.Err() != nil {
				return err
			}
		}
		if park == nil {
			return nil
		}
		return park(a, e)
	}
}

func withDeadLetters() service {
	s := newService("", retrying(2, func(a *app, e event) error { return a.Publish("credits.dead", e) }))
	s.DeadLetters = []string{"publish:credits.dead"}
	return s
}

// leased claims a message for five minutes, and refuses it while another delivery has the claim.
func leased() service {
	return newService("CREATE TABLE claims (id text PRIMARY KEY, until timestamptz, done bool DEFAULT false)", func(ctx context.Context, a *app, e event) error {
		isMine, err := changes(ctx, a.db, `INSERT INTO claims (id, until) VALUES ($1, now() + interval '5 minutes') `+spoken.pick(
			`ON CONFLICT (id) DO UPDATE SET until = excluded.until WHERE claims.until < now() AND NOT claims.done`,
			`ON DUPLICATE KEY UPDATE until = IF(until < now() AND NOT done, VALUES(until), until)`), e.ID)
		if err != nil {
			return err
		}
		if !isMine {
			return queryRow(a.db, `SELECT 1 FROM claims WHERE id = $1 AND done`, e.ID).Scan(new(int))
		}
		return a.inTx(ctx, func(tx *sql.Tx) error {
			return errors.Join(run(ctx, tx, creditSQL, e.Account, e.Cents), run(ctx, tx, `UPDATE claims SET done = true WHERE id = $1`, e.ID))
		})
	})
}

func cached(heedsError bool) service {
	type cache = map[string]string
	return newService("", func(ctx context.Context, a *app, e event) error {
		if err := setStatus(ctx, a, e); err != nil {
			return err
		}
		c := deliverytest.State(a.Process, "cache", func() cache { return cache{} }, func(c cache) cache { return c })
		if err := a.Step("cache SET", func() error { c[e.Account] = e.Status; return nil }); heedsError {
			return err
		}
		return nil
	})
}
