// Package confluent holds the rows for confluentinc/confluent-kafka-go.
package confluent

import (
	"context"
	"errors"
	"log"
	"time"

	"github.com/confluentinc/confluent-kafka-go/v2/kafka"

	"github.com/deliverylint/deliverylint/test/clients/programs/env"
	"github.com/deliverylint/deliverylint/test/clients/programs/store"
)

// AutoCommit shows that by default a message's offset is stored when it is read.
func AutoCommit(ctx context.Context) error {
	const topic = "confluent-AutoCommit"
	consumer, err := kafka.NewConsumer(&kafka.ConfigMap{
		"bootstrap.servers": env.Broker, "group.id": topic, "auto.offset.reset": "earliest",
		"auto.commit.interval.ms": 100,
	})
	if err != nil {
		return err
	}
	if err := consumer.Subscribe(topic, nil); err != nil {
		return err
	}
	for {
		m, err := consumer.ReadMessage(-1)
		if err != nil {
			return err
		}
		if err := store.Save(ctx, string(m.Value)); err != nil {
			return err
		}
	}
}

// AutoCommitPoll shows the same for Poll.
func AutoCommitPoll(ctx context.Context) error {
	const topic = "confluent-AutoCommitPoll"
	consumer, err := kafka.NewConsumer(&kafka.ConfigMap{
		"bootstrap.servers": env.Broker, "group.id": topic, "auto.offset.reset": "earliest",
		"auto.commit.interval.ms": 100,
	})
	if err != nil {
		return err
	}
	if err := consumer.Subscribe(topic, nil); err != nil {
		return err
	}
	for {
		if m, ok := consumer.Poll(100).(*kafka.Message); ok {
			if err := store.Save(ctx, string(m.Value)); err != nil {
				return err
			}
		}
	}
}

// StoreAfter stores the offset after the work, and leaves the commit to the client.
func StoreAfter(ctx context.Context) error {
	const topic = "confluent-StoreAfter"
	consumer, err := kafka.NewConsumer(&kafka.ConfigMap{
		"bootstrap.servers": env.Broker, "group.id": topic, "auto.offset.reset": "earliest",
		"auto.commit.interval.ms": 100, "enable.auto.offset.store": false,
	})
	if err != nil {
		return err
	}
	if err := consumer.Subscribe(topic, nil); err != nil {
		return err
	}
	for {
		m, err := consumer.ReadMessage(-1)
		if err != nil {
			return err
		}
		if err := store.Save(ctx, string(m.Value)); err != nil {
			return err
		}
		if _, err := consumer.StoreMessage(m); err != nil {
			return err
		}
	}
}

// StoreBefore stores the offset before the work.
func StoreBefore(ctx context.Context) error {
	const topic = "confluent-StoreBefore"
	consumer, err := kafka.NewConsumer(&kafka.ConfigMap{
		"bootstrap.servers": env.Broker, "group.id": topic, "auto.offset.reset": "earliest",
		"auto.commit.interval.ms": 100, "enable.auto.offset.store": false,
	})
	if err != nil {
		return err
	}
	if err := consumer.Subscribe(topic, nil); err != nil {
		return err
	}
	for {
		m, err := consumer.ReadMessage(-1)
		if err != nil {
			return err
		}
		if _, err := consumer.StoreMessage(m); err != nil {
			return err
		}
		if err := store.Save(ctx, string(m.Value)); err != nil {
			return err
		}
	}
}

// StoreWorkCommit shows that without automatic commits, a stored offset stays in memory until Commit.
func StoreWorkCommit(ctx context.Context) error {
	const topic = "confluent-StoreWorkCommit"
	consumer, err := kafka.NewConsumer(&kafka.ConfigMap{
		"bootstrap.servers": env.Broker, "group.id": topic, "auto.offset.reset": "earliest",
		"enable.auto.commit": false, "enable.auto.offset.store": false,
	})
	if err != nil {
		return err
	}
	if err := consumer.Subscribe(topic, nil); err != nil {
		return err
	}
	for {
		m, err := consumer.ReadMessage(-1)
		if err != nil {
			return err
		}
		if _, err := consumer.StoreMessage(m); err != nil {
			return err
		}
		if err := store.Save(ctx, string(m.Value)); err != nil {
			return err
		}
		if _, err := consumer.Commit(); err != nil {
			return err
		}
	}
}

// CommitMessageAfter commits a message after its work.
func CommitMessageAfter(ctx context.Context) error {
	const topic = "confluent-CommitMessageAfter"
	consumer, err := kafka.NewConsumer(&kafka.ConfigMap{
		"bootstrap.servers": env.Broker, "group.id": topic, "auto.offset.reset": "earliest",
		"enable.auto.commit": false,
	})
	if err != nil {
		return err
	}
	if err := consumer.Subscribe(topic, nil); err != nil {
		return err
	}
	for {
		m, err := consumer.ReadMessage(-1)
		if err != nil {
			return err
		}
		if err := store.Save(ctx, string(m.Value)); err != nil {
			return err
		}
		if _, err := consumer.CommitMessage(m); err != nil {
			return err
		}
	}
}

