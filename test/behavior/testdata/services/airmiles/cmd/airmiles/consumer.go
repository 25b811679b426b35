package main

import (
	"context"
	"encoding/json"
	"log/slog"
	"time"

	"example.com/airmiles/internal/loyalty"
	"github.com/nats-io/nats.go/jetstream"
)

func subscribe(ctx context.Context, js jetstream.JetStream, name, topic string, handle func(context.Context, jetstream.Msg) error) error {
	c, err := js.CreateOrUpdateConsumer(ctx, "AIRMILES", jetstream.ConsumerConfig{
		Durable: name, FilterSubject: topic, AckPolicy: jetstream.AckExplicitPolicy, AckWait: 5 * time.Second,
	})
	if err != nil {
		return err
	}
	_, err = c.Consume(func(m jetstream.Msg) {
		if err := handle(ctx, m); err != nil {
			slog.Error("handle message", "topic", m.Subject(), "err", err)
			m.NakWithDelay(time.Second)
			return
		}
		m.Ack()
	})
	return err
}

type listener struct{ app *loyalty.Program }

func (l *listener) onSegmentFlown(ctx context.Context, m jetstream.Msg) error {
	var e loyalty.SegmentFlown
	if err := json.Unmarshal(m.Data(), &e); err != nil {
		slog.Warn("malformed message", "err", err)
		return nil
	}
	return l.app.Accrue(ctx, e)
}

func (l *listener) onFlightDelayed(ctx context.Context, m jetstream.Msg) error {
	var e loyalty.FlightDelayed
	if err := json.Unmarshal(m.Data(), &e); err != nil {
		slog.Warn("malformed message", "err", err)
		return nil
	}
	e.EventID = m.Headers().Get("Event-Id")
	return l.app.Compensate(ctx, e)
}

func (l *listener) onTierAssessed(ctx context.Context, m jetstream.Msg) error {
	var e loyalty.TierAssessed
	if err := json.Unmarshal(m.Data(), &e); err != nil {
		slog.Warn("malformed message", "err", err)
		return nil
	}
	return l.app.MoveTier(ctx, e)
}
