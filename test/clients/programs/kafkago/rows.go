// Package kafkago holds the rows for segmentio/kafka-go.
package kafkago

import (
	"context"
	"log"
	"time"

	"github.com/segmentio/kafka-go"

	"github.com/deliverylint/deliverylint/test/clients/programs/env"
	"github.com/deliverylint/deliverylint/test/clients/programs/store"
)

// ReadMessage shows that a group's reader commits before it returns the message.
func ReadMessage(ctx context.Context) error {
	const topic = "kafkago-ReadMessage"
	r := kafka.NewReader(kafka.ReaderConfig{Brokers: []string{env.Broker}, Topic: topic, GroupID: topic})
	for {
		m, err := r.ReadMessage(ctx)
		if err != nil {
			return err
		}
		if err := store.Save(ctx, string(m.Value)); err != nil {
			return err
		}
	}
}

// ReadMessageInterval shows that a CommitInterval only delays that commit.
func ReadMessageInterval(ctx context.Context) error {
	const topic = "kafkago-ReadMessageInterval"
	r := kafka.NewReader(kafka.ReaderConfig{Brokers: []string{env.Broker}, Topic: topic, GroupID: topic, CommitInterval: 100 * time.Millisecond})
	for {
		m, err := r.ReadMessage(ctx)
		if err != nil {
			return err
		}
		if err := store.Save(ctx, string(m.Value)); err != nil {
			return err
		}
	}
}

// CommitAfter fetches, stores and then commits.
func CommitAfter(ctx context.Context) error {
	const topic = "kafkago-CommitAfter"
	r := kafka.NewReader(kafka.ReaderConfig{Brokers: []string{env.Broker}, Topic: topic, GroupID: topic})
	for {
		m, err := r.FetchMessage(ctx)
		if err != nil {
			return err
		}
		if err := store.Save(ctx, string(m.Value)); err != nil {
			return err
		}
		if err := r.CommitMessages(ctx, m); err != nil {
			return err
		}
	}
}

// CommitAfterInterval shows that a CommitInterval sends only what CommitMessages was given.
func CommitAfterInterval(ctx context.Context) error {
	const topic = "kafkago-CommitAfterInterval"
	r := kafka.NewReader(kafka.ReaderConfig{Brokers: []string{env.Broker}, Topic: topic, GroupID: topic, CommitInterval: 100 * time.Millisecond})
	for {
		m, err := r.FetchMessage(ctx)
		if err != nil {
			return err
		}
		if err := store.Save(ctx, string(m.Value)); err != nil {
			return err
		}
		if err := r.CommitMessages(ctx, m); err != nil {
			return err
		}
	}
}

// CommitBefore commits and then stores.
func CommitBefore(ctx context.Context) error {
	const topic = "kafkago-CommitBefore"
	r := kafka.NewReader(kafka.ReaderConfig{Brokers: []string{env.Broker}, Topic: topic, GroupID: topic})
	for {
		m, err := r.FetchMessage(ctx)
		if err != nil {
			return err
		}
		if err := r.CommitMessages(ctx, m); err != nil {
			return err
		}
		if err := store.Save(ctx, string(m.Value)); err != nil {
			return err
		}
	}
}

// SkipFailed shows that the next commit covers a message that was skipped.
func SkipFailed(ctx context.Context) error {
	const topic = "kafkago-SkipFailed"
	r := kafka.NewReader(kafka.ReaderConfig{Brokers: []string{env.Broker}, Topic: topic, GroupID: topic})
	for {
		m, err := r.FetchMessage(ctx)
		if err != nil {
			return err
		}
		if err := store.Save(ctx, string(m.Value)); err != nil {
			log.Print(err)
			continue
		}
		if err := r.CommitMessages(ctx, m); err != nil {
			return err
		}
	}
}

// RetryInPlace retries a message before it fetches the next.
func RetryInPlace(ctx context.Context) error {
	const topic = "kafkago-RetryInPlace"
	r := kafka.NewReader(kafka.ReaderConfig{Brokers: []string{env.Broker}, Topic: topic, GroupID: topic})
	for {
		m, err := r.FetchMessage(ctx)
		if err != nil {
			return err
		}
		for store.Save(ctx, string(m.Value)) != nil {
			time.Sleep(100 * time.Millisecond)
		}
		if err := r.CommitMessages(ctx, m); err != nil {
			return err
		}
	}
}

// CommitConcurrently shows that a later message's commit covers one that is still in progress.
func CommitConcurrently(ctx context.Context) error {
	const topic = "kafkago-CommitConcurrently"
	r := kafka.NewReader(kafka.ReaderConfig{Brokers: []string{env.Broker}, Topic: topic, GroupID: topic})
	for {
		m, err := r.FetchMessage(ctx)
		if err != nil {
			return err
		}
		go func() {
			if err := store.Save(ctx, string(m.Value)); err != nil {
				log.Fatal(err)
			}
			if err := r.CommitMessages(ctx, m); err != nil {
				log.Fatal(err)
			}
		}()
	}
}

