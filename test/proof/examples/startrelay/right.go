//go:build ignore

package startrelay

import (
	"context"
	"database/sql"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/deliverylint/deliverylint/test/proof/outbox"
)

// Run sends the stored events until ctx is done.
func Run(ctx context.Context, db *sql.DB, js jetstream.JetStream) error {
	//example:begin outboxrelay/no-relay:right
	// In a goroutine that main starts, with the publisher for your broker:
	return outbox.NewRelay(db, outbox.NewNATS(js)).Run(ctx)
	//example:end
}
