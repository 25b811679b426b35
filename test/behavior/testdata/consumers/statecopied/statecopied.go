// Package statecopied stores the state that a message names.
package statecopied

import (
	"context"
	"database/sql"
	"encoding/json"
	"log"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"example.com/services/env"
)

type Status string

const (
	Pending  Status = "pending"
	Failed   Status = "failed"
	Paid     Status = "paid"
	Refunded Status = "refunded"
)

// A notice has no version or time.
type notice struct {
	ID     string
	Status Status `json:"Text"`
}

func Run(ctx context.Context, db *sql.DB) error {
	_, err := env.Consumer(ctx, "service").Consume(func(m jetstream.Msg) {
		var n notice
		if err := json.Unmarshal(m.Data(), &n); err != nil {
			_ = m.Term()
			return
		}
		if err := apply(ctx, db, n); err != nil {
			log.Print(err)
			_ = m.NakWithDelay(10 * time.Millisecond)
			return
		}
		_ = m.Ack()
	})
	return err
}

func apply(ctx context.Context, db *sql.DB, n notice) error {
	_, err := db.ExecContext(ctx, "UPDATE cash_payments SET status = $2 WHERE id = $1", n.ID, n.Status)
	return err
}
