// Package webhook has a handler whose response tells the sender whether to try again.
package webhook

import (
	"context"
	"database/sql"
	"net/http"
)

// Parcels stores the parcels that are on their way.
type Parcels struct{ db *sql.DB }

// New makes the service.
func New(db *sql.DB) *Parcels { return &Parcels{db} }

// Routes returns the endpoints of the service.
func (p *Parcels) Routes() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("POST /webhooks/parcels", p.handleWebhook)
	return mux
}

func (p *Parcels) keep(ctx context.Context, id string) error {
	_, err := p.db.ExecContext(ctx, `INSERT INTO parcels (id) VALUES ($1) ON CONFLICT (id) DO NOTHING`, id)
	return err
}
