// Package kafkadeadline gives each message a deadline, which it cancels before it tests the error.
package kafkadeadline

import (
	"context"
	"database/sql"
	"encoding/json"
	"log"
	"time"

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
		if err := json.Unmarshal(m.Value, &e); err != nil {
			continue
		}
		msgCtx, cancel := context.WithTimeout(ctx, time.Minute)
		err = env.Store(msgCtx, db, e.Text)
		cancel()
		if err != nil {
			log.Print(err)
		}
		if err := r.CommitMessages(ctx, m); err != nil {
			return err
		}
	}
}
