// Package inmemory is correct: the service is wired to an implementation that does not publish.
// A publishing implementation of the same interface is used elsewhere.
package inmemory

import (
	"context"
	"database/sql"

	amqp "github.com/rabbitmq/amqp091-go"
)

type Sink interface {
	Note(ctx context.Context, ch *amqp.Channel, id string) error
}

type direct struct{}

func (*direct) Note(ctx context.Context, ch *amqp.Channel, id string) error { return send(ctx, ch, id) }

type tally struct{ n int }

func (t *tally) Note(context.Context, *amqp.Channel, string) error {
	t.n++
	return nil
}

func Remote() Sink { return &direct{} }

type Service struct {
	db   *sql.DB
	ch   *amqp.Channel
	sink Sink
}

func New(db *sql.DB, ch *amqp.Channel) *Service { return &Service{db: db, ch: ch, sink: &tally{}} }

func (s *Service) Run(ctx context.Context, id string) error {
	if _, err := s.db.ExecContext(ctx, "INSERT INTO orders (id) VALUES ($1)", id); err != nil {
		return err
	}
	return s.sink.Note(ctx, s.ch, id)
}

func send(ctx context.Context, ch *amqp.Channel, id string) error {
	return ch.PublishWithContext(ctx, "shop", "changed", false, false, amqp.Publishing{Body: []byte(id)})
}
