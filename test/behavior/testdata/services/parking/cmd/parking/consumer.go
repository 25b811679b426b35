package main

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"time"

	"example.com/parking/internal/garage"
	"github.com/nats-io/nats.go"
)

func consume(ctx context.Context, js nats.JetStreamContext, name, topic string, app *garage.Operator) error {
	sub, err := js.PullSubscribe(topic, name, nats.AckWait(5*time.Second))
	if err != nil {
		return err
	}
	go func() {
		for ctx.Err() == nil {
			batch, err := sub.Fetch(10, nats.MaxWait(time.Second))
			if err != nil && !errors.Is(err, nats.ErrTimeout) {
				slog.Warn("fetch", "err", err)
				time.Sleep(time.Second)
			}
			for _, m := range batch {
				if err := dispatch(ctx, app, m); err != nil {
					slog.Error("handle message", "topic", m.Subject, "err", err)
					m.Nak()
					continue
				}
				m.Ack()
			}
		}
	}()
	return nil
}

func dispatch(ctx context.Context, app *garage.Operator, m *nats.Msg) error {
	switch m.Subject {
	case "parking.in.car_entered":
		var e garage.CarEntered
		if err := json.Unmarshal(m.Data, &e); err != nil {
			slog.Warn("malformed message", "err", err)
			return nil
		}
		return app.Admit(ctx, e)
	case "parking.in.meter_paid":
		var e garage.MeterPaid
		if err := json.Unmarshal(m.Data, &e); err != nil {
			slog.Warn("malformed message", "err", err)
			return nil
		}
		return app.Collect(ctx, e)
	case "parking.in.gate_reported":
		var e garage.GateReported
		if err := json.Unmarshal(m.Data, &e); err != nil {
			slog.Warn("malformed message", "err", err)
			return nil
		}
		return app.TrackGate(ctx, e)
	}
	return nil
}
