// Package marks has relays that differ in when they mark a row.
package marks

import (
	"context"
	"log"

	"github.com/jmoiron/sqlx"
	"github.com/segmentio/kafka-go"
)

type Relay struct {
	db *sqlx.DB
	w  *kafka.Writer
}

func NewRelay(db *sqlx.DB) *Relay {
	return &Relay{db: db, w: &kafka.Writer{RequiredAcks: kafka.RequireAll}}
}

type row struct {
	ID   int64
	Body []byte
}

func (r *Relay) WrongDeleteFirst(ctx context.Context) error {
	var rows []row
	if err := r.db.SelectContext(ctx, &rows, `DELETE FROM popped_outbox RETURNING id, body`); err != nil {
		return err
	}
	for _, e := range rows {
		if err := r.w.WriteMessages(ctx, kafka.Message{Value: e.Body}); err != nil { // want mark-before-confirm "for good"
			return err
		}
	}
	return nil
}

func (r *Relay) WrongClaimForever(ctx context.Context) error {
	var rows []row
	if err := r.db.SelectContext(ctx, &rows, `UPDATE stuck_outbox SET status = 'sending', taken_at = now() WHERE id IN (SELECT id FROM stuck_outbox WHERE status = 'new' LIMIT 100 FOR UPDATE SKIP LOCKED) RETURNING id, body`); err != nil {
		return err
	}
	for _, e := range rows {
		if err := r.w.WriteMessages(ctx, kafka.Message{Value: e.Body}); err != nil { // want mark-before-confirm "for good"
			return err
		}
		if _, err := r.db.ExecContext(ctx, `DELETE FROM stuck_outbox WHERE id = $1`, e.ID); err != nil {
			return err
		}
	}
	return nil
}

func (r *Relay) RightClaimReleased(ctx context.Context) error {
	if _, err := r.db.ExecContext(ctx, `UPDATE released_outbox SET status = 'new' WHERE status = 'sending' AND taken_at < now() - interval '1 minute'`); err != nil {
		return err
	}
	var rows []row
	if err := r.db.SelectContext(ctx, &rows, `UPDATE released_outbox SET status = 'sending', taken_at = now() WHERE id IN (SELECT id FROM released_outbox WHERE status = 'new' LIMIT 100 FOR UPDATE SKIP LOCKED) RETURNING id, body`); err != nil {
		return err
	}
	for _, e := range rows {
		if err := r.w.WriteMessages(ctx, kafka.Message{Value: e.Body}); err != nil { // verdict mark-after-publish
			return err
		}
		if _, err := r.db.ExecContext(ctx, `DELETE FROM released_outbox WHERE id = $1`, e.ID); err != nil {
			return err
		}
	}
	return nil
}

func (r *Relay) RightDeleteInTx(ctx context.Context) error {
	tx, err := r.db.BeginTxx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	var rows []row
	if err := tx.SelectContext(ctx, &rows, `SELECT id, body FROM undone_outbox LIMIT 100 FOR UPDATE SKIP LOCKED`); err != nil {
		return err
	}
	for _, e := range rows {
		if _, err := tx.ExecContext(ctx, `DELETE FROM undone_outbox WHERE id = $1`, e.ID); err != nil {
			return err
		}
		if err := r.w.WriteMessages(ctx, kafka.Message{Value: e.Body}); err != nil { // verdict mark-after-publish
			return err
		}
	}
	return tx.Commit()
}

func (r *Relay) WrongErrorLogged(ctx context.Context) error {
	tx, err := r.db.BeginTxx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	var rows []row
	if err := tx.SelectContext(ctx, &rows, `SELECT id, body FROM logged_outbox LIMIT 100 FOR UPDATE SKIP LOCKED`); err != nil {
		return err
	}
	for _, e := range rows {
		if err := r.w.WriteMessages(ctx, kafka.Message{Value: e.Body}); err != nil { // want mark-before-confirm "still marks"
			log.Print(err)
		}
		if _, err := tx.ExecContext(ctx, `DELETE FROM logged_outbox WHERE id = $1`, e.ID); err != nil {
			return err
		}
	}
	return tx.Commit()
}

