package db

import (
	"context"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

type Store interface {
	AddShipment(ctx context.Context, id string) error
	Credit(ctx context.Context, ids []string) pgx.BatchResults
}

type store struct {
	*Queries
	pool *pgxpool.Pool
}

func NewStore(pool *pgxpool.Pool) Store { return &store{New(pool), pool} }
