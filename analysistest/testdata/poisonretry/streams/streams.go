// Package streams returns failed messages to JetStream and Pub/Sub.
package streams

import (
	"context"
	"encoding/json"
	"time"

	"cloud.google.com/go/pubsub/v2"
	"github.com/nats-io/nats.go/jetstream"
)

func WrongDefault(ctx context.Context, s jetstream.Stream) error {
	c, err := s.CreateConsumer(ctx, jetstream.ConsumerConfig{Durable: "default"})
	if err != nil {
		return err
	}
	_, err = c.Consume(func(m jetstream.Msg) {
		var id int
		if err := json.Unmarshal(m.Data(), &id); err != nil {
			m.Nak() // want unbounded "forever"
			return
		}
		m.Ack()
	})
	return err
}

func WrongUnlimited(ctx context.Context, s jetstream.Stream) error {
	c, err := s.CreateConsumer(ctx, jetstream.ConsumerConfig{Durable: "unlimited", MaxDeliver: -1})
	if err != nil {
		return err
	}
	_, err = c.Consume(func(m jetstream.Msg) {
		var id int
		if err := json.Unmarshal(m.Data(), &id); err != nil {
			m.NakWithDelay(time.Second) // want unbounded "forever"
			return
		}
		m.Ack()
	})
	return err
}

func RightLimit(ctx context.Context, s jetstream.Stream) error {
	c, err := s.CreateConsumer(ctx, jetstream.ConsumerConfig{Durable: "limit", MaxDeliver: 5})
	if err != nil {
		return err
	}
	_, err = c.Consume(func(m jetstream.Msg) {
		var id int
		if err := json.Unmarshal(m.Data(), &id); err != nil {
			m.Nak() // verdict delivery-limit
			return
		}
		m.Ack()
	})
	return err
}

func RightCounted(ctx context.Context, s jetstream.Stream) error {
	c, err := s.CreateConsumer(ctx, jetstream.ConsumerConfig{Durable: "counted"})
	if err != nil {
		return err
	}
	_, err = c.Consume(func(m jetstream.Msg) {
		var id int
		if err := json.Unmarshal(m.Data(), &id); err != nil {
			if meta, err := m.Metadata(); err != nil || meta.NumDelivered >= 5 {
				m.Term()
				return
			}
			m.Nak() // verdict attempts-counted
			return
		}
		m.Ack()
	})
	return err
}

func RightPolicyNotVisible(ctx context.Context, s *pubsub.Subscriber) error {
	return s.Receive(ctx, func(_ context.Context, m *pubsub.Message) {
		var id int
		if err := json.Unmarshal(m.Data, &id); err != nil {
			m.Nack() // verdict broker-settings
			return
		}
		m.Ack()
	})
}
