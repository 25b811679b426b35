// Package viaconfig is a case in which deliveries are acknowledged automatically, so a crash loses them.
// The autoAck flag is copied from a configuration struct.
package viaconfig

import (
	"context"
	"database/sql"

	amqp "github.com/rabbitmq/amqp091-go"
)

type config struct{ V bool }

func defaults() config { return config{V: true} }

type Service struct {
	db *sql.DB
	ch *amqp.Channel
	v  bool
}

func New(db *sql.DB, ch *amqp.Channel) *Service { return &Service{db: db, ch: ch, v: defaults().V} }

func (s *Service) Run(ctx context.Context, id string) error {
	ds, err := s.ch.Consume(id, "", s.v, false, false, false, nil) // want auto-ack
	if err != nil {
		return err
	}
	for d := range ds {
		if _, err := s.db.ExecContext(ctx, "DELETE FROM orders WHERE id = $1", string(d.Body)); err != nil {
			return err
		}
	}
	return nil
}
