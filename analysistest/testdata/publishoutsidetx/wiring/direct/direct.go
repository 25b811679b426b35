// Package direct is a case in which the service is wired to the direct publisher, so a crash loses the event.
// An outbox implementation of the same interface is used elsewhere.
package direct

import (
	"context"
	"database/sql"

	amqp "github.com/rabbitmq/amqp091-go"
)

type Sink interface {
	Put(ctx context.Context, ch *amqp.Channel, id string) error
}

type direct struct{}

func (*direct) Put(ctx context.Context, ch *amqp.Channel, id string) error { return send(ctx, ch, id) }

type stored struct{ tx *sql.Tx }

func (o *stored) Put(ctx context.Context, _ *amqp.Channel, id string) error {
	_, err := o.tx.ExecContext(ctx, "INSERT INTO outbox (id) VALUES ($1)", id)
	return err
}

func InTx(tx *sql.Tx) Sink { return &stored{tx} }

type Service struct {
	db   *sql.DB
	ch   *amqp.Channel
	sink Sink
}

func New(db *sql.DB, ch *amqp.Channel) *Service { return &Service{db: db, ch: ch, sink: &direct{}} }

func (s *Service) Run(ctx context.Context, id string) error {
	if _, err := s.db.ExecContext(ctx, "INSERT INTO orders (id) VALUES ($1)", id); err != nil {
		return err
	}
	return s.sink.Put(ctx, s.ch, id) // want dual-write
}

func send(ctx context.Context, ch *amqp.Channel, id string) error {
	return ch.PublishWithContext(ctx, "shop", "changed", false, false, amqp.Publishing{Body: []byte(id)})
}
