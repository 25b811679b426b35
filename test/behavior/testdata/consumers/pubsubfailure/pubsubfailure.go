// Package pubsubfailure acks after a failure.
package pubsubfailure

import (
	"context"
	"database/sql"
	"log"

	"cloud.google.com/go/pubsub/v2"

	"example.com/services/env"
)

func Run(ctx context.Context, db *sql.DB) error {
	client := env.Must(pubsub.NewClient(ctx, "test"))
	return client.Subscriber(env.Queue).Receive(ctx, func(ctx context.Context, m *pubsub.Message) {
		if err := env.Store(ctx, db, m.Data); err != nil {
			log.Print(err)
		}
		m.Ack()
	})
}
