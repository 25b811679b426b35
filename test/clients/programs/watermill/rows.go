// Package watermill holds the rows for ThreeDotsLabs/watermill, on RabbitMQ.
package watermill

import (
	"context"
	"errors"
	"log"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/components/cqrs"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/message/router/middleware"

	"github.com/deliverylint/deliverylint/test/clients/programs/env"
	"github.com/deliverylint/deliverylint/test/clients/programs/store"
)

// Parcel is the command or event of the rows for cqrs.
type Parcel struct{ ID string }

// SubscribeAckAfter acknowledges after the work, and calls Nack after a failure.
func SubscribeAckAfter(ctx context.Context) error {
	const topic = "watermill-SubscribeAckAfter"
	subscriber, err := amqp.NewSubscriber(amqp.NewDurableQueueConfig(env.Broker), nil)
	if err != nil {
		return err
	}
	messages, err := subscriber.Subscribe(ctx, topic)
	if err != nil {
		return err
	}
	for m := range messages {
		if err := store.Save(ctx, string(m.Payload)); err != nil {
			m.Nack()
			continue
		}
		m.Ack()
	}
	return nil
}

// SubscribeAckBefore acknowledges before the work.
func SubscribeAckBefore(ctx context.Context) error {
	const topic = "watermill-SubscribeAckBefore"
	subscriber, err := amqp.NewSubscriber(amqp.NewDurableQueueConfig(env.Broker), nil)
	if err != nil {
		return err
	}
	messages, err := subscriber.Subscribe(ctx, topic)
	if err != nil {
		return err
	}
	for m := range messages {
		m.Ack()
		if err := store.Save(ctx, string(m.Payload)); err != nil {
			return err
		}
	}
	return nil
}

// RouterError returns the error to the router.
func RouterError(ctx context.Context) error {
	const topic = "watermill-RouterError"
	subscriber, err := amqp.NewSubscriber(amqp.NewDurableQueueConfig(env.Broker), nil)
	if err != nil {
		return err
	}
	router, err := message.NewRouter(message.RouterConfig{}, nil)
	if err != nil {
		return err
	}
	router.AddConsumerHandler(topic, topic, subscriber, func(m *message.Message) error {
		return store.Save(ctx, string(m.Payload))
	})
	return router.Run(ctx)
}

// RouterLogged logs the error and returns nil.
func RouterLogged(ctx context.Context) error {
	const topic = "watermill-RouterLogged"
	subscriber, err := amqp.NewSubscriber(amqp.NewDurableQueueConfig(env.Broker), nil)
	if err != nil {
		return err
	}
	router, err := message.NewRouter(message.RouterConfig{}, nil)
	if err != nil {
		return err
	}
	router.AddConsumerHandler(topic, topic, subscriber, func(m *message.Message) error {
		if err := store.Save(ctx, string(m.Payload)); err != nil {
			log.Print(err)
		}
		return nil
	})
	return router.Run(ctx)
}

// RouterAckFirst shows that the router cannot take back the handler's own Ack.
func RouterAckFirst(ctx context.Context) error {
	const topic = "watermill-RouterAckFirst"
	subscriber, err := amqp.NewSubscriber(amqp.NewDurableQueueConfig(env.Broker), nil)
	if err != nil {
		return err
	}
	router, err := message.NewRouter(message.RouterConfig{}, nil)
	if err != nil {
		return err
	}
	router.AddConsumerHandler(topic, topic, subscriber, func(m *message.Message) error {
		m.Ack()
		return store.Save(ctx, string(m.Payload))
	})
	return router.Run(ctx)
}

// NoRequeueOnNack shows that with this option, the message of a failed handler is discarded.
func NoRequeueOnNack(ctx context.Context) error {
	const topic = "watermill-NoRequeueOnNack"
	config := amqp.NewDurableQueueConfig(env.Broker)
	config.Consume.NoRequeueOnNack = true
	subscriber, err := amqp.NewSubscriber(config, nil)
	if err != nil {
		return err
	}
	router, err := message.NewRouter(message.RouterConfig{}, nil)
	if err != nil {
		return err
	}
	router.AddConsumerHandler(topic, topic, subscriber, func(m *message.Message) error {
		return store.Save(ctx, string(m.Payload))
	})
	return router.Run(ctx)
}

// InstantAck shows that this middleware acknowledges before the handler.
func InstantAck(ctx context.Context) error {
	const topic = "watermill-InstantAck"
	subscriber, err := amqp.NewSubscriber(amqp.NewDurableQueueConfig(env.Broker), nil)
	if err != nil {
		return err
	}
	router, err := message.NewRouter(message.RouterConfig{}, nil)
	if err != nil {
		return err
	}
	router.AddMiddleware(middleware.InstantAck)
	router.AddConsumerHandler(topic, topic, subscriber, func(m *message.Message) error {
		return store.Save(ctx, string(m.Payload))
	})
	return router.Run(ctx)
}

