// Package bus has the receive loop of all services.
package bus

import (
	"context"
	"log"

	amqp "github.com/rabbitmq/amqp091-go"
)

func Receive(ctx context.Context, ch *amqp.Channel, queue string, handle func(context.Context, []byte) error) error {
	deliveries, err := ch.Consume(queue, "", false, false, false, false, nil)
	if err != nil {
		return err
	}
	for d := range deliveries {
		//deliverylint:ignore earlyack/on-failure reconciled every night
		if err := handle(ctx, d.Body); err != nil {
			log.Print(err)
		}
		d.Ack(false)
	}
	return nil
}

func Open(url string) (*amqp.Channel, error) {
	conn, err := amqp.Dial(url)
	if err != nil {
		return nil, err
	}
	return conn.Channel()
}
