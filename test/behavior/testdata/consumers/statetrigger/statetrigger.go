// Package statetrigger has a declared time column that a trigger overwrites.
package statetrigger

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
	_, err := db.ExecContext(ctx, "UPDATE stamped_parcels SET status = $2, occurred_at = $3 WHERE id = $1", e.ID, e.Text, e.At)
	return err
}
