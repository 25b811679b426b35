package ir

// A Routing is the part that one call has in the way of an AMQP message to its queue.
type Routing struct {
	Kind RoutingKind
	// These hold the possible names. Queues also has a gap whose location identifies the declaration, since
	// code may refer to a queue by the result of that call.
	Queues, Exchanges, Keys []Text
	// Message is the literal of a published message, and Func the function that contains it.
	Message Position
	Func    string
}

// A RoutingKind classifies a Routing.
type RoutingKind uint8

// The kinds, each with the fields that it sets.
const (
	DurableQueue      RoutingKind = iota + 1 // Queues: classic queues that keep their messages without a limit of time
	FanoutExchange                           // Exchanges
	Binding                                  // Queues, Exchanges, Keys
	TransientPublish                         // Message, Func, and Queues if the key is the result of a declaration
	PersistentPublish                        // Message, Func
	TemporaryQueue                           // none: the broker deletes the queue when its consumers have gone
	TopicExchange                            // Exchanges
)
