package catalog

import "strings"

// This file holds the conventions of broker clients: the names that their APIs share.

// IsBodyField reports whether a field or getter exposes the body of a message.
func IsBodyField(name string) bool { return oneOf(name, "Body", "Data", "Payload", "Value") }

// IsSourceField reports whether a field or getter names the topic or exchange on which a
// message arrived.
func IsSourceField(name string) bool {
	return oneOf(name, "Topic", "TopicPartition", "Subject", "Exchange")
}

// IsTopicOption reports whether the option with the given field path is a whole destination.
func IsTopicOption(path string) bool {
	return oneOf(path, "Topic", "TopicPartition.Topic", "GroupTopics", "Subject", "FilterSubject", "QueueUrl", "TopicArn", "Stream")
}

// HoldsTopic reports whether a field is a destination, or a list or struct that contains one.
func HoldsTopic(field string) bool {
	return oneOf(field, "Topic", "Topics", "GroupTopic", "GroupTopics", "TopicPartition", "TopicArn",
		"Subject", "Subjects", "FilterSubject", "FilterSubjects", "QueueUrl", "QueueName",
		"Stream", "Streams", "StreamName", "DetailType", "Entries")
}

// IsTopicParam reports whether a parameter of a client function is a destination.
func IsTopicParam(name string) bool {
	return oneOf(strings.ToLower(name), "topic", "topics", "topicname", "topicid", "topicnameorid",
		"subj", "subject", "queue", "queuename", "queueortopic", "typename", "channels")
}

// TakesTopicFirst reports whether a client function takes a destination as its first
// argument, not counting a context.
func TakesTopicFirst(name string) bool {
	return oneOf(name, "Topic", "Subscription", "Subscriber", "OpenTopic", "OpenSubscription", "OpenQueue",
		"DefaultProduceTopic", "QueueDeclare", "QueueDeclarePassive")
}

// AddsTopics reports whether a method subscribes an existing consumer to more topics.
func AddsTopics(method string) bool {
	return oneOf(method, "Subscribe", "SubscribeTopics", "AddConsumeTopics")
}

// DeclaresRoute reports whether a call, as written, declares an AMQP exchange or binding.
func DeclaresRoute(call string) bool {
	return strings.HasSuffix(call, ".QueueBind") || strings.HasSuffix(call, ".ExchangeDeclare")
}

// IsPortable reports whether broker is unknown, or a library that runs on top of any broker.
func IsPortable(broker string) bool {
	return oneOf(broker, "", "watermill", "gocloud", "go-micro", "dapr", "cloudevents", "outbox")
}

// RoutesByType reports whether the library of e selects a handler by the Go type of the message.
func (e *Entry) RoutesByType() bool {
	return e.Broker == "river" || strings.HasSuffix(e.Symbol.Package, "/cqrs")
}

// SchedulesTask reports whether the function makes a job library publish periodically.
func SchedulesTask(symbol string) bool {
	return symbol == "(*github.com/hibiken/asynq.Scheduler).Register"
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
