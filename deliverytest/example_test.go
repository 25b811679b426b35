package deliverytest_test

import (
	"context"
	"database/sql"
	"errors"
	"net/http"
	"testing"

	_ "github.com/lib/pq"

	"github.com/deliverylint/deliverylint/deliverytest"
)

// t is the test that the examples in this file report to. An example function has no parameters, so
// TestExamples sets t before it calls each example.
var t *testing.T

// TestExamples runs each example as a subtest. go test would only compile the examples, because
// they have no "Output:" comment.
func TestExamples(parent *testing.T) {
	for name, example := range map[string]func(){
		"messages": ExampleService_Messages,
		"relay":    ExampleProcess_Relay,
		"run":      ExampleProcess_Run,
		"serve":    ExampleProcess_Serve,
		"accept":   ExampleService_Accept,
		"ignore":   ExampleService_ignore,
		"late":     ExampleService_Late,
		"state":    ExampleState,
	} {
		parent.Run(name, func(sub *testing.T) { t = sub; example() })
	}
}

// This example checks that each credit is added to its wallet exactly once. The handler is
// idempotent, because one statement both records the credit's ID in an inbox table and updates the
// wallet.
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

// This example checks that an event is published for each new wallet, even if the process crashes
// or the broker fails. The service uses a transactional outbox and a relay.
func ExampleProcess_Relay() {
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

// This example checks that an out-of-order message does not overwrite the newer state of a wallet.
// The handler updates the row only if the message has a higher version.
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

// This example keeps a fake cache in a State. It checks that a wallet that is frozen in the
// database is also added to the cache's set of frozen wallets, whichever fault is injected.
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

// This example runs a whole program, an HTTP server, and checks that a request to it is atomic.
func ExampleProcess_Run() {
	deliverytest.Service[deliverytest.Request]{
		Setup: migrate,
		Start: func(p *deliverytest.Process) (deliverytest.Handler[deliverytest.Request], error) {
			return p.Sender(8080), p.Run(deliverytest.Program{
				Path: "./testdata/wallets",
				Port: 8080,
				Env:  []string{"DATABASE_URL=" + p.URL()},
			})
		},
	}.Requests(t, deliverytest.Request{Path: "/wallets/bob"})
}

// This example stubs a payment provider, and checks that each order is charged exactly once. The
// handler sends the order's ID as an idempotency key, so the provider recognizes a repeated request.
func ExampleProcess_Serve() {
	deliverytest.Service[string]{
		Start: func(p *deliverytest.Process) (deliverytest.Handler[string], error) {
			url := p.Serve("pay.example", deliverytest.Reply(`{"status": "paid"}`))
			return func(ctx context.Context, order string) error {
				request, err := http.NewRequestWithContext(ctx, "POST", url+"/charges?order="+order, nil)
				if err != nil {
					return err
				}
				request.Header.Set("Idempotency-Key", order)
				response, err := http.DefaultClient.Do(request)
				if err != nil {
					return err
				}
				defer response.Body.Close()
				if response.StatusCode != http.StatusOK {
					return errors.New(response.Status)
				}
				return nil
			}, nil
		},
	}.Messages(t, "o1")
}

// This example tolerates a known failure. The handler is not idempotent, so a redelivered message
// pays its bonus twice. The first argument of Accept is the text that the failing test has printed.
func ExampleService_Accept() {
	deliverytest.Service[string]{
		Setup: migrate,
		Start: func(p *deliverytest.Process) (deliverytest.Handler[string], error) {
			db, err := open(p)
			return func(ctx context.Context, wallet string) error {
				_, err := db.ExecContext(ctx, `UPDATE wallets SET cents = cents + 1 WHERE id = $1`, wallet)
				return err
			}, err
		},
	}.
		Accept("redelivery: wallets.cents too high", "a bonus of one cent may be paid twice").
		Messages(t, "ann")
}

// This example uses the field Ignore to leave a column out of the comparison. Each delivery of the
// message increments the column version, but only the column state matters.
func ExampleService_ignore() {
	deliverytest.Service[string]{
		Setup:  migrate,
		Ignore: []string{"wallets.version"},
		Start: func(p *deliverytest.Process) (deliverytest.Handler[string], error) {
			db, err := open(p)
			return func(ctx context.Context, wallet string) error {
				_, err := db.ExecContext(ctx, `UPDATE wallets SET state = 'frozen', version = version + 1 WHERE id = $1`, wallet)
				return err
			}, err
		},
	}.Messages(t, "ann")
}

// migrate is the Setup of the examples. It creates their tables and one wallet with the ID "ann".
func migrate(db *sql.DB, _ string) error {
	_, err := db.Exec(`
		CREATE TABLE wallets (id text PRIMARY KEY, cents int DEFAULT 0, state text DEFAULT 'open', version int DEFAULT 0);
		CREATE TABLE inbox (id text PRIMARY KEY);
		CREATE TABLE outbox (wallet text);
		INSERT INTO wallets (id) VALUES ('ann')`)
	return err
}

// open returns a connection pool for the database of p. The pool is closed when p has ended.
func open(p *deliverytest.Process) (*sql.DB, error) {
	db, err := sql.Open("postgres", p.URL())
	if err == nil {
		p.Cleanup(func() { db.Close() })
	}
	return db, err
}