// CommitMessageBefore commits a message before its work.
func CommitMessageBefore(ctx context.Context) error {
	const topic = "confluent-CommitMessageBefore"
	consumer, err := kafka.NewConsumer(&kafka.ConfigMap{
		"bootstrap.servers": env.Broker, "group.id": topic, "auto.offset.reset": "earliest",
		"enable.auto.commit": false,
	})
	if err != nil {
		return err
	}
	if err := consumer.Subscribe(topic, nil); err != nil {
		return err
	}
	for {
		m, err := consumer.ReadMessage(-1)
		if err != nil {
			return err
		}
		if _, err := consumer.CommitMessage(m); err != nil {
			return err
		}
		if err := store.Save(ctx, string(m.Value)); err != nil {
			return err
		}
	}
}

// CommitMessageWithAutoCommit shows that a manual commit does not turn the automatic one off.
func CommitMessageWithAutoCommit(ctx context.Context) error {
	const topic = "confluent-CommitMessageWithAutoCommit"
	consumer, err := kafka.NewConsumer(&kafka.ConfigMap{
		"bootstrap.servers": env.Broker, "group.id": topic, "auto.offset.reset": "earliest",
		"auto.commit.interval.ms": 100,
	})
	if err != nil {
		return err
	}
	if err := consumer.Subscribe(topic, nil); err != nil {
		return err
	}
	for {
		m, err := consumer.ReadMessage(-1)
		if err != nil {
			return err
		}
		if err := store.Save(ctx, string(m.Value)); err != nil {
			return err
		}
		if _, err := consumer.CommitMessage(m); err != nil {
			return err
		}
	}
}

// CommitAfter commits the stored offsets after the work.
func CommitAfter(ctx context.Context) error {
	const topic = "confluent-CommitAfter"
	consumer, err := kafka.NewConsumer(&kafka.ConfigMap{
		"bootstrap.servers": env.Broker, "group.id": topic, "auto.offset.reset": "earliest",
		"enable.auto.commit": false,
	})
	if err != nil {
		return err
	}
	if err := consumer.Subscribe(topic, nil); err != nil {
		return err
	}
	for {
		m, err := consumer.ReadMessage(-1)
		if err != nil {
			return err
		}
		if err := store.Save(ctx, string(m.Value)); err != nil {
			return err
		}
		if _, err := consumer.Commit(); err != nil {
			return err
		}
	}
}

// CommitDeferred shows that a final Commit covers the message that has failed.
func CommitDeferred(ctx context.Context) error {
	const topic = "confluent-CommitDeferred"
	consumer, err := kafka.NewConsumer(&kafka.ConfigMap{
		"bootstrap.servers": env.Broker, "group.id": topic, "auto.offset.reset": "earliest",
		"enable.auto.commit": false,
	})
	if err != nil {
		return err
	}
	if err := consumer.Subscribe(topic, nil); err != nil {
		return err
	}
	defer consumer.Commit()
	for {
		m, err := consumer.ReadMessage(-1)
		if err != nil {
			return err
		}
		if err := store.Save(ctx, string(m.Value)); err != nil {
			return err
		}
	}
}

// CommitOwnOffset shows that CommitOffsets takes the next offset to read.
func CommitOwnOffset(ctx context.Context) error {
	const topic = "confluent-CommitOwnOffset"
	consumer, err := kafka.NewConsumer(&kafka.ConfigMap{
		"bootstrap.servers": env.Broker, "group.id": topic, "auto.offset.reset": "earliest",
		"enable.auto.commit": false,
	})
	if err != nil {
		return err
	}
	if err := consumer.Subscribe(topic, nil); err != nil {
		return err
	}
	for {
		m, err := consumer.ReadMessage(-1)
		if err != nil {
			return err
		}
		if _, err := consumer.CommitOffsets([]kafka.TopicPartition{m.TopicPartition}); err != nil {
			return err
		}
		if err := store.Save(ctx, string(m.Value)); err != nil {
			return err
		}
	}
}

// SkipFailed shows that the next commit covers a message that was skipped.
func SkipFailed(ctx context.Context) error {
	const topic = "confluent-SkipFailed"
	consumer, err := kafka.NewConsumer(&kafka.ConfigMap{
		"bootstrap.servers": env.Broker, "group.id": topic, "auto.offset.reset": "earliest",
		"enable.auto.commit": false,
	})
	if err != nil {
		return err
	}
	if err := consumer.Subscribe(topic, nil); err != nil {
		return err
	}
	for {
		m, err := consumer.ReadMessage(-1)
		if err != nil {
			return err
		}
		if err := store.Save(ctx, string(m.Value)); err != nil {
			log.Print(err)
			continue
		}
		if _, err := consumer.CommitMessage(m); err != nil {
			return err
		}
	}
}

