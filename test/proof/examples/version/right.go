//go:build ignore

// Package version stores a status only if its version is newer than the row.
package version

import (
	"context"
	"database/sql"
	"encoding/json"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/deliverylint/deliverylint/test/proof/services/consume"
)

type statusChanged struct {
	Order   string `json:"order"`
	Status  string `json:"status"`
	Version int    `json:"version"`
}

// Bookings tracks the status of bookings.
type Bookings struct{ db *sql.DB }

// New makes the service.
func New(db *sql.DB) *Bookings { return &Bookings{db} }

// Run consumes until ctx is done.
func (s *Bookings) Run(ctx context.Context, consumer jetstream.Consumer) error {
	return consume.Run(ctx, consumer, s.handle)
}

func (s *Bookings) handle(ctx context.Context, data []byte) error {
	var e statusChanged
	if err := json.Unmarshal(data, &e); err != nil {
		return err
	}
	// The row exists. Its version is never NULL, and starts below that of the first message.
	//example:begin assignstate:right
	_, err := s.db.ExecContext(ctx, `UPDATE bookings SET status = $2, version = $3
		WHERE id = $1 AND version < $3`, e.Order, e.Status, e.Version)
	//example:end
	return err // nil for a late message, which changes no row
}
