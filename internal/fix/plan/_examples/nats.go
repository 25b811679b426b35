package main

import (
	"context"
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

var consumer jetstream.Consumer

// Only JetStream redelivers. The consumer has AckExplicitPolicy and a MaxDeliver.
func consume(ctx context.Context) error {
	_, err := consumer.Consume(func(m jetstream.Msg) {
		if err := handle(ctx, m.Data()); err != nil {
			m.NakWithDelay(10 * time.Second)
			return
		}
		m.Ack()
	})
	return err
}
