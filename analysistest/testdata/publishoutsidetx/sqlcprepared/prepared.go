// Package sqlcprepared has the helper that sqlc generates with emit_prepared_queries.
package sqlcprepared

import (
	"context"
	"database/sql"
)

// DBTX is a pool or a transaction.
type DBTX interface {
	ExecContext(context.Context, string, ...any) (sql.Result, error)
	QueryRowContext(context.Context, string, ...any) *sql.Row
}

// Queries runs statements.
type Queries struct {
	db                            DBTX
	tx                            *sql.Tx
	closeStmt, pinStmt, auditStmt *sql.Stmt
}

// WithTx binds q to a transaction.
func (q *Queries) WithTx(tx *sql.Tx) *Queries {
	return &Queries{db: tx, tx: tx, closeStmt: q.closeStmt, pinStmt: q.pinStmt, auditStmt: q.auditStmt}
}

func (q *Queries) exec(ctx context.Context, stmt *sql.Stmt, query string, args ...any) (sql.Result, error) {
	switch {
	case stmt != nil && q.tx != nil:
		return q.tx.StmtContext(ctx, stmt).ExecContext(ctx, args...)
	case stmt != nil:
		return stmt.ExecContext(ctx, args...)
	default:
		return q.db.ExecContext(ctx, query, args...)
	}
}

func (q *Queries) closeBatch(ctx context.Context, id string) error {
	_, err := q.exec(ctx, q.closeStmt, "UPDATE pin_batches SET closed = true WHERE id = $1", id)
	return err
}

func (q *Queries) addJob(ctx context.Context, id string) error {
	_, err := q.exec(ctx, q.pinStmt, "INSERT INTO unpin_jobs (batch) VALUES ($1)", id)
	return err
}

// addScan inserts into a table that only shares a word with the queue.
func (q *Queries) addScan(ctx context.Context, id string) error {
	_, err := q.exec(ctx, q.auditStmt, "INSERT INTO scan_jobs (batch) VALUES ($1)", id)
	return err
}

// Next takes a job.
func (q *Queries) Next(ctx context.Context) (id string, err error) {
	return id, q.db.QueryRowContext(ctx, "SELECT batch FROM unpin_jobs FOR UPDATE SKIP LOCKED").Scan(&id)
}

// Atomic stores the change and its job in one transaction.
func Atomic(ctx context.Context, db *sql.DB, pool *Queries, id string) error {
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	q := pool.WithTx(tx)
	if err := q.closeBatch(ctx, id); err != nil {
		return err
	}
	if err := q.addJob(ctx, id); err != nil {
		return err
	}
	return tx.Commit()
}

// Apart stores them one after the other.
func Apart(ctx context.Context, db *sql.DB, id string) error {
	q := &Queries{db: db}
	if err := q.closeBatch(ctx, id); err != nil {
		return err
	}
	return q.addJob(ctx, id) // want outbox-outside-tx
}

// Scan makes two ordinary writes.
func Scan(ctx context.Context, db *sql.DB, id string) error {
	q := &Queries{db: db}
	if err := q.closeBatch(ctx, id); err != nil {
		return err
	}
	return q.addScan(ctx, id)
}
