// Package env connects the services to their servers.
package env

import (
	"context"
	"database/sql"
	"log"
	"os"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	amqp "github.com/rabbitmq/amqp091-go"
	"github.com/riverqueue/river"
	"github.com/riverqueue/river/riverdriver/riverdatabasesql"
)

// Address and Queue locate the messages.
var Address, Queue = os.Getenv("BROKER"), os.Getenv("QUEUE")

// Payload is the body of all messages. The settings declare its ID.
type Payload struct {
	EventID, ID, Text string
	Amount            int
	Lines             []string
	At                time.Time
}

func (Payload) Kind() string { return "event" }

func Must[T any](v T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return v
}

// Channel has a prefetch count of 1, so one unsettled delivery stops its consumer.
func Channel() *amqp.Channel {
	ch := Must(Must(amqp.Dial(Address)).Channel())
	return Must(ch, ch.Qos(1, 0, false))
}

func JetStream() jetstream.JetStream {
	return Must(jetstream.New(Must(nats.Connect(Address, nats.Timeout(time.Minute))), jetstream.WithDefaultTimeout(time.Minute)))
}

// Consumer does not redeliver an unsettled message within the time of a test.
func Consumer(ctx context.Context, name string) jetstream.Consumer {
	return Must(JetStream().CreateConsumer(ctx, Queue, jetstream.ConsumerConfig{Durable: name, AckPolicy: jetstream.AckExplicitPolicy, AckWait: time.Hour}))
}

func River(ctx context.Context, db *sql.DB, workers *river.Workers) error {
	return Must(river.NewClient(riverdatabasesql.New(db), &river.Config{
		Workers:           workers,
		Queues:            map[string]river.QueueConfig{river.QueueDefault: {MaxWorkers: 1}},
		FetchPollInterval: 100 * time.Millisecond,
	})).Start(ctx)
}

func InTx(ctx context.Context, db *sql.DB, f func(*sql.Tx) error) error {
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if err := f(tx); err != nil {
		return err
	}
	return tx.Commit()
}
