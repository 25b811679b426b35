// Package payments stores card payments.
package payments

import (
	"context"
	"database/sql"
)

type Status string

const (
	StatusPending  Status = "pending"
	StatusFailed   Status = "failed"
	StatusExpired  Status = "expired"
	StatusPaid     Status = "paid"
	StatusRefunded Status = "refunded"
)

type CardPayment struct {
	ID     string
	Status Status
}

type Repo struct{ DB *sql.DB }

func (s *Repo) Find(ctx context.Context, id string) (*CardPayment, error) {
	var p CardPayment
	err := s.DB.QueryRowContext(ctx, `SELECT id, status FROM card_payments WHERE id = $1`, id).Scan(&p.ID, &p.Status)
	return &p, err
}

// SetStatus also serves an operator, so it must not get a condition.
func (s *Repo) SetStatus(ctx context.Context, id string, status Status) error {
	_, err := s.DB.ExecContext(ctx, `UPDATE card_payments SET status = $2 WHERE id = $1`, id, status)
	return err
}
