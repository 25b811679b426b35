// Package natsdeferred defers its ack.
package natsdeferred

import (
	"context"
	"database/sql"
	"encoding/json"
	"log"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"example.com/services/env"
)

func Run(ctx context.Context, db *sql.DB) error {
	js := env.Must(jetstream.New(env.Must(nats.Connect(env.Address, nats.Timeout(time.Minute))), jetstream.WithDefaultTimeout(time.Minute)))
	c, err := js.CreateConsumer(ctx, env.Queue, jetstream.ConsumerConfig{Durable: "service", AckWait: time.Hour, MaxDeliver: 2})
	if err != nil {
		return err
	}
	_, err = c.Consume(func(m jetstream.Msg) {
		defer m.Ack()
		var e env.Payload
		if json.Unmarshal(m.Data(), &e) != nil {
			return
		}
		if err := env.Store(db, e.Text); err != nil {
			log.Print(err)
		}
	})
	return err
}
