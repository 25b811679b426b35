// Package pubsub holds the rows for version 2 of Google's Pub/Sub client.
package pubsub

import (
	"context"
	"log"
	"time"

	"cloud.google.com/go/pubsub/v2"
	"google.golang.org/api/option"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/deliverylint/deliverylint/test/clients/programs/env"
	"github.com/deliverylint/deliverylint/test/clients/programs/store"
)

// connect returns a client with a connection of its own. It looks for no credentials.
func connect(ctx context.Context) *pubsub.Client {
	conn, err := grpc.NewClient("passthrough:///"+env.Broker, grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		log.Fatal(err)
	}
	client, err := pubsub.NewClient(ctx, "test", option.WithGRPCConn(conn), option.WithoutAuthentication(), option.WithTelemetryDisabled())
	if err != nil {
		log.Fatal(err)
	}
	return client
}

// AckAfter acknowledges after the work, and calls Nack after a failure.
func AckAfter(ctx context.Context) error {
	const topic = "pubsub-AckAfter"
	return connect(ctx).Subscriber(topic).Receive(ctx, func(ctx context.Context, m *pubsub.Message) {
		if err := store.Save(ctx, string(m.Data)); err != nil {
			m.Nack()
			return
		}
		m.Ack()
	})
}

// AckBefore acknowledges before the work.
func AckBefore(ctx context.Context) error {
	const topic = "pubsub-AckBefore"
	return connect(ctx).Subscriber(topic).Receive(ctx, func(ctx context.Context, m *pubsub.Message) {
		m.Ack()
		if err := store.Save(ctx, string(m.Data)); err != nil {
			log.Fatal(err)
		}
	})
}

// AckDeferred defers its Ack, which then also follows a failure.
func AckDeferred(ctx context.Context) error {
	const topic = "pubsub-AckDeferred"
	return connect(ctx).Subscriber(topic).Receive(ctx, func(ctx context.Context, m *pubsub.Message) {
		defer m.Ack()
		if err := store.Save(ctx, string(m.Data)); err != nil {
			log.Print(err)
		}
	})
}

// NackDeferred shows that a deferred Nack does nothing after an Ack.
func NackDeferred(ctx context.Context) error {
	const topic = "pubsub-NackDeferred"
	return connect(ctx).Subscriber(topic).Receive(ctx, func(ctx context.Context, m *pubsub.Message) {
		defer m.Nack()
		if err := store.Save(ctx, string(m.Data)); err != nil {
			log.Print(err)
			return
		}
		m.Ack()
	})
}

// NackThenAck shows that an Ack does nothing after a Nack.
func NackThenAck(ctx context.Context) error {
	const topic = "pubsub-NackThenAck"
	return connect(ctx).Subscriber(topic).Receive(ctx, func(ctx context.Context, m *pubsub.Message) {
		if err := store.Save(ctx, string(m.Data)); err != nil {
			m.Nack()
		}
		m.Ack()
	})
}

// ReturnWithoutAck shows that returning from the callback acknowledges nothing.
func ReturnWithoutAck(ctx context.Context) error {
	const topic = "pubsub-ReturnWithoutAck"
	return connect(ctx).Subscriber(topic).Receive(ctx, func(ctx context.Context, m *pubsub.Message) {
		if err := store.Save(ctx, string(m.Data)); err != nil {
			log.Print(err)
			return
		}
		m.Ack()
	})
}

// AckWithResultBefore calls AckWithResult before the work.
func AckWithResultBefore(ctx context.Context) error {
	const topic = "pubsub-AckWithResultBefore"
	return connect(ctx).Subscriber(topic).Receive(ctx, func(ctx context.Context, m *pubsub.Message) {
		if _, err := m.AckWithResult().Get(ctx); err != nil {
			return
		}
		if err := store.Save(ctx, string(m.Data)); err != nil {
			log.Fatal(err)
		}
	})
}

// ForwardGet tests the result of Publish and then acknowledges.
func ForwardGet(ctx context.Context) error {
	const topic, output = "pubsub-ForwardGet", "pubsub-ForwardGet-out"
	publisher := connect(ctx).Publisher(output)
	return connect(ctx).Subscriber(topic).Receive(ctx, func(ctx context.Context, m *pubsub.Message) {
		if _, err := publisher.Publish(ctx, &pubsub.Message{Data: m.Data}).Get(ctx); err != nil {
			m.Nack()
			return
		}
		m.Ack()
	})
}

// ForwardPublish shows that Publish only buffers.
func ForwardPublish(ctx context.Context) error {
	const topic, output = "pubsub-ForwardPublish", "pubsub-ForwardPublish-out"
	publisher := connect(ctx).Publisher(output)
	return connect(ctx).Subscriber(topic).Receive(ctx, func(ctx context.Context, m *pubsub.Message) {
		publisher.Publish(ctx, &pubsub.Message{Data: m.Data})
		m.Ack()
	})
}

// ForwardReady shows that Ready is also closed for a refusal.
func ForwardReady(ctx context.Context) error {
	const topic, output = "pubsub-ForwardReady", "pubsub-ForwardReady-out"
	publisher := connect(ctx).Publisher(output)
	return connect(ctx).Subscriber(topic).Receive(ctx, func(ctx context.Context, m *pubsub.Message) {
		<-publisher.Publish(ctx, &pubsub.Message{Data: m.Data}).Ready()
		m.Ack()
	})
}

// RelayFlush shows that Flush waits, but reports no refusal.
func RelayFlush(ctx context.Context) error {
	const output = "pubsub-RelayFlush-out"
	publisher := connect(ctx).Publisher(output)
	for range time.Tick(100 * time.Millisecond) {
		events, err := store.Unsent(ctx)
		if err != nil {
			return err
		}
		for _, e := range events {
			publisher.Publish(ctx, &pubsub.Message{Data: []byte(e.Payload)})
			publisher.Flush()
			if err := store.MarkSent(ctx, e.ID); err != nil {
				return err
			}
		}
	}
	return nil
}

// RelayGet marks a row after Get.
func RelayGet(ctx context.Context) error {
	const output = "pubsub-RelayGet-out"
	publisher := connect(ctx).Publisher(output)
	for range time.Tick(100 * time.Millisecond) {
		events, err := store.Unsent(ctx)
		if err != nil {
			return err
		}
		for _, e := range events {
			if _, err := publisher.Publish(ctx, &pubsub.Message{Data: []byte(e.Payload)}).Get(ctx); err != nil {
				return err
			}
			if err := store.MarkSent(ctx, e.ID); err != nil {
				return err
			}
		}
	}
	return nil
}
