package catalog

import (
	"slices"
	"strings"
)

// This file holds the conventions of brokers and their clients that a [List] cannot state.

// RoutesByType reports whether the library of e selects a handler by the Go type of the message.
func (e *Entry) RoutesByType() bool {
	return e.Broker == "river" || strings.HasSuffix(e.Symbol.Package, "/cqrs")
}

// IsJetStreamFunc reports whether the function belongs to the JetStream API of NATS.
func IsJetStreamFunc(symbol string) bool {
	return strings.Contains(symbol, "nats-io/nats.go") && strings.Contains(strings.ToLower(symbol), "jetstream")
}

// IsReservedTopic reports whether the broker sets a topic aside for its server and clients,
// as NATS does with $JS.API.INFO. A placeholder such as ${TOPIC} is not reserved.
func IsReservedTopic(broker, name string) bool {
	return broker == "nats" && strings.HasPrefix(name, "$") && !strings.HasPrefix(name, "${")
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
