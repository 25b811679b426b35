// Package cursors reads a log of events from a position.
package cursors

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

type Reader struct {
	pool   *pgxpool.Pool
	apply  func([]byte)
	stream string
	last   int64
}

type event struct {
	ID   int64
	Body []byte
}

func (r *Reader) WrongField(ctx context.Context) error {
	rows, err := r.pool.Query(ctx, `SELECT id, body FROM ledger_events WHERE id > $1 ORDER BY id`, r.last) // want cursor-gap "last id seen"
	if err != nil {
		return err
	}
	events, err := pgx.CollectRows(rows, pgx.RowToStructByPos[event])
	for _, e := range events {
		r.apply(e.Body)
		r.last = e.ID
	}
	return err
}

func (r *Reader) RightDelay(ctx context.Context) error {
	rows, err := r.pool.Query(ctx, `SELECT id, body FROM ledger_events WHERE id > $1 AND created_at < now() - interval '1 minute' ORDER BY id`, r.last) // verdict relay-unresolved
	if err != nil {
		return err
	}
	events, err := pgx.CollectRows(rows, pgx.RowToStructByPos[event])
	for _, e := range events {
		r.apply(e.Body)
		r.last = e.ID
	}
	return err
}

func (r *Reader) RightOneStream(ctx context.Context) error {
	rows, err := r.pool.Query(ctx, `SELECT id, body FROM ledger_events WHERE id > $1 AND stream_id = $2 ORDER BY id`, r.last, r.stream)
	if err != nil {
		return err
	}
	events, err := pgx.CollectRows(rows, pgx.RowToStructByPos[event])
	for _, e := range events {
		r.apply(e.Body)
		r.last = e.ID
	}
	return err
}

func (r *Reader) WrongPolling(ctx context.Context) error {
	for last := int64(0); ; {
		rows, err := r.pool.Query(ctx, `SELECT id, body FROM ledger_events WHERE id > $1 ORDER BY id LIMIT 100`, last) // want cursor-gap "last id seen"
		if err != nil {
			return err
		}
		events, err := pgx.CollectRows(rows, pgx.RowToStructByPos[event])
		for _, e := range events {
			r.apply(e.Body)
			last = e.ID
		}
		if err != nil {
			return err
		}
		time.Sleep(time.Second)
	}
}

func (r *Reader) RightPagination(ctx context.Context) error {
	for last := int64(0); ; {
		rows, err := r.pool.Query(ctx, `SELECT id, body FROM ledger_events WHERE id > $1 ORDER BY id LIMIT 100`, last)
		if err != nil {
			return err
		}
		events, err := pgx.CollectRows(rows, pgx.RowToStructByPos[event])
		for _, e := range events {
			r.apply(e.Body)
			last = e.ID
		}
		if err != nil || len(events) == 0 {
			return err
		}
	}
}
