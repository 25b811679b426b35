// Package claimpools claims a job through another pool than that of its transaction.
package claimpools

import (
	"context"
	"database/sql"
	"os"

	"github.com/riverqueue/river"

	"example.com/services/env"
)

func Run(ctx context.Context, db *sql.DB) error {
	workers := river.NewWorkers()
	river.AddWorker(workers, &worker{db: db, claims: env.Must(sql.Open("pgx", os.Getenv("DATABASE_URL")))})
	return env.River(ctx, db, workers)
}

type worker struct {
	river.WorkerDefaults[env.Payload]
	db, claims *sql.DB
}

func (w *worker) Work(ctx context.Context, job *river.Job[env.Payload]) error {
	db, e := w.db, job.Args
	res, err := w.claims.ExecContext(ctx, "INSERT INTO processed_events (event_id) VALUES ($1) ON CONFLICT DO NOTHING", e.EventID)
	if err != nil {
		return err
	}
	if n, err := res.RowsAffected(); err != nil || n == 0 {
		return err
	}
	return env.InTx(ctx, db, func(tx *sql.Tx) error {
		_, err := tx.ExecContext(ctx, "UPDATE accounts SET balance = balance + $2 WHERE id = $1", e.ID, e.Amount)
		return err
	})
}
