package main

import (
	"context"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/riverqueue/river"
)

var (
	db   *pgxpool.Pool
	jobs *river.Client[pgx.Tx]
)

type OrderPlaced struct{ Payload []byte }

func (OrderPlaced) Kind() string { return "order_placed" }

func placeOrder(ctx context.Context, id string, payload []byte) error {
	return pgx.BeginFunc(ctx, db, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, "INSERT INTO orders (id) VALUES ($1)", id); err != nil {
			return err
		}
		_, err := jobs.InsertTx(ctx, tx, OrderPlaced{payload}, nil)
		return err
	})
}
