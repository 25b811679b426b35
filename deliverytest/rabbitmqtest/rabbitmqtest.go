// Package rabbitmqtest gives the tests of [deliverytest] a part of a real RabbitMQ.
//
// DELIVERYTEST_RABBITMQ must hold the URL of a virtual host that is meant for tests:
//
//	amqp://USER:PASSWORD@HOST:PORT/VHOST
//
// In Start, pass [URL] to the code under test. If that is a program which consumes, return [Sender]:
//
//	Start: func(p *deliverytest.Process) (deliverytest.Handler[rabbitmqtest.Message], error) {
//		return rabbitmqtest.Sender(p), p.Run(deliverytest.Program{
//			Path: "./cmd/wallets",
//			Env:  []string{"DATABASE_URL=" + p.URL(), "AMQP_URL=" + rabbitmqtest.URL(p)},
//		})
//	},
//
// Each run has queues and exchanges of its own. Their names start with "deliverytest_",
// which the service does not see, and the user needs no permission for others. They are
// deleted after the run, or expire a minute after a test was killed.
//
// If another service owns an exchange or a queue, declare that in Start, with a client of [URL].
//
// In results, a message has the topic EXCHANGE:KEY, or KEY if it goes to the default exchange, its body, and its headers
// with the properties type, correlation-id, reply-to and content-type. Its ID is its message-id,
// or else a header that is named like id, message-id or event_id.
// TLS, transactions, stream queues, basic.get and direct reply-to are not supported.
package rabbitmqtest

import (
	"context"

	"github.com/deliverylint/deliverylint/deliverytest"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

var backend = &op.Backend{Name: "RabbitMQ", Port: 5672, Open: open}

// URL returns the address of the broker for p, in the form amqp://guest:guest@127.0.0.1:PORT/.
// Call it in Start. The service may use any other credentials and virtual host with that port.
func URL(p *deliverytest.Process) string {
	_, addr := op.HostOf(p).Attach(backend)
	return "amqp://guest:guest@" + addr + "/"
}

// A Message is one that the test sends. Body may hold any bytes.
// It is persistent.
// To send it straight to a queue, leave out Exchange, and give the name of the queue as Key.
type Message struct {
	Exchange string `json:",omitempty"`
	// Key is the routing key.
	Key string
	// ID is the property message-id.
	ID string `json:",omitempty"`
	// Type, CorrelationID and ReplyTo are the properties with these names.
	Type          string `json:",omitempty"`
	CorrelationID string `json:",omitempty"`
	ReplyTo       string `json:",omitempty"`
	// ContentType is application/json by default, if Body is valid JSON.
	ContentType string            `json:",omitempty"`
	Headers     map[string]string `json:",omitempty"`
	Body        string
}

// Sender returns the handler for a program that consumes from RabbitMQ. Call it in Start.
// The handler waits until the program consumes, and a queue takes the message.
func Sender(p *deliverytest.Process) deliverytest.Handler[Message] {
	host := op.HostOf(p)
	c, _ := host.Attach(backend)
	return func(ctx context.Context, m Message) error {
		return host.Send(op.Delivery{
			Topic: topicOf(m.Exchange, m.Key), Body: m.Body,
			Missing: func() (string, error) { return c.(*client).missing(), nil },
			Try:     func(body string) (string, error) { return c.(*client).send(m, body) },
		})
	}
}
