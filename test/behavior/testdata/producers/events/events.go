// Package events holds the publisher, outbox and transaction helpers of the services.
package events

import (
	"context"
	"database/sql"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

type Placed struct{ ID string }

func (Placed) Kind() string { return "placed" }

// Bus adds a subject prefix and a header, which a fix must preserve.
type Bus struct {
	js     jetstream.JetStream
	prefix string
}

func NewBus(js jetstream.JetStream, prefix string) *Bus { return &Bus{js, prefix} }

func (b *Bus) Publish(ctx context.Context, topic string, data []byte) error {
	msg := &nats.Msg{Subject: b.prefix + topic, Header: nats.Header{"Schema": {"v1"}}, Data: data}
	_, err := b.js.PublishMsg(ctx, msg, jetstream.WithRetryAttempts(0))
	return err
}

type Execer interface {
	ExecContext(ctx context.Context, query string, args ...any) (sql.Result, error)
}

func Add(ctx context.Context, tx Execer, topic string, data []byte) error {
	_, err := tx.ExecContext(ctx, "INSERT INTO outbox (topic, data) VALUES ($1, $2)", topic, data)
	return err
}

func AddInContext(ctx context.Context, topic string, data []byte) error {
	return Add(ctx, Tx(ctx), topic, data)
}

// Relay sends the oldest row.
func Relay(ctx context.Context, db *sql.DB, bus *Bus) error {
	var id int
	var topic string
	var data []byte
	if err := db.QueryRowContext(ctx, "SELECT id, topic, data FROM outbox ORDER BY id LIMIT 1").Scan(&id, &topic, &data); err != nil {
		return err
	}
	if err := bus.Publish(ctx, topic, data); err != nil {
		return err
	}
	_, err := db.ExecContext(ctx, "DELETE FROM outbox WHERE id = $1", id)
	return err
}

func InTx(ctx context.Context, db *sql.DB, fn func(*sql.Tx) error) error {
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if err := fn(tx); err != nil {
		return err
	}
	return tx.Commit()
}

type txKey struct{}

func Tx(ctx context.Context) *sql.Tx { return ctx.Value(txKey{}).(*sql.Tx) }

type Store struct{ DB *sql.DB }

// On returns the transaction of ctx, or else the pool.
func (s *Store) On(ctx context.Context) Execer {
	if tx, ok := ctx.Value(txKey{}).(*sql.Tx); ok {
		return tx
	}
	return s.DB
}

func (s *Store) InContext(ctx context.Context, fn func(context.Context) error) error {
	tx, err := s.DB.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if err := fn(context.WithValue(ctx, txKey{}, tx)); err != nil {
		return err
	}
	return tx.Commit()
}
