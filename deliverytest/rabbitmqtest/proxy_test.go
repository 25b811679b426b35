package rabbitmqtest

import (
	"errors"
	"os"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op/optest"
)

// TestProxy checks the proxy against a real RabbitMQ. It is run by TestRabbitMQProxy in
// test/delivery, which starts the broker.
func TestProxy(t *testing.T) {
	if os.Getenv(variable) == "" {
		t.Skip("it needs " + variable)
	}
	t.Run("topic routing", testTopicRouting)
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
	for _, test := range []struct {
		name                     string
		isConfirmed, isMandatory bool
		mode                     uint8
		errors                   map[op.Verdict]string
	}{
		{"confirmed", true, false, amqp.Persistent, map[op.Verdict]string{op.Fail: "not confirmed"}},
		{"mandatory and transient", true, true, amqp.Transient, map[op.Verdict]string{op.Misroute: "NO_ROUTE"}},
		{"unconfirmed", false, false, amqp.Persistent, nil},
	} {
		publish := func(ch *amqp.Channel, q amqp.Queue) error {
			returns := ch.NotifyReturn(make(chan amqp.Return, 1))
			if test.isConfirmed {
				if err := ch.Confirm(false); err != nil {
					return err
				}
			}
			message := amqp.Publishing{DeliveryMode: test.mode}
			confirmation, err := ch.PublishWithDeferredConfirm("", q.Name, test.isMandatory, false, message)
			switch {
			case err != nil, !test.isConfirmed:
				return err
			case !confirmation.Wait():
				return errors.New("not confirmed")
			case len(returns) > 0:
				return errors.New((<-returns).ReplyText)
			}
			return nil
		}
		err := optest.TestProxy(backend, optest.Probe{
			Write: func(c op.Client, addr string) error { return withQueue(c, addr, publish) },
			Count: func(c op.Client, _ string) (int, error) { return c.(*client).length("q") },

			Supports:      []op.Verdict{op.Lose, op.Misroute},
			Errors:        test.errors,
			IsUnconfirmed: !test.isConfirmed,
		})
		if err != nil {
			t.Errorf("%s: %v", test.name, err)
		}
	}
}
