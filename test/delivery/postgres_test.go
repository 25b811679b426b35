package delivery

import (
	"context"
	"database/sql"
	"fmt"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/deliverylint/deliverylint/deliverytest"
)

// This file tests what the library assumes about PostgreSQL.

const creditedTwice = "accounts.cents[^:]*: got 200"

func TestPostgres(t *testing.T) {
	_, variable := server(t)
	runCases(t, postgresCases(), true, variable)
}

func postgresCases() []testCase {
	const (
		race    = firstMessage + "^duplicate_race"
		crash   = firstRequest + "^crash"
		commits = `CREATE PROCEDURE inner_step() LANGUAGE plpgsql AS $$ BEGIN UPDATE accounts SET status = 'open'; COMMIT; END $$;
			CREATE PROCEDURE outer_step() LANGUAGE plpgsql AS $$ BEGIN CALL inner_step(); END $$`
	)
	var cases []testCase
	for _, form := range commitsItself {
		cases = append(cases,
			testCase{name: form.name + " with a key", only: unlessLong(race), test: messages(form.service(""))},
			testCase{name: form.name + " without a key", only: race, fails: creditedTwice, test: messages(form.service("ALTER TABLE inbox DROP CONSTRAINT inbox_pkey;"))})
	}
	return append(cases,
		testCase{name: "statements that end a transaction", only: unlessLong(race), test: messages(newService(commits, func(ctx context.Context, a *app, _ event) error {
			for _, query := range []string{
				"CALL outer_step()", "DO $$ BEGIN UPDATE accounts SET version = 1; COMMIT; END $$",
				"VACUUM inbox", "BEGIN; UPDATE accounts SET cents = 1; COMMIT",
			} {
				if err := run(ctx, a.db, query); err != nil {
					return err
				}
			}
			return nil
		}))},

		testCase{name: "row security", only: unlessLong(duplicate), test: messages(forTenant("", "accounts", credit, nil))},
		testCase{name: "row security without an inbox", only: duplicate, fails: creditedTwice, test: messages(forTenant("", "accounts", func(ctx context.Context, a *app, e event) error {
			return run(ctx, a.db, creditSQL, e.Account, e.Cents)
		}, nil))},

		testCase{name: "a lease as a Unix time", only: unlessLong(crash), test: requests(unixLease(30 * time.Second))},
		testCase{name: "a lease that never ends", only: crash, fails: "events never gets", test: requests(unixLease(1000 * time.Hour))},

		testCase{name: "a search path of the database", only: unlessLong(duplicate), test: messages(newService(`
			CREATE SCHEMA "My App"; ALTER TABLE accounts SET SCHEMA "My App";
			DO $$ BEGIN EXECUTE format('ALTER DATABASE %I SET search_path = "My App", public', current_database()); END $$`, credit))},
		testCase{name: "a search path of the role", only: unlessLong(duplicate), test: messages(newService(`
			CREATE SCHEMA app; ALTER TABLE accounts SET SCHEMA app; ALTER ROLE CURRENT_USER SET search_path = app, public`, credit))},
	)
}

// A form is a way to check the inbox and to credit an account in one request, outside a transaction.
type form struct {
	name, schema string
	// migration runs in Start.
	migration string
	handle    func(context.Context, *pgxpool.Pool, event) error
}

const (
	creditBody = `LANGUAGE plpgsql AS $$ BEGIN
		IF NOT EXISTS (SELECT FROM inbox WHERE id = 'e1') THEN
			INSERT INTO inbox VALUES ('e1');
			UPDATE accounts SET cents = cents + 100 WHERE id = 'ann';
		END IF;
	END $$`
	creditFunction = `CREATE OR REPLACE FUNCTION credit() RETURNS void ` + creditBody
	claimAndCredit = `WITH claim AS (INSERT INTO inbox SELECT 'e1' WHERE NOT EXISTS (SELECT FROM inbox WHERE id = 'e1') RETURNING 1)
		UPDATE accounts SET cents = cents + 100 FROM claim WHERE id = 'ann'`
)

