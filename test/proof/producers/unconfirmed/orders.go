// Package unconfirmed publishes to RabbitMQ without publisher confirms.
package unconfirmed

import "github.com/rabbitmq/amqp091-go"

// Send returns nil as soon as the order is written to the connection.
func Send(conn *amqp091.Connection, queue string, order []byte) error {
	ch, err := conn.Channel()
	if err != nil {
		return err
	}
	defer ch.Close()
	//example:begin publishunconfirmed/no-confirms:wrong
	return ch.Publish("", queue, false, false, amqp091.Publishing{Body: order})
	//example:end
}