// SeekBack seeks back to a message that has failed.
func SeekBack(ctx context.Context) error {
	const topic = "confluent-SeekBack"
	consumer, err := kafka.NewConsumer(&kafka.ConfigMap{
		"bootstrap.servers": env.Broker, "group.id": topic, "auto.offset.reset": "earliest",
		"enable.auto.commit": false,
	})
	if err != nil {
		return err
	}
	if err := consumer.Subscribe(topic, nil); err != nil {
		return err
	}
	for {
		m, err := consumer.ReadMessage(-1)
		if err != nil {
			return err
		}
		if err := store.Save(ctx, string(m.Value)); err != nil {
			if _, err := consumer.SeekPartitions([]kafka.TopicPartition{m.TopicPartition}); err != nil {
				return err
			}
			continue
		}
		if _, err := consumer.CommitMessage(m); err != nil {
			return err
		}
	}
}

// ForwardProduce shows that Produce only buffers.
func ForwardProduce(context.Context) error {
	const topic, output = "confluent-ForwardProduce", "confluent-ForwardProduce-out"
	consumer, err := kafka.NewConsumer(&kafka.ConfigMap{
		"bootstrap.servers": env.Broker, "group.id": topic, "auto.offset.reset": "earliest",
		"enable.auto.commit": false,
	})
	if err != nil {
		return err
	}
	if err := consumer.Subscribe(topic, nil); err != nil {
		return err
	}
	producer, err := kafka.NewProducer(&kafka.ConfigMap{"bootstrap.servers": env.Broker})
	if err != nil {
		return err
	}
	for {
		m, err := consumer.ReadMessage(-1)
		if err != nil {
			return err
		}
		if err := producer.Produce(&kafka.Message{TopicPartition: kafka.TopicPartition{Topic: new(output)}, Value: m.Value}, nil); err != nil {
			return err
		}
		if _, err := consumer.CommitMessage(m); err != nil {
			return err
		}
	}
}

// ForwardReport tests the delivery report and then commits.
func ForwardReport(context.Context) error {
	const topic, output = "confluent-ForwardReport", "confluent-ForwardReport-out"
	consumer, err := kafka.NewConsumer(&kafka.ConfigMap{
		"bootstrap.servers": env.Broker, "group.id": topic, "auto.offset.reset": "earliest",
		"enable.auto.commit": false,
	})
	if err != nil {
		return err
	}
	if err := consumer.Subscribe(topic, nil); err != nil {
		return err
	}
	producer, err := kafka.NewProducer(&kafka.ConfigMap{"bootstrap.servers": env.Broker})
	if err != nil {
		return err
	}
	reports := make(chan kafka.Event, 1)
	for {
		m, err := consumer.ReadMessage(-1)
		if err != nil {
			return err
		}
		if err := producer.Produce(&kafka.Message{TopicPartition: kafka.TopicPartition{Topic: new(output)}, Value: m.Value}, reports); err != nil {
			return err
		}
		if err := (<-reports).(*kafka.Message).TopicPartition.Error; err != nil {
			return err
		}
		if _, err := consumer.CommitMessage(m); err != nil {
			return err
		}
	}
}

// ForwardReportUnread waits for the delivery report, but does not test it.
func ForwardReportUnread(context.Context) error {
	const topic, output = "confluent-ForwardReportUnread", "confluent-ForwardReportUnread-out"
	consumer, err := kafka.NewConsumer(&kafka.ConfigMap{
		"bootstrap.servers": env.Broker, "group.id": topic, "auto.offset.reset": "earliest",
		"enable.auto.commit": false,
	})
	if err != nil {
		return err
	}
	if err := consumer.Subscribe(topic, nil); err != nil {
		return err
	}
	producer, err := kafka.NewProducer(&kafka.ConfigMap{"bootstrap.servers": env.Broker})
	if err != nil {
		return err
	}
	reports := make(chan kafka.Event, 1)
	for {
		m, err := consumer.ReadMessage(-1)
		if err != nil {
			return err
		}
		if err := producer.Produce(&kafka.Message{TopicPartition: kafka.TopicPartition{Topic: new(output)}, Value: m.Value}, reports); err != nil {
			return err
		}
		<-reports
		if _, err := consumer.CommitMessage(m); err != nil {
			return err
		}
	}
}

