package orders

import (
	"context"
	"database/sql"

	amqp "github.com/rabbitmq/amqp091-go"
)

type Service struct {
	DB *sql.DB
	Ch *amqp.Channel
}

func (s *Service) Place(ctx context.Context, id string) error {
	if _, err := s.DB.ExecContext(ctx, "INSERT INTO orders (id, status) VALUES ($1, 'new')", id); err != nil {
		return err
	}
	return s.Ch.PublishWithContext(ctx, "", "placed", false, false, amqp.Publishing{MessageId: id, Body: []byte(id)})
}
