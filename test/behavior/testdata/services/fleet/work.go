package main

import (
	"context"
	"errors"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

type Vehicle struct {
	ID, Status, Driver  string
	Odometer, FuelSpend int64
}

type work struct{ tx pgx.Tx }

func begin(ctx context.Context, pool *pgxpool.Pool) (*work, error) {
	tx, err := pool.Begin(ctx)
	if err != nil {
		return nil, err
	}
	return &work{tx: tx}, nil
}

func (w *work) Vehicles() vehicleRepo { return vehicleRepo{w.tx} }

func (w *work) Complete(ctx context.Context) error { return w.tx.Commit(ctx) }

func (w *work) Close(ctx context.Context) { _ = w.tx.Rollback(ctx) }

type vehicleRepo struct{ tx pgx.Tx }

func (r vehicleRepo) Get(ctx context.Context, id string) (*Vehicle, error) {
	v := &Vehicle{ID: id}
	err := r.tx.QueryRow(ctx, `SELECT status, driver, odometer, fuel_spend FROM vehicles WHERE id = $1 FOR UPDATE`, id).Scan(&v.Status, &v.Driver, &v.Odometer, &v.FuelSpend)
	if errors.Is(err, pgx.ErrNoRows) {
		return nil, ErrNotFound
	}
	return v, err
}

func (r vehicleRepo) Save(ctx context.Context, v *Vehicle) error {
	_, err := r.tx.Exec(ctx, `UPDATE vehicles SET status = $2, driver = $3, odometer = $4, fuel_spend = $5 WHERE id = $1`, v.ID, v.Status, v.Driver, v.Odometer, v.FuelSpend)
	return err
}

type journal struct{ pool *pgxpool.Pool }

func (j journal) contains(ctx context.Context, id string) (ok bool, err error) {
	err = j.pool.QueryRow(ctx, `SELECT count(*) > 0 FROM applied_events WHERE event_id = $1`, id).Scan(&ok)
	return
}

func (j journal) add(ctx context.Context, id string) error {
	_, err := j.pool.Exec(ctx, `INSERT INTO applied_events (event_id) VALUES ($1) ON CONFLICT DO NOTHING`, id)
	return err
}
