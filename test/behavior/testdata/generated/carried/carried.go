// Package carried keeps its transaction in the context, and publishes after the commit.
package carried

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

type txKey struct{}

func (s *Service) inTx(ctx context.Context, work func(context.Context) error) error {
	tx, err := s.db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if err := work(context.WithValue(ctx, txKey{}, tx)); err != nil {
		return err
	}
	return tx.Commit()
}

func insert(ctx context.Context, id string) error {
	_, err := ctx.Value(txKey{}).(*sql.Tx).ExecContext(ctx, "INSERT INTO orders (id) VALUES ($1)", id)
	return err
}

func (s *Service) Place(ctx context.Context, queue, id string) error {
	err := s.inTx(ctx, func(ctx context.Context) error {
		return insert(ctx, id)
	})
	if err != nil {
		return err
	}
	return s.ch.PublishWithContext(ctx, "", queue, false, false, amqp.Publishing{Body: []byte(id)})
}
