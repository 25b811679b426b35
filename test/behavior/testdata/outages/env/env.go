// Package env connects the services to their servers.
package env

import (
	"context"
	"database/sql"
	"log"
	"os"

	amqp "github.com/rabbitmq/amqp091-go"
)

// Address and Queue locate the messages.
var Address, Queue = os.Getenv("BROKER"), os.Getenv("QUEUE")

// Payload is the body of all messages.
type Payload struct{ Text string }

func Must[T any](v T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return v
}

// Channel has a prefetch count of 1, so one unsettled delivery stops its consumer.
func Channel() *amqp.Channel {
	ch := Must(Must(amqp.Dial(Address)).Channel())
	Must(ch.QueueDeclare(Queue, true, false, false, false, amqp.Table{"x-expires": int64(300_000)}))
	return Must(ch, ch.Qos(1, 0, false))
}

func Store(ctx context.Context, db *sql.DB, text string) error {
	_, err := db.ExecContext(ctx, "INSERT INTO documents (body) VALUES ($1) ON CONFLICT DO NOTHING", text)
	return err
}
