package delivery

import (
	"context"
	"database/sql"
	"testing"

	_ "github.com/lib/pq"

	"github.com/deliverylint/deliverylint/deliverytest"
)

// This file holds what the invented services share.

// An event credits an account, or sets its status.
type event struct {
	ID, Account, Status string
	Cents, Version      int
}

var (
	first  = event{ID: "e1", Account: "ann", Cents: 100, Status: "open", Version: 1}
	second = event{ID: "e2", Account: "ann", Cents: 30, Status: "frozen", Version: 2}
	third  = event{ID: "e3", Account: "ann", Cents: 5, Status: "closed", Version: 3}
)

const accounts = `
	CREATE TABLE accounts (id text PRIMARY KEY, cents int NOT NULL DEFAULT 0, status text NOT NULL DEFAULT 'new', version int NOT NULL DEFAULT 0);
	CREATE TABLE inbox (id text PRIMARY KEY);
	INSERT INTO accounts (id) VALUES ('ann'), ('bob');
`

const (
	claimSQL  = `INSERT INTO inbox (id) VALUES ($1) ON CONFLICT DO NOTHING`
	creditSQL = `UPDATE accounts SET cents = cents + $2 WHERE id = $1`
	guardSQL  = `UPDATE accounts SET status = $2, version = $3 WHERE id = $1 AND version < $3`
)

// An app is one process of a service on database/sql.
type app struct {
	*deliverytest.Process
	db *sql.DB
	// memory is lost in a crash.
	memory map[string]bool
}

type (
	handler func(ctx context.Context, a *app, e event) error
	service = deliverytest.Service[event]
)

// newService returns a service that has the accounts and a further schema.
func newService(schema string, handle handler) service {
	return service{
		Database: spoken.database(),
		Setup: func(db *sql.DB, _ string) error {
			_, err := db.Exec(spoken.translate(accounts + schema))
			return err
		},
		Start: func(p *deliverytest.Process) (deliverytest.Handler[event], error) {
			a, err := newApp(p)
			return func(ctx context.Context, e event) error { return handle(ctx, a, e) }, err
		},
	}
}

func newApp(p *deliverytest.Process) (*app, error) { return openApp(p, p.URL()) }

func openApp(p *deliverytest.Process, url string) (*app, error) {
	db, err := sql.Open(spoken.pick("postgres", "mysql"), url)
	if err == nil {
		p.Cleanup(func() { db.Close() })
	}
	return &app{p, db, map[string]bool{}}, err
}

// messages returns a test that sends events to s, by default the first.
func messages(s service, events ...event) func(*testing.T) {
	if len(events) == 0 {
		events = []event{first}
	}
	return func(t *testing.T) { s.Messages(t, events...) }
}

func requests(s service) func(*testing.T) { return func(t *testing.T) { s.Requests(t, first) } }

type execer interface {
	ExecContext(context.Context, string, ...any) (sql.Result, error)
}

// changes runs a statement, and reports whether it has changed a row.
func changes(ctx context.Context, db execer, query string, args ...any) (bool, error) {
	query, args = spoken.bind(query, args)
	res, err := db.ExecContext(ctx, query, args...)
	if err != nil {
		return false, err
	}
	n, err := res.RowsAffected()
	return n > 0, err
}

func run(ctx context.Context, db execer, query string, args ...any) error {
	query, args = spoken.bind(query, args)
	_, err := db.ExecContext(ctx, query, args...)
	return err
}

type rowQuerier interface {
	QueryRow(string, ...any) *sql.Row
}

func queryRow(db rowQuerier, query string, args ...any) *sql.Row {
	query, args = spoken.bind(query, args)
	return db.QueryRow(query, args...)
}

// isInInbox reports whether a message has been recorded.
func (a *app) isInInbox(e event) (is bool, err error) {
	err = queryRow(a.db, `SELECT count(*) > 0 FROM inbox WHERE id = $1`, e.ID).Scan(&is)
	return is, err
}

func (a *app) inTx(ctx context.Context, work func(*sql.Tx) error) error {
	tx, err := a.db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if err := work(tx); err != nil {
		return err
	}
	return tx.Commit()
}

// once does work in the transaction of a claim.
func (a *app) once(ctx context.Context, key string, work func(*sql.Tx) error) error {
	return a.inTx(ctx, func(tx *sql.Tx) error {
		if isNew, err := changes(ctx, tx, claimSQL, key); err != nil || !isNew {
			return err
		}
		return work(tx)
	})
}

// credit is the right handler.
func credit(ctx context.Context, a *app, e event) error {
	return a.once(ctx, e.ID, func(tx *sql.Tx) error { return run(ctx, tx, creditSQL, e.Account, e.Cents) })
}

// setStatus is idempotent without an inbox.
func setStatus(ctx context.Context, a *app, e event) error {
	return run(ctx, a.db, guardSQL, e.Account, e.Status, e.Version)
}
