// Package rabbitmqtest gives the tests of [deliverytest] an isolated part of a real RabbitMQ broker.
//
// DELIVERYTEST_RABBITMQ must hold the URL of a virtual host that is meant for tests:
//
//	amqp://USER:PASSWORD@HOST:PORT/VHOST
//
// In the test's Start function, pass [URL] to the code under test. If the code is a program that
// consumes messages, return [Sender] as the handler:
//
//	Start: func(p *deliverytest.Process) (deliverytest.Handler[rabbitmqtest.Message], error) {
//		return rabbitmqtest.Sender(p), p.Run(deliverytest.Program{
//			Path: "./cmd/wallets",
//			Env:  []string{"DATABASE_URL=" + p.URL(), "AMQP_URL=" + rabbitmqtest.URL(p)},
//		})
//	},
//
// Each run has its own queues and exchanges. On the broker their names start with "deliverytest_",
// but the service does not see that prefix. The broker's user needs no permission for other names.
// The queues and exchanges are deleted after the run, or expire a minute after a test was killed.
// Only an empty exchange that the killed test was just declaring can stay behind.
//
// If an exchange belongs to another service, declare it with [Exchange]. Declare the queue of another
// service in Start, with a client that connects to [URL].
//
// The final state shows a published message under the topic EXCHANGE:KEY, or under KEY if the message
// goes to the default exchange. It shows the body, the headers, and the properties type,
// correlation-id, reply-to and content-type. The message's ID is the property message-id, or else a
// header with a name such as id, message-id or event_id.
//
// A simulated restart of the broker gives clients no notice, as after kill -9. All queues survive
// the restart, but a queue that is not durable loses its messages. The broker's policies do not apply
// to the test's queues, so set a dead-letter exchange in the arguments of the queue.
//
// TLS, transactions, stream queues, basic.get and direct reply-to are not supported. A client that
// uses them ends the test with an error.
package rabbitmqtest

import (
	"context"
	"fmt"

	"github.com/deliverylint/deliverylint/deliverytest"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// backend tells the test engine RabbitMQ's default port, and how to prepare the broker for a run.
// Each run that uses RabbitMQ gets its own queues and exchanges on a shared broker.
var backend = &op.Backend{Name: "RabbitMQ", Port: 5672, Open: open}

// URL returns the address of the broker for p, in the form amqp://guest:guest@127.0.0.1:PORT/. Call
// it in the test's Start function. The service may use any other credentials and virtual host with
// that port.
func URL(p *deliverytest.Process) string {
	_, addr := op.HostOf(p).Attach(backend)
	return "amqp://guest:guest@" + addr + "/"
}

// Exchange declares a durable exchange that belongs to another service, so that the code under test
// can publish to it or bind a queue to it. kind is "direct", "fanout", "headers" or "topic". Call it
// in the test's Start function, before the code under test connects. Any error fails the test.
func Exchange(p *deliverytest.Process, name, kind string) {
	host := op.HostOf(p)
	if c, _ := host.Attach(backend); c != nil {
		if err := c.(*client).declareForeign(name, kind); err != nil {
			host.Refuse(fmt.Sprintf("declaring the exchange %q: %v", name, err))
		}
	}
}

// A Message is a persistent AMQP message that the test sends to the service.
//
// To send a message straight to a queue, leave Exchange empty, and set Key to the name of the
// queue.
type Message struct {
	// Exchange is the exchange to which the message is published. The empty name stands for the
	// default exchange.
	Exchange string `json:",omitempty"`

	// Key is the routing key.
	Key string

	// ID is the AMQP property message-id, by which a consumer may recognize a duplicate.
	ID string `json:",omitempty"`

	// Type is the AMQP property type, which names the kind of message, such as "order.paid".
	Type string `json:",omitempty"`

	// CorrelationID is the AMQP property correlation-id, which links a response to its request.
	CorrelationID string `json:",omitempty"`

	// ReplyTo is the AMQP property reply-to, the name of the queue for a response.
	ReplyTo string `json:",omitempty"`

	// ContentType is the AMQP property content-type. It defaults to application/json if Body is
	// valid JSON.
	ContentType string `json:",omitempty"`

	// Headers holds the message's headers.
	Headers map[string]string `json:",omitempty"`

	// Body is the message's payload. It may hold any bytes.
	Body string
}

// Sender returns the handler for a program that consumes from RabbitMQ. Call it in the test's Start
// function. The handler waits until the program has started a consumer and a queue is bound for the
// message, and then publishes the message.
func Sender(p *deliverytest.Process) deliverytest.Handler[Message] {
	host := op.HostOf(p)
	c, _ := host.Attach(backend)
	return func(ctx context.Context, m Message) error {
		return host.Send(op.Delivery{
			Topic: topicOf(m.Exchange, m.Key), Body: m.Body,
			Missing: func() (string, error) { return c.(*client).missing(), nil },
			Try:     func(body string) (string, error) { return c.(*client).send(m, body) },
			Storage: func() (op.Storage, error) { return c.(*client).storage(), nil },
		})
	}
}
