package kafka

import (
	"context"
	"errors"
	"log"

	"github.com/IBM/sarama"
	confluent "github.com/confluentinc/confluent-kafka-go/v2/kafka"
	"github.com/twmb/franz-go/pkg/kgo"
)

func wrongSharedConfig() *sarama.Config {
	cfg := sarama.NewConfig()
	cfg.Producer.RequiredAcks = sarama.NoResponse // want no-acks "Producer.RequiredAcks=0"
	return cfg
}

func fromClient(addrs []string) (sarama.SyncProducer, error) {
	client, err := sarama.NewClient(addrs, wrongSharedConfig())
	if err != nil {
		return nil, err
	}
	return sarama.NewSyncProducerFromClient(client)
}

func wrongErrorsOff(addrs []string) (sarama.AsyncProducer, error) {
	cfg := sarama.NewConfig()
	cfg.Producer.Return.Errors = false // want unread-results "discards delivery results"
	return sarama.NewAsyncProducer(addrs, cfg)
}

func wrongErrorsUnread(addrs []string, m *sarama.ProducerMessage) {
	p, _ := sarama.NewAsyncProducer(addrs, nil)
	defer p.AsyncClose()
	p.Input() <- m // want unread-results "never read"
}

type Feed struct{ p sarama.AsyncProducer }

func NewFeed(addrs []string) *Feed {
	p, _ := sarama.NewAsyncProducer(addrs, sarama.NewConfig())
	go func() {
		for err := range p.Errors() {
			log.Print(err)
		}
	}()
	return &Feed{p}
}

func (f *Feed) rightErrorsRead(m *sarama.ProducerMessage) {
	f.p.Input() <- m // verdict confirmed-later
}

func (f *Feed) wrongDefaultCase(m *sarama.ProducerMessage) {
	select {
	case f.p.Input() <- m: // want buffer-full "default case"
	default:
	}
}

var errBusy = errors.New("busy")

func (f *Feed) rightDefaultCase(m *sarama.ProducerMessage) error {
	select {
	case f.p.Input() <- m:
		return nil
	default:
		return errBusy
	}
}

func wrongNoAck() (*kgo.Client, error) {
	return kgo.NewClient(
		kgo.DisableIdempotentWrite(),
		kgo.RequiredAcks(kgo.NoAck()), // want no-acks "RequiredAcks=NoAck"
	)
}

func wrongPromises(ctx context.Context, r *kgo.Record) error {
	cl, _ := kgo.NewClient()
	cl.Produce(ctx, r, nil)                         // want unread-results "never read"
	cl.Produce(ctx, r, func(*kgo.Record, error) {}) // want unread-results "never read"
	cl.ProduceSync(ctx, r)                          // want unawaited "never checked"
	return cl.Flush(ctx)
}

func wrongCloseOnly(ctx context.Context, r *kgo.Record) {
	cl, _ := kgo.NewClient()
	defer cl.Close()
	cl.Produce(ctx, r, func(_ *kgo.Record, err error) { log.Print(err) }) // want no-flush "never flushed"
}

func rightSync(ctx context.Context, addrs []string, r *kgo.Record) error {
	cl, _ := kgo.NewClient(kgo.SeedBrokers(addrs...))
	return cl.ProduceSync(ctx, r).FirstErr() // verdict confirmed
}

func wrongAcks() (*confluent.Producer, error) {
	return confluent.NewProducer(&confluent.ConfigMap{
		"acks": 0, // want no-acks "acks=0"
	})
}

func wrongEventsUnread(m *confluent.Message) error {
	p, _ := confluent.NewProducer(&confluent.ConfigMap{})
	defer p.Flush(1000)
	return p.Produce(m, nil) // want unread-results "never read"
}

func rightDeliveryChannel(m *confluent.Message) error {
	p, _ := confluent.NewProducer(&confluent.ConfigMap{"acks": "all"})
	done := make(chan confluent.Event, 1)
	if err := p.Produce(m, done); err != nil { // verdict confirmed
		return err
	}
	return (<-done).(*confluent.Message).TopicPartition.Error
}
