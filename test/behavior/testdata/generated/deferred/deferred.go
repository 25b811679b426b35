// Package deferred commits and publishes in a deferred call.
package deferred

import (
	"context"
	"database/sql"

	amqp "github.com/rabbitmq/amqp091-go"
)

func Place(ctx context.Context, db *sql.DB, ch *amqp.Channel, queue, id string) (err error) {
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer func() {
		if err != nil {
			tx.Rollback()
			return
		}
		if err = tx.Commit(); err == nil {
			err = ch.PublishWithContext(ctx, "", queue, false, false, amqp.Publishing{Body: []byte(id)})
		}
	}()
	_, err = tx.ExecContext(ctx, "INSERT INTO orders (id) VALUES ($1)", id)
	return err
}
