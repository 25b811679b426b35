//go:build ignore

// Package key takes the unique key of a row from the message.
package key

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
	// id is a unique key. e.ID must differ for each message, and be the same in each delivery of it.
	//example:begin missinginbox/unstable-key:right
	_, err := c.db.ExecContext(ctx, `INSERT INTO payments (id, account, cents) VALUES ($1, $2, $3) ON CONFLICT (id) DO NOTHING`,
		e.ID, e.Account, e.Cents)
	//example:end
	return err // nil for a duplicate, which is then acknowledged
}
