// Package shop has the four bugs that the README shows.
package shop

import (
	"context"
	"encoding/json"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/nats-io/nats.go/jetstream"
)

type Deposited struct {
	ID, Account string
	Cents       int64
}

func deposited(ctx context.Context, db *pgxpool.Pool, e Deposited) error {
	if seen, err := wasHandled(ctx, db, e.ID); err != nil || seen {
		return err
	}
	if err := credit(ctx, db, e); err != nil {
		return err
	}
	return markHandled(ctx, db, e.ID)
}

type querier interface {
	Exec(ctx context.Context, sql string, args ...any) (pgconn.CommandTag, error)
	QueryRow(ctx context.Context, sql string, args ...any) pgx.Row
}

func credit(ctx context.Context, db querier, e Deposited) error {
	_, err := db.Exec(ctx, `UPDATE accounts SET cents = cents + $2 WHERE id = $1`, e.Account, e.Cents)
	return err
}

func wasHandled(ctx context.Context, db querier, id string) (seen bool, err error) {
	err = db.QueryRow(ctx, `SELECT EXISTS (SELECT 1 FROM inbox WHERE id = $1)`, id).Scan(&seen)
	return seen, err
}

func markHandled(ctx context.Context, db querier, id string) error {
	_, err := db.Exec(ctx, `INSERT INTO inbox (id) VALUES ($1)`, id)
	return err
}

type StatusChanged struct {
	Order, Status string
	Version       int64
}

func statusChanged(ctx context.Context, db *pgxpool.Pool, e StatusChanged) error {
	_, err := db.Exec(ctx, `UPDATE orders SET status = $2 WHERE id = $1`, e.Order, e.Status)
	return err
}

func Subscribe(ctx context.Context, db *pgxpool.Pool, deposits, statuses jetstream.Consumer) error {
	_, err := deposits.Consume(func(msg jetstream.Msg) {
		var e Deposited
		if json.Unmarshal(msg.Data(), &e) != nil {
			msg.Term()
		} else if deposited(ctx, db, e) == nil {
			msg.Ack()
		}
	})
	if err != nil {
		return err
	}
	_, err = statuses.Consume(func(msg jetstream.Msg) {
		var e StatusChanged
		if json.Unmarshal(msg.Data(), &e) != nil {
			msg.Term()
		} else if statusChanged(ctx, db, e) == nil {
			msg.Ack()
		}
	})
	return err
}
