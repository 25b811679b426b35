package main

import (
	"context"
	"errors"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

var ErrNotFound = errors.New("not found")

type Service struct {
	pool   *pgxpool.Pool
	broker *Broker
}

func NewService(pool *pgxpool.Pool, b *Broker) *Service { return &Service{pool: pool, broker: b} }

func (s *Service) Capture(ctx context.Context, id string) error {
	tx, err := s.pool.Begin(ctx)
	if err != nil {
		return err
	}
	defer tx.Rollback(ctx)
	var amount int64
	err = tx.QueryRow(ctx, `UPDATE payments SET status = 'captured' WHERE id = $1 AND status = 'pending' RETURNING amount`, id).Scan(&amount)
	if errors.Is(err, pgx.ErrNoRows) {
		return ErrNotFound
	}
	if err != nil {
		return err
	}
	if err := tx.Commit(ctx); err != nil {
		return err
	}
	return s.broker.Publish(ctx, TopicPaymentCaptured, map[string]any{"payment_id": id, "amount": amount})
}

func (s *Service) Credit(ctx context.Context, e DepositSettled) error {
	tx, err := s.pool.Begin(ctx)
	if err != nil {
		return err
	}
	defer tx.Rollback(ctx)
	if _, err := tx.Exec(ctx, `UPDATE accounts SET balance = balance + $1 WHERE id = $2`, e.Amount, e.AccountID); err != nil {
		return err
	}
	return tx.Commit(ctx)
}

func (s *Service) GrantCashback(ctx context.Context, e PurchaseCleared) error {
	var seen bool
	if err := s.pool.QueryRow(ctx, `SELECT EXISTS (SELECT 1 FROM processed_events WHERE event_id = $1)`, e.EventID).Scan(&seen); err != nil {
		return err
	}
	if seen {
		return nil
	}
	if _, err := s.pool.Exec(ctx, `UPDATE accounts SET cashback = cashback + $1 WHERE id = $2`, e.Total/100, e.AccountID); err != nil {
		return err
	}
	_, err := s.pool.Exec(ctx, `INSERT INTO processed_events (event_id) VALUES ($1)`, e.EventID)
	return err
}

func (s *Service) Rename(ctx context.Context, e ProfileUpdated) error {
	_, err := s.pool.Exec(ctx, `UPDATE accounts SET display_name = $1 WHERE id = $2`, e.Name, e.AccountID)
	return err
}
