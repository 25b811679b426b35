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
	_, err := db.ExecContext(ctx, "UPDATE accounts SET balance = balance + 1 WHERE id = $1", string(d.Body))
	return err
}
