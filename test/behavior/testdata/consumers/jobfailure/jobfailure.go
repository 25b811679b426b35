// Package jobfailure completes a job that failed.
package jobfailure

import (
	"context"
	"database/sql"
	"log"

	"github.com/riverqueue/river"

	"example.com/services/env"
)

func Run(ctx context.Context, db *sql.DB) error {
	workers := river.NewWorkers()
	river.AddWorker(workers, &worker{db: db})
	return env.River(ctx, db, workers)
}

type worker struct {
	river.WorkerDefaults[env.Payload]
	db *sql.DB
}

func (w *worker) Work(ctx context.Context, job *river.Job[env.Payload]) error {
	db, e := w.db, job.Args
	if _, err := db.ExecContext(ctx, "INSERT INTO documents (body) VALUES ($1) ON CONFLICT DO NOTHING", e.Text); err != nil {
		log.Print(err)
	}
	return nil
}
