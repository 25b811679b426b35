// Package wallets stores the payments of hookbody and hookjson.
package wallets

import (
	"context"
	"database/sql"
)

type Status string

const (
	Pending  Status = "pending"
	Failed   Status = "failed"
	Paid     Status = "paid"
	Refunded Status = "refunded"
)

// A Notice has no version or time.
type Notice struct {
	ID     string
	Status Status `json:"Text"`
}

type WalletPayment struct {
	ID     string
	Status Status
}

type Store struct{ DB *sql.DB }

func (s Store) Find(ctx context.Context, id string) (*WalletPayment, error) {
	var p WalletPayment
	err := s.DB.QueryRowContext(ctx, "SELECT id, status FROM wallet_payments WHERE id = $1", id).Scan(&p.ID, &p.Status)
	return &p, err
}

func (s Store) SetStatus(ctx context.Context, id string, status Status) error {
	_, err := s.DB.ExecContext(ctx, "UPDATE wallet_payments SET status = $2 WHERE id = $1", id, status)
	return err
}

// Correct lets an operator set any state, so a guard cannot be in the statement.
func (s Store) Correct(ctx context.Context, id string, status Status) error {
	return s.SetStatus(ctx, id, status)
}