// InstantAckOnDefaultRouter shows the same on a router from NewDefaultRouter.
func InstantAckOnDefaultRouter(ctx context.Context) error {
	const topic = "watermill-InstantAckOnDefaultRouter"
	subscriber, err := amqp.NewSubscriber(amqp.NewDurableQueueConfig(env.Broker), nil)
	if err != nil {
		return err
	}
	router := message.NewDefaultRouter(nil)
	router.AddMiddleware(middleware.InstantAck)
	router.AddConsumerHandler(topic, topic, subscriber, func(m *message.Message) error {
		return store.Save(ctx, string(m.Payload))
	})
	return router.Run(ctx)
}

// InstantAckOnHandler adds it to one handler.
func InstantAckOnHandler(ctx context.Context) error {
	const topic = "watermill-InstantAckOnHandler"
	subscriber, err := amqp.NewSubscriber(amqp.NewDurableQueueConfig(env.Broker), nil)
	if err != nil {
		return err
	}
	router, err := message.NewRouter(message.RouterConfig{}, nil)
	if err != nil {
		return err
	}
	handler := router.AddConsumerHandler(topic, topic, subscriber, func(m *message.Message) error {
		return store.Save(ctx, string(m.Payload))
	})
	handler.AddMiddleware(middleware.InstantAck)
	return router.Run(ctx)
}

// Retry shows that Retry passes on the last error.
func Retry(ctx context.Context) error {
	const topic = "watermill-Retry"
	subscriber, err := amqp.NewSubscriber(amqp.NewDurableQueueConfig(env.Broker), nil)
	if err != nil {
		return err
	}
	router, err := message.NewRouter(message.RouterConfig{}, nil)
	if err != nil {
		return err
	}
	router.AddMiddleware(middleware.Recoverer, middleware.Retry{MaxRetries: 2, InitialInterval: time.Millisecond}.Middleware)
	router.AddConsumerHandler(topic, topic, subscriber, func(m *message.Message) error {
		return store.Save(ctx, string(m.Payload))
	})
	return router.Run(ctx)
}

// PoisonQueue shows that PoisonQueue acknowledges a failed message only after it has published it.
func PoisonQueue(ctx context.Context) error {
	const topic = "watermill-PoisonQueue"
	subscriber, err := amqp.NewSubscriber(amqp.NewDurableQueueConfig(env.Broker), nil)
	if err != nil {
		return err
	}
	router, err := message.NewRouter(message.RouterConfig{}, nil)
	if err != nil {
		return err
	}
	config := amqp.NewDurableQueueConfig(env.Broker)
	config.Publish.ConfirmDelivery = true
	publisher, err := amqp.NewPublisher(config, nil)
	if err != nil {
		return err
	}
	poison, err := middleware.PoisonQueue(publisher, topic+"-dead")
	if err != nil {
		return err
	}
	router.AddMiddleware(poison)
	router.AddConsumerHandler(topic, topic, subscriber, func(m *message.Message) error {
		return store.Save(ctx, string(m.Payload))
	})
	return router.Run(ctx)
}

// Deduplicator shows that Deduplicator drops the redelivery of a failed message.
func Deduplicator(ctx context.Context) error {
	const topic = "watermill-Deduplicator"
	subscriber, err := amqp.NewSubscriber(amqp.NewDurableQueueConfig(env.Broker), nil)
	if err != nil {
		return err
	}
	router, err := message.NewRouter(message.RouterConfig{}, nil)
	if err != nil {
		return err
	}
	router.AddMiddleware((&middleware.Deduplicator{}).Middleware)
	router.AddConsumerHandler(topic, topic, subscriber, func(m *message.Message) error {
		return store.Save(ctx, string(m.Payload))
	})
	return router.Run(ctx)
}

// IgnoreErrors shows that IgnoreErrors acknowledges a message whose handler returns a listed error.
func IgnoreErrors(ctx context.Context) error {
	const topic = "watermill-IgnoreErrors"
	subscriber, err := amqp.NewSubscriber(amqp.NewDurableQueueConfig(env.Broker), nil)
	if err != nil {
		return err
	}
	router, err := message.NewRouter(message.RouterConfig{}, nil)
	if err != nil {
		return err
	}
	errNotStored := errors.New("the parcel is not stored")
	router.AddMiddleware(middleware.NewIgnoreErrors([]error{errNotStored}).Middleware)
	router.AddConsumerHandler(topic, topic, subscriber, func(m *message.Message) error {
		if err := store.Save(ctx, string(m.Payload)); err != nil {
			return errNotStored
		}
		return nil
	})
	return router.Run(ctx)
}

