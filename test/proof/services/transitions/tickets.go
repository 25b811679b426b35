// Package transitions stores the status of a message that has no version.
package transitions

import (
	"context"
	"database/sql"
	"encoding/json"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/deliverylint/deliverylint/test/proof/services/consume"
)

type statusChanged struct {
	Order  string `json:"order"`
	Status string `json:"status"`
}

// Tickets tracks the status of tickets.
type Tickets struct{ db *sql.DB }

// New makes the service.
func New(db *sql.DB) *Tickets { return &Tickets{db} }

// Run consumes until ctx is done.
func (s *Tickets) Run(ctx context.Context, consumer jetstream.Consumer) error {
	return consume.Run(ctx, consumer, s.handle)
}

func (s *Tickets) handle(ctx context.Context, data []byte) error {
	var e statusChanged
	if err := json.Unmarshal(data, &e); err != nil {
		return err
	}
	_, err := s.db.ExecContext(ctx, `UPDATE tickets SET status = $2 WHERE id = $1`, e.Order, e.Status)
	return err
}
