package outbox

import (
	"context"
	"database/sql"

	"example.com/written/dbtx"
)

// A Tx is a *sql.Tx, a *sqlx.Tx, or an *ent.Tx with the feature sql/execquery.
type Tx interface {
	ExecContext(ctx context.Context, query string, args ...any) (sql.Result, error)
	QueryContext(ctx context.Context, query string, args ...any) (*sql.Rows, error)
	Commit() error
	Rollback() error
}

type txKey = dbtx.TxKey

// WithTx returns a context under which wrapped clients store their messages in tx
// instead of sending them. Publish before tx commits, and from its goroutine.
//
// If a message cannot be stored, tx is rolled back, so the commit fails even if the
// error of the publish is only logged.
//
//deliverylint:wired tx
func WithTx(ctx context.Context, tx Tx) context.Context {
	return context.WithValue(ctx, txKey{}, tx)
}

// Begin starts a dbtx unit. Once the unit has run a statement, wrapped clients store their
// messages in its transaction. Until Start is called, as in most tests, the unit does
// nothing and messages are sent directly.
func Begin(ctx context.Context) (context.Context, *dbtx.Unit) {
	if !started.Load() {
		return ctx, nil
	}
	return dbtx.Begin(ctx)
}

// TxFrom returns the transaction that WithTx added to ctx.
func TxFrom(ctx context.Context) (Tx, bool) {
	tx, ok := ctx.Value(txKey{}).(Tx)
	return tx, ok
}

// An ambientTx is the transaction that a context carries.
type ambientTx struct {
	// exec runs insertMessage.
	exec func(args []any) error
	// fail prevents the commit.
	fail func(cause error)
}

// txOf returns the transaction of ctx, or nil.
func txOf(ctx context.Context) *ambientTx {
	// The write and the client may both ignore cancellation, and then so must the outbox.
	ctx = context.WithoutCancel(ctx)
	tx, ok := TxFrom(ctx)
	if !ok {
		return unitOf(ctx)
	}
	return &ambientTx{
		exec: func(args []any) error {
			_, err := tx.ExecContext(ctx, insertMessage, args...)
			return err
		},
		fail: func(error) { _ = tx.Rollback() },
	}
}

// unitOf returns the transaction of the dbtx unit in ctx, or nil.
func unitOf(ctx context.Context) *ambientTx {
	if !dbtx.Active(ctx) {
		return nil
	}
	return &ambientTx{
		exec: func(args []any) error {
			_, err := dbtx.Exec(ctx, insertMessage, args...)
			return err
		},
		fail: func(cause error) { dbtx.Fail(ctx, cause) },
	}
}