// GenerationCommitAfter uses a ConsumerGroup, and commits the next offset after the work.
func GenerationCommitAfter(ctx context.Context) error {
	const topic = "kafkago-GenerationCommitAfter"
	group, err := kafka.NewConsumerGroup(kafka.ConsumerGroupConfig{ID: topic, Brokers: []string{env.Broker}, Topics: []string{topic}})
	if err != nil {
		return err
	}
	generation, err := group.Next(ctx)
	if err != nil {
		return err
	}
	r := kafka.NewReader(kafka.ReaderConfig{Brokers: []string{env.Broker}, Topic: topic})
	if err := r.SetOffset(generation.Assignments[topic][0].Offset); err != nil {
		return err
	}
	for {
		m, err := r.ReadMessage(ctx)
		if err != nil {
			return err
		}
		if err := store.Save(ctx, string(m.Value)); err != nil {
			return err
		}
		if err := generation.CommitOffsets(map[string]map[int]int64{topic: {m.Partition: m.Offset + 1}}); err != nil {
			return err
		}
	}
}

// GenerationCommitBefore uses a ConsumerGroup, and commits the next offset before the work.
func GenerationCommitBefore(ctx context.Context) error {
	const topic = "kafkago-GenerationCommitBefore"
	group, err := kafka.NewConsumerGroup(kafka.ConsumerGroupConfig{ID: topic, Brokers: []string{env.Broker}, Topics: []string{topic}})
	if err != nil {
		return err
	}
	generation, err := group.Next(ctx)
	if err != nil {
		return err
	}
	r := kafka.NewReader(kafka.ReaderConfig{Brokers: []string{env.Broker}, Topic: topic})
	if err := r.SetOffset(generation.Assignments[topic][0].Offset); err != nil {
		return err
	}
	for {
		m, err := r.ReadMessage(ctx)
		if err != nil {
			return err
		}
		if err := generation.CommitOffsets(map[string]map[int]int64{topic: {m.Partition: m.Offset + 1}}); err != nil {
			return err
		}
		if err := store.Save(ctx, string(m.Value)); err != nil {
			return err
		}
	}
}

// ForwardAcked writes with RequireAll and then commits.
func ForwardAcked(ctx context.Context) error {
	const topic, output = "kafkago-ForwardAcked", "kafkago-ForwardAcked-out"
	r := kafka.NewReader(kafka.ReaderConfig{Brokers: []string{env.Broker}, Topic: topic, GroupID: topic})
	w := &kafka.Writer{Addr: kafka.TCP(env.Broker), Topic: output, BatchSize: 1, RequiredAcks: kafka.RequireAll}
	for {
		m, err := r.FetchMessage(ctx)
		if err != nil {
			return err
		}
		if err := w.WriteMessages(ctx, kafka.Message{Value: m.Value}); err != nil {
			return err
		}
		if err := r.CommitMessages(ctx, m); err != nil {
			return err
		}
	}
}

// ForwardDefaultAcks shows that a Writer literal waits for no acknowledgement.
func ForwardDefaultAcks(ctx context.Context) error {
	const topic, output = "kafkago-ForwardDefaultAcks", "kafkago-ForwardDefaultAcks-out"
	r := kafka.NewReader(kafka.ReaderConfig{Brokers: []string{env.Broker}, Topic: topic, GroupID: topic})
	w := &kafka.Writer{Addr: kafka.TCP(env.Broker), Topic: output, BatchSize: 1}
	for {
		m, err := r.FetchMessage(ctx)
		if err != nil {
			return err
		}
		if err := w.WriteMessages(ctx, kafka.Message{Value: m.Value}); err != nil {
			return err
		}
		if err := r.CommitMessages(ctx, m); err != nil {
			return err
		}
	}
}

// ForwardAsync shows that an Async writer returns before it sends.
func ForwardAsync(ctx context.Context) error {
	const topic, output = "kafkago-ForwardAsync", "kafkago-ForwardAsync-out"
	r := kafka.NewReader(kafka.ReaderConfig{Brokers: []string{env.Broker}, Topic: topic, GroupID: topic})
	w := &kafka.Writer{Addr: kafka.TCP(env.Broker), Topic: output, BatchSize: 1, RequiredAcks: kafka.RequireAll, Async: true}
	for {
		m, err := r.FetchMessage(ctx)
		if err != nil {
			return err
		}
		if err := w.WriteMessages(ctx, kafka.Message{Value: m.Value}); err != nil {
			return err
		}
		if err := r.CommitMessages(ctx, m); err != nil {
			return err
		}
	}
}

