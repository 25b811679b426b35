// Package kafkatest gives the tests of [deliverytest] a Kafka broker.
//
// In the test's Start function, pass [Addr] to the code under test. If the code is a program that
// consumes messages, return [Sender] as the handler:
//
//	Start: func(p *deliverytest.Process) (deliverytest.Handler[kafkatest.Message], error) {
//		return kafkatest.Sender(p), p.Run(deliverytest.Program{
//			Path: "./cmd/wallets",
//			Env:  []string{"DATABASE_URL=" + p.URL(), "KAFKA_BROKERS=" + kafkatest.Addr(p, "receipts")},
//		})
//	},
//
// Each run has its own empty broker. The broker is kfake, and runs inside the test process. Each
// consumer group starts at a topic's first message.
//
// A topic has one partition, except in the scenarios "partitions" and "slow partition". There, each
// topic that the service publishes to has about 100, unless the service creates it with one.
//
// If a consumer group stores a message but commits no offset within the Timeout, the test assumes that
// the program keeps its offsets in its database. Such a group has no committed offset to start at, and a
// message counts as handled after two seconds of silence, or a tenth of the Timeout if you have set one.
//
// The final state shows a published message with its topic, key, headers and body. A header with a
// name such as id, message-id or event_id is shown as the message's ID.
//
// The Writer of kafka-go refuses an unknown topic by itself, without asking the broker. The test
// sees that error only if the service returns or prints it.
//
// A simulated restart of the broker gives clients no notice, as after kill -9.
//
// TLS, SASL, transactions and the consumer protocol of KIP-848 are not supported. A client that
// uses them ends the test with an error.
package kafkatest

import (
	"context"

	"github.com/deliverylint/deliverylint/deliverytest"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// backend tells the test engine Kafka's default port, and how to start a broker. Each run that uses
// Kafka opens its own in-process cluster.
var backend = &op.Backend{Name: "Kafka", Port: 9092, Open: open}

// Addr returns the address of the broker for p, in the form 127.0.0.1:PORT. Call it in the test's
// Start function.
//
// Addr creates the given topics. Any other topic is created when a client asks for the topic's
// metadata. The Writer of kafka-go does not ask, so list the topics that a Writer writes to.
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

// A Message is a Kafka record that the test sends to the service.
//
// Kafka delivers records with the same Topic and the same non-empty Key to one consumer in order,
// so the test method Service.Messages never has two such messages handled at the same time.
type Message struct {
	// Topic is the topic to which the record is produced.
	Topic string

	// Key is the record's key. If it is empty, the record has no key.
	Key string `json:",omitempty"`

	// Headers holds the record's headers.
	Headers map[string]string `json:",omitempty"`

	// Body is the record's value. It may hold any bytes.
	Body string
}

// Sender returns the handler for a program that consumes from Kafka. Call it in the test's Start
// function. The handler waits until the program reads the topic, and then produces the message.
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
