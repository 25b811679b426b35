package wire

import (
	"go/ast"
	"go/types"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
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
	// mentions the type marker. If it mentions no type of the client, the method must be
	// called on a value of the type receiver, or on an interface that holds nothing else.
	wrappers         map[string]string
	marker, receiver string
	// options lists the functions that may supply variadic options. Nil allows any.
	options []string

	// constructor matches the names of the functions that build the client, and derived those
	// that make the receiver of a publish from it.
	constructor, derived *regexp.Regexp
	// use is the function that gives the relay the client, in the given form.
	use  string
	form form
	// caveat is what must hold for a relayed message to be as good as a direct one.
	caveat string
	// method is set for a client without a template.
	method scaffold.Method
}

// A form is what the relay is given in order to send.
type form int

const (
	sameClient      form = iota // the client, which must stay open
	clientSettings              // the client, whose settings are copied
	constructorArgs             // the arguments of the constructor
	constructorFunc             // a function that calls the constructor
)

func (c *client) isNATS() bool {
	return c.template == scaffold.JetStream || c.template == scaffold.NATS || c.template == scaffold.CoreNATS
}

const kafkaGoWriter = "github.com/segmentio/kafka-go.Writer"

var saramaPaths = scaffold.SaramaPaths()

// natsConditions names the headers that make a stream compare a message with its last one.
var natsConditions = []string{
	"ExpectedLastSeqHdr", "ExpectedLastSubjSeqHdr", "ExpectedLastMsgIdHdr",
	"ExpectedLastSeqHeader", "ExpectedLastSubjSeqHeader", "ExpectedLastMsgIDHeader",
}

func names(pattern string) *regexp.Regexp { return regexp.MustCompile("^(" + pattern + ")$") }

const (
	keyOrder = "consumers rely only on the order of records with one topic and key: others may change places, even within a partition or a transaction"
	noOrder  = "consumers do not rely on the order of messages without a FIFO group or ordering key, even if they usually arrive in order today: the relay sends them concurrently"
	fifoID   = noOrder + "; and equal bodies for a FIFO destination have distinct deduplication IDs: after an outage the relay sends them within the same five minutes"
	coreNATS = "a subscriber is connected when the relay sends: core NATS stores nothing, and confirms only that the server has received a message"
	natsID   = "no service copies the relay's headers Nats-Msg-Id and outbox-id into a new message: a stream or inbox would drop it as a duplicate"
	redisAck = "consumers ignore the field outbox-id that the relay adds to an entry, and a crash or failover of Redis may lose an entry that it has confirmed"
)

// Caveat returns what the relay assumes about the messages of a generated wrapper, or "".
func Caveat(wrapper string) string {
	for _, c := range clients {
		if slices.Contains(slices.Collect(maps.Values(c.wrappers)), wrapper) {
			return c.caveat
		}
	}
	if strings.HasPrefix(wrapper, "Wrap") {
		return ownCaveat
	}
	return ""
}

