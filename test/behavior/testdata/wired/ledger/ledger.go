// Package ledger publishes the balance that its write returns. It only logs a failed
// publish, so that two rules offer a fix for the same lines.
package ledger

import (
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"log"

	"github.com/jmoiron/sqlx"
	"github.com/nats-io/nats.go/jetstream"
)

type credit struct {
	EventID, ID string
	Amount      int
}

type Ledger struct {
	db      *sqlx.DB
	views   views
	js      jetstream.JetStream
	subject string
}

func New(db *sqlx.DB, js jetstream.JetStream, subject string) *Ledger {
	return &Ledger{db, views{adapter{db}}, js, subject}
}

func (l *Ledger) Credit(ctx context.Context, body []byte) error {
	var e credit
	if err := json.Unmarshal(body, &e); err != nil {
		return err
	}
	var balance int
	if err := l.db.QueryRowContext(ctx, "UPDATE accounts SET balance = balance + $2 WHERE id = $1 RETURNING balance", e.ID, e.Amount).Scan(&balance); err != nil {
		return err
	}
	// This query finds no row unless it shares the transaction of the write.
	var id string
	if err := sqlx.GetContext(ctx, l.views.db, &id, "SELECT id FROM accounts WHERE id = $1 AND balance = $2", e.ID, balance); err != nil {
		return err
	}
	if err := l.announce(ctx, id, balance); err != nil {
		log.Print(err)
	}
	return nil
}

func (l *Ledger) announce(ctx context.Context, id string, balance int) error {
	_, err := l.js.Publish(ctx, l.subject, fmt.Appendf(nil, "%s=%d", id, balance))
	return err
}

type views struct{ db sqlx.QueryerContext }

// An adapter hides the pool from the library that runs queries on it.
type adapter struct{ db *sqlx.DB }

func (a adapter) QueryContext(ctx context.Context, query string, args ...any) (*sql.Rows, error) {
	return a.db.QueryContext(ctx, query, args...)
}

func (a adapter) QueryxContext(ctx context.Context, query string, args ...any) (*sqlx.Rows, error) {
	return a.db.QueryxContext(ctx, query, args...)
}

func (a adapter) QueryRowxContext(ctx context.Context, query string, args ...any) *sqlx.Row {
	return a.db.QueryRowxContext(ctx, query, args...)
}
