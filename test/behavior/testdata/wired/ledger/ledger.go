// Package ledger publishes the balance that its write returns. It only logs a failed
// publish, so that two rules offer a fix for the same lines.
package ledger

import (
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"log"

	"github.com/nats-io/nats.go/jetstream"
)

type credit struct {
	EventID, ID string
	Amount      int
}

type Ledger struct {
	db      *sql.DB
	js      jetstream.JetStream
	subject string
}

func New(db *sql.DB, js jetstream.JetStream, subject string) *Ledger { return &Ledger{db, js, subject} }

func (l *Ledger) Credit(ctx context.Context, body []byte) error {
	var e credit
	if err := json.Unmarshal(body, &e); err != nil {
		return err
	}
	var balance int
	if err := l.db.QueryRowContext(ctx, "UPDATE accounts SET balance = balance + $2 WHERE id = $1 RETURNING balance", e.ID, e.Amount).Scan(&balance); err != nil {
		return err
	}
	if err := l.announce(ctx, e.ID, balance); err != nil {
		log.Print(err)
	}
	return nil
}

func (l *Ledger) announce(ctx context.Context, id string, balance int) error {
	_, err := l.js.Publish(ctx, l.subject, fmt.Appendf(nil, "%s=%d", id, balance))
	return err
}
