// Package viaparam is a case in which a redelivery increments the column twice.
// The SQL text comes from a parameter.
package viaparam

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
	return s.run(ctx, id, "UPDATE accounts SET balance = balance + 1 WHERE id = $1")
}

func (s *Service) run(ctx context.Context, id string, v string) error {
	ds, err := s.ch.Consume(id, "", false, false, false, false, nil)
	if err != nil {
		return err
	}
	for d := range ds {
		if _, err := s.db.ExecContext(ctx, v, string(d.Body)); err != nil { // want no-dedupe
			d.Nack(false, true)
			continue
		}
		d.Ack(false)
	}
	return nil
}
