// Package confirmed is package unconfirmed, corrected as the rule's page describes.
package confirmed

import (
	"errors"

	"github.com/rabbitmq/amqp091-go"
)

// Send returns nil once the broker has stored the order.
func Send(conn *amqp091.Connection, queue string, order []byte) error {
	ch, err := conn.Channel()
	if err != nil {
		return err
	}
	defer ch.Close()
	//example:begin publishunconfirmed/no-confirms:right
	if err := ch.Confirm(false); err != nil {
		return err
	}
	confirm, err := ch.PublishWithDeferredConfirm("", queue, false, false, amqp091.Publishing{Body: order})
	if err == nil && !confirm.Wait() {
		return errors.New("the broker rejected the order")
	}
	return err
	//example:end
}
