// Package forms has a claim that is written as a map, and requests with and without a key.
package forms

import (
	"context"
	"database/sql"
	"net/http"

	amqp "github.com/rabbitmq/amqp091-go"
	"gorm.io/gorm"
)

type Voucher struct{ ID, Status string }

type Service struct {
	orm *gorm.DB
	db  *sql.DB
}

func (s *Service) Start(ctx context.Context, ch *amqp.Channel) {
	go consume(ctx, ch, s.redeem)
	go consume(ctx, ch, s.keyed)
	go consume(ctx, ch, s.unkeyed)
}

func consume(ctx context.Context, ch *amqp.Channel, handle func(context.Context, string) error) {
	deliveries, _ := ch.Consume("vouchers", "", false, false, false, false, nil)
	for d := range deliveries {
		if handle(ctx, d.MessageId) == nil {
			_ = d.Ack(false)
		}
	}
}

func (s *Service) take(id string) (bool, error) {
	r := s.orm.Model(&Voucher{}).Where("id = ? AND status = ?", id, "new").Updates(map[string]any{"status": "done"})
	return r.RowsAffected > 0, r.Error
}

func (s *Service) redeem(ctx context.Context, id string) error {
	if ok, err := s.take(id); !ok { // want mark-before-effect "take"
		return err
	}
	_, err := s.db.ExecContext(ctx, "UPDATE purses SET n = n + 1 WHERE id = $1", id)
	return err
}

func (s *Service) has(id string) (found bool) {
	_ = s.db.QueryRow("SELECT EXISTS (SELECT 1 FROM processed_vouchers WHERE id = $1)", id).Scan(&found)
	return found
}

func (s *Service) keyed(ctx context.Context, id string) error {
	if s.has(id) {
		return nil
	}
	req, _ := http.NewRequestWithContext(ctx, http.MethodPost, "https://bank.example/credits", nil)
	req.Header.Set("Idempotency-Key", id)
	if _, err := http.DefaultClient.Do(req); err != nil {
		return err
	}
	_, err := s.db.ExecContext(ctx, "INSERT INTO processed_vouchers (id) VALUES ($1)", id)
	return err
}

func (s *Service) unkeyed(ctx context.Context, id string) error {
	if s.has(id) {
		return nil
	}
	req, _ := http.NewRequestWithContext(ctx, http.MethodPost, "https://bank.example/credits", nil)
	req.Header.Set("Voucher", id)
	if _, err := http.DefaultClient.Do(req); err != nil {
		return err
	}
	_, err := s.db.ExecContext(ctx, "INSERT INTO processed_vouchers (id) VALUES ($1)", id) // want record-outside-tx "records"
	return err
}
