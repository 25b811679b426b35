package outbox

import (
	"context"
)

// PublisherFunc lets a Relay send through the service's own publisher:
//
//	outbox.PublisherFunc(func(ctx context.Context, m outbox.Message) error {
//		return bus.Publish(ctx, m.Topic, m.Key, m.Payload)
//	})
//
// The function must be safe for concurrent use, and must return nil only after the
// broker has stored the message. Many clients do not wait by default: sarama needs a
// SyncProducer with WaitForAll, kafka-go RequireAll without Async, Confluent the
// delivery report, Pub/Sub PublishResult.Get, and AMQP confirms and returns.
//
// It should send m.ID so that consumers can deduplicate.
type PublisherFunc func(ctx context.Context, m Message) error

// Publish calls f. With an AggregateType, Topic defaults to outbox.event.<AggregateType>, and Key
// then to AggregateID.
func (f PublisherFunc) Publish(ctx context.Context, m Message) error {
	if m.Topic == "" && m.AggregateType != "" {
		if m.Topic = "outbox.event." + m.AggregateType; m.Key == nil {
			m.Key = []byte(m.AggregateID)
		}
	}
	return f(ctx, m)
}
