// Package impl24 is a case in which a publish follows a write with no outbox, so a crash loses the event.
// The interface has 24 implementations and all of them publish.
package impl24

import (
	"context"
	"database/sql"

	amqp "github.com/rabbitmq/amqp091-go"
)

type Sink interface {
	Publish24(ctx context.Context, ch *amqp.Channel, id string) error
}

type Service struct {
	db   *sql.DB
	ch   *amqp.Channel
	Sink Sink
}

func New(db *sql.DB, ch *amqp.Channel) *Service { return &Service{db: db, ch: ch} }

func (s *Service) Run(ctx context.Context, id string) error {
	if _, err := s.db.ExecContext(ctx, "INSERT INTO orders (id) VALUES ($1)", id); err != nil {
		return err
	}
	return s.Sink.Publish24(ctx, s.ch, id) // want dual-write
}

func send(ctx context.Context, ch *amqp.Channel, id string) error {
	return ch.PublishWithContext(ctx, "shop", "changed", false, false, amqp.Publishing{Body: []byte(id)})
}

type T0 struct{}

func (*T0) Publish24(ctx context.Context, ch *amqp.Channel, id string) error {
	return send(ctx, ch, id)
}

type T1 struct{}

func (*T1) Publish24(ctx context.Context, ch *amqp.Channel, id string) error {
	return send(ctx, ch, id)
}

type T2 struct{}

func (*T2) Publish24(ctx context.Context, ch *amqp.Channel, id string) error {
	return send(ctx, ch, id)
}

type T3 struct{}

func (*T3) Publish24(ctx context.Context, ch *amqp.Channel, id string) error {
	return send(ctx, ch, id)
}

type T4 struct{}

func (*T4) Publish24(ctx context.Context, ch *amqp.Channel, id string) error {
	return send(ctx, ch, id)
}

type T5 struct{}

func (*T5) Publish24(ctx context.Context, ch *amqp.Channel, id string) error {
	return send(ctx, ch, id)
}

type T6 struct{}

func (*T6) Publish24(ctx context.Context, ch *amqp.Channel, id string) error {
	return send(ctx, ch, id)
}

type T7 struct{}

func (*T7) Publish24(ctx context.Context, ch *amqp.Channel, id string) error {
	return send(ctx, ch, id)
}

type T8 struct{}

func (*T8) Publish24(ctx context.Context, ch *amqp.Channel, id string) error {
	return send(ctx, ch, id)
}

type T9 struct{}

func (*T9) Publish24(ctx context.Context, ch *amqp.Channel, id string) error {
	return send(ctx, ch, id)
}

type T10 struct{}

func (*T10) Publish24(ctx context.Context, ch *amqp.Channel, id string) error {
	return send(ctx, ch, id)
}

type T11 struct{}

func (*T11) Publish24(ctx context.Context, ch *amqp.Channel, id string) error {
	return send(ctx, ch, id)
}

type T12 struct{}

func (*T12) Publish24(ctx context.Context, ch *amqp.Channel, id string) error {
	return send(ctx, ch, id)
}

type T13 struct{}

func (*T13) Publish24(ctx context.Context, ch *amqp.Channel, id string) error {
	return send(ctx, ch, id)
}

type T14 struct{}

func (*T14) Publish24(ctx context.Context, ch *amqp.Channel, id string) error {
	return send(ctx, ch, id)
}

type T15 struct{}

func (*T15) Publish24(ctx context.Context, ch *amqp.Channel, id string) error {
	return send(ctx, ch, id)
}

type T16 struct{}

func (*T16) Publish24(ctx context.Context, ch *amqp.Channel, id string) error {
	return send(ctx, ch, id)
}

type T17 struct{}

func (*T17) Publish24(ctx context.Context, ch *amqp.Channel, id string) error {
	return send(ctx, ch, id)
}

type T18 struct{}

func (*T18) Publish24(ctx context.Context, ch *amqp.Channel, id string) error {
	return send(ctx, ch, id)
}

type T19 struct{}

func (*T19) Publish24(ctx context.Context, ch *amqp.Channel, id string) error {
	return send(ctx, ch, id)
}

type T20 struct{}

func (*T20) Publish24(ctx context.Context, ch *amqp.Channel, id string) error {
	return send(ctx, ch, id)
}

type T21 struct{}

func (*T21) Publish24(ctx context.Context, ch *amqp.Channel, id string) error {
	return send(ctx, ch, id)
}

type T22 struct{}

func (*T22) Publish24(ctx context.Context, ch *amqp.Channel, id string) error {
	return send(ctx, ch, id)
}

type T23 struct{}

func (*T23) Publish24(ctx context.Context, ch *amqp.Channel, id string) error {
	return send(ctx, ch, id)
}
