// Package spawned publishes in a goroutine after the commit.
package spawned

import (
	"context"
	"database/sql"
	"log"

	amqp "github.com/rabbitmq/amqp091-go"
)

type Service struct {
	db *sql.DB
	ch *amqp.Channel
}

func New(db *sql.DB, ch *amqp.Channel) *Service { return &Service{db: db, ch: ch} }

func (s *Service) Place(ctx context.Context, queue, id string) error {
	tx, err := s.db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if _, err := tx.ExecContext(ctx, "INSERT INTO orders (id) VALUES ($1)", id); err != nil {
		return err
	}
	if err := tx.Commit(); err != nil {
		return err
	}
	go func() {
		err := s.ch.PublishWithContext(context.Background(), "", queue, false, false, amqp.Publishing{Body: []byte(id)})
		if err != nil {
			log.Print(err)
		}
	}()
	return nil
}
