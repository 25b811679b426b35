//go:build ignore

// Package eventtime stores and compares the time that a message carries.
package eventtime

import (
	"context"
	"database/sql"
	"encoding/json"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/deliverylint/deliverylint/test/proof/services/consume"
)

type measured struct {
	Meter   string    `json:"meter"`
	Reading int       `json:"reading"`
	At      time.Time `json:"at"`
}

// Meters keeps the latest reading of each meter.
type Meters struct{ db *sql.DB }

// New makes the service.
func New(db *sql.DB) *Meters { return &Meters{db} }

// Run consumes until ctx is done.
func (m *Meters) Run(ctx context.Context, consumer jetstream.Consumer) error {
	return consume.Run(ctx, consumer, m.handle)
}

func (m *Meters) handle(ctx context.Context, data []byte) error {
	var e measured
	if err := json.Unmarshal(data, &e); err != nil {
		return err
	}
	// The row exists, and its time is never NULL.
	//example:begin assignstate/arrival-time:right
	_, err := m.db.ExecContext(ctx, `UPDATE meters SET reading = $2, measured_at = $3 WHERE id = $1 AND measured_at < $3`,
		e.Meter, e.Reading, e.At)
	//example:end
	return err // nil for a late message, which changes no row
}