var commitsItself = []form{
	{name: "a function", schema: creditFunction, handle: executes("SELECT credit()")},
	{name: "a function from Start", migration: creditFunction, handle: executes("SELECT public.credit()")},
	{name: "a procedure", schema: "CREATE PROCEDURE credit() " + creditBody, handle: executes("CALL credit()")},
	{name: "several statements", handle: executes("SELECT FROM accounts; " + claimAndCredit)},
	{name: "a batch", handle: func(ctx context.Context, pool *pgxpool.Pool, e event) error {
		var b pgx.Batch
		b.Queue("SELECT FROM accounts WHERE id = $1", e.Account)
		b.Queue(claimAndCredit)
		return pool.SendBatch(ctx, &b).Close()
	}},
}

func executes(query string) func(context.Context, *pgxpool.Pool, event) error {
	return func(ctx context.Context, pool *pgxpool.Pool, _ event) error {
		_, err := pool.Exec(ctx, query)
		return err
	}
}

func (f form) service(schema string) service {
	s := newService(schema+f.schema, nil)
	s.Start = func(p *deliverytest.Process) (deliverytest.Handler[event], error) {
		pool, err := pgxpool.New(context.Background(), p.URL())
		if err != nil {
			return nil, err
		}
		p.Cleanup(pool.Close)
		_, err = pool.Exec(context.Background(), f.migration)
		return func(ctx context.Context, e event) error { return f.handle(ctx, pool, e) }, err
	}
	return s
}

// isTenant holds in the sessions of a service from forTenant, and not in those of the library.
const isTenant = `current_setting('app.tenant', true) = 'one'`

// forTenant is as newService, but hides the rows of a table from its owner. Any relay runs beside the handler.
func forTenant(schema, table string, handle handler, relay func(context.Context, *app) error) service {
	s := newService(schema+fmt.Sprintf(`; ALTER TABLE %s ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY; CREATE POLICY own ON %[1]s USING (%s)`, table, isTenant), nil)
	s.Start = func(p *deliverytest.Process) (deliverytest.Handler[event], error) {
		db, err := sql.Open("postgres", p.URL()+"&app.tenant=one")
		if err != nil {
			return nil, err
		}
		p.Cleanup(func() { db.Close() })
		a := &app{Process: p, db: db}
		if relay != nil {
			p.Relay(func(ctx context.Context) error { return relay(ctx, a) })
		}
		return func(ctx context.Context, e event) error { return handle(ctx, a, e) }, nil
	}
	return s
}

// unixLease has a relay whose lease is a number of milliseconds, in a table with row security.
func unixLease(lease time.Duration) service {
	store := func(ctx context.Context, a *app, e event) error {
		return run(ctx, a.db, `INSERT INTO outbox VALUES ($1)`, e.ID)
	}
	return forTenant(`CREATE TABLE outbox (id text, leased_until bigint DEFAULT 0)`, "outbox", store, func(ctx context.Context, a *app) error {
		const claim = `UPDATE outbox SET leased_until = $2 WHERE leased_until < $1 RETURNING id`
		var e event
		if now := time.Now(); a.db.QueryRowContext(ctx, claim, now.UnixMilli(), now.Add(lease).UnixMilli()).Scan(&e.ID) != nil {
			return nil
		}
		if err := a.Publish("events", e); err != nil {
			return err
		}
		return run(ctx, a.db, `DELETE FROM outbox WHERE id = $1`, e.ID)
	})
}

// TestTransactionID needs a new server, on which those IDs would be small.
func TestTransactionID(t *testing.T) {
	child{name: storesTransactionID.name, only: duplicate, dir: t.TempDir(), env: []string{"DELIVERYTEST_POSTGRES=", record}}.expect(t, "")
}

var storesTransactionID = testCase{name: "transaction ID", test: messages(newService("ALTER TABLE inbox ADD tx bigint DEFAULT txid_current()", credit))}
