// Package kafkaskip commits a failure.
package kafkaskip

import (
	"context"
	"database/sql"
	"encoding/json"
	"log"

	"github.com/segmentio/kafka-go"

	"example.com/services/env"
)

func Run(ctx context.Context, db *sql.DB) error {
	r := kafka.NewReader(kafka.ReaderConfig{Brokers: []string{env.Address}, GroupID: "service", Topic: env.Queue})
	for {
		m, err := r.FetchMessage(ctx)
		if err != nil {
			return err
		}
		var e env.Payload
		if json.Unmarshal(m.Value, &e) != nil {
			continue
		}
		if err := env.Store(db, e.Text); err != nil {
			log.Print(err)
		}
		if err := r.CommitMessages(ctx, m); err != nil {
			return err
		}
	}
}
