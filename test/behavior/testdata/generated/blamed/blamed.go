// Package blamed publishes inside its transaction, and answers every failure with 400.
package blamed

import (
	"context"
	"database/sql"
	"net/http"

	amqp "github.com/rabbitmq/amqp091-go"
)

type Service struct {
	db *sql.DB
	ch *amqp.Channel
}

func New(db *sql.DB, ch *amqp.Channel) *Service { return &Service{db: db, ch: ch} }

func (s *Service) Place(w http.ResponseWriter, r *http.Request) {
	if err := s.place(r.Context(), r.FormValue("queue"), r.FormValue("id")); err != nil {
		w.WriteHeader(http.StatusBadRequest)
		return
	}
	w.WriteHeader(http.StatusCreated)
}

func (s *Service) place(ctx context.Context, queue, id string) error {
	tx, err := s.db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if _, err := tx.ExecContext(ctx, "INSERT INTO orders (id) VALUES ($1)", id); err != nil {
		return err
	}
	if err := s.ch.PublishWithContext(ctx, "", queue, false, false, amqp.Publishing{Body: []byte(id)}); err != nil {
		return err
	}
	return tx.Commit()
}
