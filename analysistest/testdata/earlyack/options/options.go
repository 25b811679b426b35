// Package options has library calls whose meaning depends on an option or argument.
package options

import (
	"context"
	"database/sql"
	"log"

	"github.com/IBM/sarama"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/message/router/middleware"
	"github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"
	"github.com/hibiken/asynq"
	amqp "github.com/rabbitmq/amqp091-go"
	"github.com/segmentio/kafka-go"
	"github.com/twmb/franz-go/pkg/kgo"
)

var db *sql.DB

func save(body []byte) error {
	_, err := db.Exec("INSERT INTO permits (body) VALUES ($1) ON CONFLICT DO NOTHING", body)
	return err
}

type group struct{}

func (group) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (group) Cleanup(sarama.ConsumerGroupSession) error { return nil }

// CommitsMarked flushes the earlier marks before it stops.
type CommitsMarked struct{ group }

func (CommitsMarked) ConsumeClaim(s sarama.ConsumerGroupSession, c sarama.ConsumerGroupClaim) error {
	for m := range c.Messages() {
		if err := save(m.Value); err != nil {
			s.Commit()
			return err
		}
		s.MarkMessage(m, "")
	}
	return nil
}

// ResetsOffset does not rewind the claim.
type ResetsOffset struct{ group }

func (ResetsOffset) ConsumeClaim(s sarama.ConsumerGroupSession, c sarama.ConsumerGroupClaim) error {
	for m := range c.Messages() {
		if err := save(m.Value); err != nil { // want on-failure
			s.ResetOffset(m.Topic, m.Partition, m.Offset, "")
			continue
		}
		s.MarkMessage(m, "")
	}
	return nil
}

func CommitMarkedOffsets(ctx context.Context, c *kgo.Client) error {
	for {
		for _, r := range c.PollFetches(ctx).Records() {
			if err := save(r.Value); err != nil {
				_ = c.CommitMarkedOffsets(ctx)
				return err
			}
			c.MarkCommitRecords(r)
		}
	}
}

func Greedy(ctx context.Context) error {
	c, err := kgo.NewClient(kgo.ConsumerGroup("permits"), kgo.GreedyAutoCommit()) // want auto-ack
	if err != nil {
		return err
	}
	for {
		for _, r := range c.PollFetches(ctx).Records() {
			if err := save(r.Value); err != nil {
				return err
			}
		}
	}
}

func ShareReleased(r *kgo.Record) {
	r.Ack(kgo.AckRenew)
	if err := save(r.Value); err != nil {
		r.Ack(kgo.AckRelease)
		return
	}
	r.Ack(kgo.AckAccept)
}

func ShareAccepted(r *kgo.Record) error {
	r.Ack(kgo.AckAccept) // want before-effect
	return save(r.Value)
}

func MultipleConcurrently(deliveries <-chan amqp.Delivery) {
	for d := range deliveries {
		go func() {
			if save(d.Body) == nil {
				_ = d.Ack(true) // want out-of-order
			}
		}()
	}
}

func MultipleAfterSkip(deliveries <-chan amqp.Delivery) {
	for d := range deliveries {
		if err := save(d.Body); err != nil { // want on-failure
			log.Print(err)
			continue
		}
		_ = d.Ack(true)
	}
}

func MultipleAfterNack(deliveries <-chan amqp.Delivery) {
	for d := range deliveries {
		if err := save(d.Body); err != nil {
			_ = d.Nack(false, true)
			continue
		}
		_ = d.Ack(true)
	}
}

func ExtendedLease(ctx context.Context, c *sqs.Client, m types.Message) {
	_, _ = c.ChangeMessageVisibility(ctx, &sqs.ChangeMessageVisibilityInput{ReceiptHandle: m.ReceiptHandle, VisibilityTimeout: 90})
	if err := save([]byte(*m.Body)); err != nil { // want on-failure
		log.Print(err)
	}
	_, _ = c.DeleteMessage(ctx, &sqs.DeleteMessageInput{ReceiptHandle: m.ReceiptHandle})
}

type Mirror struct{ async, sync *kafka.Writer }

func NewMirror() *Mirror {
	return &Mirror{async: kafka.NewWriter(kafka.WriterConfig{Async: true}), sync: &kafka.Writer{RequiredAcks: kafka.RequireAll}}
}

func (x *Mirror) Async(ctx context.Context, r *kafka.Reader, m kafka.Message) error {
	if err := x.async.WriteMessages(ctx, kafka.Message{Value: m.Value}); err != nil {
		return err
	}
	return r.CommitMessages(ctx, m) // want before-effect
}

func (x *Mirror) Flushed(ctx context.Context, r *kafka.Reader, m kafka.Message) error {
	if err := x.async.WriteMessages(ctx, kafka.Message{Value: m.Value}); err != nil {
		return err
	}
	if err := x.async.Close(); err != nil {
		return err
	}
	return r.CommitMessages(ctx, m)
}

func (x *Mirror) Sync(ctx context.Context, r *kafka.Reader, m kafka.Message) error {
	if err := x.sync.WriteMessages(ctx, kafka.Message{Value: m.Value}); err != nil {
		return err
	}
	return r.CommitMessages(ctx, m)
}

func Revoked(mux *asynq.ServeMux) {
	mux.HandleFunc("permit", func(_ context.Context, t *asynq.Task) error {
		if err := save(t.Payload()); err != nil { // want on-failure "discards the message"
			return asynq.RevokeTask
		}
		return nil
	})
}

type Permits struct{}

// Register passes a method value, whose synthetic wrapper has no finding of its own.
func (p *Permits) Register(mux *asynq.ServeMux) { mux.HandleFunc("renewal", p.renew) }

func (p *Permits) renew(ctx context.Context, t *asynq.Task) error {
	if _, err := db.ExecContext(ctx, "DELETE FROM permits WHERE body = $1", t.Payload()); err != nil { // want on-failure "discards the message"
		return asynq.RevokeTask
	}
	return nil
}

// Routers adds InstantAck to one router, and to one handler of another.
func Routers(sub message.Subscriber) {
	instant, _ := message.NewRouter(message.RouterConfig{}, nil)
	instant.AddMiddleware(middleware.Recoverer, middleware.InstantAck) // want auto-ack
	instant.AddConsumerHandler("a", "a", sub, func(m *message.Message) error { return save(m.Payload) })

	plain, _ := message.NewRouter(message.RouterConfig{}, nil)
	plain.AddMiddleware(middleware.Recoverer)
	plain.AddConsumerHandler("b", "b", sub, func(m *message.Message) error { return save(m.Payload) })
	h := plain.AddConsumerHandler("c", "c", sub, func(m *message.Message) error { return save(m.Payload) })
	h.AddMiddleware(middleware.InstantAck) // want auto-ack
}
