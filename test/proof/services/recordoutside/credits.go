// Package recordoutside checks for a duplicate, processes the message, and then records it.
package recordoutside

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

// Credits are what is paid into accounts.
type Credits struct {
	db      *sql.DB
	handled *messageLog
}

// New makes the service.
func New(db *sql.DB) *Credits { return &Credits{db, &messageLog{db}} }

// Run consumes until ctx is done.
func (c *Credits) Run(ctx context.Context, consumer jetstream.Consumer) error {
	return consume.Run(ctx, consumer, c.handle)
}

func (c *Credits) handle(ctx context.Context, data []byte) error {
	var e credited
	if err := json.Unmarshal(data, &e); err != nil {
		return err
	}
	found, err := c.handled.Contains(ctx, e.ID)
	if err != nil {
		return err
	}
	//example:begin checkthenact:wrong
	if found {
		return nil
	}
	if err := c.process(ctx, e); err != nil {
		return err
	}
	return c.handled.Add(ctx, e.ID)
	//example:end
}

func (c *Credits) process(ctx context.Context, e credited) error {
	_, err := c.db.ExecContext(ctx, `UPDATE accounts SET cents = cents + $2 WHERE id = $1`, e.Account, e.Cents)
	return err
}

type messageLog struct{ db *sql.DB }

func (l *messageLog) Contains(ctx context.Context, id string) (found bool, err error) {
	err = l.db.QueryRowContext(ctx, `SELECT EXISTS (SELECT 1 FROM processed WHERE message_id = $1)`, id).Scan(&found)
	return found, err
}

func (l *messageLog) Add(ctx context.Context, id string) error {
	_, err := l.db.ExecContext(ctx, `INSERT INTO processed (message_id) VALUES ($1)`, id)
	return err
}
