package practice

import (
	"context"
	"errors"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

var ErrNotFound = errors.New("not found")

type Publisher interface {
	Send(ctx context.Context, topic string, event any) error
}

type Office struct {
	pool *pgxpool.Pool
	out  Publisher
}

func NewOffice(pool *pgxpool.Pool, out Publisher) *Office { return &Office{pool: pool, out: out} }

func (o *Office) inTx(ctx context.Context, fn func(pgx.Tx) error) (err error) {
	tx, err := o.pool.Begin(ctx)
	if err != nil {
		return err
	}
	defer func() {
		if err != nil {
			_ = tx.Rollback(ctx)
			return
		}
		err = tx.Commit(ctx)
	}()
	return fn(tx)
}

func (o *Office) Confirm(ctx context.Context, id string) error {
	return o.inTx(ctx, func(tx pgx.Tx) error {
		tag, err := tx.Exec(ctx, `UPDATE appointments SET status = 'confirmed' WHERE id = $1 AND status = 'requested'`, id)
		if err != nil {
			return err
		}
		if tag.RowsAffected() == 0 {
			return ErrNotFound
		}
		return o.out.Send(ctx, TopicAppointmentConfirmed, map[string]string{"appointment_id": id})
	})
}

func (o *Office) UseSession(ctx context.Context, e VisitFinished) error {
	return o.inTx(ctx, func(tx pgx.Tx) error {
		_, err := tx.Exec(ctx, `UPDATE patients SET sessions_left = sessions_left - 1 WHERE id = $1 AND sessions_left > 0`, e.PatientID)
		return err
	})
}

func (o *Office) known(ctx context.Context, id string) (ok bool, err error) {
	err = o.pool.QueryRow(ctx, `SELECT EXISTS(SELECT 1 FROM seen_events WHERE id = $1)`, id).Scan(&ok)
	return
}

func (o *Office) BillLab(ctx context.Context, e LabCompleted) error {
	if ok, err := o.known(ctx, e.EventID); err != nil || ok {
		return err
	}
	err := o.inTx(ctx, func(tx pgx.Tx) error {
		_, err := tx.Exec(ctx, `INSERT INTO charges (patient_id, cents) VALUES ($1, $2)`, e.PatientID, e.Fee)
		return err
	})
	if err != nil {
		return err
	}
	_, err = o.pool.Exec(ctx, `INSERT INTO seen_events (id) VALUES ($1)`, e.EventID)
	return err
}

func (o *Office) SetInsurer(ctx context.Context, e CoverageChanged) error {
	return o.inTx(ctx, func(tx pgx.Tx) error {
		_, err := tx.Exec(ctx, `INSERT INTO coverage (patient_id, insurer) VALUES ($1, $2) ON CONFLICT (patient_id) DO UPDATE SET insurer = EXCLUDED.insurer`, e.PatientID, e.Insurer)
		return err
	})
}
