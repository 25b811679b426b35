// Package direct is a case in which a publish follows a write with no outbox, so a crash loses the event.
// The publishing function is used directly.
package direct

import (
	"context"
	"database/sql"

	amqp "github.com/rabbitmq/amqp091-go"
)

type Service struct {
	db *sql.DB
	ch *amqp.Channel
}

func New(db *sql.DB, ch *amqp.Channel) *Service { return &Service{db: db, ch: ch} }

func (s *Service) Run(ctx context.Context, id string) error {
	if _, err := s.db.ExecContext(ctx, "INSERT INTO orders (id) VALUES ($1)", id); err != nil {
		return err
	}
	return send(ctx, s.ch, id) // want dual-write
}

func send(ctx context.Context, ch *amqp.Channel, id string) error {
	return ch.PublishWithContext(ctx, "shop", "changed", false, false, amqp.Publishing{Body: []byte(id)})
}
