// Package statestar reads all the columns of a table that has no version.
package statestar

import (
	"context"
	"database/sql"
	"encoding/json"
	"log"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"example.com/services/env"
)

func Run(ctx context.Context, db *sql.DB) error {
	_, err := env.Consumer(ctx, "service").Consume(func(m jetstream.Msg) {
		var e env.Payload
		if err := json.Unmarshal(m.Data(), &e); err != nil {
			_ = m.Term()
			return
		}
		if err := apply(ctx, db, e); err != nil {
			log.Print(err)
			_ = m.NakWithDelay(10 * time.Millisecond)
			return
		}
		_ = m.Ack()
	})
	return err
}

func apply(ctx context.Context, db *sql.DB, e env.Payload) error {
	if err := db.QueryRowContext(ctx, "SELECT * FROM bare_parcels").Scan(new(any), new(any)); err != nil {
		return err
	}
	_, err := db.ExecContext(ctx, "UPDATE bare_parcels SET status = $2 WHERE id = $1", e.ID, e.Text)
	return err
}
