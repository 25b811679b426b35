// Package redisleft takes its messages from the left end of a Redis list.
package redisleft

import (
	"context"
	"database/sql"
)

// Parcels stores the parcels that are on their way.
type Parcels struct{ db *sql.DB }

// New makes the service.
func New(db *sql.DB) *Parcels { return &Parcels{db} }

func (p *Parcels) keep(ctx context.Context, id string) error {
	_, err := p.db.ExecContext(ctx, `INSERT INTO parcels (id) VALUES ($1) ON CONFLICT (id) DO NOTHING`, id)
	return err
}
