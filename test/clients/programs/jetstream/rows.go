// Package jetstream holds the rows for package jetstream of nats.go.
package jetstream

import (
	"context"
	"errors"
	"log"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/deliverylint/deliverylint/test/clients/programs/env"
	"github.com/deliverylint/deliverylint/test/clients/programs/store"
)

func connect() jetstream.JetStream {
	nc, err := nats.Connect(env.Broker)
	if err != nil {
		log.Fatal(err)
	}
	js, err := jetstream.New(nc)
	if err != nil {
		log.Fatal(err)
	}
	return js
}

// ConsumeAckAfter acknowledges after the work, and leaves a failed message to AckWait.
func ConsumeAckAfter(ctx context.Context) error {
	const topic = "jetstream-ConsumeAckAfter"
	js := connect()
	consumer, err := js.CreateOrUpdateConsumer(ctx, topic, jetstream.ConsumerConfig{Durable: topic, AckWait: time.Second})
	if err != nil {
		return err
	}
	_, err = consumer.Consume(func(m jetstream.Msg) {
		if err := store.Save(ctx, string(m.Data())); err != nil {
			log.Print(err)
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

// ConsumeNakWithDelay returns a failed message with a delay.
func ConsumeNakWithDelay(ctx context.Context) error {
	const topic = "jetstream-ConsumeNakWithDelay"
	js := connect()
	consumer, err := js.CreateOrUpdateConsumer(ctx, topic, jetstream.ConsumerConfig{Durable: topic, AckWait: time.Second})
	if err != nil {
		return err
	}
	_, err = consumer.Consume(func(m jetstream.Msg) {
		if err := store.Save(ctx, string(m.Data())); err != nil {
			if err := m.NakWithDelay(time.Second); err != nil {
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

// ConsumeDeferredAck defers its Ack, which then also follows a failure.
func ConsumeDeferredAck(ctx context.Context) error {
	const topic = "jetstream-ConsumeDeferredAck"
	js := connect()
	consumer, err := js.CreateOrUpdateConsumer(ctx, topic, jetstream.ConsumerConfig{Durable: topic, AckWait: time.Second})
	if err != nil {
		return err
	}
	_, err = consumer.Consume(func(m jetstream.Msg) {
		defer m.Ack()
		if err := store.Save(ctx, string(m.Data())); err != nil {
			log.Print(err)
		}
	})
	if err != nil {
		return err
	}
	select {}
}

// ConsumeNakThenAck shows that a deferred Ack does nothing after a Nak.
func ConsumeNakThenAck(ctx context.Context) error {
	const topic = "jetstream-ConsumeNakThenAck"
	js := connect()
	consumer, err := js.CreateOrUpdateConsumer(ctx, topic, jetstream.ConsumerConfig{Durable: topic, AckWait: time.Second})
	if err != nil {
		return err
	}
	_, err = consumer.Consume(func(m jetstream.Msg) {
		defer m.Ack()
		if err := store.Save(ctx, string(m.Data())); err != nil {
			if err := m.Nak(); err != nil {
				log.Print(err)
			}
		}
	})
	if err != nil {
		return err
	}
	select {}
}

// ConsumeTerm shows that Term ends the deliveries of a failed message.
func ConsumeTerm(ctx context.Context) error {
	const topic = "jetstream-ConsumeTerm"
	js := connect()
	consumer, err := js.CreateOrUpdateConsumer(ctx, topic, jetstream.ConsumerConfig{Durable: topic, AckWait: time.Second})
	if err != nil {
		return err
	}
	_, err = consumer.Consume(func(m jetstream.Msg) {
		if err := store.Save(ctx, string(m.Data())); err != nil {
			if err := m.Term(); err != nil {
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

// ConsumeAckAll shows that with AckAllPolicy, the next Ack covers a message that has failed.
func ConsumeAckAll(ctx context.Context) error {
	const topic = "jetstream-ConsumeAckAll"
	js := connect()
	consumer, err := js.CreateOrUpdateConsumer(ctx, topic, jetstream.ConsumerConfig{Durable: topic, AckWait: time.Second, AckPolicy: jetstream.AckAllPolicy})
	if err != nil {
		return err
	}
	_, err = consumer.Consume(func(m jetstream.Msg) {
		if err := store.Save(ctx, string(m.Data())); err != nil {
			log.Print(err)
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

// ConsumeAckNone shows that with AckNonePolicy, a late Ack is of no use.
func ConsumeAckNone(ctx context.Context) error {
	const topic = "jetstream-ConsumeAckNone"
	js := connect()
	consumer, err := js.CreateOrUpdateConsumer(ctx, topic, jetstream.ConsumerConfig{Durable: topic, AckPolicy: jetstream.AckNonePolicy})
	if err != nil {
		return err
	}
	_, err = consumer.Consume(func(m jetstream.Msg) {
		if err := store.Save(ctx, string(m.Data())); err != nil {
			log.Print(err)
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

// ConsumeGoroutines shows that explicit acknowledgements may come in any order.
func ConsumeGoroutines(ctx context.Context) error {
	const topic = "jetstream-ConsumeGoroutines"
	js := connect()
	consumer, err := js.CreateOrUpdateConsumer(ctx, topic, jetstream.ConsumerConfig{Durable: topic, AckWait: time.Second})
	if err != nil {
		return err
	}
	_, err = consumer.Consume(func(m jetstream.Msg) {
		go func() {
			if err := store.Save(ctx, string(m.Data())); err != nil {
				log.Print(err)
				return
			}
			if err := m.Ack(); err != nil {
				log.Print(err)
			}
		}()
	})
	if err != nil {
		return err
	}
	select {}
}

// PushAckBefore acknowledges before the work, with a push consumer.
func PushAckBefore(ctx context.Context) error {
	const topic = "jetstream-PushAckBefore"
	consumer, err := connect().CreateOrUpdatePushConsumer(ctx, topic, jetstream.ConsumerConfig{Durable: topic, DeliverSubject: "push"})
	if err != nil {
		return err
	}
	_, err = consumer.Consume(func(m jetstream.Msg) {
		if err := m.Ack(); err != nil {
			log.Print(err)
			return
		}
		if err := store.Save(ctx, string(m.Data())); err != nil {
			log.Fatal(err)
		}
	})
	if err != nil {
		return err
	}
	select {}
}

// NextAckAfter takes one message at a time, and calls DoubleAck after the work.
func NextAckAfter(ctx context.Context) error {
	const topic = "jetstream-NextAckAfter"
	js := connect()
	consumer, err := js.CreateOrUpdateConsumer(ctx, topic, jetstream.ConsumerConfig{Durable: topic, AckWait: time.Second})
	if err != nil {
		return err
	}
	for {
		m, err := consumer.Next()
		if errors.Is(err, nats.ErrTimeout) {
			continue
		}
		if err != nil {
			return err
		}
		if err := store.Save(ctx, string(m.Data())); err != nil {
			return err
		}
		if err := m.DoubleAck(ctx); err != nil {
			return err
		}
	}
}

// NextAckBefore calls DoubleAck before the work.
func NextAckBefore(ctx context.Context) error {
	const topic = "jetstream-NextAckBefore"
	js := connect()
	consumer, err := js.CreateOrUpdateConsumer(ctx, topic, jetstream.ConsumerConfig{Durable: topic, AckWait: time.Second})
	if err != nil {
		return err
	}
	for {
		m, err := consumer.Next()
		if errors.Is(err, nats.ErrTimeout) {
			continue
		}
		if err != nil {
			return err
		}
		if err := m.DoubleAck(ctx); err != nil {
			return err
		}
		if err := store.Save(ctx, string(m.Data())); err != nil {
			return err
		}
	}
}

// NextAckAllStops shows that AckAllPolicy is harmless if one message is pending at a time.
func NextAckAllStops(ctx context.Context) error {
	const topic = "jetstream-NextAckAllStops"
	js := connect()
	consumer, err := js.CreateOrUpdateConsumer(ctx, topic, jetstream.ConsumerConfig{Durable: topic, AckWait: time.Second, AckPolicy: jetstream.AckAllPolicy, MaxAckPending: 1})
	if err != nil {
		return err
	}
	for {
		m, err := consumer.Next()
		if errors.Is(err, nats.ErrTimeout) {
			continue
		}
		if err != nil {
			return err
		}
		if err := store.Save(ctx, string(m.Data())); err != nil {
			return err
		}
		if err := m.Ack(); err != nil {
			return err
		}
	}
}

// MessagesAckAfter iterates, and acknowledges after the work.
func MessagesAckAfter(ctx context.Context) error {
	const topic = "jetstream-MessagesAckAfter"
	js := connect()
	consumer, err := js.CreateOrUpdateConsumer(ctx, topic, jetstream.ConsumerConfig{Durable: topic, AckWait: time.Second})
	if err != nil {
		return err
	}
	messages, err := consumer.Messages()
	if err != nil {
		return err
	}
	for {
		m, err := messages.Next()
		if err != nil {
			return err
		}
		if err := store.Save(ctx, string(m.Data())); err != nil {
			log.Print(err)
			continue
		}
		if err := m.Ack(); err != nil {
			return err
		}
	}
}

// MessagesAckNone iterates over a consumer with AckNonePolicy.
func MessagesAckNone(ctx context.Context) error {
	const topic = "jetstream-MessagesAckNone"
	js := connect()
	consumer, err := js.CreateOrUpdateConsumer(ctx, topic, jetstream.ConsumerConfig{Durable: topic, AckPolicy: jetstream.AckNonePolicy})
	if err != nil {
		return err
	}
	messages, err := consumer.Messages()
	if err != nil {
		return err
	}
	for {
		m, err := messages.Next()
		if err != nil {
			return err
		}
		if err := store.Save(ctx, string(m.Data())); err != nil {
			log.Print(err)
			continue
		}
		if err := m.Ack(); err != nil {
			return err
		}
	}
}

// MessagesOrdered shows that an ordered consumer ignores acknowledgements.
func MessagesOrdered(ctx context.Context) error {
	const topic = "jetstream-MessagesOrdered"
	consumer, err := connect().OrderedConsumer(ctx, topic, jetstream.OrderedConsumerConfig{DeliverPolicy: jetstream.DeliverNewPolicy})
	if err != nil {
		return err
	}
	messages, err := consumer.Messages()
	if err != nil {
		return err
	}
	for {
		m, err := messages.Next()
		if err != nil {
			return err
		}
		if err := store.Save(ctx, string(m.Data())); err != nil {
			return err
		}
		if err := m.Ack(); err != nil {
			log.Print(err)
		}
	}
}

// FetchAckAfter fetches batches, and acknowledges each message after its work.
func FetchAckAfter(ctx context.Context) error {
	const topic = "jetstream-FetchAckAfter"
	js := connect()
	consumer, err := js.CreateOrUpdateConsumer(ctx, topic, jetstream.ConsumerConfig{Durable: topic, AckWait: time.Second})
	if err != nil {
		return err
	}
	for {
		batch, err := consumer.Fetch(10)
		if err != nil {
			return err
		}
		for m := range batch.Messages() {
			if err := store.Save(ctx, string(m.Data())); err != nil {
				log.Print(err)
				continue
			}
			if err := m.Ack(); err != nil {
				return err
			}
		}
	}
}

// FetchAckAll skips a failed message of a batch, with AckAllPolicy.
func FetchAckAll(ctx context.Context) error {
	const topic = "jetstream-FetchAckAll"
	js := connect()
	consumer, err := js.CreateOrUpdateConsumer(ctx, topic, jetstream.ConsumerConfig{Durable: topic, AckWait: time.Second, AckPolicy: jetstream.AckAllPolicy})
	if err != nil {
		return err
	}
	for {
		batch, err := consumer.Fetch(10)
		if err != nil {
			return err
		}
		for m := range batch.Messages() {
			if err := store.Save(ctx, string(m.Data())); err != nil {
				log.Print(err)
				continue
			}
			if err := m.Ack(); err != nil {
				return err
			}
		}
	}
}

// FetchBytesAckNone uses FetchBytes with AckNonePolicy.
func FetchBytesAckNone(ctx context.Context) error {
	const topic = "jetstream-FetchBytesAckNone"
	js := connect()
	consumer, err := js.CreateOrUpdateConsumer(ctx, topic, jetstream.ConsumerConfig{Durable: topic, AckPolicy: jetstream.AckNonePolicy})
	if err != nil {
		return err
	}
	for {
		batch, err := consumer.FetchBytes(1 << 20)
		if err != nil {
			return err
		}
		for m := range batch.Messages() {
			if err := store.Save(ctx, string(m.Data())); err != nil {
				return err
			}
			if err := m.Ack(); err != nil {
				return err
			}
		}
	}
}

// FetchNoWaitAckNone uses FetchNoWait with AckNonePolicy.
func FetchNoWaitAckNone(ctx context.Context) error {
	const topic = "jetstream-FetchNoWaitAckNone"
	js := connect()
	consumer, err := js.CreateOrUpdateConsumer(ctx, topic, jetstream.ConsumerConfig{Durable: topic, AckPolicy: jetstream.AckNonePolicy})
	if err != nil {
		return err
	}
	for {
		batch, err := consumer.FetchNoWait(10)
		if err != nil {
			return err
		}
		for m := range batch.Messages() {
			if err := store.Save(ctx, string(m.Data())); err != nil {
				return err
			}
			if err := m.Ack(); err != nil {
				return err
			}
		}
		time.Sleep(100 * time.Millisecond)
	}
}

// StreamConsumerAckNone creates a consumer with AckNonePolicy through its stream, and looks it up by name.
func StreamConsumerAckNone(ctx context.Context) error {
	const topic = "jetstream-StreamConsumerAckNone"
	stream, err := connect().Stream(ctx, topic)
	if err != nil {
		return err
	}
	if _, err := stream.CreateOrUpdateConsumer(ctx, jetstream.ConsumerConfig{Durable: topic, AckPolicy: jetstream.AckNonePolicy}); err != nil {
		return err
	}
	consumer, err := stream.Consumer(ctx, topic)
	if err != nil {
		return err
	}
	messages, err := consumer.Messages()
	if err != nil {
		return err
	}
	for {
		m, err := messages.Next()
		if err != nil {
			return err
		}
		if err := store.Save(ctx, string(m.Data())); err != nil {
			return err
		}
		if err := m.Ack(); err != nil {
			return err
		}
	}
}

// ForwardPublish acknowledges after Publish.
func ForwardPublish(ctx context.Context) error {
	const topic, output = "jetstream-ForwardPublish", "jetstream-ForwardPublish-out"
	js := connect()
	consumer, err := js.CreateOrUpdateConsumer(ctx, topic, jetstream.ConsumerConfig{Durable: topic, AckWait: time.Second})
	if err != nil {
		return err
	}
	messages, err := consumer.Messages()
	if err != nil {
		return err
	}
	for {
		m, err := messages.Next()
		if err != nil {
			return err
		}
		if _, err := js.Publish(ctx, output, m.Data()); err != nil {
			return err
		}
		if err := m.Ack(); err != nil {
			return err
		}
	}
}

// ForwardAsync acknowledges without reading the future of PublishAsync.
func ForwardAsync(ctx context.Context) error {
	const topic, output = "jetstream-ForwardAsync", "jetstream-ForwardAsync-out"
	js := connect()
	consumer, err := js.CreateOrUpdateConsumer(ctx, topic, jetstream.ConsumerConfig{Durable: topic, AckWait: time.Second})
	if err != nil {
		return err
	}
	messages, err := consumer.Messages()
	if err != nil {
		return err
	}
	for {
		m, err := messages.Next()
		if err != nil {
			return err
		}
		if _, err := js.PublishAsync(output, m.Data()); err != nil {
			return err
		}
		if err := m.Ack(); err != nil {
			return err
		}
	}
}

// ForwardAsyncComplete shows that PublishAsyncComplete waits, but reports no refusal.
func ForwardAsyncComplete(ctx context.Context) error {
	const topic, output = "jetstream-ForwardAsyncComplete", "jetstream-ForwardAsyncComplete-out"
	js := connect()
	consumer, err := js.CreateOrUpdateConsumer(ctx, topic, jetstream.ConsumerConfig{Durable: topic, AckWait: time.Second})
	if err != nil {
		return err
	}
	messages, err := consumer.Messages()
	if err != nil {
		return err
	}
	for {
		m, err := messages.Next()
		if err != nil {
			return err
		}
		if _, err := js.PublishAsync(output, m.Data()); err != nil {
			return err
		}
		<-js.PublishAsyncComplete()
		if err := m.Ack(); err != nil {
			return err
		}
	}
}

// ForwardFuture waits for the future and then acknowledges.
func ForwardFuture(ctx context.Context) error {
	const topic, output = "jetstream-ForwardFuture", "jetstream-ForwardFuture-out"
	js := connect()
	consumer, err := js.CreateOrUpdateConsumer(ctx, topic, jetstream.ConsumerConfig{Durable: topic, AckWait: time.Second})
	if err != nil {
		return err
	}
	messages, err := consumer.Messages()
	if err != nil {
		return err
	}
	for {
		m, err := messages.Next()
		if err != nil {
			return err
		}
		future, err := js.PublishMsgAsync(&nats.Msg{Subject: output, Data: m.Data()})
		if err != nil {
			return err
		}
		select {
		case <-future.Ok():
		case err := <-future.Err():
			return err
		}
		if err := m.Ack(); err != nil {
			return err
		}
	}
}

// RelayPublishMsg marks a row after PublishMsg.
func RelayPublishMsg(ctx context.Context) error {
	const output = "jetstream-RelayPublishMsg-out"
	js := connect()
	for range time.Tick(100 * time.Millisecond) {
		events, err := store.Unsent(ctx)
		if err != nil {
			return err
		}
		for _, e := range events {
			if _, err := js.PublishMsg(ctx, &nats.Msg{Subject: output, Data: []byte(e.Payload)}); err != nil {
				return err
			}
			if err := store.MarkSent(ctx, e.ID); err != nil {
				return err
			}
		}
	}
	return nil
}

// RelayAsync marks a row after PublishAsync.
func RelayAsync(ctx context.Context) error {
	const output = "jetstream-RelayAsync-out"
	js := connect()
	for range time.Tick(100 * time.Millisecond) {
		events, err := store.Unsent(ctx)
		if err != nil {
			return err
		}
		for _, e := range events {
			if _, err := js.PublishAsync(output, []byte(e.Payload)); err != nil {
				return err
			}
			if err := store.MarkSent(ctx, e.ID); err != nil {
				return err
			}
		}
	}
	return nil
}
