// Package helpers has failures whose fix depends on the code above and below them.
package helpers

import (
	"context"
	"log"
	"time"

	"github.com/confluentinc/confluent-kafka-go/v2/kafka"
	"github.com/nats-io/nats.go/jetstream"
)

// Generated calls code that may be read but not edited.
func Generated(ctx context.Context, c jetstream.Consumer, q *Queries) {
	_, _ = c.Consume(func(m jetstream.Msg) {
		if err := q.SetState(ctx, m.Subject(), "sent"); err != nil { // want on-failure
			log.Print(err)
		}
		_ = m.Ack()
	})
}

// Charged adds to a sum before a helper settles the message.
func Charged(ctx context.Context, c jetstream.Consumer, q *Queries) {
	_, _ = c.Consume(func(m jetstream.Msg) {
		if _, err := q.db.Exec("UPDATE senders SET owed = owed + 1 WHERE id = $1", m.Subject()); err != nil {
			_ = m.Nak()
			return
		}
		finish(ctx, q, m)
	})
}

func finish(ctx context.Context, q *Queries, m jetstream.Msg) {
	if err := q.SetState(ctx, m.Subject(), "charged"); err != nil { // want on-failure
		log.Print(err)
	}
	_ = m.Ack()
}

// Polled stops at any error of a read.
func Polled(ctx context.Context, c *kafka.Consumer, q *Queries) error {
	for {
		m, err := c.ReadMessage(time.Hour)
		if err != nil {
			return err
		}
		if err := q.SetState(ctx, string(m.Key), "polled"); err != nil { // want on-failure
			log.Print(err)
			continue
		}
		_, _ = c.CommitMessage(m)
	}
}
