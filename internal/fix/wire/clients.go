package wire

import (
	"go/ast"
	"go/types"
	"regexp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/scaffold"
)

// A client describes a broker client that the generated package can wrap.
type client struct {
	template scaffold.ClientName
	// paths are the import paths of its versions.
	paths []string
	// oldest is the first version that the template supports.
	oldest string
	// wrappers maps each publishing method to its wrapper. The signature of such a method
	// mentions the type marker.
	wrappers map[string]string
	marker   string
	// options lists the functions that may supply variadic options. Nil allows any.
	options []string

	// constructor matches the names of the functions that build the client, and derived those
	// that make the receiver of a publish from it.
	constructor, derived *regexp.Regexp
	// use is the function that gives the relay the client, in the given form.
	use  string
	form form
	// global is set if topic names are global, so that any client may send a message.
	global bool
}

// A form is what the relay is given in order to send.
type form int

const (
	sameClient      form = iota // the client, which must stay open
	clientSettings              // the client, whose settings are copied
	constructorArgs             // the arguments of the constructor
	constructorFunc             // a function that calls the constructor
)

const kafkaGoWriter = "github.com/segmentio/kafka-go.Writer"

var saramaPaths = []string{"github.com/IBM/sarama", "github.com/Shopify/sarama"}

func names(pattern string) *regexp.Regexp { return regexp.MustCompile("^(" + pattern + ")$") }

var clients = []*client{{
	template: scaffold.Sarama, paths: saramaPaths,
	wrappers: map[string]string{"SendMessage": "WrapSarama", "SendMessages": "WrapSaramaBatch"}, marker: "ProducerMessage",
	constructor: names("NewSyncProducer|NewClient"), derived: names("NewSyncProducerFromClient"), use: "UseSarama", form: constructorArgs,
}, {
	template: scaffold.KafkaGo, paths: []string{"github.com/segmentio/kafka-go"}, oldest: "v0.4.17",
	wrappers: map[string]string{"WriteMessages": "WrapKafkaGo"}, marker: "Message",
	constructor: names("NewWriter"), use: "UseKafkaGo", form: clientSettings,
}, {
	template: scaffold.Franz, paths: []string{"github.com/twmb/franz-go/pkg/kgo"}, oldest: "v1.15.0",
	wrappers: map[string]string{"ProduceSync": "WrapFranz", "Produce": "WrapFranzAsync"}, marker: "Record",
	constructor: names("NewClient"), use: "UseFranz",
}, {
	template: scaffold.Confluent, paths: []string{"github.com/confluentinc/confluent-kafka-go/v2/kafka", "github.com/confluentinc/confluent-kafka-go/kafka"},
	wrappers: map[string]string{"Produce": "WrapConfluent"}, marker: "Message",
	constructor: names("NewProducer"), use: "UseConfluent",
}, {
	template: scaffold.AMQP, paths: []string{"github.com/rabbitmq/amqp091-go", "github.com/streadway/amqp"},
	wrappers: map[string]string{"Publish": "WrapAMQP", "PublishWithContext": "WrapAMQPContext"}, marker: "Publishing",
	constructor: names("Dial.*"), derived: names("Channel"), use: "UseAMQP", form: constructorFunc,
}, {
	template: scaffold.NATS, paths: []string{"github.com/nats-io/nats.go/jetstream"}, oldest: "v1.28.0",
	wrappers: map[string]string{"Publish": "WrapJetStream", "PublishMsg": "WrapJetStreamMsg"}, marker: "PublishOpt",
	options:     []string{"WithMsgID", "WithExpectStream", "WithRetryWait", "WithRetryAttempts"},
	constructor: names("New|NewWith.*"), use: "UseJetStream",
}, {
	template: scaffold.NATS, paths: []string{"github.com/nats-io/nats.go"},
	wrappers: map[string]string{"Publish": "WrapNATS", "PublishMsg": "WrapNATSMsg"}, marker: "PubOpt",
	options:     []string{"MsgId", "ExpectStream", "RetryWait", "RetryAttempts", "Context", "AckWait"},
	constructor: names("JetStream"), use: "UseNATS",
}, {
	template: scaffold.SQS, paths: []string{"github.com/aws/aws-sdk-go-v2/service/sqs"},
	wrappers: map[string]string{"SendMessage": "WrapSQS"}, marker: "SendMessageInput", options: []string{},
	constructor: names("New|NewFromConfig"), use: "UseSQS", global: true,
}, {
	template: scaffold.SNS, paths: []string{"github.com/aws/aws-sdk-go-v2/service/sns"},
	wrappers: map[string]string{"Publish": "WrapSNS"}, marker: "PublishInput", options: []string{},
	constructor: names("New|NewFromConfig"), use: "UseSNS", global: true,
}, {
	template: scaffold.PubSub, paths: []string{"cloud.google.com/go/pubsub/v2", "cloud.google.com/go/pubsub"},
	wrappers: map[string]string{"Publish": "WrapPubSub"}, marker: "Message",
	constructor: names("NewClient.*"), derived: names("Publisher|Topic.*|CreateTopic.*"), use: "UsePubSub", global: true,
}, {
	template: scaffold.Watermill, paths: []string{"github.com/ThreeDotsLabs/watermill/message"},
	wrappers: map[string]string{"Publish": "WrapWatermill"}, marker: "Message",
	constructor: names("NewPublisher.*"), use: "UseWatermill",
}, {
	template: scaffold.Asynq, paths: []string{"github.com/hibiken/asynq"}, oldest: "v0.23.0",
	wrappers: map[string]string{"Enqueue": "WrapAsynq", "EnqueueContext": "WrapAsynqContext"}, marker: "Task",
	constructor: names("NewClient.*"), use: "UseAsynq",
}}

// pathIn returns the import path of the version of c that t mentions, or "".
func (c *client) pathIn(t types.Type) string {
	text := types.TypeString(t, nil)
	for _, path := range c.paths {
		if strings.Contains(text, path+"."+c.marker) {
			return path
		}
	}
	return ""
}

// wiredPath returns the import path of c if the module already wraps it, or "".
func (m *module) wiredPath(c *client) string {
	for _, wrapper := range c.wrappers {
		if calls := m.outboxCalls(wrapper); len(calls) > 0 {
			return c.pathIn(m.typeOf(calls[0]).Underlying())
		}
	}
	return ""
}

const watermillPrefix = "github.com/ThreeDotsLabs/watermill-"

func (m *module) constructs(c *client, x ast.Expr) bool {
	if fn := m.callee(x); fn != nil {
		path := fn.Pkg().Path()
		return c.constructor.MatchString(fn.Name()) && (slices.Contains(c.paths, path) || c.template == scaffold.Watermill && strings.HasPrefix(path, watermillPrefix))
	}
	if address, ok := x.(*ast.UnaryExpr); ok {
		x = address.X
	}
	_, literal := x.(*ast.CompositeLit)
	return literal && c.template == scaffold.KafkaGo && typeName(m.typeOf(x)) == kafkaGoWriter
}

// traceClient returns the origins of the receiver of a publishing method.
func (m *module) traceClient(c *client, method *ast.SelectorExpr) *trace {
	t := m.newTrace(func(x ast.Expr) bool { return m.constructs(c, x) }, func(call *ast.CallExpr) ast.Expr {
		switch fn := m.callee(call); {
		case fn == nil || c.derived == nil || !c.derived.MatchString(fn.Name()) || !slices.Contains(c.paths, fn.Pkg().Path()):
			return nil
		case fn.Signature().Recv() == nil:
			return call.Args[0]
		}
		return call.Fun
	})
	t.receiver(method)
	return t
}
