package main

import (
	"context"
	"database/sql"

	"example.org/platform"
	"github.com/nats-io/nats.go"
	"github.com/redis/go-redis/v9"

	"example.org/wired/dbtx"
	"example.org/wired/outbox"
)

const insertOrder = "INSERT INTO orders (id) VALUES ($1)"

func viaCore(ctx context.Context, db *sql.DB, conn *nats.Conn, subject, id string) error {
	txCtx, unit := outbox.Begin(ctx)
	defer unit.Rollback()
	if _, err := dbtx.SQL(txCtx, db).ExecContext(ctx, insertOrder, id); err != nil {
		return err
	}
	if err := outbox.WrapCoreNATS(txCtx, "wired.main", conn).Publish(subject, []byte(id)); err != nil {
		return err
	}
	return unit.Commit()
}

func viaStream(ctx context.Context, db *sql.DB, js nats.JetStreamContext, subject, id string) error {
	txCtx, unit := outbox.Begin(ctx)
	defer unit.Rollback()
	if _, err := dbtx.SQL(txCtx, db).ExecContext(ctx, insertOrder, id); err != nil {
		return err
	}
	_, err := outbox.WrapNATS(txCtx, "wired.main.js", js).Publish(subject, []byte(id))
	if err != nil {
		return err
	}
	return unit.Commit()
}

func viaRedis(ctx context.Context, db *sql.DB, client *redis.Client, stream, id string) error {
	txCtx, unit := outbox.Begin(ctx)
	defer unit.Rollback()
	if _, err := dbtx.SQL(txCtx, db).ExecContext(ctx, insertOrder, id); err != nil {
		return err
	}
	if err := outbox.WrapRedis(txCtx, "wired.main.client", client).XAdd(ctx, &redis.XAddArgs{Stream: stream, Values: []string{"id", id}}).Err(); err != nil {
		return err
	}
	return unit.Commit()
}

type Bus struct{ client *platform.Client }

func (b *Bus) Publish(ctx context.Context, subject, tenant string, data []byte) error {
	return b.client.Send(ctx, &platform.Event{Subject: subject, Tenant: tenant, Data: data})
}

func viaBus(ctx context.Context, db *sql.DB, bus *Bus, subject, id string) error {
	txCtx, unit := outbox.Begin(ctx)
	defer unit.Rollback()
	if _, err := dbtx.SQL(txCtx, db).ExecContext(ctx, insertOrder, id); err != nil {
		return err
	}
	if err := outbox.WrapBusPublish(txCtx, "wired.main.bus", bus).Publish(ctx, subject, "t\xff", []byte(id)); err != nil {
		return err
	}
	return unit.Commit()
}
