// Package remotejob enqueues a job in another database.
package remotejob

import (
	"context"
	"database/sql"

	"github.com/riverqueue/river"

	"example.com/services/events"
)

func Place(ctx context.Context, db *sql.DB, jobs *river.Client[*sql.Tx], id string) error {
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if _, err := tx.ExecContext(ctx, "INSERT INTO orders (id) VALUES ($1)", id); err != nil {
		return err
	}
	if err := tx.Commit(); err != nil {
		return err
	}
	_, err = jobs.Insert(ctx, events.Placed{ID: id}, nil)
	return err
}
