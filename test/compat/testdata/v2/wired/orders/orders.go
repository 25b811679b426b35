package orders

import (
	"context"
	"database/sql"

	amqp "github.com/rabbitmq/amqp091-go"

	"example.org/service/dbtx"
	"example.org/service/outbox"
)

type Service struct {
	DB *sql.DB
	Ch *amqp.Channel
}

func (s *Service) Place(ctx context.Context, id string) error {
	txCtx, unit := outbox.Begin(ctx)
	defer unit.Rollback()
	if _, err := dbtx.SQL(txCtx, s.DB).ExecContext(ctx, "INSERT INTO orders (id, status) VALUES ($1, 'new')", id); err != nil {
		return err
	}
	if err := outbox.WrapAMQPContext(txCtx, "service.main", s.Ch).PublishWithContext(ctx, "", "placed", false, false, amqp.Publishing{MessageId: id, Body: []byte(id)}); err != nil {
		return err
	}
	return unit.Commit()
}
