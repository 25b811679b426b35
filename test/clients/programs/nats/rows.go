// Package nats holds the rows for core NATS, and for the JetStream API of package nats.
package nats

import (
	"context"
	"errors"
	"log"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/deliverylint/deliverylint/test/clients/programs/env"
	"github.com/deliverylint/deliverylint/test/clients/programs/store"
)

// CoreSubscribe shows that core NATS does not redeliver.
func CoreSubscribe(ctx context.Context) error {
	const topic = "nats-CoreSubscribe"
	nc, err := nats.Connect(env.Broker)
	if err != nil {
		return err
	}
	_, err = nc.Subscribe(topic, func(m *nats.Msg) {
		if err := store.Save(ctx, string(m.Data)); err != nil {
			log.Print(err)
		}
	})
	if err != nil {
		return err
	}
	select {}
}

// CoreQueueNak shows that Nak does nothing for a queue group of core NATS.
func CoreQueueNak(ctx context.Context) error {
	const topic = "nats-CoreQueueNak"
	nc, err := nats.Connect(env.Broker)
	if err != nil {
		return err
	}
	_, err = nc.QueueSubscribe(topic, "sorters", func(m *nats.Msg) {
		if err := store.Save(ctx, string(m.Data)); err != nil {
			if err := m.Nak(); err != nil {
				log.Print(err)
			}
			return
		}
		if err := m.Ack(); err != nil {
			log.Print(err)
		}
	})
	if err != nil {
		return err
	}
	select {}
}

// CoreSubscribeSync shows that a synchronous subscription does not redeliver, with or without Ack.
func CoreSubscribeSync(ctx context.Context) error {
	const topic = "nats-CoreSubscribeSync"
	nc, err := nats.Connect(env.Broker)
	if err != nil {
		return err
	}
	sub, err := nc.SubscribeSync(topic)
	if err != nil {
		return err
	}
	for {
		m, err := sub.NextMsgWithContext(ctx)
		if err != nil {
			return err
		}
		if err := store.Save(ctx, string(m.Data)); err != nil {
			return err
		}
		if err := m.Ack(); err != nil {
			log.Print(err)
		}
	}
}

// CoreChanSubscribe shows the same for a channel.
func CoreChanSubscribe(ctx context.Context) error {
	const topic = "nats-CoreChanSubscribe"
	nc, err := nats.Connect(env.Broker)
	if err != nil {
		return err
	}
	messages := make(chan *nats.Msg, 64)
	if _, err := nc.ChanSubscribe(topic, messages); err != nil {
		return err
	}
	for m := range messages {
		if err := store.Save(ctx, string(m.Data)); err != nil {
			return err
		}
	}
	return nil
}

// CallbackLogged shows that JetStream's Subscribe acknowledges when the callback returns.
func CallbackLogged(ctx context.Context) error {
	const topic = "nats-CallbackLogged"
	nc, err := nats.Connect(env.Broker)
	if err != nil {
		return err
	}
	js, err := nc.JetStream()
	if err != nil {
		return err
	}
	_, err = js.Subscribe(topic, func(m *nats.Msg) {
		if err := store.Save(ctx, string(m.Data)); err != nil {
			log.Print(err)
		}
	}, nats.Durable(topic), nats.AckWait(time.Second))
	if err != nil {
		return err
	}
	select {}
}

// CallbackNak shows that a Nak takes the place of that acknowledgement.
func CallbackNak(ctx context.Context) error {
	const topic = "nats-CallbackNak"
	nc, err := nats.Connect(env.Broker)
	if err != nil {
		return err
	}
	js, err := nc.JetStream()
	if err != nil {
		return err
	}
	_, err = js.Subscribe(topic, func(m *nats.Msg) {
		if err := store.Save(ctx, string(m.Data)); err != nil {
			if err := m.Nak(); err != nil {
				log.Print(err)
			}
		}
	}, nats.Durable(topic), nats.AckWait(time.Second))
	if err != nil {
		return err
	}
	select {}
}

// CallbackGoroutine returns from the callback while a goroutine does the work.
func CallbackGoroutine(ctx context.Context) error {
	const topic = "nats-CallbackGoroutine"
	nc, err := nats.Connect(env.Broker)
	if err != nil {
		return err
	}
	js, err := nc.JetStream()
	if err != nil {
		return err
	}
	_, err = js.Subscribe(topic, func(m *nats.Msg) {
		go func() {
			if err := store.Save(ctx, string(m.Data)); err != nil {
				log.Fatal(err)
			}
		}()
	}, nats.Durable(topic), nats.AckWait(time.Second))
	if err != nil {
		return err
	}
	select {}
}

// CallbackReturn returns before its own Ack, but without ManualAck.
func CallbackReturn(ctx context.Context) error {
	const topic = "nats-CallbackReturn"
	nc, err := nats.Connect(env.Broker)
	if err != nil {
		return err
	}
	js, err := nc.JetStream()
	if err != nil {
		return err
	}
	_, err = js.Subscribe(topic, func(m *nats.Msg) {
		if err := store.Save(ctx, string(m.Data)); err != nil {
			log.Print(err)
			return
		}
		if err := m.Ack(); err != nil {
			log.Print(err)
		}
	}, nats.Durable(topic), nats.AckWait(time.Second))
	if err != nil {
		return err
	}
	select {}
}

