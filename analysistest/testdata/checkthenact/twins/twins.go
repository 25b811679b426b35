// Package twins inserts a row where it finds none.
package twins

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"

	sq "github.com/Masterminds/squirrel"
	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	amqp "github.com/rabbitmq/amqp091-go"
)

const schema = `
CREATE TABLE disputes (id uuid PRIMARY KEY, order_id uuid NOT NULL, reason text);
CREATE TABLE refunds (id uuid PRIMARY KEY, order_id uuid NOT NULL UNIQUE, reason text);
`

type Chargeback struct{ Order, Reason string }

type Dispute struct{ ID, Order, Reason string }

type Store struct{ pool *pgxpool.Pool }

func builder() sq.StatementBuilderType {
	return sq.StatementBuilder.PlaceholderFormat(sq.Dollar)
}

var columns = []string{"id", "order_id", "reason"}

func (s *Store) find(ctx context.Context, order string) (*Dispute, error) {
	query, args, err := builder().Select(columns...).From("disputes").Where(sq.Eq{"order_id": order}).ToSql()
	if err != nil {
		return nil, err
	}
	d := &Dispute{}
	err = s.pool.QueryRow(ctx, query, args...).Scan(&d.ID, &d.Order, &d.Reason)
	if errors.Is(err, pgx.ErrNoRows) {
		return nil, nil
	}
	return d, err
}

func (s *Store) open(ctx context.Context, c Chargeback) error {
	query, args, err := builder().Insert("disputes").Columns(columns...).Values(uuid.NewString(), c.Order, c.Reason).ToSql()
	if err != nil {
		return err
	}
	_, err = s.pool.Exec(ctx, query, args...)
	return err
}

func (s *Store) refunded(ctx context.Context, order string) (found bool, err error) {
	err = s.pool.QueryRow(ctx, `SELECT EXISTS (SELECT 1 FROM refunds WHERE order_id = $1)`, order).Scan(&found)
	return found, err
}

func (s *Store) refund(ctx context.Context, c Chargeback) error {
	_, err := s.pool.Exec(ctx, `INSERT INTO refunds (id, order_id, reason) VALUES ($1, $2, $3)`, uuid.NewString(), c.Order, c.Reason)
	return err
}

type Consumer struct {
	store *Store
	ch    *amqp.Channel
}

func (c *Consumer) wrong(ctx context.Context, e Chargeback) error {
	d, err := c.store.find(ctx, e.Order)
	if err != nil {
		return err
	}
	if d == nil {
		return c.store.open(ctx, e) // want claim-ignored "store.open inserts a row if store.find"
	}
	return nil
}

// rightUnique has a unique key.
func (c *Consumer) rightUnique(ctx context.Context, e Chargeback) error {
	if done, err := c.store.refunded(ctx, e.Order); err != nil || done {
		return err
	}
	return c.store.refund(ctx, e)
}

// rightLocked looks while it holds a lock.
func (c *Consumer) rightLocked(ctx context.Context, e Chargeback) error {
	return pgx.BeginFunc(ctx, c.store.pool, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, `SELECT 1 FROM orders WHERE id = $1 FOR UPDATE`, e.Order); err != nil {
			return err
		}
		var n int
		if err := tx.QueryRow(ctx, `SELECT count(*) FROM disputes WHERE order_id = $1`, e.Order).Scan(&n); err != nil || n > 0 {
			return err
		}
		_, err := tx.Exec(ctx, `INSERT INTO disputes (id, order_id, reason) VALUES ($1, $2, $3)`, uuid.NewString(), e.Order, e.Reason)
		return err
	})
}

// wrongTogether does both in one transaction, which sees no row of another.
func (c *Consumer) wrongTogether(ctx context.Context, e Chargeback) error {
	return pgx.BeginFunc(ctx, c.store.pool, func(tx pgx.Tx) error {
		var n int
		if err := tx.QueryRow(ctx, `SELECT count(*) FROM disputes WHERE order_id = $1`, e.Order).Scan(&n); err != nil || n > 0 {
			return err
		}
		_, err := tx.Exec(ctx, `INSERT INTO disputes (id, order_id, reason) VALUES ($1, $2, $3)`, uuid.NewString(), e.Order, e.Reason) // want claim-ignored "tx.Exec inserts a row if tx.QueryRow"
		return err
	})
}

// Start consumes.
func (c *Consumer) Start(queue string) error {
	for _, handle := range []func(context.Context, Chargeback) error{c.wrong, c.rightUnique, c.rightLocked, c.wrongTogether} {
		deliveries, err := c.ch.Consume(queue, "", false, false, false, false, nil)
		if err != nil {
			return err
		}
		go each(deliveries, handle)
	}
	return nil
}

func each(deliveries <-chan amqp.Delivery, handle func(context.Context, Chargeback) error) {
	for d := range deliveries {
		var e Chargeback
		if err := json.Unmarshal(d.Body, &e); err != nil {
			_ = d.Reject(false)
			continue
		}
		if err := handle(context.Background(), e); err != nil && !errors.Is(err, sql.ErrNoRows) {
			_ = d.Nack(false, true)
			continue
		}
		_ = d.Ack(false)
	}
}
