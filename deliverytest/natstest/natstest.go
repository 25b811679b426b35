// Package natstest gives the tests of [deliverytest] a NATS server with JetStream.
//
// In Start, pass [URL] to the code under test. If that is a program which consumes, return [Sender]:
//
//	Start: func(p *deliverytest.Process) (deliverytest.Handler[natstest.Message], error) {
//		return natstest.Sender(p), p.Run(deliverytest.Program{
//			Path: "./cmd/wallets",
//			Env:  []string{"DATABASE_URL=" + p.URL(), "NATS_URL=" + natstest.URL(p)},
//		})
//	},
//
// Each run has an empty server of its own, in the process of the test. It accepts any
// credentials. If another service owns a stream, create that in Start, with a client of [URL].
//
// In results, a message has its subject as the topic, its headers and its body.
// Its ID is the header Nats-Msg-Id, or else one that is named like id, message-id or event_id.
// A write to a key-value bucket is a step, and each bucket is compared as a state with the name $KV.BUCKET.
// TLS is not supported.
package natstest

import (
	"context"

	"github.com/deliverylint/deliverylint/deliverytest"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

var backend = &op.Backend{Name: "NATS", Port: 4222, Open: open}

// URL returns the address of the server for p, in the form nats://127.0.0.1:PORT. Call it in Start.
func URL(p *deliverytest.Process) string {
	_, addr := attach(p)
	return "nats://" + addr
}

// A Message is one that the test sends. Body may hold any bytes.
// A duplicate stands for a redelivery, and so arrives even if it has the header Nats-Msg-Id.
// It then has the sequence number of the first.
type Message struct {
	Subject string
	Headers map[string]string `json:",omitempty"`
	Body    string
}

// Sender returns the handler for a program that consumes from NATS. Call it in Start.
// The handler waits until the program has subscribed to the subject, and then publishes the message.
func Sender(p *deliverytest.Process) deliverytest.Handler[Message] {
	host := op.HostOf(p)
	c, _ := attach(p)
	return func(ctx context.Context, m Message) error {
		return host.Send(op.Delivery{
			Topic: m.Subject, Body: m.Body,
			Missing: func() (string, error) { return c.missing(m.Subject) },
			Try:     func(body string) (string, error) { return c.send(m, body) },
		})
	}
}
