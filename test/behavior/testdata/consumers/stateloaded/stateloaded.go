// Package stateloaded loads a payment before it stores its outcome.
package stateloaded

import (
	"context"
	"database/sql"
	"encoding/json"
	"log"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"example.com/services/env"
)

// A notice has no version or time.
type notice struct{ ID, Text string }

func Run(ctx context.Context, db *sql.DB) error {
	_, err := env.Consumer(ctx, "service").Consume(func(m jetstream.Msg) {
		var e notice
		if err := json.Unmarshal(m.Data(), &e); err != nil {
			_ = m.Term()
			return
		}
		if err := apply(ctx, db, e); err != nil {
			log.Print(err)
			_ = m.NakWithDelay(10 * time.Millisecond)
			return
		}
		_ = m.Ack()
	})
	return err
}

type CardPayment struct{ ID, Status string }

func find(ctx context.Context, db *sql.DB, id string) (*CardPayment, error) {
	var p CardPayment
	err := db.QueryRowContext(ctx, "SELECT id, status FROM card_payments WHERE id = $1", id).Scan(&p.ID, &p.Status)
	return &p, err
}

func apply(ctx context.Context, db *sql.DB, e notice) error {
	switch e.Text {
	case "paid":
		return paid(ctx, db, e)
	case "failed":
		return failed(ctx, db, e)
	}
	_, err := db.ExecContext(ctx, "UPDATE card_payments SET status = 'refunded' WHERE id = $1 AND status = 'paid'", e.ID)
	return err
}

func paid(ctx context.Context, db *sql.DB, e notice) error {
	p, err := find(ctx, db, e.ID)
	if err != nil {
		return err
	}
	if p.Status == "paid" {
		return nil
	}
	_, err = db.ExecContext(ctx, "UPDATE card_payments SET status = 'paid' WHERE id = $1", p.ID)
	return err
}

func failed(ctx context.Context, db *sql.DB, e notice) error {
	p, err := find(ctx, db, e.ID)
	if err != nil {
		return err
	}
	if _, err := db.ExecContext(ctx, "UPDATE card_payments SET status = 'failed' WHERE id = $1", p.ID); err != nil {
		return err
	}
	_, err = db.ExecContext(ctx, "DELETE FROM seat_holds WHERE id = $1", p.ID)
	return err
}
