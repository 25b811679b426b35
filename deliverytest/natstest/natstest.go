// Package natstest gives the tests of [deliverytest] a NATS server with JetStream.
//
// In the test's Start function, pass [URL] to the code under test. If the code is a program that
// consumes messages, return [Sender] as the handler:
//
//	Start: func(p *deliverytest.Process) (deliverytest.Handler[natstest.Message], error) {
//		return natstest.Sender(p), p.Run(deliverytest.Program{
//			Path: "./cmd/wallets",
//			Env:  []string{"DATABASE_URL=" + p.URL(), "NATS_URL=" + natstest.URL(p)},
//		})
//	},
//
// Each run has its own empty server, which runs inside the test process and accepts any credentials.
// If a stream belongs to another service, create it with [Stream].
//
// The final state shows a published message with its subject as the topic, and with its headers and
// body. The message's ID is the header Nats-Msg-Id, or else a header with a name such as id,
// message-id or event_id. A write to a key-value bucket can get a fault, and the contents of each
// bucket are a part of the final state, under the name $KV.BUCKET.
//
// To leave a bucket out of the comparison, list "state:$KV.BUCKET" in the field Ignore of the
// Service.
//
// # Faults and timing
//
// In an ambiguous failure, the server confirms a publish only after 8 seconds, and the connection
// stays open. A client with the default timeout of 5 seconds gets an error. The test can miss a
// publisher that waits longer than 5 seconds and then takes its timeout for a success.
//
// The test does not wait for a consumer's AckWait or for the delay of a negative acknowledgement.
// JetStream then drops a second publish with the same Nats-Msg-Id only if the stream's duplicate
// window is longer than the skipped wait. The test does not compare a lease in the database with
// the duplicate window.
//
// A simulated restart of the server gives clients no notice, as after kill -9. The restart loses
// each stream that the program has created with memory storage and one replica.
//
// # Limits
//
// For a subject in the field StopAt of the Service, a request that no stream stores still reaches
// its subscriber. A publish to such a subject must not have a header that starts with
// Nats-Expected-Last-.
//
// TLS is not supported.
package natstest

import (
	"context"
	"fmt"

	"github.com/deliverylint/deliverylint/deliverytest"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// backend tells the test engine the default port of NATS, and how to start a server. Each run that
// uses NATS opens its own in-process server.
var backend = &op.Backend{Name: "NATS", Port: 4222, Open: open}

// URL returns the address of the server for p, in the form nats://127.0.0.1:PORT. Call it in the
// test's Start function.
func URL(p *deliverytest.Process) string {
	_, addr := attach(p)
	return "nats://" + addr
}

// Stream creates a stream that belongs to another service, and that stores the given subjects on
// disk. The subjects may have wildcards, as in "orders.>". Call it in the test's Start function,
// before the code under test connects. Any error fails the test.
func Stream(p *deliverytest.Process, name string, subjects ...string) {
	if c, _ := attach(p); c != nil {
		if err := c.createForeign(name, subjects); err != nil {
			op.HostOf(p).Refuse(fmt.Sprintf("creating the stream %q: %v", name, err))
		}
	}
}

// A Message is a NATS message that the test sends to the service.
//
// Core NATS never delivers a message again, so only a message that a stream stores gets duplicates.
// When the test sends a message twice, the duplicate stands for a redelivery. The duplicate
// therefore arrives even if it has the header Nats-Msg-Id, and then has the same sequence number as
// the first delivery.
type Message struct {
	// Subject is the subject to which the message is published. It must have no wildcards.
	Subject string

	// Headers holds the message's headers.
	Headers map[string]string `json:",omitempty"`

	// Body is the message's payload. It may hold any bytes.
	Body string
}

// Sender returns the handler for a program that consumes from NATS. Call it in the test's Start
// function. The handler waits until the program has subscribed to the subject, and then publishes
// the message.
func Sender(p *deliverytest.Process) deliverytest.Handler[Message] {
	host := op.HostOf(p)
	c, _ := attach(p)
	return func(ctx context.Context, m Message) error {
		return host.Send(op.Delivery{
			Topic: m.Subject, Body: m.Body,
			Missing: func() (string, error) { return c.missing(m.Subject) },
			Try:     func(body string) (string, error) { return c.send(m, body) },
			Storage: func() (op.Storage, error) { return c.storageOf(m.Subject) },
		})
	}
}
