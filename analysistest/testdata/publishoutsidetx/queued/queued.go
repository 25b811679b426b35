// Package queued has one function for each precondition of moving a job into a transaction.
package queued

import (
	"context"
	"encoding/json"
	"log"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/riverqueue/river"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"
)

const update = "UPDATE crates SET packed = true WHERE id = $1"

type Args struct {
	ID    string
	Count int
}

func (Args) Kind() string { return "crate" }

func (a *Args) next() Args {
	a.Count++
	return *a
}

type Service struct {
	pool, other            *pgxpool.Pool
	jobs, remote, injected *river.Client[pgx.Tx]
	cleanup                func()
}

func New(pool, other *pgxpool.Pool, injected *river.Client[pgx.Tx]) (*Service, error) {
	jobs, err := river.NewClient(riverpgxv5.New(pool), &river.Config{})
	if err != nil {
		return nil, err
	}
	remote, err := river.NewClient(riverpgxv5.New(other), &river.Config{})
	return &Service{pool: pool, other: other, jobs: jobs, remote: remote, injected: injected}, err
}

// SamePool uses one pool for the change and the queue.
func (s *Service) SamePool(ctx context.Context, id string) error {
	tx, err := s.pool.Begin(ctx)
	if err != nil {
		return err
	}
	defer tx.Rollback(ctx)
	if _, err := tx.Exec(ctx, update, id); err != nil {
		return err
	}
	if err := tx.Commit(ctx); err != nil {
		return err
	}
	log.Println("packed", id)
	_, err = s.jobs.Insert(ctx, Args{ID: id}, nil) // want after-commit
	return err
}

// OtherPool uses a queue in another database.
func (s *Service) OtherPool(ctx context.Context, id string) error {
	tx, err := s.pool.Begin(ctx)
	if err != nil {
		return err
	}
	defer tx.Rollback(ctx)
	if _, err := tx.Exec(ctx, update, id); err != nil {
		return err
	}
	if err := tx.Commit(ctx); err != nil {
		return err
	}
	_, err = s.remote.Insert(ctx, Args{ID: id}, nil) // want after-commit
	return err
}

// UnknownPool uses a queue whose database is unknown.
func (s *Service) UnknownPool(ctx context.Context, id string) error {
	tx, err := s.pool.Begin(ctx)
	if err != nil {
		return err
	}
	defer tx.Rollback(ctx)
	if _, err := tx.Exec(ctx, update, id); err != nil {
		return err
	}
	if err := tx.Commit(ctx); err != nil {
		return err
	}
	_, err = s.injected.Insert(ctx, Args{ID: id}, nil) // want after-commit
	return err
}

// Literal leaves its transaction early only on errors.
func (s *Service) Literal(ctx context.Context, id string) error {
	err := pgx.BeginFunc(ctx, s.pool, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, update, id); err != nil {
			return err
		}
		return nil
	})
	if err != nil {
		return err
	}
	_, err = s.jobs.Insert(ctx, Args{ID: id}, nil) // want after-commit
	return err
}

// EarlySuccess can commit without reaching the end of its literal.
func (s *Service) EarlySuccess(ctx context.Context, id string) error {
	err := pgx.BeginFunc(ctx, s.pool, func(tx pgx.Tx) error {
		if tag, err := tx.Exec(ctx, update, id); err != nil || tag.RowsAffected() > 1 {
			return err
		}
		return nil
	})
	if err != nil {
		return err
	}
	_, err = s.jobs.Insert(ctx, Args{ID: id}, nil) // want after-commit
	return err
}

// RollbackOnPanic does not roll back on a return.
func (s *Service) RollbackOnPanic(ctx context.Context, id string) error {
	tx, err := s.pool.Begin(ctx)
	if err != nil {
		return err
	}
	defer func() {
		if r := recover(); r != nil {
			tx.Rollback(ctx)
		}
	}()
	if _, err := tx.Exec(ctx, update, id); err != nil {
		return err
	}
	if err := tx.Commit(ctx); err != nil {
		return err
	}
	_, err = s.jobs.Insert(ctx, Args{ID: id}, nil) // want after-commit
	return err
}

// NoRollback would leak its transaction on a new return.
func (s *Service) NoRollback(ctx context.Context, id string) error {
	tx, err := s.pool.Begin(ctx)
	if err != nil {
		return err
	}
	if _, err := tx.Exec(ctx, update, id); err != nil {
		return err
	}
	s.jobs.Insert(ctx, Args{ID: id}, nil) // want inside-tx
	return tx.Commit(ctx)
}

// Incremented changes the job after the commit.
func (s *Service) Incremented(ctx context.Context, id string, n int) error {
	tx, err := s.pool.Begin(ctx)
	if err != nil {
		return err
	}
	defer tx.Rollback(ctx)
	if _, err := tx.Exec(ctx, update, id); err != nil {
		return err
	}
	if err := tx.Commit(ctx); err != nil {
		return err
	}
	n++
	_, err = s.jobs.Insert(ctx, Args{ID: id, Count: n}, nil) // want after-commit
	return err
}

