// Package startrelay runs the background work of the services.
package startrelay

import (
	"context"
	"database/sql"

	"github.com/nats-io/nats.go/jetstream"
)

// Run starts no relay.
func Run(ctx context.Context, db *sql.DB, js jetstream.JetStream) error {
	<-ctx.Done()
	return ctx.Err()
}
