package rabbitmqtest

import (
	"errors"
	"os"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op/optest"
)

// TestProxy is run by test/delivery, which has a server.
func TestProxy(t *testing.T) {
	if os.Getenv(variable) == "" {
		t.Skip("it needs " + variable)
	}
	withQueue := func(c op.Client, addr string, use func(*amqp.Channel, amqp.Queue) error) error {
		conn, err := amqp.DialConfig("amqp://"+addr, amqp.Config{SASL: []amqp.Authentication{c.(*client).uri.PlainAuth()}, Vhost: c.(*client).uri.Vhost})
		if err != nil {
			return err
		}
		defer conn.Close()
		ch, err := conn.Channel()
		if err != nil {
			return err
		}
		q, err := ch.QueueDeclare("q", true, false, false, false, nil)
		if err != nil {
			return err
		}
		return use(ch, q)
	}
	err := optest.TestProxy(backend, optest.Probe{
		Write: func(c op.Client, addr string) error {
			return withQueue(c, addr, func(ch *amqp.Channel, q amqp.Queue) error {
				if err := ch.Confirm(false); err != nil {
					return err
				}
				confirmation, err := ch.PublishWithDeferredConfirm("", q.Name, false, false, amqp.Publishing{DeliveryMode: amqp.Persistent})
				if err == nil && !confirmation.Wait() {
					return errors.New("not confirmed")
				}
				return err
			})
		},
		Count: func(c op.Client, addr string) (n int, err error) {
			err = withQueue(c, addr, func(_ *amqp.Channel, q amqp.Queue) error { n = q.Messages; return nil })
			return n, err
		},
	})
	if err != nil {
		t.Error(err)
	}
}
