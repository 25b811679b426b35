// Package copies works on a copy of its repository that has the transaction, but records messages on the original.
package copies

import (
	"context"
	"database/sql"

	"example.com/services/event"
)

type querier interface {
	ExecContext(ctx context.Context, query string, args ...any) (sql.Result, error)
	QueryRowContext(ctx context.Context, query string, args ...any) *sql.Row
}

type Repo struct {
	pool *sql.DB
	db   querier
}

func (r *Repo) withTx(tx *sql.Tx) *Repo { return &Repo{db: tx} }

func (r *Repo) inTx(ctx context.Context, fn func(*Repo) error) error {
	tx, err := r.pool.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if err := fn(&Repo{db: tx}); err != nil {
		return err
	}
	return tx.Commit()
}

func (r *Repo) credit(ctx context.Context, id string, amount int) error {
	_, err := r.db.ExecContext(ctx, "UPDATE accounts SET balance = balance + $2 WHERE id = $1", id, amount)
	return err
}

func (r *Repo) claim(ctx context.Context, id string) (int64, error) {
	res, err := r.db.ExecContext(ctx, "INSERT INTO processed_gifts (event_id) VALUES ($1) ON CONFLICT DO NOTHING", id)
	if err != nil {
		return 0, err
	}
	return res.RowsAffected()
}

func (r *Repo) hasRefund(ctx context.Context, id string) (seen bool, err error) {
	err = r.db.QueryRowContext(ctx, "SELECT EXISTS (SELECT 1 FROM processed_refunds WHERE event_id = $1)", id).Scan(&seen)
	return seen, err
}

func (r *Repo) RecordRefund(ctx context.Context, id string) error {
	_, err := r.db.ExecContext(ctx, "INSERT INTO processed_refunds (event_id) VALUES ($1) ON CONFLICT DO NOTHING", id)
	return err
}

func (r *Repo) hasPrize(ctx context.Context, id string) (seen bool, err error) {
	err = r.db.QueryRowContext(ctx, "SELECT EXISTS (SELECT 1 FROM processed_prizes WHERE event_id = $1)", id).Scan(&seen)
	return seen, err
}

func (r *Repo) RecordPrize(ctx context.Context, id string) error {
	_, err := r.db.ExecContext(ctx, "INSERT INTO processed_prizes (event_id) VALUES ($1)", id)
	return err
}

type Service struct {
	pool *sql.DB
	repo *Repo
}

func New(pool *sql.DB) *Service { return &Service{pool: pool, repo: &Repo{pool: pool, db: pool}} }

//deliverylint:handler ack=return on-error=redeliver message=1
func (s *Service) Refund(ctx context.Context, e event.Envelope) error {
	if seen, err := s.repo.hasRefund(ctx, e.EventID); err != nil || seen {
		return err
	}
	err := s.repo.inTx(ctx, func(repo *Repo) error {
		return repo.credit(ctx, e.ID, e.Amount)
	})
	if err != nil {
		return err
	}
	return s.repo.RecordRefund(ctx, e.EventID)
}

//deliverylint:handler ack=return on-error=redeliver message=1
func (s *Service) Prize(ctx context.Context, e event.Envelope) error {
	if seen, err := s.repo.hasPrize(ctx, e.EventID); err != nil || seen {
		return err
	}
	tx, err := s.pool.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if err := s.repo.withTx(tx).credit(ctx, e.ID, e.Amount); err != nil {
		return err
	}
	if err := tx.Commit(); err != nil {
		return err
	}
	return s.repo.RecordPrize(ctx, e.EventID)
}

//deliverylint:handler ack=return on-error=redeliver message=1
func (s *Service) Gift(ctx context.Context, e event.Envelope) error {
	tx, err := s.pool.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	repo := s.repo.withTx(tx)
	n, err := s.repo.claim(ctx, e.EventID)
	if err != nil {
		return err
	}
	if n == 0 {
		return nil
	}
	if err := repo.credit(ctx, e.ID, e.Amount); err != nil {
		return err
	}
	return tx.Commit()
}
