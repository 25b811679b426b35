// Package request writes and publishes with the context of an HTTP request.
package request

import (
	"database/sql"
	"net/http"
	"strings"

	amqp "github.com/rabbitmq/amqp091-go"
)

type Service struct {
	db *sql.DB
	ch *amqp.Channel
}

func New(db *sql.DB, ch *amqp.Channel) *Service { return &Service{db: db, ch: ch} }

func (s *Service) Place(w http.ResponseWriter, r *http.Request) {
	queue, id := r.FormValue("queue"), r.FormValue("id")
	if _, err := s.db.ExecContext(r.Context(), "INSERT INTO orders (id) VALUES ($1)", id); err != nil {
		w.WriteHeader(statusOf(err))
		return
	}
	if err := s.ch.PublishWithContext(r.Context(), "", queue, false, false, amqp.Publishing{Body: []byte(id)}); err != nil {
		w.WriteHeader(http.StatusBadGateway)
		return
	}
	w.WriteHeader(http.StatusCreated)
}

func statusOf(err error) int {
	if strings.Contains(err.Error(), "duplicate key") {
		return http.StatusConflict
	}
	return http.StatusInternalServerError
}
