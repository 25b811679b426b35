package main

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"time"

	"example.com/crowdfund/internal/funding"
	"github.com/nats-io/nats.go"
)

func subscribe(ctx context.Context, js nats.JetStreamContext, name, topic string, handle func(context.Context, *nats.Msg) error) error {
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
				if err := handle(ctx, m); err != nil {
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

type listener struct{ app *funding.Platform }

func (l *listener) onPledgeCollected(ctx context.Context, m *nats.Msg) error {
	var e funding.PledgeCollected
	if err := json.Unmarshal(m.Data, &e); err != nil {
		slog.Warn("malformed message", "err", err)
		return nil
	}
	return l.app.CountPledge(ctx, e)
}

func (l *listener) onSponsorMatched(ctx context.Context, m *nats.Msg) error {
	var e funding.SponsorMatched
	if err := json.Unmarshal(m.Data, &e); err != nil {
		slog.Warn("malformed message", "err", err)
		return nil
	}
	return l.app.Match(ctx, e)
}

func (l *listener) onBackerMoved(ctx context.Context, m *nats.Msg) error {
	var e funding.BackerMoved
	if err := json.Unmarshal(m.Data, &e); err != nil {
		slog.Warn("malformed message", "err", err)
		return nil
	}
	return l.app.Readdress(ctx, e)
}
