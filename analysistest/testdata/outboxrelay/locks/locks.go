// Package locks has relays that do and do not exclude other instances.
package locks

import (
	"context"
	"log"
	"sync"
	"time"

	"github.com/jmoiron/sqlx"
	"github.com/segmentio/kafka-go"
)

type Relay struct {
	db       *sqlx.DB
	w        *kafka.Writer
	mu       sync.Mutex
	isLeader func() bool
}

func NewRelay(db *sqlx.DB) *Relay {
	return &Relay{db: db, w: &kafka.Writer{RequiredAcks: kafka.RequireAll}}
}

type row struct {
	ID   int64
	Body []byte
}

func (r *Relay) WrongNoLock(ctx context.Context) error {
	tx, err := r.db.BeginTxx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	var rows []row
	if err := tx.SelectContext(ctx, &rows, `SELECT id, body FROM plain_outbox ORDER BY id LIMIT 100`); err != nil { // want not-locked "no lock or claim"
		return err
	}
	for _, e := range rows {
		if err := r.w.WriteMessages(ctx, kafka.Message{Value: e.Body}); err != nil {
			return err
		}
		if _, err := tx.ExecContext(ctx, `DELETE FROM plain_outbox WHERE id = $1`, e.ID); err != nil {
			return err
		}
	}
	return tx.Commit()
}

func (r *Relay) WrongMutex(ctx context.Context) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	var rows []row
	if err := r.db.SelectContext(ctx, &rows, `SELECT id, body FROM mutex_outbox LIMIT 100`); err != nil { // want not-locked "no lock or claim"
		return err
	}
	for _, e := range rows {
		if err := r.w.WriteMessages(ctx, kafka.Message{Value: e.Body}); err != nil {
			return err
		}
		if _, err := r.db.ExecContext(ctx, `DELETE FROM mutex_outbox WHERE id = $1`, e.ID); err != nil {
			return err
		}
	}
	return nil
}

func (r *Relay) WrongAutocommit(ctx context.Context) error {
	var rows []row
	if err := r.db.SelectContext(ctx, &rows, `SELECT id, body FROM pool_outbox LIMIT 100 FOR UPDATE SKIP LOCKED`); err != nil { // want lock-ends-early "the lock ends"
		return err
	}
	for _, e := range rows {
		if err := r.w.WriteMessages(ctx, kafka.Message{Value: e.Body}); err != nil {
			return err
		}
		if _, err := r.db.ExecContext(ctx, `DELETE FROM pool_outbox WHERE id = $1`, e.ID); err != nil {
			return err
		}
	}
	return nil
}

func (r *Relay) WrongCommitFirst(ctx context.Context) error {
	tx, err := r.db.BeginTxx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	var rows []row
	if err := tx.SelectContext(ctx, &rows, `SELECT id, body FROM early_outbox LIMIT 100 FOR UPDATE SKIP LOCKED`); err != nil { // want lock-ends-early "the lock ends"
		return err
	}
	if err := tx.Commit(); err != nil {
		return err
	}
	for _, e := range rows {
		if err := r.w.WriteMessages(ctx, kafka.Message{Value: e.Body}); err != nil {
			return err
		}
		if _, err := r.db.ExecContext(ctx, `DELETE FROM early_outbox WHERE id = $1`, e.ID); err != nil {
			return err
		}
	}
	return nil
}

func (r *Relay) WrongLeaseIgnored(ctx context.Context) error {
	tx, err := r.db.BeginTxx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	var rows []row
	if err := tx.SelectContext(ctx, &rows, `SELECT id, body FROM either_outbox WHERE status = 'new' OR leased_until < now() LIMIT 100 FOR UPDATE SKIP LOCKED`); err != nil { // want not-locked "the lock ends"
		return err
	}
	for _, e := range rows {
		if _, err := tx.ExecContext(ctx, `UPDATE either_outbox SET leased_until = now() + interval '1 minute' WHERE id = $1`, e.ID); err != nil {
			return err
		}
	}
	if err := tx.Commit(); err != nil {
		return err
	}
	for _, e := range rows {
		if err := r.w.WriteMessages(ctx, kafka.Message{Value: e.Body}); err != nil {
			return err
		}
		if _, err := r.db.ExecContext(ctx, `DELETE FROM either_outbox WHERE id = $1`, e.ID); err != nil {
			return err
		}
	}
	return nil
}

func (r *Relay) RightLease(ctx context.Context) error {
	tx, err := r.db.BeginTxx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	var rows []row
	if err := tx.SelectContext(ctx, &rows, `SELECT id, body FROM leased_outbox WHERE leased_until IS NULL OR leased_until < now() LIMIT 100 FOR UPDATE SKIP LOCKED`); err != nil { // verdict relay-locked
		return err
	}
	for _, e := range rows {
		if _, err := tx.ExecContext(ctx, `UPDATE leased_outbox SET leased_until = now() + interval '1 minute' WHERE id = $1`, e.ID); err != nil {
			return err
		}
	}
	if err := tx.Commit(); err != nil {
		return err
	}
	for _, e := range rows {
		if err := r.w.WriteMessages(ctx, kafka.Message{Value: e.Body}); err != nil { // verdict mark-after-publish
			return err
		}
		if _, err := r.db.ExecContext(ctx, `DELETE FROM leased_outbox WHERE id = $1`, e.ID); err != nil {
			return err
		}
	}
	return nil
}

