// Marks uses Kafka clients that do not commit on their own, and offsets that cover less than they seem to.
package main

import (
	"context"
	"database/sql"
	"log"

	"github.com/IBM/sarama"
	"github.com/confluentinc/confluent-kafka-go/v2/kafka"
	"github.com/twmb/franz-go/pkg/kgo"
)

var db *sql.DB

func save(id []byte) error {
	_, err := db.Exec("INSERT INTO orders (id) VALUES ($1) ON CONFLICT DO NOTHING", id)
	return err
}

func main() {
	ctx, config := context.Background(), sarama.NewConfig()
	config.Consumer.Offsets.AutoCommit.Enable = false
	group, _ := sarama.NewConsumerGroup(nil, "g", config)
	go group.Consume(ctx, nil, commitsLast{})
	go group.Consume(ctx, nil, commitsFirst{})
	go group.Consume(ctx, nil, marksOwnOffset{})
	automatic, _ := sarama.NewConsumerGroup(nil, "h", sarama.NewConfig())
	go automatic.Consume(ctx, nil, &commitsMeanwhile{})
	go commitsWhatWasRead()
	go commitsWhatWasStored()
	pollsOneRecord(ctx)
}

type session struct{}

func (session) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (session) Cleanup(sarama.ConsumerGroupSession) error { return nil }

type commitsLast struct{ session }

func (commitsLast) ConsumeClaim(s sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for m := range claim.Messages() {
		s.MarkMessage(m, "") // earlyack: ack-after-effects
		if err := save(m.Value); err != nil {
			log.Fatal(err)
		}
		s.Commit()
	}
	return nil
}

type commitsMeanwhile struct{ session }

func (*commitsMeanwhile) ConsumeClaim(s sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for m := range claim.Messages() {
		s.MarkMessage(m, "") // earlyack: before-effect
		if err := save(m.Value); err != nil {
			log.Fatal(err)
		}
		s.Commit()
	}
	return nil
}

type commitsFirst struct{ session }

func (commitsFirst) ConsumeClaim(s sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for m := range claim.Messages() {
		s.MarkMessage(m, "") // earlyack: before-effect
		s.Commit()
		if err := save(m.Value); err != nil {
			log.Fatal(err)
		}
	}
	return nil
}

type marksOwnOffset struct{ session }

func (marksOwnOffset) ConsumeClaim(s sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for m := range claim.Messages() {
		s.MarkOffset(m.Topic, m.Partition, m.Offset, "") // earlyack: ack-after-effects
		s.Commit()
		if err := save(m.Value); err != nil {
			return err
		}
	}
	return nil
}

func commitsWhatWasRead() error {
	c, _ := kafka.NewConsumer(&kafka.ConfigMap{"enable.auto.commit": false})
	defer c.Commit()
	for {
		m, err := c.ReadMessage(-1)
		if err != nil {
			return err
		}
		if err := save(m.Value); err != nil { // earlyack: on-failure
			return err
		}
	}
}

func commitsWhatWasStored() error {
	c, _ := kafka.NewConsumer(&kafka.ConfigMap{"enable.auto.commit": false, "enable.auto.offset.store": false})
	defer c.Commit() // earlyack: ack-after-effects
	for {
		m, err := c.ReadMessage(-1)
		if err != nil {
			return err
		}
		if err := save(m.Value); err != nil {
			return err
		}
		c.StoreMessage(m) // earlyack: ack-after-effects
	}
}

func pollsOneRecord(ctx context.Context) {
	c, _ := kgo.NewClient(kgo.ConsumerGroup("g"), kgo.DisableAutoCommit())
	for {
		for _, r := range c.PollRecords(ctx, 1).Records() {
			if save(r.Value) != nil {
				return
			}
			c.CommitUncommittedOffsets(ctx) // earlyack: ack-after-effects
		}
	}
}
