package main

import (
	"context"
	"encoding/json"

	"github.com/nats-io/nats.go/jetstream"
)

type Broker struct{ js jetstream.JetStream }

func (b *Broker) Broadcast(ctx context.Context, topic string, event any) error {
	body, err := json.Marshal(event)
	if err != nil {
		return err
	}
	_, err = b.js.Publish(ctx, topic, body)
	return err
}
