//go:build ignore

// Package states stores a status only over one that comes before it.
package states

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

var earlierStates = map[string]string{"s0": "{s-1}", "s1": "{s-1,s0}", "s2": "{s-1,s0,s1}"}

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
	//example:begin states/sql
	// The row exists. earlierStates holds all states that come before each, since a message may overtake
	// several others. Its values are array literals, such as "{new,paid}", which every driver accepts.
	_, err := s.db.ExecContext(ctx, `UPDATE tickets SET status = $2 WHERE id = $1 AND status = ANY($3)`,
		e.Order, e.Status, earlierStates[e.Status])
	return err // nil for a late message, which changes no row
	//example:end
}
