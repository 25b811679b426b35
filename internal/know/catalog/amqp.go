package catalog

// This file describes what survives a restart of RabbitMQ, after the documentation of Channel.QueueDeclare and
// Publishing in amqp091-go. A durable classic queue restores only its persistent messages.

// IsAMQPChannel reports whether s is a method of the channel of amqp091-go, or of its predecessor.
func IsAMQPChannel(s Symbol) bool {
	return s.Type == "Channel" && oneOf(s.Package, "github.com/rabbitmq/amqp091-go", "github.com/streadway/amqp")
}

const (
	// DeliveryModeField is the field of amqp.Publishing that makes a message persistent.
	DeliveryModeField = "DeliveryMode"
	// PersistentMode is the value that a fix gives the field. "pkg" stands for the imported AMQP package.
	PersistentMode = "pkg.Persistent"
	// PersistentValue is the value of that constant.
	PersistentValue = "2"
)

// The type of a queue is set by an argument, or else by the configuration of the broker. Other
// types than the classic one store all messages.
const (
	QueueTypeArgument = "x-queue-type"       // the argument of QueueDeclare
	DefaultQueueType  = "default_queue_type" // the setting of the broker
	ClassicQueue      = "classic"            // a value of either
)

// Every broker has these two exchanges, and a topic exchange sends all messages to a binding with AnyRoutingKey.
const (
	StandardFanoutExchange = "amq.fanout"
	StandardTopicExchange  = "amq.topic"
	AnyRoutingKey          = "#"
)
