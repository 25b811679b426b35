package deliverytest_test

import (
	"context"
	"database/sql"
	"testing"

	_ "github.com/lib/pq"

	"github.com/deliverylint/deliverylint/deliverytest"
)

// The examples are the bodies of tests, which TestExamples runs.
var t *testing.T

func TestExamples(parent *testing.T) {
	for name, example := range map[string]func(){
		"messages": ExampleService_Messages,
		"requests": ExampleService_Requests,
		"late":     ExampleService_Late,
		"state":    ExampleState,
	} {
		parent.Run(name, func(sub *testing.T) { t = sub; example() })
	}
}

// Each credit must count once.
func ExampleService_Messages() {
	type credit struct {
		ID, Wallet string
		Cents      int
	}
	deliverytest.Service[credit]{
		Setup: migrate,
		Start: func(p *deliverytest.Process) (deliverytest.Handler[credit], error) {
			db, err := open(p)
			return func(ctx context.Context, c credit) error {
				_, err := db.ExecContext(ctx, `
					WITH claim AS (INSERT INTO inbox VALUES ($1) ON CONFLICT DO NOTHING RETURNING id)
					UPDATE wallets SET cents = cents + $3 FROM claim WHERE wallets.id = $2`, c.ID, c.Wallet, c.Cents)
				return err
			}, err
		},
	}.Messages(t, credit{"c1", "ann", 100}, credit{"c2", "ann", 30})
}

// A new wallet must be announced, even if the process or the broker fails.
func ExampleService_Requests() {
	deliverytest.Service[string]{
		Setup: migrate,
		Start: func(p *deliverytest.Process) (deliverytest.Handler[string], error) {
			db, err := open(p)
			p.Relay(func(ctx context.Context) error {
				tx, err := db.BeginTx(ctx, nil)
				if err != nil {
					return err
				}
				defer tx.Rollback()
				var wallet string
				if err := tx.QueryRow(`DELETE FROM outbox WHERE wallet = (SELECT min(wallet) FROM outbox) RETURNING wallet`).Scan(&wallet); err != nil {
					return err
				}
				if err := p.Publish("wallet.opened", wallet); err != nil {
					return err
				}
				return tx.Commit()
			})
			return func(ctx context.Context, wallet string) error {
				_, err := db.ExecContext(ctx, `WITH w AS (INSERT INTO wallets (id) VALUES ($1) RETURNING id) INSERT INTO outbox SELECT id FROM w`, wallet)
				return err
			}, err
		},
	}.Requests(t, "bob")
}

// An older state must not replace a newer one.
func ExampleService_Late() {
	type change struct {
		Wallet, State string
		Version       int
	}
	deliverytest.Service[change]{
		Setup: migrate,
		Start: func(p *deliverytest.Process) (deliverytest.Handler[change], error) {
			db, err := open(p)
			return func(ctx context.Context, c change) error {
				_, err := db.ExecContext(ctx, `UPDATE wallets SET state = $2, version = $3 WHERE id = $1 AND version < $3`, c.Wallet, c.State, c.Version)
				return err
			}, err
		},
	}.Late(t, change{"ann", "frozen", 1}, change{"ann", "closed", 2})
}

// A wallet that is frozen must also get onto the list in the cache.
func ExampleState() {
	type set = map[string]bool
	deliverytest.Service[string]{
		Setup: migrate,
		Start: func(p *deliverytest.Process) (deliverytest.Handler[string], error) {
			db, err := open(p)
			frozen := deliverytest.State(p, "frozen", func() set { return set{} }, func(s set) set { return s })
			return func(ctx context.Context, wallet string) error {
				if _, err := db.ExecContext(ctx, `UPDATE wallets SET state = 'frozen' WHERE id = $1`, wallet); err != nil {
					return err
				}
				return p.Step("cache SADD", func() error {
					frozen[wallet] = true
					return nil
				})
			}, err
		},
	}.Messages(t, "ann")
}

func migrate(db *sql.DB, _ string) error {
	_, err := db.Exec(`
		CREATE TABLE wallets (id text PRIMARY KEY, cents int DEFAULT 0, state text DEFAULT 'open', version int DEFAULT 0);
		CREATE TABLE inbox (id text PRIMARY KEY);
		CREATE TABLE outbox (wallet text);
		INSERT INTO wallets (id) VALUES ('ann')`)
	return err
}

func open(p *deliverytest.Process) (*sql.DB, error) {
	db, err := sql.Open("postgres", p.URL())
	if err == nil {
		p.Cleanup(func() { db.Close() })
	}
	return db, err
}