// ForwardInTransaction commits the output and the offset in one transaction.
func ForwardInTransaction(ctx context.Context) error {
	const topic, output = "confluent-ForwardInTransaction", "confluent-ForwardInTransaction-out"
	consumer, err := kafka.NewConsumer(&kafka.ConfigMap{
		"bootstrap.servers": env.Broker, "group.id": topic, "auto.offset.reset": "earliest",
		"enable.auto.commit": false,
	})
	if err != nil {
		return err
	}
	if err := consumer.Subscribe(topic, nil); err != nil {
		return err
	}
	producer, err := kafka.NewProducer(&kafka.ConfigMap{"bootstrap.servers": env.Broker, "transactional.id": topic})
	if err != nil {
		return err
	}
	if err := producer.InitTransactions(ctx); err != nil {
		return err
	}
	for {
		m, err := consumer.ReadMessage(-1)
		if err != nil {
			return err
		}
		if err := producer.BeginTransaction(); err != nil {
			return err
		}
		if err := producer.Produce(&kafka.Message{TopicPartition: kafka.TopicPartition{Topic: new(output)}, Value: m.Value}, nil); err != nil {
			return err
		}
		group, err := consumer.GetConsumerGroupMetadata()
		if err != nil {
			return err
		}
		next := m.TopicPartition
		next.Offset++
		if err := producer.SendOffsetsToTransaction(ctx, []kafka.TopicPartition{next}, group); err != nil {
			return err
		}
		if err := producer.CommitTransaction(ctx); err != nil {
			return err
		}
	}
}

// RelayFlush shows that Flush waits, but reports no refusal.
func RelayFlush(ctx context.Context) error {
	const output = "confluent-RelayFlush-out"
	producer, err := kafka.NewProducer(&kafka.ConfigMap{"bootstrap.servers": env.Broker, "go.delivery.reports": false})
	if err != nil {
		return err
	}
	for range time.Tick(100 * time.Millisecond) {
		events, err := store.Unsent(ctx)
		if err != nil {
			return err
		}
		for _, e := range events {
			if err := producer.Produce(&kafka.Message{TopicPartition: kafka.TopicPartition{Topic: new(output)}, Value: []byte(e.Payload)}, nil); err != nil {
				return err
			}
			if producer.Flush(60_000) > 0 {
				return errors.New("the broker does not answer")
			}
			if err := store.MarkSent(ctx, e.ID); err != nil {
				return err
			}
		}
	}
	return nil
}

// RelayTransaction marks a row after CommitTransaction.
func RelayTransaction(ctx context.Context) error {
	const topic, output = "confluent-RelayTransaction", "confluent-RelayTransaction-out"
	producer, err := kafka.NewProducer(&kafka.ConfigMap{"bootstrap.servers": env.Broker, "transactional.id": topic})
	if err != nil {
		return err
	}
	if err := producer.InitTransactions(ctx); err != nil {
		return err
	}
	for range time.Tick(100 * time.Millisecond) {
		events, err := store.Unsent(ctx)
		if err != nil {
			return err
		}
		for _, e := range events {
			if err := producer.BeginTransaction(); err != nil {
				return err
			}
			if err := producer.Produce(&kafka.Message{TopicPartition: kafka.TopicPartition{Topic: new(output)}, Value: []byte(e.Payload)}, nil); err != nil {
				return err
			}
			if err := producer.CommitTransaction(ctx); err != nil {
				return err
			}
			if err := store.MarkSent(ctx, e.ID); err != nil {
				return err
			}
		}
	}
	return nil
}

// RelayInsideTransaction marks a row after its delivery report, but before CommitTransaction.
func RelayInsideTransaction(ctx context.Context) error {
	const topic, output = "confluent-RelayInsideTransaction", "confluent-RelayInsideTransaction-out"
	producer, err := kafka.NewProducer(&kafka.ConfigMap{"bootstrap.servers": env.Broker, "transactional.id": topic})
	if err != nil {
		return err
	}
	if err := producer.InitTransactions(ctx); err != nil {
		return err
	}
	reports := make(chan kafka.Event, 1)
	for range time.Tick(100 * time.Millisecond) {
		events, err := store.Unsent(ctx)
		if err != nil {
			return err
		}
		for _, e := range events {
			if err := producer.BeginTransaction(); err != nil {
				return err
			}
			if err := producer.Produce(&kafka.Message{TopicPartition: kafka.TopicPartition{Topic: new(output)}, Value: []byte(e.Payload)}, reports); err != nil {
				return err
			}
			if err := (<-reports).(*kafka.Message).TopicPartition.Error; err != nil {
				return err
			}
			if err := store.MarkSent(ctx, e.ID); err != nil {
				return err
			}
			if err := producer.CommitTransaction(ctx); err != nil {
				return err
			}
		}
	}
	return nil
}
