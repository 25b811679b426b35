package catalog

import (
	"slices"
	"strings"
)

// This file holds the conventions of brokers and their clients that a [List] cannot state.

// The brokers that the analysis tests for by name. A library whose entry names one of them inherits
// what its comment says, besides the properties that lists.yaml gives that name.
const (
	// AMQPBroker routes by exchange and key. A rejected message goes to the dead-letter exchange of its queue,
	// if there is one, and a Nack does not count toward a delivery limit.
	AMQPBroker = "amqp"
	// KafkaBroker acknowledges by offset, and the key of a publish decides its partition and so its order.
	KafkaBroker = "kafka"
	// NATSBroker is core NATS, which keeps and redelivers nothing, if a publish is not confirmed or a subscription has
	// no acks. Otherwise it is JetStream, which announces a message at its delivery limit in an advisory.
	NATSBroker = "nats"
	// RedisBroker is for the clients of Redis, whose commands are in commands.yaml, and for the job queues on it.
	// An entry of a stream stays pending until it is acknowledged, and a job is archived after its last attempt.
	RedisBroker = "redis"
	// MQTTBroker has the wildcards + and # in its topics.
	MQTTBroker = "mqtt"
	// SQSBroker names a queue by the last element of its URL.
	SQSBroker = "sqs"
	// RiverBroker selects a handler by the Go type of a job.
	RiverBroker = "river"
	// WatermillBroker keeps the order of a key only if all subscribers of the program use Kafka.
	WatermillBroker = "watermill"
	// TemporalBroker and CadenceBroker run activities, which are retried but take no message.
	TemporalBroker, CadenceBroker = "temporal", "cadence"
	// OutboxBroker stores an event for a relay. With any other broker, such a write adds a job to a queue.
	OutboxBroker = "outbox"
)

// RoutesByType reports whether the library of e selects a handler by the Go type of the message.
func (e *Entry) RoutesByType() bool {
	return e.Broker == RiverBroker || strings.HasSuffix(e.Symbol.Package, "/cqrs")
}

// IsJetStreamFunc reports whether the function belongs to the JetStream API of NATS.
func IsJetStreamFunc(symbol string) bool {
	return strings.Contains(symbol, "nats-io/nats.go") && strings.Contains(strings.ToLower(symbol), "jetstream")
}

// IsReservedTopic reports whether the broker sets a topic aside for its server and clients,
// as NATS does with $JS.API.INFO. A placeholder such as ${TOPIC} is not reserved.
func IsReservedTopic(broker, name string) bool {
	return broker == NATSBroker && strings.HasPrefix(name, "$") && !strings.HasPrefix(name, "${")
}

// Feeds reports whether a topic of one broker can be set up to deliver to the queues of another.
func Feeds(from, to string) bool { return topicFeeds.Has(from + ">" + to) }

// RoutesByBinding reports whether the consumers of one of the topics name a queue or
// subscription that is bound to it elsewhere. A topic with an exchange is written exchange/key.
func RoutesByBinding(broker string, topics []string) bool {
	hasExchange := slices.ContainsFunc(topics, func(topic string) bool { return strings.Contains(topic, "/") })
	return SubscriptionBrokers.Has(broker) || hasExchange && ExchangeBrokers.Has(broker)
}

// AddsJob reports whether e enqueues a job under a new ID, unless an option prevents duplicates.
func (e *Entry) AddsJob() bool {
	return jobEnqueuers.Has(e.Symbol.String()) || (e.Kind == Publish || e.Kind == OutboxWrite) && jobQueues.Has(e.Symbol.Package)
}

// JobArgsField and JobOptionsField are the fields of an item of River's InsertMany. The arguments
// of a job may also have a method named like the latter.
const JobArgsField, JobOptionsField = "Args", "InsertOpts"
