package main

import (
	"context"
	"encoding/json"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/nats-io/nats.go/jetstream"
)

// An Order is a row of the orders table and the payload of its event.
type Order struct {
	ID   int64  `json:"id"`
	Item string `json:"item"`
}

// A Service takes orders.
type Service struct {
	pool *pgxpool.Pool
	js   jetstream.JetStream
}

// Place stores an order and publishes an event about it.
func (s *Service) Place(ctx context.Context, item string) error {
	tx, err := s.pool.Begin(ctx)
	if err != nil {
		return err
	}
	defer tx.Rollback(ctx)

	order := Order{Item: item}
	err = tx.QueryRow(ctx, "INSERT INTO orders (item) VALUES ($1) RETURNING id", item).Scan(&order.ID)
	if err != nil {
		return err
	}
	payload, err := json.Marshal(order)
	if err != nil {
		return err
	}
	if err := tx.Commit(ctx); err != nil {
		return err
	}
	if _, err := s.js.Publish(ctx, "orders.placed", payload); err != nil {
		return err
	}
	return nil
}
