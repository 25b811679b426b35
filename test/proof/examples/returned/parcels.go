// Package returned has a handler whose result tells a framework whether to acknowledge.
package returned

import (
	"context"
	"database/sql"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/deliverylint/deliverylint/test/proof/services/consume"
)

// Parcels stores the parcels that are on their way.
type Parcels struct{ db *sql.DB }

// New makes the service.
func New(db *sql.DB) *Parcels { return &Parcels{db} }

// Run consumes until ctx is done.
func (p *Parcels) Run(ctx context.Context, consumer jetstream.Consumer) error {
	return consume.Run(ctx, consumer, p.handle)
}

func (p *Parcels) keep(ctx context.Context, id string) error {
	_, err := p.db.ExecContext(ctx, `INSERT INTO parcels (id) VALUES ($1) ON CONFLICT (id) DO NOTHING`, id)
	return err
}
