package kafka

import (
	"context"

	"github.com/segmentio/kafka-go"
)

var wrongGlobal = &kafka.Writer{Topic: "orders"} // want no-acks "without RequiredAcks"

type sender interface {
	WriteMessages(context.Context, ...kafka.Message) error
}

type Orders struct{ w sender }

func wrongDefault(addr string) *Orders {
	return &Orders{&kafka.Writer{ // want no-acks "kafka.Writer without RequiredAcks"
		Addr:  kafka.TCP(addr),
		Topic: "orders", // created by the operator
	}}
}

func (o *Orders) Paid(ctx context.Context, body []byte) error {
	return o.w.WriteMessages(ctx, kafka.Message{Value: body})
}

func (o *Orders) Shipped(ctx context.Context, body []byte) error {
	return o.w.WriteMessages(ctx, kafka.Message{Value: body})
}

func wrongValue(ctx context.Context, m kafka.Message) error {
	w := kafka.Writer{Topic: "orders"} // want no-acks "without RequiredAcks"
	return w.WriteMessages(ctx, m)
}

func wrongExplicit() *kafka.Writer {
	return &kafka.Writer{
		RequiredAcks: kafka.RequireNone, // want no-acks "RequiredAcks=0"
	}
}

func wrongAsync() *kafka.Writer {
	return kafka.NewWriter(kafka.WriterConfig{
		Async: true, // want unread-results "Async=true"
	})
}

func rightPlaceholder(err error) (*kafka.Writer, error) { return &kafka.Writer{}, err }

func rightConstructor(ctx context.Context, m kafka.Message) error {
	return kafka.NewWriter(kafka.WriterConfig{Topic: "orders"}).WriteMessages(ctx, m) // verdict confirmed
}

func rightAssigned(ctx context.Context, m kafka.Message) error {
	w := &kafka.Writer{Topic: "orders"}
	w.RequiredAcks = kafka.RequireOne
	return w.WriteMessages(ctx, m) // verdict confirmed
}

func rightConfigured(ctx context.Context, m kafka.Message, durable bool) error {
	w := &kafka.Writer{Topic: "orders"}
	if durable {
		w.RequiredAcks = kafka.RequireAll
	}
	return w.WriteMessages(ctx, m) // verdict producer-unresolved
}

func rightCompletion(ctx context.Context, m kafka.Message, done func([]kafka.Message, error)) error {
	w := &kafka.Writer{RequiredAcks: kafka.RequireAll, Async: true, Completion: done}
	defer w.Close()
	return w.WriteMessages(ctx, m) // verdict confirmed-later
}

func rightByTopic(ctx context.Context, body []byte) error {
	w := &kafka.Writer{Topic: "metrics"} // verdict telemetry-name
	return w.WriteMessages(ctx, kafka.Message{Value: body})
}

func rightDeclared(ctx context.Context, body []byte) error {
	w := &kafka.Writer{Topic: "presence"} // verdict declared-delivery
	return w.WriteMessages(ctx, kafka.Message{Value: body})
}
