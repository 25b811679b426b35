package modes

import (
	"context"
	"log"
	"sync"

	"cloud.google.com/go/pubsub/v2"
	"github.com/IBM/sarama"
	"github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"
	"github.com/confluentinc/confluent-kafka-go/v2/kafka"
	"github.com/nats-io/nats.go/jetstream"
	amqp "github.com/rabbitmq/amqp091-go"
	"github.com/twmb/franz-go/pkg/kgo"
)

// Each of these consumers forwards its messages with a publish whose error is not the broker's answer.

func BatchedOnly(ctx context.Context, in *pubsub.Subscriber, out *pubsub.Publisher) {
	in.Receive(ctx, func(ctx context.Context, m *pubsub.Message) {
		out.Publish(ctx, &pubsub.Message{Data: m.Data})
		m.Ack() // earlyack: before-effect
	})
}

func BatchAwaited(ctx context.Context, in *pubsub.Subscriber, out *pubsub.Publisher) {
	in.Receive(ctx, func(ctx context.Context, m *pubsub.Message) {
		if err := await(ctx, out.Publish(ctx, &pubsub.Message{Data: m.Data})); err != nil {
			m.Nack()
			return
		}
		m.Ack() // earlyack: ack-after-effects
	})
}

func await(ctx context.Context, result *pubsub.PublishResult) error {
	_, err := result.Get(ctx)
	return err
}

func BatchedAfterWork(ctx context.Context, in *pubsub.Subscriber, out *pubsub.Publisher) {
	in.Receive(ctx, func(ctx context.Context, m *pubsub.Message) {
		if save(m.Data) != nil {
			m.Nack()
			return
		}
		out.Publish(ctx, &pubsub.Message{Data: m.Data})
		m.Ack() // earlyack: confirmed-later
	})
}

func FutureDropped(ctx context.Context, js jetstream.JetStream) {
	c, _ := js.CreateConsumer(ctx, "S", jetstream.ConsumerConfig{Durable: "dropped"})
	c.Consume(func(m jetstream.Msg) {
		if _, err := js.PublishAsync("out", m.Data()); err != nil {
			m.Nak()
			return
		}
		m.Ack() // earlyack: before-effect
	})
}

func FutureRead(ctx context.Context, js jetstream.JetStream) {
	c, _ := js.CreateConsumer(ctx, "S", jetstream.ConsumerConfig{Durable: "read"})
	c.Consume(func(m jetstream.Msg) {
		future, err := js.PublishAsync("out", m.Data())
		if err != nil {
			m.Nak()
			return
		}
		select {
		case <-future.Ok():
			m.Ack() // earlyack: ack-after-effects
		case <-future.Err():
			m.Nak()
		}
	})
}

func RefusalIgnored(ctx context.Context, conn *amqp.Connection) {
	ch, _ := conn.Channel()
	ch.Confirm(false)
	in, _ := ch.Consume("in", "", false, false, false, false, nil)
	for d := range in {
		answer, err := ch.PublishWithDeferredConfirm("", "out", false, false, amqp.Publishing{Body: d.Body})
		if err != nil {
			return
		}
		if _, err := answer.WaitContext(ctx); err != nil {
			return
		}
		d.Ack(false) // earlyack: before-effect
	}
}

func RefusalHeeded(ctx context.Context, conn *amqp.Connection) {
	ch, _ := conn.Channel()
	ch.Confirm(false)
	in, _ := ch.Consume("in", "", false, false, false, false, nil)
	for d := range in {
		answer, err := ch.PublishWithDeferredConfirm("", "out", false, false, amqp.Publishing{Body: d.Body})
		if err != nil {
			return
		}
		if stored, err := answer.WaitContext(ctx); err != nil || !stored {
			return
		}
		d.Ack(false) // earlyack: ack-after-effects
	}
}

func EntriesUnread(ctx context.Context, c *sqs.Client, in, out *string) error {
	got, err := c.ReceiveMessage(ctx, &sqs.ReceiveMessageInput{QueueUrl: in})
	if err != nil {
		return err
	}
	for _, m := range got.Messages {
		entries := []types.SendMessageBatchRequestEntry{{Id: m.MessageId, MessageBody: m.Body}}
		if _, err := c.SendMessageBatch(ctx, &sqs.SendMessageBatchInput{QueueUrl: out, Entries: entries}); err != nil {
			return err
		}
		c.DeleteMessage(ctx, &sqs.DeleteMessageInput{QueueUrl: in, ReceiptHandle: m.ReceiptHandle}) // earlyack: before-effect
	}
	return nil
}

func ReportsLogged(topic *string) {
	c, _ := kafka.NewConsumer(&kafka.ConfigMap{"enable.auto.commit": false})
	p, _ := kafka.NewProducer(&kafka.ConfigMap{})
	go func() {
		for e := range p.Events() {
			log.Print(e)
		}
	}()
	for {
		m, err := c.ReadMessage(-1)
		if err != nil {
			return
		}
		if p.Produce(&kafka.Message{TopicPartition: kafka.TopicPartition{Topic: topic}, Value: m.Value}, nil) != nil {
			return
		}
		c.CommitMessage(m) // earlyack: before-effect
	}
}

