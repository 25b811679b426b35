// Package sqstest gives the tests of [deliverytest] Amazon SQS and SNS, on the mock server moto.
//
// In the test's Start function, declare the queues and topics that your infrastructure code creates.
// If the code under test is a program that consumes messages, return [Sender] as the handler:
//
//	Start: func(p *deliverytest.Process) (deliverytest.Handler[sqstest.Message], error) {
//		credits := sqstest.Queue(p, "credits")
//		receipts := sqstest.Topic(p, "receipts")
//		return sqstest.Sender(p), p.Run(deliverytest.Program{
//			Path: "./cmd/wallets",
//			Env:  []string{"DATABASE_URL=" + p.URL(), "QUEUE_URL=" + credits, "TOPIC_ARN=" + receipts},
//		})
//	},
//
// The program needs no endpoint. Its connections to the hosts of SQS and SNS in any region, and to
// LocalStack's port 4566, lead to the test. The program also gets made-up credentials and a region,
// and the metadata service and the files in ~/.aws are turned off. Call a function of this package
// before Run for that. A client inside the test process gets none of this; see [URL].
//
// The test starts moto_server from PATH, once for each test binary. To use a moto that is already
// running, set DELIVERYTEST_SQS to its URL. Each run has its own empty account there. Queues and topics
// are known by their names alone, so a URL or an ARN may have any region and any account.
//
// The final state shows a sent message with the name of its queue or topic, its attributes as headers,
// its group as the key, and its deduplication ID as the ID.
//
// # Faults and timing
//
// A send that fails gets the status 507, which aws-sdk-go-v2 does not retry. Each entry of a batch is an
// operation of its own, and an entry that fails is listed in the response's field Failed. In an
// ambiguous failure, the connection is closed instead of the response. DeleteMessage is the
// acknowledgement.
//
// Visibility timeouts and delays do not run in real time. A visibility timeout ends when the process
// has ended, or has fallen silent after a fault. A delay ends when the program has no other message.
// A FIFO queue or topic forgets its deduplication IDs if such a wait would have taken five minutes or
// more. A message that a redrive policy moves is a dead letter.
//
// # Limits
//
// An SQS client must speak the JSON protocol, as the SDKs have done since November 2023. A subscription
// must lead to a queue. Access policies are not checked. Any request that is not supported ends the test
// with an error.
package sqstest

import (
	"context"
	"fmt"
	"os"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/words"
)

// backend tells the test engine where programs look for SQS and SNS, and how to open an account.
var backend = &op.Backend{
	Name: "SQS",
	Port: 4566, // the port of LocalStack
	IsAt: func(host string, port int) bool {
		return (port == 443 || port == 80) && words.SQSHost.MatchString(host)
	},
	Env: []string{
		"AWS_ACCESS_KEY_ID=made-up-key",
		"AWS_SECRET_ACCESS_KEY=made-up-secret",
		"AWS_REGION=" + region,
		"AWS_DEFAULT_REGION=" + region,
		"AWS_EC2_METADATA_DISABLED=true",
		// The SDK finds the user's home directory even without the variable HOME.
		"AWS_CONFIG_FILE=" + os.DevNull,
		"AWS_SHARED_CREDENTIALS_FILE=" + os.DevNull,
	},
	Open: open,
}

// attach returns the proxy of p and its address. The proxy is nil if the run has ended with an error.
func attach(p *deliverytest.Process) (*client, string) {
	host := op.HostOf(p)
	attached, addr := host.Attach(backend)
	c, _ := attached.(*client)
	if c != nil {
		c.join(host.State("SQS", func() (any, func() (any, error)) { return newHistory(), nil }).(*history))
	}
	return c, addr
}

// URL returns the endpoint of SQS and SNS for p, in the form http://127.0.0.1:PORT. Call it in the
// test's Start function.
//
// A client inside the test process needs this endpoint. Build such a client without
// config.LoadDefaultConfig, which would read your own credentials:
//
//	client := sqs.New(sqs.Options{
//		BaseEndpoint: aws.String(sqstest.URL(p)),
//		Region:       "us-east-1",
//		Credentials:  aws.AnonymousCredentials{},
//	})
func URL(p *deliverytest.Process) string {
	_, addr := attach(p)
	return "http://" + addr
}

