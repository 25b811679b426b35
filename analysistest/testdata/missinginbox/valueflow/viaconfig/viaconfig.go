// Package viaconfig is a case in which a redelivery increments the column twice.
// The SQL text is copied from a configuration struct.
package viaconfig

import (
	"context"
	"database/sql"

	amqp "github.com/rabbitmq/amqp091-go"
)

type config struct{ V string }

func defaults() config { return config{V: "UPDATE accounts SET balance = balance + 1 WHERE id = $1"} }

type Service struct {
	db *sql.DB
	ch *amqp.Channel
	v  string
}

func New(db *sql.DB, ch *amqp.Channel) *Service { return &Service{db: db, ch: ch, v: defaults().V} }

func (s *Service) Run(ctx context.Context, id string) error {
	ds, err := s.ch.Consume(id, "", false, false, false, false, nil)
	if err != nil {
		return err
	}
	for d := range ds {
		if _, err := s.db.ExecContext(ctx, s.v, string(d.Body)); err != nil { // want no-dedupe
			d.Nack(false, true)
			continue
		}
		d.Ack(false)
	}
	return nil
}