var clients = []*client{{
	template: scaffold.Sarama, paths: saramaPaths,
	wrappers: map[string]string{"SendMessage": "WrapSarama", "SendMessages": "WrapSaramaBatch"}, marker: "ProducerMessage",
	constructor: names("NewSyncProducer|NewClient"), derived: names("NewSyncProducerFromClient"), use: "UseSarama", form: constructorArgs, caveat: keyOrder,
}, {
	template: scaffold.KafkaGo, paths: []string{scaffold.KafkaGoPath}, oldest: scaffold.OldestKafkaGo,
	wrappers: map[string]string{"WriteMessages": "WrapKafkaGo"}, marker: "Message",
	constructor: names("NewWriter"), use: "UseKafkaGo", form: clientSettings, caveat: keyOrder,
}, {
	template: scaffold.Franz, paths: []string{"github.com/twmb/franz-go/pkg/kgo"}, oldest: "v1.15.0",
	wrappers: map[string]string{"ProduceSync": "WrapFranz", "Produce": "WrapFranzAsync"}, marker: "Record",
	constructor: names("NewClient"), use: "UseFranz", caveat: keyOrder,
}, {
	template: scaffold.Confluent, paths: []string{"github.com/confluentinc/confluent-kafka-go/v2/kafka", "github.com/confluentinc/confluent-kafka-go/kafka"},
	wrappers: map[string]string{"Produce": "WrapConfluent"}, marker: "Message",
	constructor: names("NewProducer"), use: "UseConfluent", caveat: keyOrder,
}, {
	template: scaffold.AMQP, paths: []string{"github.com/rabbitmq/amqp091-go", "github.com/streadway/amqp"},
	wrappers: map[string]string{"Publish": "WrapAMQP", "PublishWithContext": "WrapAMQPContext"}, marker: "Publishing",
	constructor: names("Dial.*"), derived: names("Channel"), use: "UseAMQP", form: constructorFunc,
}, {
	template: scaffold.JetStream, paths: []string{"github.com/nats-io/nats.go/jetstream"}, oldest: "v1.28.0",
	wrappers: map[string]string{"Publish": "WrapJetStream", "PublishMsg": "WrapJetStreamMsg"}, marker: "PublishOpt",
	options:     []string{"WithMsgID", "WithExpectStream", "WithRetryWait", "WithRetryAttempts"},
	constructor: names("New|NewWith.*"), use: "UseJetStream", caveat: natsID,
}, {
	template: scaffold.NATS, paths: []string{"github.com/nats-io/nats.go"},
	wrappers: map[string]string{"Publish": "WrapNATS", "PublishMsg": "WrapNATSMsg"}, marker: "PubOpt",
	options:     []string{"MsgId", "ExpectStream", "RetryWait", "RetryAttempts", "Context", "AckWait"},
	constructor: names("JetStream"), use: "UseNATS", caveat: natsID,
}, {
	template: scaffold.CoreNATS, paths: []string{"github.com/nats-io/nats.go"}, oldest: "v1.11.0",
	wrappers: map[string]string{"Publish": "WrapCoreNATS", "PublishMsg": "WrapCoreNATSMsg"}, receiver: "github.com/nats-io/nats.go.Conn",
	constructor: names("Connect"), use: "UseCoreNATS", caveat: coreNATS,
}, {
	template: scaffold.Redis, paths: []string{"github.com/redis/go-redis/v9", "github.com/go-redis/redis/v8"},
	wrappers: map[string]string{"XAdd": "WrapRedis"}, marker: "XAddArgs",
	constructor: names("New(Failover|Cluster|FailoverCluster|Universal)?Client"), use: "UseRedis", caveat: redisAck,
}, {
	template: scaffold.SQS, paths: []string{"github.com/aws/aws-sdk-go-v2/service/sqs"},
	wrappers: map[string]string{"SendMessage": "WrapSQS"}, marker: "SendMessageInput", options: []string{},
	constructor: names("New|NewFromConfig"), use: "UseSQS", caveat: fifoID,
}, {
	template: scaffold.SNS, paths: []string{"github.com/aws/aws-sdk-go-v2/service/sns"},
	wrappers: map[string]string{"Publish": "WrapSNS"}, marker: "PublishInput", options: []string{},
	constructor: names("New|NewFromConfig"), use: "UseSNS", caveat: fifoID,
}, {
	template: scaffold.PubSub, paths: []string{"cloud.google.com/go/pubsub/v2", "cloud.google.com/go/pubsub"},
	wrappers: map[string]string{"Publish": "WrapPubSub"}, marker: "Message",
	constructor: names("NewClient.*"), derived: names("Publisher|Topic.*|CreateTopic.*"), use: "UsePubSub", caveat: noOrder,
}, {
	template: scaffold.Watermill, paths: []string{"github.com/ThreeDotsLabs/watermill/message"},
	wrappers: map[string]string{"Publish": "WrapWatermill"}, marker: "Message",
	constructor: names("NewPublisher.*"), use: "UseWatermill",
}, {
	template: scaffold.Asynq, paths: []string{"github.com/hibiken/asynq"}, oldest: "v0.23.0",
	wrappers: map[string]string{"Enqueue": "WrapAsynq", "EnqueueContext": "WrapAsynqContext"}, marker: "Task",
	constructor: names("NewClient.*"), use: "UseAsynq",
}}

// clientOf returns the client whose publishing method call calls and its import path, or nil.
func (m *module) clientOf(call *ast.CallExpr) (*client, string) {
	method, ok := call.Fun.(*ast.SelectorExpr)
	fn := m.callee(call)
	if !ok || fn == nil || fn.Signature().Recv() == nil {
		return nil, ""
	}
	for _, c := range clients {
		if c.wrappers[method.Sel.Name] == "" {
			continue
		}
		if c.receiver != "" && c.receiver != edit.TypeName(fn.Signature().Recv().Type()) && !m.holdsOnly(c, method) {
			continue
		}
		if path := c.pathIn(m.typeOf(method)); path != "" {
			return c, path
		}
	}
	return nil, ""
}

// holdsOnly reports whether method is that of an interface whose values all come from the
// constructors of c.
func (m *module) holdsOnly(c *client, method *ast.SelectorExpr) bool {
	fn, ok := m.object(method).(*types.Func)
	if !ok || !types.IsInterface(fn.Signature().Recv().Type()) {
		return false
	}
	return m.traceClient(c, method).isComplete()
}

// pathIn returns the import path of the version of c that t mentions, or "".
func (c *client) pathIn(t types.Type) string {
	if c.marker == "" {
		return c.paths[0]
	}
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
	if c.template == scaffold.Own {
		return m.buildsOwn(c, x)
	}
	if fn := m.callee(x); fn != nil {
		path := fn.Pkg().Path()
		return c.constructor.MatchString(fn.Name()) && (slices.Contains(c.paths, path) || c.template == scaffold.Watermill && strings.HasPrefix(path, watermillPrefix))
	}
	if address, ok := x.(*ast.UnaryExpr); ok {
		x = address.X
	}
	_, literal := x.(*ast.CompositeLit)
	return literal && c.template == scaffold.KafkaGo && edit.TypeName(m.typeOf(x)) == kafkaGoWriter
}

// traceClient returns the origins of the receiver of a publishing method.
func (m *module) traceClient(c *client, method *ast.SelectorExpr) *trace {
	t := m.newClientTrace(c)
	t.receiver(method)
	return t
}

func (m *module) newClientTrace(c *client) *trace {
	return m.newTrace(func(x ast.Expr) bool { return m.constructs(c, x) }, func(call *ast.CallExpr) ast.Expr {
		switch fn := m.callee(call); {
		case fn == nil || c.derived == nil || !c.derived.MatchString(fn.Name()) || !slices.Contains(c.paths, fn.Pkg().Path()):
			return nil
		case fn.Signature().Recv() == nil:
			return call.Args[0]
		}
		return call.Fun
	})
}
