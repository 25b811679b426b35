package credits

import (
	"context"
	"database/sql"

	amqp "github.com/rabbitmq/amqp091-go"
)

func Consume(ctx context.Context, db *sql.DB, ch *amqp.Channel) error {
	deliveries, err := ch.Consume("placed", "", false, false, false, false, nil)
	if err != nil {
		return err
	}
	for d := range deliveries {
		if err := credit(ctx, db, d); err != nil {
			d.Nack(false, true)
			continue
		}
		d.Ack(false)
	}
	return nil
}

func credit(ctx context.Context, db *sql.DB, d amqp.Delivery) error {
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	claim, err := tx.ExecContext(ctx, "INSERT INTO credited (id) VALUES ($1) ON CONFLICT (id) DO NOTHING", d.MessageId)
	if err != nil {
		return err
	}
	if n, err := claim.RowsAffected(); err != nil || n == 0 {
		return err
	}
	if _, err := tx.ExecContext(ctx, "UPDATE accounts SET balance = balance + 1 WHERE id = $1", string(d.Body)); err != nil {
		return err
	}
	if d.MessageId == "" {
		return &amqp.Error{Reason: "the message has no ID"}
	}
	return tx.Commit()
}
