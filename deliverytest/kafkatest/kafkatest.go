// Package kafkatest gives the tests of [deliverytest] a Kafka broker.
//
// In Start, pass [Addr] to the code under test. If that is a program which consumes, return [Sender]:
//
//	Start: func(p *deliverytest.Process) (deliverytest.Handler[kafkatest.Message], error) {
//		return kafkatest.Sender(p), p.Run(deliverytest.Program{
//			Path: "./cmd/wallets",
//			Env:  []string{"DATABASE_URL=" + p.URL(), "KAFKA_BROKERS=" + kafkatest.Addr(p, "receipts")},
//		})
//	},
//
// Each run has an empty broker of its own, which is kfake, in the process of the test.
// Each topic has one partition, and each group starts at its first message.
//
// In results, a message has its topic, key, headers and body, and an ID if a header is named like id, message-id or event_id.
// TLS, SASL, transactions and the consumer protocol of KIP-848 are not supported.
package kafkatest

import (
	"context"

	"github.com/deliverylint/deliverylint/deliverytest"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

var backend = &op.Backend{Name: "Kafka", Port: 9092, Open: open}

// Addr returns the address of the broker for p, in the form 127.0.0.1:PORT. Call it in Start.
//
// It creates the given topics. Others are created when a client asks for them,
// but the Writer of kafka-go does not ask, so list those that it writes to.
func Addr(p *deliverytest.Process, topics ...string) string {
	host := op.HostOf(p)
	c, addr := host.Attach(backend)
	if c != nil {
		if err := c.(*client).createTopics(topics); err != nil {
			host.Refuse(err.Error())
		}
	}
	return addr
}

// A Message is one that the test sends. Body may hold any bytes. Two with the same Topic
// and Key, unless that is empty, reach one consumer in order, so Messages does not let them race.
type Message struct {
	Topic   string
	Key     string            `json:",omitempty"`
	Headers map[string]string `json:",omitempty"`
	Body    string
}

// Sender returns the handler for a program that consumes from Kafka. Call it in Start.
// The handler waits until the program reads the topic, and then produces the message.
func Sender(p *deliverytest.Process) deliverytest.Handler[Message] {
	host := op.HostOf(p)
	c, _ := host.Attach(backend)
	return func(ctx context.Context, m Message) error {
		return host.Send(op.Delivery{
			Topic: m.Topic, Log: m.Topic, Key: m.Key, Body: m.Body,
			Missing: func() (string, error) { return c.(*client).missing(m.Topic) },
			Try:     func(body string) (string, error) { return "", c.(*client).send(m, body) },
		})
	}
}