// ManualAckAfter is the same callback with ManualAck.
func ManualAckAfter(ctx context.Context) error {
	const topic = "nats-ManualAckAfter"
	nc, err := nats.Connect(env.Broker)
	if err != nil {
		return err
	}
	js, err := nc.JetStream()
	if err != nil {
		return err
	}
	_, err = js.Subscribe(topic, func(m *nats.Msg) {
		if err := store.Save(ctx, string(m.Data)); err != nil {
			log.Print(err)
			return
		}
		if err := m.Ack(); err != nil {
			log.Print(err)
		}
	}, nats.Durable(topic), nats.AckWait(time.Second), nats.ManualAck())
	if err != nil {
		return err
	}
	select {}
}

// ManualAckAll shows that with AckAll, the next Ack covers a message that has failed.
func ManualAckAll(ctx context.Context) error {
	const topic = "nats-ManualAckAll"
	nc, err := nats.Connect(env.Broker)
	if err != nil {
		return err
	}
	js, err := nc.JetStream()
	if err != nil {
		return err
	}
	_, err = js.Subscribe(topic, func(m *nats.Msg) {
		if err := store.Save(ctx, string(m.Data)); err != nil {
			log.Print(err)
			return
		}
		if err := m.Ack(); err != nil {
			log.Print(err)
		}
	}, nats.Durable(topic), nats.AckWait(time.Second), nats.ManualAck(), nats.AckAll())
	if err != nil {
		return err
	}
	select {}
}

// QueueAckSyncBefore calls AckSync before the work, in a queue group.
func QueueAckSyncBefore(ctx context.Context) error {
	const topic = "nats-QueueAckSyncBefore"
	nc, err := nats.Connect(env.Broker)
	if err != nil {
		return err
	}
	js, err := nc.JetStream()
	if err != nil {
		return err
	}
	_, err = js.QueueSubscribe(topic, topic, func(m *nats.Msg) {
		if err := m.AckSync(); err != nil {
			log.Print(err)
			return
		}
		if err := store.Save(ctx, string(m.Data)); err != nil {
			log.Fatal(err)
		}
	}, nats.ManualAck())
	if err != nil {
		return err
	}
	select {}
}

// SyncAckNone shows that with AckNone, a delivery is final.
func SyncAckNone(ctx context.Context) error {
	const topic = "nats-SyncAckNone"
	nc, err := nats.Connect(env.Broker)
	if err != nil {
		return err
	}
	js, err := nc.JetStream()
	if err != nil {
		return err
	}
	sub, err := js.SubscribeSync(topic, nats.Durable(topic), nats.AckNone())
	if err != nil {
		return err
	}
	for {
		m, err := sub.NextMsgWithContext(ctx)
		if err != nil {
			return err
		}
		if err := store.Save(ctx, string(m.Data)); err != nil {
			return err
		}
	}
}

// ChanAckAfter acknowledges the messages of a channel after their work.
func ChanAckAfter(ctx context.Context) error {
	const topic = "nats-ChanAckAfter"
	nc, err := nats.Connect(env.Broker)
	if err != nil {
		return err
	}
	js, err := nc.JetStream()
	if err != nil {
		return err
	}
	messages := make(chan *nats.Msg, 64)
	if _, err := js.ChanSubscribe(topic, messages, nats.Durable(topic), nats.AckWait(time.Second)); err != nil {
		return err
	}
	for m := range messages {
		if err := store.Save(ctx, string(m.Data)); err != nil {
			log.Print(err)
			continue
		}
		if err := m.Ack(); err != nil {
			return err
		}
	}
	return nil
}

// PullAckAfter fetches, and acknowledges each message after its work.
func PullAckAfter(ctx context.Context) error {
	const topic = "nats-PullAckAfter"
	nc, err := nats.Connect(env.Broker)
	if err != nil {
		return err
	}
	js, err := nc.JetStream()
	if err != nil {
		return err
	}
	sub, err := js.PullSubscribe(topic, topic, nats.AckWait(time.Second))
	if err != nil {
		return err
	}
	for {
		batch, err := sub.Fetch(10)
		if err != nil && !errors.Is(err, nats.ErrTimeout) {
			return err
		}
		for _, m := range batch {
			if err := store.Save(ctx, string(m.Data)); err != nil {
				log.Print(err)
				continue
			}
			if err := m.Ack(); err != nil {
				return err
			}
		}
	}
}

// PullInProgress shows that InProgress acknowledges nothing.
func PullInProgress(ctx context.Context) error {
	const topic = "nats-PullInProgress"
	nc, err := nats.Connect(env.Broker)
	if err != nil {
		return err
	}
	js, err := nc.JetStream()
	if err != nil {
		return err
	}
	sub, err := js.PullSubscribe(topic, topic, nats.AckWait(time.Second))
	if err != nil {
		return err
	}
	for {
		batch, err := sub.Fetch(10)
		if err != nil && !errors.Is(err, nats.ErrTimeout) {
			return err
		}
		for _, m := range batch {
			if err := m.InProgress(); err != nil {
				return err
			}
			if err := store.Save(ctx, string(m.Data)); err != nil {
				return err
			}
			if err := m.Ack(); err != nil {
				return err
			}
		}
	}
}

