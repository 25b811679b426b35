package main

import (
	"context"
	"database/sql"
	"fmt"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/redis/go-redis/v9"

	"example.org/wired/dbtx"
	"example.org/wired/outbox"
)

const insertOrder = "INSERT INTO orders (id) VALUES ($1)"

type Booked struct {
	ID    string
	At    time.Time
	Seats []int
}

type Bus struct{ client *redis.Client }

func (b *Bus) Publish(ctx context.Context, e Booked) error {
	return b.client.RPush(ctx, "booked", fmt.Sprintf("%s %s %v", e.ID, e.At.Format(time.RFC3339), e.Seats)).Err()
}

func book(ctx context.Context, db *sql.DB, bus *Bus, id string) error {
	at := time.Date(2027, 3, 15, 9, 0, 0, 0, time.FixedZone("CET", 3600))
	txCtx, unit := outbox.Begin(ctx)
	defer unit.Rollback()
	if _, err := dbtx.SQL(txCtx, db).ExecContext(ctx, insertOrder, id); err != nil {
		return err
	}
	if err := outbox.WrapBusPublish(txCtx, "wired.main.bus", bus).Publish(ctx, Booked{ID: id, At: at, Seats: []int{4, 5}}); err != nil {
		return err
	}
	return unit.Commit()
}

func pay(ctx context.Context, db *sql.DB, js nats.JetStreamContext, id string) error {
	txCtx, unit := outbox.Begin(ctx)
	defer unit.Rollback()
	if _, err := dbtx.SQL(txCtx, db).ExecContext(ctx, insertOrder, id); err != nil {
		return err
	}
	_, err := outbox.WrapNATS(txCtx, "wired.main", js).Publish("events.paid", []byte(id))
	if err != nil {
		return err
	}
	return unit.Commit()
}
