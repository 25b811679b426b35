package main

import (
	"context"
	"encoding/json"

	"github.com/nats-io/nats.go"
)

type Broker struct{ js nats.JetStreamContext }

func (b *Broker) Fire(ctx context.Context, topic string, event any) error {
	body, err := json.Marshal(event)
	if err != nil {
		return err
	}
	_, err = b.js.Publish(topic, body)
	return err
}
