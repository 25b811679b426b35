//go:build ignore

// Package claim records a message in the transaction of its work.
package claim

import (
	"context"
	"database/sql"
	"encoding/json"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/deliverylint/deliverylint/test/proof/services/consume"
)

type credited struct {
	ID      string `json:"id"`
	Account string `json:"account"`
	Cents   int    `json:"cents"`
}

// Credits applies payments to accounts.
type Credits struct{ db *sql.DB }

// New makes the service.
func New(db *sql.DB) *Credits { return &Credits{db} }

// Run consumes until ctx is done.
func (c *Credits) Run(ctx context.Context, consumer jetstream.Consumer) error {
	return consume.Run(ctx, consumer, c.handle)
}

func (c *Credits) handle(ctx context.Context, data []byte) error {
	var e credited
	if err := json.Unmarshal(data, &e); err != nil {
		return err
	}
	tx, err := c.db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	// The primary key is (consumer, message_id). e.ID must differ for each message, and be the same in each
	// delivery of it. With the ID of an account or an order, every later message about it would be dropped.
	//example:begin missinginbox:right
	//example:begin checkthenact:right
	res, err := tx.ExecContext(ctx, `INSERT INTO inbox (consumer, message_id) VALUES ('credits', $1)
		ON CONFLICT DO NOTHING`, e.ID)
	if err != nil {
		return err
	}
	if n, err := res.RowsAffected(); err != nil || n == 0 {
		return err // nil for a duplicate, which is then acknowledged
	}
	//example:end
	if _, err := tx.ExecContext(ctx, `UPDATE accounts SET cents = cents + $2 WHERE id = $1`, e.Account, e.Cents); err != nil {
		return err
	}
	//example:end
	return tx.Commit()
}
