package db

import (
	"context"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

type Store interface {
	AddShipment(ctx context.Context, id string) error
	Credit(ctx context.Context, ids []string) pgx.BatchResults
	CreateOrderTx(ctx context.Context, arg CreateOrderTxParams) error
}

type store struct {
	*Queries
	pool *pgxpool.Pool
}

func NewStore(pool *pgxpool.Pool) Store { return &store{New(pool), pool} }

func (s *store) execTx(ctx context.Context, fn func(*Queries) error) error {
	tx, err := s.pool.Begin(ctx)
	if err != nil {
		return err
	}
	err = fn(New(tx))
	if err != nil {
		if rollbackErr := tx.Rollback(ctx); rollbackErr != nil {
			return rollbackErr
		}
		return err
	}
	return tx.Commit(ctx)
}

type CreateOrderTxParams struct {
	ID          string
	AfterCreate func(id string) error
}

func (s *store) CreateOrderTx(ctx context.Context, arg CreateOrderTxParams) error {
	return s.execTx(ctx, func(q *Queries) error {
		if err := q.AddOrder(ctx, arg.ID); err != nil {
			return err
		}
		return arg.AfterCreate(arg.ID)
	})
}