// PullRespond shows that an empty Respond acknowledges a message.
func PullRespond(ctx context.Context) error {
	const topic = "nats-PullRespond"
	nc, err := nats.Connect(env.Broker)
	if err != nil {
		return err
	}
	js, err := nc.JetStream()
	if err != nil {
		return err
	}
	sub, err := js.PullSubscribe(topic, topic, nats.AckWait(time.Second))
	if err != nil {
		return err
	}
	for {
		batch, err := sub.Fetch(10)
		if err != nil && !errors.Is(err, nats.ErrTimeout) {
			return err
		}
		for _, m := range batch {
			if err := m.Respond(nil); err != nil {
				return err
			}
			if err := store.Save(ctx, string(m.Data)); err != nil {
				return err
			}
			if err := m.Ack(); err != nil {
				return err
			}
		}
	}
}

// FetchBatchAckAll skips a failed message of FetchBatch, with AckAll.
func FetchBatchAckAll(ctx context.Context) error {
	const topic = "nats-FetchBatchAckAll"
	nc, err := nats.Connect(env.Broker)
	if err != nil {
		return err
	}
	js, err := nc.JetStream()
	if err != nil {
		return err
	}
	sub, err := js.PullSubscribe(topic, topic, nats.AckWait(time.Second), nats.AckAll())
	if err != nil {
		return err
	}
	for {
		batch, err := sub.FetchBatch(10)
		if err != nil {
			return err
		}
		for m := range batch.Messages() {
			if err := store.Save(ctx, string(m.Data)); err != nil {
				log.Print(err)
				continue
			}
			if err := m.Ack(); err != nil {
				return err
			}
		}
	}
}

// ForwardPublish acknowledges after JetStream's Publish.
func ForwardPublish(context.Context) error {
	const topic, output = "nats-ForwardPublish", "nats-ForwardPublish-out"
	nc, err := nats.Connect(env.Broker)
	if err != nil {
		return err
	}
	js, err := nc.JetStream()
	if err != nil {
		return err
	}
	sub, err := js.PullSubscribe(topic, topic, nats.AckWait(time.Second))
	if err != nil {
		return err
	}
	for {
		batch, err := sub.Fetch(10)
		if err != nil && !errors.Is(err, nats.ErrTimeout) {
			return err
		}
		for _, m := range batch {
			if _, err := js.Publish(output, m.Data); err != nil {
				return err
			}
			if err := m.Ack(); err != nil {
				return err
			}
		}
	}
}

// ForwardPublishAsync acknowledges without reading the future of PublishAsync.
func ForwardPublishAsync(context.Context) error {
	const topic, output = "nats-ForwardPublishAsync", "nats-ForwardPublishAsync-out"
	nc, err := nats.Connect(env.Broker)
	if err != nil {
		return err
	}
	js, err := nc.JetStream()
	if err != nil {
		return err
	}
	sub, err := js.PullSubscribe(topic, topic, nats.AckWait(time.Second))
	if err != nil {
		return err
	}
	for {
		batch, err := sub.Fetch(10)
		if err != nil && !errors.Is(err, nats.ErrTimeout) {
			return err
		}
		for _, m := range batch {
			if _, err := js.PublishAsync(output, m.Data); err != nil {
				return err
			}
			if err := m.Ack(); err != nil {
				return err
			}
		}
	}
}

// ForwardCore shows that a core Publish and Flush do not tell whether the stream has the message.
func ForwardCore(context.Context) error {
	const topic, output = "nats-ForwardCore", "nats-ForwardCore-out"
	nc, err := nats.Connect(env.Broker)
	if err != nil {
		return err
	}
	js, err := nc.JetStream()
	if err != nil {
		return err
	}
	sub, err := js.PullSubscribe(topic, topic, nats.AckWait(time.Second))
	if err != nil {
		return err
	}
	for {
		batch, err := sub.Fetch(10)
		if err != nil && !errors.Is(err, nats.ErrTimeout) {
			return err
		}
		for _, m := range batch {
			if err := nc.Publish(output, m.Data); err != nil {
				return err
			}
			if err := nc.Flush(); err != nil {
				return err
			}
			if err := m.Ack(); err != nil {
				return err
			}
		}
	}
}

// RelayCore marks a row after a core Publish.
func RelayCore(ctx context.Context) error {
	const output = "nats-RelayCore-out"
	nc, err := nats.Connect(env.Broker)
	if err != nil {
		return err
	}
	for range time.Tick(100 * time.Millisecond) {
		events, err := store.Unsent(ctx)
		if err != nil {
			return err
		}
		for _, e := range events {
			if err := nc.Publish(output, []byte(e.Payload)); err != nil {
				return err
			}
			if err := store.MarkSent(ctx, e.ID); err != nil {
				return err
			}
		}
	}
	return nil
}
