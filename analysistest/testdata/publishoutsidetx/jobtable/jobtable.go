// Package jobtable keeps its jobs in a table of its own.
package jobtable

import (
	"context"
	"encoding/json"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"gorm.io/gorm"
)

const (
	addJob  = "INSERT INTO jobs (id, kind, body) VALUES ($1, $2, $3)"
	addNeed = "INSERT INTO job_needs (job, needs) VALUES ($1, $2)"
	takeJob = `UPDATE jobs SET taken_at = now() WHERE id = (
		SELECT id FROM jobs WHERE taken_at IS NULL ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED) RETURNING kind, body`
)

// Jobs is the queue.
type Jobs struct{ pool *pgxpool.Pool }

// Add has a transaction of its own.
func (j *Jobs) Add(ctx context.Context, kind string, v any, needs ...uuid.UUID) (uuid.UUID, error) {
	id := uuid.New()
	body, err := json.Marshal(v)
	if err != nil {
		return id, err
	}
	tx, err := j.pool.Begin(ctx)
	if err != nil {
		return id, err
	}
	defer tx.Rollback(ctx)
	if _, err := tx.Exec(ctx, addJob, id, kind, body); err != nil {
		return id, err
	}
	for _, n := range needs {
		if _, err := tx.Exec(ctx, addNeed, id, n); err != nil {
			return id, err
		}
	}
	return id, tx.Commit(ctx)
}

// AddIn has the caller's.
func (j *Jobs) AddIn(ctx context.Context, tx pgx.Tx, kind string, body []byte) error {
	_, err := tx.Exec(ctx, addJob, uuid.New(), kind, body)
	return err
}

// Take hands out the next job.
func (j *Jobs) Take(ctx context.Context) (kind string, body []byte, err error) {
	err = j.pool.QueryRow(ctx, takeJob).Scan(&kind, &body)
	return kind, body, err
}

// Wall is built by jobs.
type Wall struct {
	ID     string
	Height int
}

// Walls stores them with another client.
type Walls struct {
	db   *gorm.DB
	pool *pgxpool.Pool
	jobs *Jobs
}

// Plan loses the job, and the wall is never built.
func (w *Walls) Plan(ctx context.Context, x Wall) error {
	if err := w.db.WithContext(ctx).Create(&x).Error; err != nil {
		return err
	}
	_, err := w.jobs.Add(ctx, "build", x) // want outbox-outside-tx "follows"
	return err
}

// Raise does after a transaction.
func (w *Walls) Raise(ctx context.Context, id string, by int) error {
	err := w.db.WithContext(ctx).Transaction(func(tx *gorm.DB) error {
		return tx.Model(&Wall{}).Where("id = ?", id).Update("height", gorm.Expr("height + ?", by)).Error
	})
	if err != nil {
		return err
	}
	_, err = w.jobs.Add(ctx, "raise", id) // want outbox-outside-tx "runs after"
	return err
}

// Tear has both in one transaction.
func (w *Walls) Tear(ctx context.Context, id string) error {
	return pgx.BeginFunc(ctx, w.pool, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, "DELETE FROM walls WHERE id = $1", id); err != nil {
			return err
		}
		return w.jobs.AddIn(ctx, tx, "tear", []byte(id))
	})
}

// TearEarly asks for the work before it is known whether there is any.
func (w *Walls) TearEarly(ctx context.Context, id string) error {
	return pgx.BeginFunc(ctx, w.pool, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, "DELETE FROM walls WHERE id = $1", id); err != nil {
			return err
		}
		_, err := w.jobs.Add(ctx, "tear", id) // want outbox-outside-tx "transaction"
		return err
	})
}

// Paint asks for work, and changes nothing itself.
func (w *Walls) Paint(ctx context.Context, id string) (uuid.UUID, error) {
	var x Wall
	if err := w.db.WithContext(ctx).First(&x, "id = ?", id).Error; err != nil {
		return uuid.Nil, err
	}
	return w.jobs.Add(ctx, "paint", x)
}

// Client runs what others write.
type Client struct{ pool *pgxpool.Pool }

func (c *Client) Exec(ctx context.Context, query string, args ...any) error {
	_, err := c.pool.Exec(ctx, query, args...)
	return err
}

// Paths are kept, and followed, through a client.
type Paths struct{ client *Client }

func (p *Paths) follow(ctx context.Context, id string) error {
	return p.client.Exec(ctx, "INSERT INTO jobs (id, kind) VALUES ($1, 'follow')", id)
}

// Lay loses the job.
func (p *Paths) Lay(ctx context.Context, id string) error {
	if err := p.client.Exec(ctx, "INSERT INTO paths (id) VALUES ($1)", id); err != nil {
		return err
	}
	return p.follow(ctx, id) // want outbox-outside-tx "follows"
}
