package outbox

import (
	"context"
	"database/sql"
	"fmt"

	"example.org/wired/dbtx"
)

// A Tx is a *sql.Tx, a *sqlx.Tx, or an *ent.Tx with the feature sql/execquery.
type Tx interface {
	ExecContext(ctx context.Context, query string, args ...any) (sql.Result, error)
	QueryContext(ctx context.Context, query string, args ...any) (*sql.Rows, error)
	Commit() error
	Rollback() error
}

// WithTx returns a context under which wrapped clients store their messages in tx
// instead of sending them. Publish before tx commits, and from its goroutine.
//
// If a message cannot be stored, tx is rolled back, so the commit fails even if the
// error of the publish is only logged.
//
//deliverylint:wired tx
func WithTx(ctx context.Context, tx Tx) context.Context {
	return context.WithValue(ctx, dbtx.TxKey{}, tx)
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
	tx, ok := ctx.Value(dbtx.TxKey{}).(Tx)
	return tx, ok
}

// A recorder takes the place of a client and stores its messages in the transaction of ctx.
type recorder struct {
	ctx   context.Context
	route string
}

// recorderOf returns a recorder if ctx carries a transaction and Start was called, or nil.
func recorderOf(ctx context.Context, route string) *recorder {
	if ctx == nil || !started.Load() { // some clients accept a nil context
		return nil
	}
	if _, ok := TxFrom(ctx); !ok && !dbtx.Active(ctx) {
		return nil
	}
	// The write and the client may both ignore cancellation, and then so must the outbox.
	return &recorder{context.WithoutCancel(ctx), route}
}

// insert runs insertMessage.
func (r *recorder) insert(args []any) error {
	if tx, ok := TxFrom(r.ctx); ok {
		_, err := tx.ExecContext(r.ctx, insertMessage, args...)
		return err
	}
	_, err := dbtx.Exec(r.ctx, insertMessage, args...)
	return err
}

// fail keeps the transaction from committing without its message.
func (r *recorder) fail(cause error) error {
	err := fmt.Errorf("outbox: storing a message for %s: %w", r.route, cause)
	if tx, ok := TxFrom(r.ctx); ok {
		_ = tx.Rollback()
	} else {
		dbtx.Fail(r.ctx, err)
	}
	return err
}
