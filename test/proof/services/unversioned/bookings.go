// Package unversioned stores the status of a message in a table that has no version column.
package unversioned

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
	//example:begin assignstate:wrong
	_, err := s.db.ExecContext(ctx, `UPDATE bookings SET status = $2 WHERE id = $1`, e.Order, e.Status)
	//example:end
	return err
}