// Queue creates a queue, as your infrastructure code would, and returns the queue's URL. A name that
// ends in ".fifo" makes it a FIFO queue. Call Queue in the test's Start function, before the code under
// test runs. It leaves an existing queue as it is, and any error fails the test.
//
// The URL is the same in each run: https://sqs.us-east-1.amazonaws.com/123456789012/NAME.
func Queue(p *deliverytest.Process, name string, options ...QueueOption) string {
	if c, _ := attach(p); c != nil {
		if err := c.declareQueue(name, options); err != nil {
			op.HostOf(p).Refuse(fmt.Sprintf("creating the queue %q: %v", name, err))
		}
	}
	return queuePrefix + name
}

// Topic creates an SNS topic, as your infrastructure code would, and returns the topic's ARN. A name
// that ends in ".fifo" makes it a FIFO topic. Call Topic in the test's Start function, before the code
// under test runs. It leaves an existing topic as it is, and any error fails the test.
//
// The ARN is the same in each run: arn:aws:sns:us-east-1:123456789012:NAME.
func Topic(p *deliverytest.Process, name string, options ...TopicOption) string {
	if c, _ := attach(p); c != nil {
		if err := c.declareTopic(name, options); err != nil {
			op.HostOf(p).Refuse(fmt.Sprintf("creating the topic %q: %v", name, err))
		}
	}
	return arnOf("sns", name)
}

// A QueueOption is an [Attributes] or a [Redrive].
type QueueOption interface{ addToQueue(*declaration) }

// A TopicOption is an [Attributes] or a [Subscription].
type TopicOption interface{ addToTopic(*declaration) }

// Attributes holds attributes of a queue or a topic by their names in the API of AWS:
//
//	sqstest.Attributes{"VisibilityTimeout": "60", "ContentBasedDeduplication": "true"}
type Attributes map[string]string

// A Redrive is the redrive policy of a queue.
type Redrive struct {
	// Queue is the name or the URL of the dead-letter queue, which must exist already.
	Queue string

	// MaxReceiveCount is the number of deliveries after which a message is moved to that queue.
	MaxReceiveCount int
}

// A Subscription makes a topic deliver its messages to a queue.
type Subscription struct {
	// Queue is the name or the URL of the queue, which must exist already.
	Queue string

	// Raw turns on raw message delivery. Without it, the queue gets each message in a JSON envelope.
	Raw bool

	// Attributes holds further attributes of the subscription, such as "FilterPolicy".
	Attributes Attributes
}

// A Message is a message that the test sends to the service. Set either Queue or Topic.
//
// When the test sends a message twice, the duplicate stands for a redelivery. The duplicate therefore
// has the same MessageId, and arrives even if it has a deduplication ID.
type Message struct {
	// Queue is the name or the URL of the queue to which the message is sent.
	Queue string `json:",omitempty"`

	// Topic is the name or the ARN of the SNS topic to which the message is published. The service gets
	// the message through its subscribed queues, in an envelope unless the subscription is raw.
	Topic string `json:",omitempty"`

	// ID is the MessageId. The default is a UUID that is made from the other fields, so set ID to tell
	// two equal messages apart.
	ID string `json:",omitempty"`

	// Group is the MessageGroupId, which a FIFO queue or topic requires. The messages of one group in
	// a FIFO queue do not race with each other.
	Group string `json:",omitempty"`

	// DeduplicationID is the MessageDeduplicationId for a FIFO queue or topic. The default is the
	// MessageId.
	DeduplicationID string `json:",omitempty"`

	// Attributes holds the message attributes, which have the type String.
	Attributes map[string]string `json:",omitempty"`

	// Body is the message's text.
	Body string
}

// Sender returns the handler for a program that consumes from SQS. Call it in the test's Start
// function. The handler waits until the program has asked the queue for messages, and then sends the
// message.
func Sender(p *deliverytest.Process) deliverytest.Handler[Message] {
	host := op.HostOf(p)
	c, _ := attach(p)
	return func(ctx context.Context, m Message) error {
		m.Queue, m.Topic = nameIn(m.Queue), nameIn(m.Topic)
		d := op.Delivery{
			Topic: m.Queue + m.Topic, Body: m.Body,
			Missing: func() (string, error) { return c.missing(m) },
			Try:     func(body string) (string, error) { return c.inject(m, body) },
		}
		if strings.HasSuffix(d.Topic, fifoSuffix) {
			d.Key = m.Group
		}
		return host.Send(d)
	}
}
