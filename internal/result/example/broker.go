package example

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file chooses the broker half, and the example of an acknowledgement.

// A broker is a client that has programs.
type broker struct {
	// name is the value of scaffold's -broker, and the second part of the names of its excerpts.
	name, title string
	// modules holds the prefixes of its import paths.
	modules []string
	// oldest is the first version that has what the programs need, or "".
	oldest string
}

var (
	franzGo = broker{"kafka", "franz-go", []string{"github.com/twmb/franz-go"}, "v1.15.0"}
	kafkaGo = broker{"kafka-go", "kafka-go", []string{"github.com/segmentio/kafka-go"}, "v0.4.17"}
	sarama  = broker{"sarama", "sarama", []string{"github.com/IBM/sarama", "github.com/Shopify/sarama"}, ""}
	// watermill includes the modules of its backends.
	watermill = broker{"watermill", "Watermill", []string{"github.com/ThreeDotsLabs/watermill"}, ""}
	// confluent has no programs.
	confluent = broker{modules: []string{"github.com/confluentinc/confluent-kafka-go", "gopkg.in/confluentinc"}}
	// custom stands for any other client.
	custom = broker{name: "custom"}

	brokers = []broker{
		franzGo, kafkaGo, sarama, watermill,
		{"nats", "JetStream", []string{"github.com/nats-io/nats.go"}, "v1.31.0"},
		{"amqp", "amqp091-go", []string{"github.com/rabbitmq/amqp091-go"}, "v1.8.1"},
	}
)

func (b broker) has(pkg string) bool {
	return slices.ContainsFunc(b.modules, func(prefix string) bool { return strings.HasPrefix(pkg, prefix) })
}

// A choice is the broker for the client of a publish.
type choice struct {
	broker
	// obstacle is a clause that says why that is custom, although the client has programs, or "".
	obstacle string
}

// whyCustom returns a sentence and a space that explain the value of -broker in the command for st, or "".
func (c choice) whyCustom(st store) string {
	if c.obstacle == "" || st.isMongo() {
		return ""
	}
	return "The command has -broker custom, since " + c.obstacle + ". "
}

// brokerOf returns the client that publishes the message of f.
func brokerOf(f *finding.Finding, s Service) choice {
	switch i := slices.IndexFunc(brokers, func(b broker) bool { return b.has(f.BrokerClient) }); {
	case i < 0:
		return choice{broker: custom}
	case s.IsOlder(f.BrokerClient, brokers[i].oldest):
		return choice{custom, "the publisher for " + brokers[i].title + " needs " + brokers[i].oldest + " or later"}
	case watermill.has(f.BrokerClient) && s.Imports("github.com/ThreeDotsLabs/watermill-amqp"):
		return choice{custom, "watermill-amqp reports success for a message that it cannot route"}
	default:
		return choice{broker: brokers[i]}
	}
}

const ownSend = "s.send is your own function. It must return nil only after the broker has confirmed that it has stored the message, " +
	"which many clients do not wait for by default. It should pass on the key, and the ID by which consumers skip a duplicate"

// publisher returns the half that makes the Publisher of a generated outbox.
func (b broker) publisher() Part {
	text := "Publish with " + b.title + ":"
	if b.name == custom.name {
		text = "Publish with your client. " + ownSend + ". The relay calls it from several goroutines:"
	}
	return Part{Text: text, Code: excerpts()["publisher/"+b.name]}
}

// send returns the half that any other relay calls.
func (b broker) send() Part {
	if b.name == custom.name {
		return Part{Text: ownSend + "."}
	}
	return Part{Text: "s.send waits for the broker. With " + b.title + ":", Code: excerpts()["send/"+b.name]}
}

// ackFor returns the example that leaves a failed message to a redelivery, or keeps it.
func ackFor(f *finding.Finding, s Service) []Part {
	name, title := "ack/"+string(f.AckStyle), ""
	switch f.AckStyle {
	case finding.AckByAMQP:
		if !s.Imports("github.com/Azure/go-amqp") { // AMQP 1.0 is another protocol
			title = "with RabbitMQ"
		}
	case finding.AckByJetStream:
		if !s.Imports("github.com/nats-io/stan.go") { // NATS Streaming has no negative acknowledgement
			title = "with JetStream"
		}
	case finding.AckByOffset:
		if b, ok := kafkaConsumerOf(f, s); ok {
			name, title = "ack/"+b.name, "with "+b.title
		}
	case finding.AckByResult:
		title = "in a handler that acknowledges by returning nil"
	case finding.AckByResponse:
		if f.Sender == nil || f.Sender.Retries != catalog.RetriesOnRequest { // else an error status brings nothing back
			title = "with net/http and a sender that retries"
		}
	case finding.AckByRightPop, finding.AckByLeftPop:
		if s.Imports("github.com/redis/go-redis/v9") || s.Imports("github.com/go-redis/redis/v8") { // these have LMove
			title = "with go-redis and a second list"
		}
	}
	if title == "" {
		return nil
	}
	parts := []Part{{Text: "For example, " + title + ":", Code: excerpts()[name]}}
	if f.AckStyle == finding.AckByAMQP {
		const hasExchange = "The queue may have a dead-letter exchange that the analysis has not seen, as from a helper or a policy. " +
			"Then skip the declarations below: it may be enough to return the error, so that the message is rejected."
		parts = slices.Insert(parts, 0, Part{Text: hasExchange})
	}
	if retriesInPlace := []finding.AckStyle{finding.AckByAMQP, finding.AckByOffset, finding.AckByRightPop, finding.AckByLeftPop}; slices.Contains(retriesInPlace, f.AckStyle) {
		parts = append(parts, Part{Text: "If your work first looks something up, the retry needs a review: the check cannot tell whether a further attempt " +
			"still does the work that failed, and may call the fix not verified. Keep the retry."})
	}
	return parts
}

// kafkaConsumerOf returns the client that receives the message of f, if that has a program. A handler
// that a client calls has no call that tells, so the service must then have only one client.
func kafkaConsumerOf(f *finding.Finding, s Service) (broker, bool) {
	clients := slices.DeleteFunc([]broker{franzGo, kafkaGo, sarama, confluent}, func(b broker) bool {
		if f.BrokerClient != "" {
			return !b.has(f.BrokerClient)
		}
		return !slices.ContainsFunc(b.modules, s.Imports)
	})
	if len(clients) != 1 || clients[0].name == "" {
		return broker{}, false
	}
	return clients[0], true
}
