package main

import (
	"context"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

var ch *amqp.Channel

// Give the queue a dead-letter exchange and a delivery limit, which needs a quorum queue. Use a
// policy: RabbitMQ refuses to declare an existing queue with other arguments.
func consume(ctx context.Context) error {
	deliveries, err := ch.Consume("orders", "", false, false, false, false, nil) // no autoAck
	if err != nil {
		return err
	}
	for d := range deliveries {
		if err := handle(ctx, d.Body); err != nil {
			time.Sleep(time.Second)
			d.Reject(true)
			continue
		}
		d.Ack(false)
	}
	return nil
}
