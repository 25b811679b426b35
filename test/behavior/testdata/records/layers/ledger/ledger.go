package ledger

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
)

var ErrNoAccount = errors.New("no such account")

type Store struct{ db *sql.DB }

func New(db *sql.DB) *Store { return &Store{db} }

func (s *Store) Has(ctx context.Context, id string) (seen bool, err error) {
	err = s.db.QueryRowContext(ctx, "SELECT EXISTS (SELECT 1 FROM processed_credits WHERE event_id = $1)", id).Scan(&seen)
	return seen, err
}

// Record ignores a duplicate.
func (s *Store) Record(ctx context.Context, id string) error {
	if _, err := s.db.ExecContext(ctx, "INSERT INTO processed_credits (event_id) VALUES ($1) ON CONFLICT DO NOTHING", id); err != nil {
		return fmt.Errorf("record %s: %w", id, err)
	}
	return nil
}

func (s *Store) Credit(ctx context.Context, account string, amount int) error {
	res, err := s.db.ExecContext(ctx, "UPDATE accounts SET balance = balance + $2 WHERE id = $1", account, amount)
	if err != nil {
		return err
	}
	n, err := res.RowsAffected()
	if err != nil {
		return err
	}
	if n == 0 {
		return ErrNoAccount
	}
	return nil
}