// Command returns the error to a CommandProcessor.
func Command(ctx context.Context) error {
	const topic = "watermill-Command"
	subscriber, err := amqp.NewSubscriber(amqp.NewDurableQueueConfig(env.Broker), nil)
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
		AckCommandHandlingErrors: false,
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

// EventLogged logs the error in the handler of an EventProcessor.
func EventLogged(ctx context.Context) error {
	const topic = "watermill-EventLogged"
	subscriber, err := amqp.NewSubscriber(amqp.NewDurableQueueConfig(env.Broker), nil)
	if err != nil {
		return err
	}
	router, err := message.NewRouter(message.RouterConfig{}, nil)
	if err != nil {
		return err
	}
	processor, err := cqrs.NewEventProcessorWithConfig(router, cqrs.EventProcessorConfig{
		GenerateSubscribeTopic: func(cqrs.EventProcessorGenerateSubscribeTopicParams) (string, error) { return topic, nil },
		SubscriberConstructor: func(cqrs.EventProcessorSubscriberConstructorParams) (message.Subscriber, error) {
			return subscriber, nil
		},
		Marshaler: cqrs.JSONMarshaler{GenerateName: cqrs.StructName},
	})
	if err != nil {
		return err
	}
	err = processor.AddHandlers(cqrs.NewEventHandler(topic, func(ctx context.Context, p *Parcel) error {
		if err := store.Save(ctx, p.ID); err != nil {
			log.Print(err)
		}
		return nil
	}))
	if err != nil {
		return err
	}
	return router.Run(ctx)
}

// ForwardConfirmed shows that the router publishes a handler's results before it acknowledges.
func ForwardConfirmed(ctx context.Context) error {
	const topic, output = "watermill-ForwardConfirmed", "watermill-ForwardConfirmed-out"
	subscriber, err := amqp.NewSubscriber(amqp.NewDurableQueueConfig(env.Broker), nil)
	if err != nil {
		return err
	}
	router, err := message.NewRouter(message.RouterConfig{}, nil)
	if err != nil {
		return err
	}
	config := amqp.NewDurableQueueConfig(env.Broker)
	config.Publish.ConfirmDelivery = true
	publisher, err := amqp.NewPublisher(config, nil)
	if err != nil {
		return err
	}
	router.AddHandler(topic, topic, subscriber, output, publisher, func(m *message.Message) ([]*message.Message, error) {
		return []*message.Message{message.NewMessage(m.UUID, m.Payload)}, nil
	})
	return router.Run(ctx)
}

// ForwardUnconfirmed shows that by default the AMQP publisher does not notice a refusal.
func ForwardUnconfirmed(ctx context.Context) error {
	const topic, output = "watermill-ForwardUnconfirmed", "watermill-ForwardUnconfirmed-out"
	subscriber, err := amqp.NewSubscriber(amqp.NewDurableQueueConfig(env.Broker), nil)
	if err != nil {
		return err
	}
	router, err := message.NewRouter(message.RouterConfig{}, nil)
	if err != nil {
		return err
	}
	publisher, err := amqp.NewPublisher(amqp.NewDurableQueueConfig(env.Broker), nil)
	if err != nil {
		return err
	}
	router.AddHandler(topic, topic, subscriber, output, publisher, func(m *message.Message) ([]*message.Message, error) {
		return []*message.Message{message.NewMessage(m.UUID, m.Payload)}, nil
	})
	return router.Run(ctx)
}

// RelayTransactional marks a row after a Transactional publisher has returned.
func RelayTransactional(ctx context.Context) error {
	const output = "watermill-RelayTransactional-out"
	config := amqp.NewDurableQueueConfig(env.Broker)
	config.Publish.Transactional = true
	publisher, err := amqp.NewPublisher(config, nil)
	if err != nil {
		return err
	}
	for range time.Tick(100 * time.Millisecond) {
		events, err := store.Unsent(ctx)
		if err != nil {
			return err
		}
		for _, e := range events {
			if err := publisher.Publish(output, message.NewMessage(watermill.NewUUID(), []byte(e.Payload))); err != nil {
				return err
			}
			if err := store.MarkSent(ctx, e.ID); err != nil {
				return err
			}
		}
	}
	return nil
}

// RelayUnconfirmed marks a row after the default publisher has returned.
func RelayUnconfirmed(ctx context.Context) error {
	const output = "watermill-RelayUnconfirmed-out"
	publisher, err := amqp.NewPublisher(amqp.NewDurableQueueConfig(env.Broker), nil)
	if err != nil {
		return err
	}
	for range time.Tick(100 * time.Millisecond) {
		events, err := store.Unsent(ctx)
		if err != nil {
			return err
		}
		for _, e := range events {
			if err := publisher.Publish(output, message.NewMessage(watermill.NewUUID(), []byte(e.Payload))); err != nil {
				return err
			}
			if err := store.MarkSent(ctx, e.ID); err != nil {
				return err
			}
		}
	}
	return nil
}
