package shop

import (
	"context"
	"encoding/json"
	"log"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/nats-io/nats.go/jetstream"
)

func onPaid(ctx context.Context, db *pgxpool.Pool, msg jetstream.Msg) error {
	var e Paid
	if json.Unmarshal(msg.Data(), &e) != nil {
		return msg.Term()
	}
	msg.Ack()
	return saveReceipt(ctx, db, e)
}

type Paid struct {
	Order string
	Cents int64
}

func saveReceipt(ctx context.Context, db *pgxpool.Pool, e Paid) error {
	_, err := db.Exec(ctx, `INSERT INTO receipts (order_id, cents) VALUES ($1, $2) ON CONFLICT DO NOTHING`, e.Order, e.Cents)
	return err
}

func SubscribeToPayments(ctx context.Context, db *pgxpool.Pool, payments jetstream.Consumer) error {
	_, err := payments.Consume(func(msg jetstream.Msg) {
		if err := onPaid(ctx, db, msg); err != nil {
			log.Print(err)
		}
	})
	return err
}
