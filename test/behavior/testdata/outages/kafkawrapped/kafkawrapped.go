// Package kafkawrapped reads and decodes in a method that hides the message.
package kafkawrapped

import (
	"context"
	"database/sql"
	"encoding/json"
	"log"

	"github.com/segmentio/kafka-go"

	"example.com/services/env"
)

type feed struct{ reader *kafka.Reader }

func (f feed) next(ctx context.Context) (*env.Payload, error) {
	m, err := f.reader.ReadMessage(ctx)
	if err != nil {
		return nil, err
	}
	var e env.Payload
	if err := json.Unmarshal(m.Value, &e); err != nil {
		return nil, err
	}
	return &e, nil
}

func Run(ctx context.Context, db *sql.DB) error {
	f := feed{kafka.NewReader(kafka.ReaderConfig{Brokers: []string{env.Address}, GroupID: "service", Topic: env.Queue})}
	for {
		e, err := f.next(ctx)
		if err != nil {
			log.Print(err)
			continue
		}
		if err := env.Store(ctx, db, e.Text); err != nil {
			log.Print(err)
		}
	}
}
