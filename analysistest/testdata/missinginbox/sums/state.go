package sums

import (
	"context"
	"encoding/json"
	"strconv"

	"github.com/hibiken/asynq"
)

// A column named state holds either a whole entity or a status.

func (w *Worker) changeState(ctx context.Context, id uint, change func(Member) Member) error {
	var state []byte
	if err := w.db.QueryRowContext(ctx, "SELECT state FROM games WHERE id = $1", id).Scan(&state); err != nil {
		return err
	}
	var m Member
	if err := json.Unmarshal(state, &m); err != nil {
		return err
	}
	state, err := json.Marshal(change(m))
	if err != nil {
		return err
	}
	_, err = w.db.ExecContext(ctx, "UPDATE games SET state = $1 WHERE id = $2", state, id) // want no-dedupe "games.state"
	return err
}

func (w *Worker) EntityInState(ctx context.Context, t *asynq.Task) error {
	a, err := parse(t)
	if err != nil {
		return err
	}
	return w.changeState(ctx, a.Member, func(m Member) Member {
		m.Points += a.Points
		return m
	})
}

func (w *Worker) StatusInState(ctx context.Context, t *asynq.Task) error {
	a, err := parse(t)
	if err != nil {
		return err
	}
	m, err := w.member(ctx, a.Member)
	if err != nil {
		return err
	}
	level := "level " + strconv.Itoa((m.Points+a.Points)/100)
	_, err = w.db.ExecContext(ctx, "UPDATE members SET state = $1 WHERE id = $2", level, a.Member)
	return err
}

func (w *Worker) RegisterStates(mux *asynq.ServeMux) {
	mux.HandleFunc("entity", w.EntityInState)
	mux.HandleFunc("status", w.StatusInState)
}