func (r *Relay) RightClaimInCTE(ctx context.Context) error {
	var rows []row
	if err := r.db.SelectContext(ctx, &rows, `WITH c AS (UPDATE cte_outbox SET due = now() + interval '1 minute' WHERE id IN (SELECT id FROM cte_outbox WHERE due < now() LIMIT 100 FOR UPDATE SKIP LOCKED) RETURNING id, body) SELECT * FROM c`); err != nil { // verdict relay-locked
		return err
	}
	for _, e := range rows {
		if err := r.w.WriteMessages(ctx, kafka.Message{Value: e.Body}); err != nil {
			return err
		}
		if _, err := r.db.ExecContext(ctx, `DELETE FROM cte_outbox WHERE id = $1`, e.ID); err != nil {
			return err
		}
	}
	return nil
}

func (r *Relay) RightRowLock(ctx context.Context) error {
	tx, err := r.db.BeginTxx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	var rows []row
	if err := tx.SelectContext(ctx, &rows, `SELECT id, body FROM locked_outbox LIMIT 100 FOR UPDATE SKIP LOCKED`); err != nil { // verdict relay-locked
		return err
	}
	for _, e := range rows {
		if err := r.w.WriteMessages(ctx, kafka.Message{Value: e.Body}); err != nil {
			return err
		}
		if _, err := tx.ExecContext(ctx, `DELETE FROM locked_outbox WHERE id = $1`, e.ID); err != nil {
			return err
		}
	}
	return tx.Commit()
}

func (r *Relay) RightAdvisoryLock(ctx context.Context) error {
	tx, err := r.db.BeginTxx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if _, err := tx.ExecContext(ctx, `SELECT pg_advisory_xact_lock(1)`); err != nil {
		return err
	}
	var rows []row
	if err := tx.SelectContext(ctx, &rows, `SELECT id, body FROM advisory_outbox LIMIT 100`); err != nil { // verdict relay-locked
		return err
	}
	for _, e := range rows {
		if err := r.w.WriteMessages(ctx, kafka.Message{Value: e.Body}); err != nil {
			return err
		}
		if _, err := tx.ExecContext(ctx, `DELETE FROM advisory_outbox WHERE id = $1`, e.ID); err != nil {
			return err
		}
	}
	return tx.Commit()
}

func (r *Relay) RightLeader(ctx context.Context) error {
	if !r.isLeader() {
		return nil
	}
	var rows []row
	if err := r.db.SelectContext(ctx, &rows, `SELECT id, body FROM led_outbox LIMIT 100`); err != nil { // verdict possible-lock
		return err
	}
	for _, e := range rows {
		if err := r.w.WriteMessages(ctx, kafka.Message{Value: e.Body}); err != nil {
			return err
		}
		if _, err := r.db.ExecContext(ctx, `DELETE FROM led_outbox WHERE id = $1`, e.ID); err != nil {
			return err
		}
	}
	return nil
}

func (r *Relay) wrongAnyName(ctx context.Context) error {
	var rows []row
	if err := r.db.SelectContext(ctx, &rows, `SELECT id, body FROM parcels LIMIT 100`); err != nil { // want not-locked "no lock or claim"
		return err
	}
	for _, e := range rows {
		if err := r.w.WriteMessages(ctx, kafka.Message{Value: e.Body}); err != nil {
			return err
		}
		if _, err := r.db.ExecContext(ctx, `DELETE FROM parcels WHERE id = $1`, e.ID); err != nil {
			return err
		}
	}
	return nil
}

func (r *Relay) Run(ctx context.Context) {
	for range time.Tick(time.Second) {
		if err := r.wrongAnyName(ctx); err != nil {
			log.Print(err)
		}
	}
}

// WrongOnlyResets updates rows before its query, but does not claim them.
func (r *Relay) WrongOnlyResets(ctx context.Context) error {
	r.db.MustExec(`UPDATE reset_outbox SET status = 'new', changed_at = now() WHERE changed_at < now() - interval '1 hour'`)
	var rows []row
	if err := r.db.SelectContext(ctx, &rows, `SELECT id, body FROM reset_outbox WHERE status = 'new'`); err != nil { // want not-locked "no lock or claim"
		return err
	}
	for _, e := range rows {
		if err := r.w.WriteMessages(ctx, kafka.Message{Value: e.Body}); err != nil {
			return err
		}
		r.db.MustExec(`DELETE FROM reset_outbox WHERE id = $1`, e.ID)
	}
	return nil
}
