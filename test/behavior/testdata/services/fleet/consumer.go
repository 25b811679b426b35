package main

import (
	"context"
	"encoding/json"
	"log/slog"
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

func subscribe[E any](ctx context.Context, js jetstream.JetStream, name, topic string, handle func(context.Context, E) error) error {
	c, err := js.CreateOrUpdateConsumer(ctx, "FLEET", jetstream.ConsumerConfig{
		Durable: name, FilterSubject: topic, AckPolicy: jetstream.AckExplicitPolicy, AckWait: 5 * time.Second,
	})
	if err != nil {
		return err
	}
	_, err = c.Consume(func(m jetstream.Msg) {
		var e E
		if err := json.Unmarshal(m.Data(), &e); err != nil {
			slog.Warn("malformed message", "err", err)
			m.Term()
			return
		}
		if err := handle(ctx, e); err != nil {
			slog.Error("handle message", "topic", m.Subject(), "err", err)
			m.NakWithDelay(time.Second)
			return
		}
		m.Ack()
	})
	return err
}
