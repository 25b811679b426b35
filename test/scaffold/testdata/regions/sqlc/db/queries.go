// Code generated for this test in the style of sqlc. DO NOT EDIT.

package db

import (
	"context"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

type DBTX interface {
	Exec(context.Context, string, ...any) (pgconn.CommandTag, error)
	SendBatch(context.Context, *pgx.Batch) pgx.BatchResults
}

type Queries struct{ db DBTX }

func New(db DBTX) *Queries { return &Queries{db: db} }

func (q *Queries) AddOrder(ctx context.Context, id string) error {
	_, err := q.db.Exec(ctx, "INSERT INTO orders (id) VALUES ($1)", id)
	return err
}

func (q *Queries) AddShipment(ctx context.Context, id string) error {
	_, err := q.db.Exec(ctx, "INSERT INTO shipments (id) VALUES ($1)", id)
	return err
}

func (q *Queries) Credit(ctx context.Context, ids []string) pgx.BatchResults {
	batch := &pgx.Batch{}
	for _, id := range ids {
		batch.Queue("UPDATE accounts SET n = n + 1 WHERE id = $1", id)
	}
	return q.db.SendBatch(ctx, batch)
}
