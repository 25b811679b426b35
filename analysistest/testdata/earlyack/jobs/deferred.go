package jobs

import (
	"context"
	"log/slog"

	"github.com/hibiken/asynq"
)

// Mail sends mails, and has a queue of its own for those that failed.
type Mail struct {
	Invoices
	client *asynq.Client
}

// Moved takes each failure for none, and the queue for the second try may be gone too.
func (m *Mail) Moved() func(context.Context, *asynq.Task) error {
	return func(ctx context.Context, t *asynq.Task) (err error) {
		defer func() {
			if err == nil {
				return
			}
			err = nil
			if _, failure := m.client.EnqueueContext(ctx, asynq.NewTask("mail:again", t.Payload())); failure != nil { // want on-failure "client.EnqueueContext may fail, and the handler returns no error"
				slog.Error("enqueue", "err", failure)
			}
		}()
		if err = m.keep(ctx, string(t.Payload())); err != nil {
			return err
		}
		return nil
	}
}

// Swept looks for itself what is due: the next task finds what this one has left.
func (m *Mail) Swept() func(context.Context, *asynq.Task) error {
	return func(ctx context.Context, _ *asynq.Task) error {
		if _, err := m.pool.Exec(ctx, `DELETE FROM invoices WHERE expired`); err != nil {
			slog.Error("sweep", "err", err)
		}
		return nil
	}
}

// RolledBack returns how the rollback went, and that went well.
func (m *Mail) RolledBack() func(context.Context, *asynq.Task) error {
	return func(ctx context.Context, t *asynq.Task) error {
		tx, err := m.pool.Begin(ctx)
		if err != nil {
			return err
		}
		if _, err := tx.Exec(ctx, `UPDATE invoices SET sent = true WHERE id = $1`, string(t.Payload())); err != nil { // want on-failure "tx.Exec may fail, and the handler returns no error"
			return tx.Rollback(ctx)
		}
		return tx.Commit(ctx)
	}
}
