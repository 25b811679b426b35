package consumer

import (
	"context"
	"database/sql"

	amqp "github.com/rabbitmq/amqp091-go"
)

type txKey struct{}

type execer interface {
	Exec(string, ...any) (sql.Result, error)
}

func txOf(ctx context.Context) *sql.Tx {
	tx, _ := ctx.Value(txKey{}).(*sql.Tx)
	return tx
}

func (c *Consumer) handle(ctx context.Context) execer {
	if tx := txOf(ctx); tx != nil {
		return tx
	}
	return c.db
}

func (c *Consumer) atomically(ctx context.Context, fn func(context.Context) error) error {
	return joinOrBegin(ctx, c.db, fn)
}

func joinOrBegin(ctx context.Context, db *sql.DB, fn func(context.Context) error) error {
	tx := txOf(ctx)
	if tx != nil {
		return fn(ctx)
	}
	tx, err := db.Begin()
	if err != nil {
		return err
	}
	defer func() { tx.Rollback() }()
	if err := fn(context.WithValue(ctx, txKey{}, tx)); err != nil {
		return err
	}
	return tx.Commit()
}

func (c *Consumer) rightClaimInContext(ctx context.Context, d amqp.Delivery) {
	err := c.atomically(ctx, func(ctx context.Context) error {
		if _, err := c.handle(ctx).Exec("INSERT INTO processed (id) VALUES ($1)", d.MessageId); err != nil {
			return err
		}
		_, err := c.handle(ctx).Exec("UPDATE wallets SET cents = cents + 1 WHERE id = $1", d.Body)
		return err
	})
	if err == nil {
		d.Ack(false)
	}
}

func (c *Consumer) wrongClaimInOuterContext(outer context.Context, d amqp.Delivery) {
	err := c.atomically(outer, func(ctx context.Context) error {
		if _, err := c.handle(outer).Exec("INSERT INTO processed (id) VALUES ($1)", d.MessageId); err != nil { // want pool-write "bypasses"
			return err
		}
		_, err := c.handle(ctx).Exec("UPDATE wallets SET cents = cents + 1 WHERE id = $1", d.Body) // want cannot-verify "covers both"
		return err
	})
	if err == nil {
		d.Ack(false)
	}
}