// Decoded fills the job through a pointer after the commit.
func (s *Service) Decoded(ctx context.Context, id string, data []byte) error {
	args := Args{ID: id}
	tx, err := s.pool.Begin(ctx)
	if err != nil {
		return err
	}
	defer tx.Rollback(ctx)
	if _, err := tx.Exec(ctx, update, id); err != nil {
		return err
	}
	if err := tx.Commit(ctx); err != nil {
		return err
	}
	json.Unmarshal(data, &args)
	_, err = s.jobs.Insert(ctx, args, nil) // want after-commit
	return err
}

// Interleaved runs unknown code before it enqueues.
func (s *Service) Interleaved(ctx context.Context, id string) error {
	tx, err := s.pool.Begin(ctx)
	if err != nil {
		return err
	}
	defer tx.Rollback(ctx)
	if _, err := tx.Exec(ctx, update, id); err != nil {
		return err
	}
	if err := tx.Commit(ctx); err != nil {
		return err
	}
	s.cleanup()
	_, err = s.jobs.Insert(ctx, Args{ID: id}, nil) // want after-commit
	return err
}

// Mutating changes its argument while it builds the job.
func (s *Service) Mutating(ctx context.Context, id string, args *Args) error {
	tx, err := s.pool.Begin(ctx)
	if err != nil {
		return err
	}
	defer tx.Rollback(ctx)
	if _, err := tx.Exec(ctx, update, id); err != nil {
		return err
	}
	if err := tx.Commit(ctx); err != nil {
		return err
	}
	_, err = s.jobs.Insert(ctx, args.next(), nil) // want after-commit
	return err
}

// SwallowedError must not report success once the encoding precedes the commit.
func (s *Service) SwallowedError(ctx context.Context, id string) error {
	tx, err := s.pool.Begin(ctx)
	if err != nil {
		return err
	}
	defer tx.Rollback(ctx)
	if _, err := tx.Exec(ctx, update, id); err != nil {
		return err
	}
	if err := tx.Commit(ctx); err != nil {
		return err
	}
	data, jsonErr := json.Marshal(id)
	if jsonErr != nil {
		return nil
	}
	_, err = s.jobs.Insert(ctx, Args{ID: string(data)}, nil) // want after-commit
	return err
}

// OpenRows enqueues while the connection delivers rows.
func (s *Service) OpenRows(ctx context.Context, id string) error {
	tx, err := s.pool.Begin(ctx)
	if err != nil {
		return err
	}
	defer tx.Rollback(ctx)
	if _, err := tx.Exec(ctx, update, id); err != nil {
		return err
	}
	rows, err := tx.Query(ctx, "SELECT 1 FROM crates WHERE id = $1", id)
	if err != nil {
		return err
	}
	for rows.Next() {
		if _, err := s.jobs.Insert(ctx, Args{ID: id}, nil); err != nil { // want inside-tx
			return err
		}
	}
	return tx.Commit(ctx)
}

// RowThroughPool stores its outbox row through the transaction's pool.
func (s *Service) RowThroughPool(ctx context.Context, id string) error {
	tx, err := s.pool.Begin(ctx)
	if err != nil {
		return err
	}
	defer tx.Rollback(ctx)
	if _, err := tx.Exec(ctx, update, id); err != nil {
		return err
	}
	if _, err := s.pool.Exec(ctx, "INSERT INTO crate_outbox (id) VALUES ($1)", id); err != nil { // want outbox-outside-tx
		return err
	}
	return tx.Commit(ctx)
}

// RowThroughOtherPool stores its outbox row in another database.
func (s *Service) RowThroughOtherPool(ctx context.Context, id string) error {
	tx, err := s.pool.Begin(ctx)
	if err != nil {
		return err
	}
	defer tx.Rollback(ctx)
	if _, err := tx.Exec(ctx, update, id); err != nil {
		return err
	}
	if _, err := s.other.Exec(ctx, "INSERT INTO crate_outbox (id) VALUES ($1)", id); err != nil { // want outbox-outside-tx
		return err
	}
	return tx.Commit(ctx)
}

// RowReadBack reads its row through the pool, and may not commit.
func (s *Service) RowReadBack(ctx context.Context, id string) error {
	tx, err := s.pool.Begin(ctx)
	if err != nil {
		return err
	}
	defer tx.Rollback(ctx)
	if _, err := tx.Exec(ctx, update, id); err != nil {
		return err
	}
	if _, err := s.pool.Exec(ctx, "INSERT INTO crate_outbox (id) VALUES ($1)", id); err != nil { // want outbox-outside-tx
		return err
	}
	if s.pool.QueryRow(ctx, "SELECT id FROM pending_crates").Scan(&id) != nil {
		return nil
	}
	return tx.Commit(ctx)
}
