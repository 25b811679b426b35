package main

import (
	"context"
	"encoding/json"
	"log/slog"
	"time"

	"github.com/nats-io/nats.go"
)

func subscribe[E any](ctx context.Context, js nats.JetStreamContext, name, topic string, handle func(context.Context, E) error) error {
	_, err := js.QueueSubscribe(topic, name, func(m *nats.Msg) {
		var e E
		if err := json.Unmarshal(m.Data, &e); err != nil {
			slog.Warn("malformed message", "err", err)
			m.Term()
			return
		}
		if err := handle(ctx, e); err != nil {
			slog.Error("handle message", "topic", m.Subject, "err", err)
			m.Nak()
			return
		}
		m.Ack()
	}, nats.Durable(name), nats.ManualAck(), nats.AckWait(5*time.Second))
	return err
}
