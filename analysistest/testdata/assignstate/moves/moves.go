// Package moves guards a locked row by a table of transitions, beside a useless comparison with the clock.
package moves

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"time"

	"github.com/hibiken/asynq"
)

var moves = map[string]map[string]bool{"queued": {"baking": true}, "baking": {"done": true, "burnt": true}}

func check(from, to string, at, last time.Time) error {
	if at.Before(last) {
		return errors.New("too old")
	}
	if !moves[from][to] {
		return errors.New("illegal move")
	}
	return nil
}

func move(ctx context.Context, db *sql.DB, id, to string, at time.Time) error {
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	var from string
	var last time.Time
	if err := tx.QueryRowContext(ctx, `SELECT status, last_event_at FROM loaves WHERE id = $1 FOR UPDATE`, id).Scan(&from, &last); err != nil {
		return err
	}
	if err := check(from, to, at, last); err != nil {
		return err
	}
	if _, err := tx.ExecContext(ctx, `UPDATE loaves SET status = $2, last_event_at = $3 WHERE id = $1`, id, to, at); err != nil {
		return err
	}
	return tx.Commit()
}

func Register(mux *asynq.ServeMux, db *sql.DB) {
	mux.HandleFunc("loaf:move", func(ctx context.Context, t *asynq.Task) error {
		var job struct{ LoafID, Status string }
		if err := json.Unmarshal(t.Payload(), &job); err != nil {
			return err
		}
		return move(ctx, db, job.LoafID, job.Status, time.Now())
	})
}
