// Package rowpool stores its outbox row through the pool.
package rowpool

import (
	"context"
	"database/sql"
)

func Place(ctx context.Context, db *sql.DB, id string) error {
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if _, err := tx.ExecContext(ctx, "INSERT INTO orders (id) VALUES ($1)", id); err != nil {
		return err
	}
	if _, err := db.ExecContext(ctx, "INSERT INTO outbox (topic, data) VALUES ('placed', $1)", []byte(id)); err != nil {
		return err
	}
	return tx.Commit()
}
