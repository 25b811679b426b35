package main

import (
	"context"
	"database/sql"

	"example.org/wired/dbtx"
	"example.org/wired/outbox"
	"github.com/nats-io/nats.go/jetstream"
)

func save(ctx context.Context, db *sql.DB, id string) error {
	_, err := dbtx.SQL(ctx, db).ExecContext(ctx, "INSERT INTO orders (id) VALUES ($1)", id)
	return err
}

func place(ctx context.Context, db *sql.DB, js jetstream.JetStream, id string) error {
	return outbox.Do(ctx, func(ctx context.Context) error {
		if err := save(ctx, db, id); err != nil {
			return err
		}
		_, err := outbox.WrapJetStream(ctx, "wired.main", js).Publish(ctx, "events.placed", []byte(id))
		return err
	})
}

func cancel(ctx context.Context, db *sql.DB, js jetstream.JetStream, id string) error {
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if _, err := tx.ExecContext(ctx, "DELETE FROM orders WHERE id = $1", id); err != nil {
		return err
	}
	if _, err := outbox.WrapJetStream(outbox.WithTx(ctx, tx), "wired.main", js).Publish(ctx, "events.canceled", []byte(id)); err != nil {
		return err
	}
	return tx.Commit()
}
