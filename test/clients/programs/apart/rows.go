// Package apart holds the rows for uses that the linter weighs across a whole module. Beside the
// other rows of its client, each would change their verdicts or get another one itself.
package apart

import (
	"context"
	"time"

	wamqp "github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/components/cqrs"
	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"
	"github.com/segmentio/kafka-go"

	"github.com/deliverylint/deliverylint/test/clients/programs/env"
	"github.com/deliverylint/deliverylint/test/clients/programs/store"
)

// Parcel is the command of the row for cqrs.
type Parcel struct{ ID string }

// AcksAssigned turns the acknowledgements of a kafka-go writer off after NewWriter.
func AcksAssigned(ctx context.Context) error {
	const output = "apart-AcksAssigned-out"
	w := kafka.NewWriter(kafka.WriterConfig{Brokers: []string{env.Broker}, Topic: output, BatchSize: 1})
	w.RequiredAcks = kafka.RequireNone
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

// RejectDeadLetters rejects a failed delivery on a queue with a dead-letter exchange.
func RejectDeadLetters(ctx context.Context) error {
	const topic = "apart-RejectDeadLetters"
	conn, err := amqp.Dial(env.Broker)
	if err != nil {
		return err
	}
	ch, err := conn.Channel()
	if err != nil {
		return err
	}
	if _, err := ch.QueueDeclare(topic, true, false, false, false, amqp.Table{"x-dead-letter-exchange": "amq.direct"}); err != nil {
		return err
	}
	deliveries, err := ch.Consume(topic, "", false, false, false, false, nil)
	if err != nil {
		return err
	}
	for d := range deliveries {
		if err := store.Save(ctx, string(d.Body)); err != nil {
			if err := d.Reject(false); err != nil {
				return err
			}
			continue
		}
		if err := d.Ack(false); err != nil {
			return err
		}
	}
	return nil
}

// CommandAcksErrors shows that watermill's AckCommandHandlingErrors acknowledges a failed command.
func CommandAcksErrors(ctx context.Context) error {
	const topic = "apart-CommandAcksErrors"
	subscriber, err := wamqp.NewSubscriber(wamqp.NewDurableQueueConfig(env.Broker), nil)
	if err != nil {
		return err
	}
	router, err := message.NewRouter(message.RouterConfig{}, nil)
	if err != nil {
		return err
	}
	processor, err := cqrs.NewCommandProcessorWithConfig(router, cqrs.CommandProcessorConfig{
		GenerateSubscribeTopic: func(cqrs.CommandProcessorGenerateSubscribeTopicParams) (string, error) { return topic, nil },
		SubscriberConstructor: func(cqrs.CommandProcessorSubscriberConstructorParams) (message.Subscriber, error) {
			return subscriber, nil
		},
		Marshaler:                cqrs.JSONMarshaler{GenerateName: cqrs.StructName},
		AckCommandHandlingErrors: true,
	})
	if err != nil {
		return err
	}
	err = processor.AddHandlers(cqrs.NewCommandHandler(topic, func(ctx context.Context, p *Parcel) error {
		return store.Save(ctx, p.ID)
	}))
	if err != nil {
		return err
	}
	return router.Run(ctx)
}
