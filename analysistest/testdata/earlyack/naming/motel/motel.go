// Package motel is a case in which deliveries are acknowledged automatically, so a crash loses them.
// It differs from the direct route case in one name only.
package motel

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
	ds, err := s.ch.Consume(id, "", true, false, false, false, nil) // want auto-ack
	if err != nil {
		return err
	}
	for d := range ds {
		if _, err := s.db.ExecContext(ctx, "DELETE FROM motel_bookings WHERE id = $1", string(d.Body)); err != nil {
			return err
		}
	}
	return nil
}
