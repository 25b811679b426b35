package natsmsg

import (
	"context"
	"log/slog"

	"github.com/nats-io/nats.go/jetstream"
)

// Options are what who subscribes asks for.
type Options struct{ AutoAck bool }

// Asked acks first only for those who want each message at most once.
func (s *Sensors) Asked(ctx context.Context, c jetstream.Consumer, o Options) (jetstream.ConsumeContext, error) {
	return c.Consume(func(m jetstream.Msg) {
		if o.AutoAck {
			_ = m.Ack()
		}
		if err := s.keep(ctx, m.Data()); err != nil {
			slog.Error("keep", "err", err)
			_ = m.Nak()
			return
		}
		if !o.AutoAck {
			_ = m.Ack()
		}
	})
}

// Raced acks by the same option while the work runs, and then waits for an error that nobody
// can act on any more.
func (s *Sensors) Raced(ctx context.Context, c jetstream.Consumer, o Options) (jetstream.ConsumeContext, error) {
	return c.Consume(func(m jetstream.Msg) {
		done := make(chan error, 1)
		go func() { done <- s.keep(ctx, m.Data()) }()
		if o.AutoAck {
			_ = m.Ack() // want before-effect "m.Ack runs while a closure"
		}
		if err := <-done; err != nil {
			_ = m.Nak()
			return
		}
		_ = m.Ack()
	})
}

// Recovered says that it broke only where it did.
func (s *Sensors) Recovered(ctx context.Context, js jetstream.JetStream, c jetstream.Consumer) (jetstream.ConsumeContext, error) {
	return c.Consume(func(m jetstream.Msg) {
		defer func() {
			if r := recover(); r != nil {
				if _, err := js.Publish(ctx, "sensors.broken", nil); err != nil {
					slog.Error("publish", "err", err)
				}
			}
		}()
		if err := s.keep(ctx, m.Data()); err != nil {
			_ = m.Nak()
			return
		}
		_ = m.Ack()
	})
}

// Exhausted gives up what could not be put aside.
func (s *Sensors) Exhausted(ctx context.Context, js jetstream.JetStream, c jetstream.Consumer) (jetstream.ConsumeContext, error) {
	return c.Consume(func(m jetstream.Msg) {
		if err := s.keep(ctx, m.Data()); err != nil {
			s.moveToDLQ(ctx, js, m.Data())
			_ = m.Term()
			return
		}
		_ = m.Ack()
	})
}

func (s *Sensors) moveToDLQ(ctx context.Context, js jetstream.JetStream, body []byte) {
	if _, err := js.Publish(ctx, "readings.dlq", body); err != nil { // want on-failure "js.Publish may fail, and m.Term"
		slog.Error("publish", "err", err)
	}
}

// Noted writes down that a message was acked.
func (s *Sensors) Noted(ctx context.Context, m jetstream.Msg, id int64) error {
	if err := m.Ack(); err != nil {
		return err
	}
	return s.updateReadingAcked(ctx, id)
}

func (s *Sensors) updateReadingAcked(ctx context.Context, id int64) error {
	return s.db.WithContext(ctx).Exec(`UPDATE sent SET state = 'acked' WHERE id = ?`, id).Error
}
