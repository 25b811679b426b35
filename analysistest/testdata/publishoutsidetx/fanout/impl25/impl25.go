// Package impl25 is a case in which a publish follows a write with no outbox, so a crash loses the event.
// The interface has 25 implementations and all of them publish.
package impl25

import (
	"context"
	"database/sql"

	amqp "github.com/rabbitmq/amqp091-go"
)

type Sink interface {
	Publish25(ctx context.Context, ch *amqp.Channel, id string) error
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
	return s.Sink.Publish25(ctx, s.ch, id) // want dual-write
}

func send(ctx context.Context, ch *amqp.Channel, id string) error {
	return ch.PublishWithContext(ctx, "shop", "changed", false, false, amqp.Publishing{Body: []byte(id)})
}

type T0 struct{}

func (*T0) Publish25(ctx context.Context, ch *amqp.Channel, id string) error {
	return send(ctx, ch, id)
}

type T1 struct{}

func (*T1) Publish25(ctx context.Context, ch *amqp.Channel, id string) error {
	return send(ctx, ch, id)
}

type T2 struct{}

func (*T2) Publish25(ctx context.Context, ch *amqp.Channel, id string) error {
	return send(ctx, ch, id)
}

type T3 struct{}

func (*T3) Publish25(ctx context.Context, ch *amqp.Channel, id string) error {
	return send(ctx, ch, id)
}

type T4 struct{}

func (*T4) Publish25(ctx context.Context, ch *amqp.Channel, id string) error {
	return send(ctx, ch, id)
}

type T5 struct{}

func (*T5) Publish25(ctx context.Context, ch *amqp.Channel, id string) error {
	return send(ctx, ch, id)
}

type T6 struct{}

func (*T6) Publish25(ctx context.Context, ch *amqp.Channel, id string) error {
	return send(ctx, ch, id)
}

type T7 struct{}

func (*T7) Publish25(ctx context.Context, ch *amqp.Channel, id string) error {
	return send(ctx, ch, id)
}

type T8 struct{}

func (*T8) Publish25(ctx context.Context, ch *amqp.Channel, id string) error {
	return send(ctx, ch, id)
}

type T9 struct{}

func (*T9) Publish25(ctx context.Context, ch *amqp.Channel, id string) error {
	return send(ctx, ch, id)
}

type T10 struct{}

func (*T10) Publish25(ctx context.Context, ch *amqp.Channel, id string) error {
	return send(ctx, ch, id)
}

type T11 struct{}

func (*T11) Publish25(ctx context.Context, ch *amqp.Channel, id string) error {
	return send(ctx, ch, id)
}

type T12 struct{}

func (*T12) Publish25(ctx context.Context, ch *amqp.Channel, id string) error {
	return send(ctx, ch, id)
}

type T13 struct{}

func (*T13) Publish25(ctx context.Context, ch *amqp.Channel, id string) error {
	return send(ctx, ch, id)
}

type T14 struct{}

func (*T14) Publish25(ctx context.Context, ch *amqp.Channel, id string) error {
	return send(ctx, ch, id)
}

type T15 struct{}

func (*T15) Publish25(ctx context.Context, ch *amqp.Channel, id string) error {
	return send(ctx, ch, id)
}

type T16 struct{}

func (*T16) Publish25(ctx context.Context, ch *amqp.Channel, id string) error {
	return send(ctx, ch, id)
}

type T17 struct{}

func (*T17) Publish25(ctx context.Context, ch *amqp.Channel, id string) error {
	return send(ctx, ch, id)
}

type T18 struct{}

func (*T18) Publish25(ctx context.Context, ch *amqp.Channel, id string) error {
	return send(ctx, ch, id)
}

type T19 struct{}

func (*T19) Publish25(ctx context.Context, ch *amqp.Channel, id string) error {
	return send(ctx, ch, id)
}

type T20 struct{}

func (*T20) Publish25(ctx context.Context, ch *amqp.Channel, id string) error {
	return send(ctx, ch, id)
}

type T21 struct{}

func (*T21) Publish25(ctx context.Context, ch *amqp.Channel, id string) error {
	return send(ctx, ch, id)
}

type T22 struct{}

func (*T22) Publish25(ctx context.Context, ch *amqp.Channel, id string) error {
	return send(ctx, ch, id)
}

type T23 struct{}

func (*T23) Publish25(ctx context.Context, ch *amqp.Channel, id string) error {
	return send(ctx, ch, id)
}

type T24 struct{}

func (*T24) Publish25(ctx context.Context, ch *amqp.Channel, id string) error {
	return send(ctx, ch, id)
}
