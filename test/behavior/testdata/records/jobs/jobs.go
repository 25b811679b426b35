// Package jobs changes an account, and then adds a job to a table of the same database.
package jobs

import (
	"context"
	"database/sql"
	"log"
	"time"
)

type Bank struct {
	db    *sql.DB
	queue *queue
}

func New(db *sql.DB) *Bank { return &Bank{db, &queue{db}} }

// Deposit leaves both statements to helpers.
func (b *Bank) Deposit(ctx context.Context, account string) error {
	if err := b.add(ctx, account); err != nil {
		return err
	}
	return b.queue.push(ctx, "statement", account)
}

// Reward has a transaction, which ends too early.
func (b *Bank) Reward(ctx context.Context, account string) error {
	tx, err := b.db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if _, err := tx.ExecContext(ctx, "UPDATE accounts SET points = points + 1 WHERE id = $1", account); err != nil {
		return err
	}
	if err := tx.Commit(); err != nil {
		return err
	}
	return b.queue.push(ctx, "statement", account)
}

func (b *Bank) add(ctx context.Context, account string) error {
	_, err := b.db.ExecContext(ctx, "UPDATE accounts SET balance = balance + 1 WHERE id = $1", account)
	return err
}

type queue struct{ db *sql.DB }

func (q *queue) push(ctx context.Context, kind, arg string) error {
	_, err := q.db.ExecContext(ctx, "INSERT INTO jobs (kind, arg, status) VALUES ($1, $2, 'pending')", kind, arg)
	return err
}

// Work runs the jobs.
func (b *Bank) Work(ctx context.Context) {
	for range time.Tick(time.Second) {
		var id int
		var kind, arg string
		err := b.db.QueryRowContext(ctx, `UPDATE jobs SET status = 'running', touched = now() WHERE id = (
			SELECT id FROM jobs WHERE status = 'pending' OR status = 'running' AND touched < now() - interval '1 minute'
			LIMIT 1 FOR UPDATE SKIP LOCKED) RETURNING id, kind, arg`).Scan(&id, &kind, &arg)
		if err != nil {
			continue
		}
		if _, err := b.db.ExecContext(ctx, "UPDATE statements SET total = (SELECT balance FROM accounts WHERE id = $1) WHERE account = $1", arg); err != nil {
			continue
		}
		if _, err := b.db.ExecContext(ctx, "DELETE FROM jobs WHERE id = $1", id); err != nil {
			log.Print(err)
		}
	}
}
