// Package declared has fixes that use the declared fields of a message and transitions.
package declared

import (
	"context"
	"database/sql"
	"encoding/json"
	"time"

	"github.com/hibiken/asynq"
)

type Changed struct {
	ID, Name, Status string
	Revision         int64
	At               time.Time
}

func (c *Changed) GetRevision() int64 { return c.Revision }

type Store struct{ db *sql.DB }

func (s *Store) Register(mux *asynq.ServeMux) {
	mux.HandleFunc("noversion", s.wrongNoVersion)
	mux.HandleFunc("status", s.wrongStatus)
	mux.HandleFunc("paid", s.wrongPaid)
	mux.HandleFunc("cycle", s.wrongCycle)
	mux.HandleFunc("clock", s.wrongClock)
	mux.HandleFunc("goclock", s.wrongGoClock)
	mux.HandleFunc("loaded", s.wrongLoaded)
}

func (s *Store) wrongNoVersion(ctx context.Context, t *asynq.Task) error {
	var e Changed
	if err := json.Unmarshal(t.Payload(), &e); err != nil {
		return err
	}
	_, err := s.db.ExecContext(ctx, "UPDATE badges SET name = ? WHERE id = ?", e.Name, e.ID) // want unguarded
	return err
}

func (s *Store) wrongStatus(ctx context.Context, t *asynq.Task) error {
	var e Changed
	if err := json.Unmarshal(t.Payload(), &e); err != nil {
		return err
	}
	_, err := s.db.ExecContext(ctx, "UPDATE passes SET status = ? WHERE id = ?", e.Status, e.ID) // want unguarded
	return err
}

func (s *Store) wrongPaid(ctx context.Context, t *asynq.Task) error {
	var e Changed
	if err := json.Unmarshal(t.Payload(), &e); err != nil {
		return err
	}
	_, err := s.db.ExecContext(ctx, "UPDATE passes SET status = 'paid' WHERE id = $1", e.ID) // want unguarded
	return err
}

func (s *Store) wrongCycle(ctx context.Context, t *asynq.Task) error {
	var e Changed
	if err := json.Unmarshal(t.Payload(), &e); err != nil {
		return err
	}
	_, err := s.db.ExecContext(ctx, "UPDATE doors SET status = $2 WHERE id = $1", e.ID, e.Status) // want unguarded
	return err
}

func (s *Store) wrongClock(ctx context.Context, t *asynq.Task) error {
	var e Changed
	if err := json.Unmarshal(t.Payload(), &e); err != nil {
		return err
	}
	_, err := s.db.ExecContext(ctx, "UPDATE gauges SET measured_at = now() WHERE id = $1", e.ID) // want arrival-time
	return err
}

func (s *Store) wrongGoClock(ctx context.Context, t *asynq.Task) error {
	var e Changed
	if err := json.Unmarshal(t.Payload(), &e); err != nil {
		return err
	}
	_, err := s.db.ExecContext(ctx, "UPDATE dials SET measured_at = ? WHERE id = ?", time.Now().UTC(), e.ID) // want arrival-time
	return err
}

func (s *Store) wrongLoaded(ctx context.Context, t *asynq.Task) error {
	var e Changed
	if err := json.Unmarshal(t.Payload(), &e); err != nil {
		return err
	}
	tx, err := s.db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	p, err := load(ctx, tx, e.ID)
	if err != nil {
		return err
	}
	p.Status = e.Status // want unguarded
	if err := save(ctx, tx, p); err != nil {
		return err
	}
	return tx.Commit()
}

func (s *Store) RecentDials(since time.Time) (*sql.Rows, error) {
	return s.db.Query("SELECT id FROM dials WHERE measured_at > $1", since)
}

func (s *Store) Recent(since time.Time) (*sql.Rows, error) {
	return s.db.Query("SELECT id FROM gauges WHERE measured_at > $1", since)
}

type pass struct{ ID, Status string }

func load(ctx context.Context, tx *sql.Tx, id string) (*pass, error) {
	p := pass{ID: id}
	err := tx.QueryRowContext(ctx, "SELECT status FROM passes WHERE id = $1 FOR UPDATE", id).Scan(&p.Status)
	return &p, err
}

func save(ctx context.Context, tx *sql.Tx, p *pass) error {
	_, err := tx.ExecContext(ctx, "UPDATE passes SET status = $2 WHERE id = $1", p.ID, p.Status)
	return err
}
