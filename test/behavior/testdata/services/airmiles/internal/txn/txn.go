package txn

import (
	"context"
	"database/sql"
	"errors"
)

type ctxKey int

const current ctxKey = 0

type Executor interface {
	ExecContext(context.Context, string, ...any) (sql.Result, error)
	QueryRowContext(context.Context, string, ...any) *sql.Row
}

type DB struct{ Pool *sql.DB }

func (d *DB) From(ctx context.Context) Executor {
	tx, _ := ctx.Value(current).(*sql.Tx)
	if tx == nil {
		return d.Pool
	}
	return tx
}

func (d *DB) Run(ctx context.Context, fn func(context.Context) error) error {
	if ctx.Value(current) != nil {
		return fn(ctx)
	}
	tx, err := d.Pool.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	if err := fn(context.WithValue(ctx, current, tx)); err != nil {
		return errors.Join(err, tx.Rollback())
	}
	return tx.Commit()
}