func (r *Relay) WrongErrorDropped(ctx context.Context) error {
	tx, err := r.db.BeginTxx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	var rows []row
	if err := tx.SelectContext(ctx, &rows, `SELECT id, body FROM dropped_outbox LIMIT 100 FOR UPDATE SKIP LOCKED`); err != nil {
		return err
	}
	for _, e := range rows {
		_ = r.w.WriteMessages(ctx, kafka.Message{Value: e.Body}) // want mark-before-confirm "still marks"
		if _, err := tx.ExecContext(ctx, `DELETE FROM dropped_outbox WHERE id = $1`, e.ID); err != nil {
			return err
		}
	}
	return tx.Commit()
}

func (r *Relay) RightErrorSkips(ctx context.Context) error {
	tx, err := r.db.BeginTxx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	var rows []row
	if err := tx.SelectContext(ctx, &rows, `SELECT id, body FROM skipped_outbox LIMIT 100 FOR UPDATE SKIP LOCKED`); err != nil {
		return err
	}
	for _, e := range rows {
		if err := r.w.WriteMessages(ctx, kafka.Message{Value: e.Body}); err != nil { // verdict mark-after-publish
			log.Print(err)
			continue
		}
		if _, err := tx.ExecContext(ctx, `DELETE FROM skipped_outbox WHERE id = $1`, e.ID); err != nil {
			return err
		}
	}
	return tx.Commit()
}

func (r *Relay) BadGivesUp(ctx context.Context) error {
	tx, err := r.db.BeginTxx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	var rows []row
	if err := tx.SelectContext(ctx, &rows, `SELECT id, body FROM abandoned_outbox WHERE status = 'new' LIMIT 100 FOR UPDATE SKIP LOCKED`); err != nil {
		return err
	}
	for _, e := range rows {
		if err := r.w.WriteMessages(ctx, kafka.Message{Value: e.Body}); err != nil { // want mark-before-confirm "gives the row up"
			tx.MustExec(`UPDATE abandoned_outbox SET status = 'failed' WHERE id = $1`, e.ID)
			continue
		}
		if _, err := tx.ExecContext(ctx, `DELETE FROM abandoned_outbox WHERE id = $1`, e.ID); err != nil {
			return err
		}
	}
	return tx.Commit()
}

func (r *Relay) WrongGoroutine(ctx context.Context) error {
	tx, err := r.db.BeginTxx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	var rows []row
	if err := tx.SelectContext(ctx, &rows, `SELECT id, body FROM detached_outbox LIMIT 100 FOR UPDATE SKIP LOCKED`); err != nil {
		return err
	}
	for _, e := range rows {
		go func() {
			log.Print(r.w.WriteMessages(ctx, kafka.Message{Value: e.Body})) // want mark-before-confirm "does not wait"
		}()
		if _, err := tx.ExecContext(ctx, `DELETE FROM detached_outbox WHERE id = $1`, e.ID); err != nil {
			return err
		}
	}
	return tx.Commit()
}

func (r *Relay) RightGoroutineAwaited(ctx context.Context) error {
	tx, err := r.db.BeginTxx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	var rows []row
	if err := tx.SelectContext(ctx, &rows, `SELECT id, body FROM awaited_outbox LIMIT 100 FOR UPDATE SKIP LOCKED`); err != nil {
		return err
	}
	for _, e := range rows {
		done := make(chan error)
		go func() { done <- r.w.WriteMessages(ctx, kafka.Message{Value: e.Body}) }() // verdict mark-after-publish
		if err := <-done; err != nil {
			return err
		}
		if _, err := tx.ExecContext(ctx, `DELETE FROM awaited_outbox WHERE id = $1`, e.ID); err != nil {
			return err
		}
	}
	return tx.Commit()
}

func (r *Relay) RightBatchMark(ctx context.Context) error {
	tx, err := r.db.BeginTxx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	var rows []row
	if err := tx.SelectContext(ctx, &rows, `SELECT id, body FROM batch_outbox LIMIT 100 FOR UPDATE SKIP LOCKED`); err != nil {
		return err
	}
	var sent []int64
	for _, e := range rows {
		if err := r.w.WriteMessages(ctx, kafka.Message{Value: e.Body}); err != nil { // verdict mark-after-publish
			break
		}
		sent = append(sent, e.ID)
	}
	query, args, err := sqlx.In(`DELETE FROM batch_outbox WHERE id IN (?)`, sent)
	if err != nil {
		return err
	}
	if _, err := tx.ExecContext(ctx, tx.Rebind(query), args...); err != nil {
		return err
	}
	return tx.Commit()
}
