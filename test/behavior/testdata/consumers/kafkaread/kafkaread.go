// Package kafkaread commits each message as it reads it.
package kafkaread

import (
	"context"
	"database/sql"
	"log"

	"github.com/segmentio/kafka-go"

	"example.com/services/env"
)

func Run(ctx context.Context, db *sql.DB) error {
	r := kafka.NewReader(kafka.ReaderConfig{Brokers: []string{env.Address}, GroupID: "service", Topic: env.Queue})
	for {
		m, err := r.ReadMessage(ctx)
		if err != nil {
			return err
		}
		if err := env.Store(ctx, db, m.Value); err != nil {
			log.Print(err)
		}
	}
}
