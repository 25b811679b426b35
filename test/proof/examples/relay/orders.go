// Package relay stores its events in a table, and sends them from there.
package relay

import (
	"context"
	"database/sql"
	"errors"
	"log"
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

// Orders are the orders of a shop.
type Orders struct {
	db *sql.DB
	js jetstream.JetStream
}

// New makes the service.
func New(db *sql.DB, js jetstream.JetStream) *Orders { return &Orders{db, js} }

// Pay marks an order as paid.
func (o *Orders) Pay(ctx context.Context, id string) error {
	tx, err := o.db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	res, err := tx.ExecContext(ctx, `UPDATE orders SET state = 'paid' WHERE id = $1 AND state = 'new'`, id)
	if err != nil {
		return err
	}
	if n, err := res.RowsAffected(); err != nil || n == 0 {
		return err
	}
	if _, err := tx.ExecContext(ctx, `INSERT INTO outgoing_events (payload) VALUES ($1)`, []byte(id)); err != nil {
		return err
	}
	return tx.Commit()
}

// Relay sends the stored events until ctx is done.
func (o *Orders) Relay(ctx context.Context) error {
	for ctx.Err() == nil {
		if err := o.sendNext(ctx); err != nil && !errors.Is(err, sql.ErrNoRows) {
			log.Print(err)
		}
		time.Sleep(100 * time.Millisecond)
	}
	return ctx.Err()
}
