package main

import (
	"context"
	"log"
	"strings"
	"time"

	"github.com/IBM/sarama"
	confluent "github.com/confluentinc/confluent-kafka-go/v2/kafka"
	"github.com/segmentio/kafka-go"
	"github.com/twmb/franz-go/pkg/kgo"
)

// The clients have their default settings, unless those are unsafe. The flaw "early" commits before
// the work, and "careless" does not wait for the broker.

const group, bookings, receipts = "lockers", "bookings", "receipts"

var background = context.Background()

type saramaHandler struct{}

func (saramaHandler) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (saramaHandler) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (saramaHandler) ConsumeClaim(s sarama.ConsumerGroupSession, c sarama.ConsumerGroupClaim) error {
	for m := range c.Messages() {
		if flaw == "early" {
			s.MarkMessage(m, "") // it is committed within a second
		}
		handle(string(m.Value))
		s.MarkMessage(m, "")
	}
	return nil
}

func consumeSarama() {
	g := must(sarama.NewConsumerGroup([]string{address}, group, sarama.NewConfig()))
	for {
		log.Print(g.Consume(background, []string{bookings}, saramaHandler{}))
		time.Sleep(200 * time.Millisecond)
	}
}

func publisherSarama() publisher {
	config := sarama.NewConfig()
	if config.Producer.Return.Successes = flaw != "careless"; flaw != "leader-only" {
		config.Producer.RequiredAcks = sarama.WaitForAll
	}
	p := must(sarama.NewAsyncProducer([]string{address}, config))
	return func(id string) error {
		p.Input() <- &sarama.ProducerMessage{Topic: receipts, Key: sarama.StringEncoder(id), Value: sarama.StringEncoder(id)}
		var enough <-chan time.Time
		switch flaw {
		case "careless":
			return nil
		case "impatient":
			enough = time.After(2 * time.Second)
		}
		select {
		case err := <-p.Errors():
			return err
		case <-p.Successes():
		case <-enough:
		}
		return nil
	}
}

func consumeKafkaGo() {
	config := kafka.ReaderConfig{Brokers: []string{address}, GroupID: group, Topic: bookings}
	if flaw == "no-group" {
		config.GroupID = ""
	}
	for r := kafka.NewReader(config); ; {
		m := must(r.FetchMessage(background))
		work := func() { handle(string(m.Value)) }
		commit := func() { check(r.CommitMessages(background, m)) }
		switch flaw {
		case "early":
			commit()
			work()
		case "no-group":
			work()
		case "pool":
			go func() {
				retry(func() error { return book(string(m.Value)) })
				commit()
			}()
		case "reads-on":
			if book(string(m.Value)) == nil {
				commit()
			}
		default:
			work()
			commit()
		}
	}
}

func publisherKafkaGo() publisher {
	w := &kafka.Writer{Addr: kafka.TCP(address), Topic: receipts, Async: flaw == "async"} // a batch waits for a second
	if flaw != "careless" {
		w.RequiredAcks = kafka.RequireAll
	}
	patience := time.Hour
	if flaw == "hasty" { // this is right, but it gives up if a publish is paused for a tick
		w.BatchSize, patience = 1, 2*time.Second
	}
	return func(id string) error {
		ctx, cancel := context.WithTimeout(background, patience)
		defer cancel()
		return w.WriteMessages(ctx, kafka.Message{Key: []byte(id), Value: []byte(id)})
	}
}

func consumeFranz() {
	if strings.HasPrefix(flaw, "batch") {
		consumeBatches()
	}
	// Every five seconds it commits what the poll before the last has returned.
	c := must(kgo.NewClient(kgo.SeedBrokers(address), kgo.ConsumerGroup(group), kgo.ConsumeTopics(bookings)))
	for {
		for _, r := range c.PollFetches(background).Records() {
			if flaw == "early" {
				check(c.CommitRecords(background, r))
			}
			handle(string(r.Value))
		}
	}
}

func publisherFranz() publisher {
	c := must(kgo.NewClient(kgo.SeedBrokers(address), kgo.DefaultProduceTopic(receipts)))
	return func(id string) error {
		record := kgo.KeyStringRecord(id, id)
		record.Headers = []kgo.RecordHeader{{Key: "compresses", Value: make([]byte, 500)}}
		if flaw == "careless" {
			c.Produce(background, record, nil)
			return nil
		}
		return c.ProduceSync(background, record).FirstErr()
	}
}

func consumeConfluent() {
	// By default it stores an offset when the message is read, and commits that within five seconds.
	c := must(confluent.NewConsumer(&confluent.ConfigMap{"bootstrap.servers": address, "group.id": group, "enable.auto.offset.store": flaw == "early"}))
	check(c.Subscribe(bookings, nil))
	for {
		m, err := c.ReadMessage(-1)
		if err != nil {
			log.Print(err)
			continue
		}
		if handle(string(m.Value)); flaw != "early" {
			must(c.StoreMessage(m))
		}
	}
}

func publisherConfluent() publisher {
	p, topic := must(confluent.NewProducer(&confluent.ConfigMap{"bootstrap.servers": address})), receipts
	return func(id string) error {
		report := make(chan confluent.Event, 1)
		to := confluent.TopicPartition{Topic: &topic, Partition: confluent.PartitionAny}
		if err := p.Produce(&confluent.Message{TopicPartition: to, Key: []byte(id), Value: []byte(id)}, report); err != nil || flaw == "careless" {
			return err
		}
		return (<-report).(*confluent.Message).TopicPartition.Error
	}
}