func ReportRead(topic *string) {
	c, _ := kafka.NewConsumer(&kafka.ConfigMap{"enable.auto.commit": false})
	p, _ := kafka.NewProducer(&kafka.ConfigMap{})
	for {
		m, err := c.ReadMessage(-1)
		if err != nil {
			return
		}
		report := make(chan kafka.Event, 1)
		if p.Produce(&kafka.Message{TopicPartition: kafka.TopicPartition{Topic: topic}, Value: m.Value}, report) != nil {
			return
		}
		if sent := (<-report).(*kafka.Message); sent.TopicPartition.Error != nil {
			return
		}
		c.CommitMessage(m) // earlyack: ack-after-effects
	}
}

func PromiseLogs(ctx context.Context) {
	c, _ := kgo.NewClient(kgo.ConsumerGroup("g"), kgo.DisableAutoCommit())
	for {
		for _, r := range c.PollFetches(ctx).Records() {
			c.Produce(ctx, &kgo.Record{Topic: "out", Value: r.Value}, func(_ *kgo.Record, err error) { log.Print(err) })
		}
		c.CommitUncommittedOffsets(ctx) // earlyack: before-effect
	}
}

func PromiseAwaited(ctx context.Context) {
	c, _ := kgo.NewClient(kgo.ConsumerGroup("g"), kgo.DisableAutoCommit())
	for {
		var pending sync.WaitGroup
		for _, r := range c.PollFetches(ctx).Records() {
			pending.Add(1)
			c.Produce(ctx, &kgo.Record{Topic: "out", Value: r.Value}, func(_ *kgo.Record, err error) {
				if err != nil {
					log.Fatal(err)
				}
				pending.Done()
			})
		}
		pending.Wait()
		c.CommitUncommittedOffsets(ctx) // earlyack: confirmed-later
	}
}

func FirstErrorAwaited(ctx context.Context) {
	c, _ := kgo.NewClient(kgo.ConsumerGroup("g"), kgo.DisableAutoCommit())
	for {
		first := kgo.AbortingFirstErrPromise(c)
		for _, r := range c.PollFetches(ctx).Records() {
			c.Produce(ctx, &kgo.Record{Topic: "out", Value: r.Value}, first.Promise())
		}
		if first.Err() != nil {
			return
		}
		c.CommitUncommittedOffsets(ctx) // earlyack: confirmed-later
	}
}

func NextPollCommits(ctx context.Context) {
	c, _ := kgo.NewClient(kgo.ConsumerGroup("g"))
	for {
		for _, r := range c.PollFetches(ctx).Records() {
			c.Produce(ctx, &kgo.Record{Topic: "out", Value: r.Value}, nil) // earlyack: before-effect
		}
	}
}

type Unanswered struct{ out sarama.AsyncProducer }

func (Unanswered) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (Unanswered) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (h Unanswered) ConsumeClaim(s sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for m := range claim.Messages() {
		select {
		case h.out.Input() <- &sarama.ProducerMessage{Topic: "out", Value: sarama.ByteEncoder(m.Value)}:
		case <-s.Context().Done():
			return nil
		}
		s.MarkMessage(m, "") // earlyack: before-effect
	}
	return nil
}

func NewUnanswered(brokers []string) Unanswered {
	out, _ := sarama.NewAsyncProducer(brokers, nil)
	go func() {
		for err := range out.Errors() {
			log.Print(err)
		}
	}()
	return Unanswered{out}
}

func NeverAnswered(conn *amqp.Connection) {
	ch, _ := conn.Channel()
	in, _ := ch.Consume("in", "", false, false, false, false, nil)
	for d := range in {
		if ch.Publish("", "out", false, false, amqp.Publishing{Body: d.Body}) != nil {
			return
		}
		d.Ack(false) // earlyack: no-confirmation
	}
}

func AckInTransaction(conn *amqp.Connection) {
	ch, _ := conn.Channel()
	ch.Tx()
	in, _ := ch.Consume("in", "", false, false, false, false, nil)
	for d := range in {
		d.Ack(false) // earlyack: ack-after-effects
		if save(d.Body) != nil {
			return
		}
		ch.TxCommit()
	}
}

func AckBesideTransaction(conn *amqp.Connection) {
	ch, _ := conn.Channel()
	out, _ := conn.Channel()
	out.Tx()
	in, _ := ch.Consume("in", "", false, false, false, false, nil)
	for d := range in {
		d.Ack(false) // earlyack: before-effect
		if save(d.Body) != nil {
			return
		}
		out.TxCommit()
	}
}

type Transactional struct {
	Unanswered
	out sarama.SyncProducer
}

func (h Transactional) ConsumeClaim(s sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for m := range claim.Messages() {
		h.out.BeginTxn()
		if _, _, err := h.out.SendMessage(&sarama.ProducerMessage{Topic: "out", Value: sarama.ByteEncoder(m.Value)}); err != nil {
			return err
		}
		s.MarkMessage(m, "") // earlyack: before-effect
		if err := h.out.CommitTxn(); err != nil {
			return err
		}
	}
	return nil
}
