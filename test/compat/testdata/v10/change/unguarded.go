package wallets

import (
	"context"
	"database/sql"
)

type Payment struct {
	ID    string
	Cents int
}

type Store interface {
	//deliverylint:sql handle=0 UPDATE wallets SET cents = cents + $1.Cents WHERE id = $1.ID
	Credit(ctx context.Context, p Payment) error
	Debit(ctx context.Context, p Payment) error
}

type Service struct {
	Store Store
	DB    *sql.DB
}

//deliverylint:handler
func (s *Service) OnPaid(ctx context.Context, p Payment) error {
	return s.Store.Credit(ctx, p)
}

//deliverylint:handler
func (s *Service) OnRefunded(ctx context.Context, p Payment) error {
	return s.Store.Debit(ctx, p)
}

func (s *Service) Close(ctx context.Context, id string) error {
	tx, err := s.DB.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if _, err := tx.ExecContext(ctx, "DELETE FROM accounts WHERE id = $1", id); err != nil {
		return err
	}
	if _, err := s.DB.ExecContext(ctx, "INSERT INTO closures (id) VALUES ($1) ON CONFLICT DO NOTHING", id); err != nil {
		return err
	}
	return tx.Commit()
}

func (s *Service) Limit(ctx context.Context, id string, cents, version int) error {
	_, err := s.DB.ExecContext(ctx, "UPDATE limits SET cents = $2, version = $3 WHERE id = $1", id, cents, version)
	return err
}
