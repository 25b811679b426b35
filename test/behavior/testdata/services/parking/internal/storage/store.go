package storage

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
)

type txKey struct{}

type querier interface {
	Exec(context.Context, string, ...any) (pgconn.CommandTag, error)
	QueryRow(context.Context, string, ...any) pgx.Row
}

type Store struct{ pool *pgxpool.Pool }

func New(pool *pgxpool.Pool) *Store { return &Store{pool: pool} }

func (s *Store) Atomic(ctx context.Context, fn func(context.Context) error) error {
	return pgx.BeginFunc(ctx, s.pool, func(tx pgx.Tx) error { return fn(context.WithValue(ctx, txKey{}, tx)) })
}

func (s *Store) q(ctx context.Context) querier {
	if tx, ok := ctx.Value(txKey{}).(pgx.Tx); ok {
		return tx
	}
	return s.pool
}

func (s *Store) IssuePermit(ctx context.Context, id string) (bool, error) {
	tag, err := s.q(ctx).Exec(ctx, `UPDATE permits SET state = 'issued' WHERE id = $1 AND state = 'applied'`, id)
	return tag.RowsAffected() == 1, err
}

func (s *Store) Occupy(ctx context.Context, lot string) error {
	_, err := s.q(ctx).Exec(ctx, `UPDATE lots SET occupied = occupied + 1 WHERE id = $1`, lot)
	return err
}

func (s *Store) AddTakings(ctx context.Context, lot string, cents int64) error {
	_, err := s.q(ctx).Exec(ctx, `UPDATE lots SET takings = takings + $2 WHERE id = $1`, lot, cents)
	return err
}

func (s *Store) Consumed(ctx context.Context, id string) (found bool, err error) {
	err = s.q(ctx).QueryRow(ctx, `SELECT EXISTS (SELECT 1 FROM consumed WHERE event_id = $1)`, id).Scan(&found)
	return found, err
}

func (s *Store) MarkConsumed(ctx context.Context, id string) error {
	_, err := s.q(ctx).Exec(ctx, `INSERT INTO consumed (event_id) VALUES ($1)`, id)
	return err
}

func (s *Store) SetGate(ctx context.Context, id, mode string, at time.Time) error {
	_, err := s.q(ctx).Exec(ctx, `UPDATE gates SET mode = $2, reported_at = $3 WHERE id = $1`, id, mode, at)
	return err
}
