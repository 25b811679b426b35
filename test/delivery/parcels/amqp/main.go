// Command amqp runs the service parcels on RabbitMQ. It exits if it loses its connection.
package main

import (
	"errors"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/deliverylint/deliverylint/test/delivery/parcels"
)

func main() {
	conn := parcels.Must(amqp.Dial(parcels.Address))
	defer conn.Close()
	ch := parcels.Must(conn.Channel())
	parcels.Must(ch, ch.Confirm(false))
	parcels.Must(ch.QueueDeclare("scans", true, false, false, false, nil))
	parcels.Must(ch.QueueDeclare("notices", true, false, false, false, nil))
	handle := parcels.Handler(func(_ string, body []byte) error {
		confirmation, err := ch.PublishWithDeferredConfirm("", "notices", false, false, amqp.Publishing{DeliveryMode: amqp.Persistent, Body: body})
		if err == nil && !confirmation.Wait() {
			return errors.New("the broker has not taken the notice")
		}
		return err
	})
	for d := range parcels.Must(ch.ConsumeWithContext(parcels.Running, "scans", "", false, false, false, false, nil)) {
		if handle(d.Body) == nil {
			d.Ack(false)
		} else {
			d.Reject(true)
		}
	}
}
