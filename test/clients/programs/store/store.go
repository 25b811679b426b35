// Package store is the database of the programs.
package store

import (
	"context"
	"database/sql"
	"log"

	_ "github.com/jackc/pgx/v5/stdlib" // the driver

	"github.com/deliverylint/deliverylint/test/clients/programs/env"
)

// DB connects when it is first used.
var DB = open()

func open() *sql.DB {
	db, err := sql.Open("pgx", env.Database)
	if err != nil {
		log.Fatal(err)
	}
	return db
}

// Insert is the statement that stores a parcel. It is idempotent.
const Insert = `INSERT INTO parcels (id) VALUES ($1) ON CONFLICT (id) DO NOTHING`

// Save stores a parcel.
func Save(ctx context.Context, id string) error {
	_, err := DB.ExecContext(ctx, Insert, id)
	return err
}

// An Event is a row of the outbox.
type Event struct {
	ID      int64
	Payload string
}

// Unsent returns the events that wait in the outbox, oldest first.
func Unsent(ctx context.Context) ([]Event, error) {
	rows, err := DB.QueryContext(ctx, `SELECT id, payload FROM outbox WHERE sent_at IS NULL ORDER BY id LIMIT 10`)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	var events []Event
	for rows.Next() {
		var e Event
		if err := rows.Scan(&e.ID, &e.Payload); err != nil {
			return nil, err
		}
		events = append(events, e)
	}
	return events, rows.Err()
}

// MarkSent records that an event was published.
func MarkSent(ctx context.Context, id int64) error {
	_, err := DB.ExecContext(ctx, `UPDATE outbox SET sent_at = now() WHERE id = $1`, id)
	return err
}
