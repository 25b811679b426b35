package main

import (
	"context"
	"encoding/json"
	"log/slog"
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

func subscribe(ctx context.Context, js jetstream.JetStream, name, topic string, handle func(context.Context, jetstream.Msg)) error {
	c, err := js.CreateOrUpdateConsumer(ctx, "WALLET", jetstream.ConsumerConfig{
		Durable: name, FilterSubject: topic, AckPolicy: jetstream.AckExplicitPolicy, AckWait: 5 * time.Second,
	})
	if err != nil {
		return err
	}
	_, err = c.Consume(func(m jetstream.Msg) {
		handle(ctx, m)
	})
	return err
}

type listener struct{ app *Service }

func (l *listener) onDepositSettled(ctx context.Context, m jetstream.Msg) {
	var e DepositSettled
	if err := json.Unmarshal(m.Data(), &e); err != nil {
		slog.Warn("malformed message", "err", err)
		m.Term()
		return
	}
	if err := l.app.Credit(ctx, e); err != nil {
		slog.Error("handle message", "topic", m.Subject(), "err", err)
		m.NakWithDelay(time.Second)
		return
	}
	m.Ack()
}

func (l *listener) onPurchaseCleared(ctx context.Context, m jetstream.Msg) {
	var e PurchaseCleared
	if err := json.Unmarshal(m.Data(), &e); err != nil {
		slog.Warn("malformed message", "err", err)
		m.Term()
		return
	}
	if err := l.app.GrantCashback(ctx, e); err != nil {
		slog.Error("handle message", "topic", m.Subject(), "err", err)
		m.NakWithDelay(time.Second)
		return
	}
	m.Ack()
}

func (l *listener) onProfileUpdated(ctx context.Context, m jetstream.Msg) {
	var e ProfileUpdated
	if err := json.Unmarshal(m.Data(), &e); err != nil {
		slog.Warn("malformed message", "err", err)
		m.Term()
		return
	}
	if err := l.app.Rename(ctx, e); err != nil {
		slog.Error("handle message", "topic", m.Subject(), "err", err)
		m.NakWithDelay(time.Second)
		return
	}
	m.Ack()
}