// ForwardCompletion shows that a Completion callback that only logs does not hold back the commit.
func ForwardCompletion(ctx context.Context) error {
	const topic, output = "kafkago-ForwardCompletion", "kafkago-ForwardCompletion-out"
	r := kafka.NewReader(kafka.ReaderConfig{Brokers: []string{env.Broker}, Topic: topic, GroupID: topic})
	w := &kafka.Writer{Addr: kafka.TCP(env.Broker), Topic: output, BatchSize: 1, RequiredAcks: kafka.RequireAll, Async: true}
	w.Completion = func(_ []kafka.Message, err error) {
		if err != nil {
			log.Print(err)
		}
	}
	for {
		m, err := r.FetchMessage(ctx)
		if err != nil {
			return err
		}
		if err := w.WriteMessages(ctx, kafka.Message{Value: m.Value}); err != nil {
			return err
		}
		if err := r.CommitMessages(ctx, m); err != nil {
			return err
		}
	}
}

// RelayNewWriter shows that NewWriter waits for all replicas by default.
func RelayNewWriter(ctx context.Context) error {
	const output = "kafkago-RelayNewWriter-out"
	w := kafka.NewWriter(kafka.WriterConfig{Brokers: []string{env.Broker}, Topic: output, BatchSize: 1})
	for range time.Tick(100 * time.Millisecond) {
		events, err := store.Unsent(ctx)
		if err != nil {
			return err
		}
		for _, e := range events {
			if err := w.WriteMessages(ctx, kafka.Message{Value: []byte(e.Payload)}); err != nil {
				return err
			}
			if err := store.MarkSent(ctx, e.ID); err != nil {
				return err
			}
		}
	}
	return nil
}

// RelayAsync marks a row that is only in the buffer of an Async writer.
func RelayAsync(ctx context.Context) error {
	const output = "kafkago-RelayAsync-out"
	w := &kafka.Writer{Addr: kafka.TCP(env.Broker), Topic: output, BatchSize: 1, RequiredAcks: kafka.RequireAll, Async: true}
	for range time.Tick(100 * time.Millisecond) {
		events, err := store.Unsent(ctx)
		if err != nil {
			return err
		}
		for _, e := range events {
			if err := w.WriteMessages(ctx, kafka.Message{Value: []byte(e.Payload)}); err != nil {
				return err
			}
			if err := store.MarkSent(ctx, e.ID); err != nil {
				return err
			}
		}
	}
	return nil
}

// RelayConn shows that a Conn waits for all replicas by default.
func RelayConn(ctx context.Context) error {
	const output = "kafkago-RelayConn-out"
	conn, err := kafka.DialLeader(ctx, "tcp", env.Broker, output, 0)
	if err != nil {
		return err
	}
	for range time.Tick(100 * time.Millisecond) {
		events, err := store.Unsent(ctx)
		if err != nil {
			return err
		}
		for _, e := range events {
			if _, err := conn.WriteMessages(kafka.Message{Value: []byte(e.Payload)}); err != nil {
				return err
			}
			if err := store.MarkSent(ctx, e.ID); err != nil {
				return err
			}
		}
	}
	return nil
}

// RelayClient tests the error in the response of Client.Produce.
func RelayClient(ctx context.Context) error {
	const output = "kafkago-RelayClient-out"
	client := &kafka.Client{Addr: kafka.TCP(env.Broker)}
	for range time.Tick(100 * time.Millisecond) {
		events, err := store.Unsent(ctx)
		if err != nil {
			return err
		}
		for _, e := range events {
			records := kafka.NewRecordReader(kafka.Record{Value: kafka.NewBytes([]byte(e.Payload))})
			response, err := client.Produce(ctx, &kafka.ProduceRequest{Topic: output, RequiredAcks: kafka.RequireAll, Records: records})
			if err != nil {
				return err
			}
			if response.Error != nil {
				return response.Error
			}
			if err := store.MarkSent(ctx, e.ID); err != nil {
				return err
			}
		}
	}
	return nil
}

// RelayClientUnread shows that Client.Produce returns a nil error for a refusal.
func RelayClientUnread(ctx context.Context) error {
	const output = "kafkago-RelayClientUnread-out"
	client := &kafka.Client{Addr: kafka.TCP(env.Broker)}
	for range time.Tick(100 * time.Millisecond) {
		events, err := store.Unsent(ctx)
		if err != nil {
			return err
		}
		for _, e := range events {
			records := kafka.NewRecordReader(kafka.Record{Value: kafka.NewBytes([]byte(e.Payload))})
			_, err := client.Produce(ctx, &kafka.ProduceRequest{Topic: output, RequiredAcks: kafka.RequireAll, Records: records})
			if err != nil {
				return err
			}
			if err := store.MarkSent(ctx, e.ID); err != nil {
				return err
			}
		}
	}
	return nil
}
