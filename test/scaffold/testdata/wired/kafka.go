package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/IBM/sarama"
	"github.com/segmentio/kafka-go"
	"github.com/twmb/franz-go/pkg/kgo"
)

var (
	binary = []byte{0, 0xff}
	stamp  = time.Now().Truncate(time.Second)
)

func init() { buses["sarama"], buses["kafkago"], buses["franz"] = saramaBus, kafkaGoBus, franzBus }

func kafkaReceiver(topic string) func() (string, string) {
	client, err := kgo.NewClient(kgo.SeedBrokers(os.Getenv("KAFKA_BROKERS")), kgo.ConsumeTopics(topic))
	check(err)
	return func() (_, id string) {
		var fetches kgo.Fetches
		for fetches.NumRecords() == 0 {
			fetches = client.PollRecords(context.Background(), 1)
			check(fetches.Err())
		}
		r := fetches.Records()[0]
		if last := len(r.Headers) - 1; r.Headers[last].Key == "outbox-id" {
			id, r.Headers = string(r.Headers[last].Value), r.Headers[:last]
		}
		return fmt.Sprintf("%s %d %q %q %q %v", r.Topic, r.Partition, r.Key, r.Headers, r.Value, r.Timestamp), id
	}
}

func saramaBus(topic string) bus {
	producer, err := sarama.NewSyncProducer([]string{os.Getenv("KAFKA_BROKERS")}, nil)
	check(err)
	return bus{func(ctx context.Context, body string) error {
		_, offset, err := producer.SendMessage(&sarama.ProducerMessage{
			Topic: topic, Key: sarama.ByteEncoder(binary), Value: sarama.StringEncoder(body), Timestamp: stamp,
			Headers: []sarama.RecordHeader{{Key: []byte("h"), Value: binary}, {Key: []byte("h")}},
		})
		log.Print(offset)
		return err
	}, kafkaReceiver(topic)}
}

type writer struct{ *kafka.Writer }

func kafkaGoBus(topic string) bus {
	// kfake stops answering on a connection after a request without acks.
	w := writer{&kafka.Writer{Addr: kafka.TCP(os.Getenv("KAFKA_BROKERS")), Topic: topic, Balancer: &kafka.Hash{}, BatchSize: 1, Async: true, RequiredAcks: kafka.RequireOne}}
	return bus{func(ctx context.Context, body string) error {
		return w.WriteMessages(ctx, kafka.Message{Key: binary, Value: []byte(body), Time: stamp, Headers: []kafka.Header{{Key: "h", Value: binary}}})
	}, kafkaReceiver(topic)}
}

func franzBus(topic string) bus {
	client, err := kgo.NewClient(kgo.SeedBrokers(os.Getenv("KAFKA_BROKERS")), kgo.DefaultProduceTopic(topic))
	check(err)
	return bus{func(ctx context.Context, body string) error {
		done := make(chan error)
		record := &kgo.Record{Key: binary, Value: []byte(body), Timestamp: stamp, Headers: []kgo.RecordHeader{{Key: "h", Value: binary}}}
		client.Produce(ctx, record, func(_ *kgo.Record, err error) { done <- err })
		return <-done
	}, kafkaReceiver(topic)}
}
