package kafka

import (
	"context"

	"github.com/IBM/sarama"
	confluent "github.com/confluentinc/confluent-kafka-go/v2/kafka"
	"github.com/segmentio/kafka-go"
	"github.com/twmb/franz-go/pkg/kgo"
)

func wrongLeastBytes(ctx context.Context, id []byte) {
	w := &kafka.Writer{
		Balancer: &kafka.LeastBytes{}, // want key-ignored "Balancer=LeastBytes"
	}
	w.WriteMessages(ctx, kafka.Message{Key: id})
	w.WriteMessages(ctx, kafka.Message{Key: id})
}

func wrongDefault(ctx context.Context, id []byte) {
	w := kafka.NewWriter(kafka.WriterConfig{Topic: "orders"}) // want key-ignored "without Balancer"
	w.WriteMessages(ctx, kafka.Message{Key: id})
}

func rightWithoutKeys(ctx context.Context, body []byte) {
	w := &kafka.Writer{Balancer: &kafka.LeastBytes{}}
	w.WriteMessages(ctx, kafka.Message{Value: body}) // verdict order-not-needed
}

func rightMurmur(ctx context.Context, id []byte) {
	w := &kafka.Writer{Balancer: kafka.Murmur2Balancer{}}
	w.WriteMessages(ctx, kafka.Message{Key: id}) // verdict keyed
}

func rightCustom(ctx context.Context, b kafka.Balancer) {
	w := &kafka.Writer{Balancer: b}
	w.WriteMessages(ctx, kafka.Message{Topic: "user.updated"}) // verdict ordering-key-unresolved
}

func wrongRandomPartitioner(addrs []string, id string) {
	cfg := sarama.NewConfig()
	cfg.Producer.Partitioner = sarama.NewRandomPartitioner // want key-ignored "NewRandomPartitioner"
	p, _ := sarama.NewSyncProducer(addrs, cfg)
	p.SendMessage(&sarama.ProducerMessage{Key: sarama.StringEncoder(id)})
}

func wrongChannel(addrs []string, id string) {
	p, _ := sarama.NewAsyncProducer(addrs, nil)
	p.Input() <- &sarama.ProducerMessage{Topic: "user.updated"}         // want no-key "sets no ordering key"
	p.Input() <- &sarama.ProducerMessage{Key: sarama.StringEncoder(id)} // verdict keyed
}

func wrongRoundRobin(ctx context.Context, id []byte) {
	cl, _ := kgo.NewClient(kgo.RecordPartitioner(kgo.RoundRobinPartitioner())) // want key-ignored "RoundRobinPartitioner"
	cl.ProduceSync(ctx, &kgo.Record{Key: id})
}

func wrongAnyPartition(p *confluent.Producer) {
	topic := "user.updated"
	p.Produce(&confluent.Message{TopicPartition: confluent.TopicPartition{Topic: &topic, Partition: confluent.PartitionAny}}, nil) // want no-key "sets no ordering key"
}

func rightFixedPartition(p *confluent.Producer) {
	topic := "user.updated"
	p.Produce(&confluent.Message{TopicPartition: confluent.TopicPartition{Topic: &topic}}, nil) // verdict ordering-key-unresolved
}
