// Package amqpreject discards each delivery that fails, and turns the error into text.
package amqpreject

import (
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"log"

	"example.com/services/env"
)

func Run(ctx context.Context, db *sql.DB) error {
	for d := range env.Must(env.Channel().Consume(env.Queue, "", false, false, false, false, nil)) {
		if err := handle(ctx, db, d.Body); err != nil {
			log.Print(err)
			_ = d.Nack(false, false)
			continue
		}
		_ = d.Ack(false)
	}
	return nil
}

func handle(ctx context.Context, db *sql.DB, body []byte) error {
	var e env.Payload
	if err := json.Unmarshal(body, &e); err != nil {
		return err
	}
	if err := env.Store(ctx, db, e.Text); err != nil {
		return fmt.Errorf("store %s: %v", e.Text, err)
	}
	return nil
}
