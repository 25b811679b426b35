// Package op defines the types that the test engine shares with the proxies for databases, brokers
// and HTTP APIs.
//
// A [Server] lasts for one run of a test. Each process under test connects to the server through a
// proxy of its own, a [Client]. The proxy describes each request as an [Operation], and asks a
// [Gate] for a [Verdict], which says whether to forward the operation or to inject a fault.
package op

import "slices"

// A Kind classifies an [Operation] by what the operation does. The kinds from Query on are the
// statements, which go to a database or to Redis.
type Kind int

const (
	// Wrapped is the kind of a call to a dependency that has no proxy, such as an SDK's method. The
	// test has wrapped the call in Process.Step, so that it can get faults.
	Wrapped Kind = iota

	// Publish sends a message to a broker.
	Publish

	// Ack acknowledges or finally rejects a message, so that the message is not delivered again.
	// The successful response of a service to the test's request is an Ack too.
	Ack

	// Housekeeping is a request that a database driver sends by itself, such as a ping. Such
	// requests come at moments that differ between runs, so they get no fault.
	Housekeeping

	// HTTPRead is an HTTP request that changes nothing, such as a GET.
	HTTPRead

	// HTTPWrite is an HTTP request that may change something, such as a POST.
	HTTPWrite

	// HTTPResponse is the response to an HTTPWrite. The response is reported separately from its
	// request, so that a fault can lose the response after the request has taken effect.
	HTTPResponse

	// Query is a statement that is not of a more specific kind, such as a SELECT.
	Query

	// Write is a statement that changes data, such as an INSERT.
	Write

	// Begin is a statement that starts a transaction.
	Begin

	// Commit is a statement that commits a transaction.
	Commit

	// Rollback is a statement that rolls back a transaction.
	Rollback

	// Poll is a background query with which an outbox relay has found work. A proxy cannot
	// recognize a poll, so only the engine gives an operation this kind.
	Poll
)

// An Operation is a request of the service into which the test can inject a fault: a statement, a
// publish, an acknowledgement or an HTTP call.
type Operation struct {
	// Kind classifies the operation, for example as a write or a publish.
	Kind Kind

	// Name says what the request does, without any values, such as "UPDATE orders".
	Name Name

	// Text is what the trace shows for the request, such as the whole SQL statement.
	Text string

	// Server names the server that the request goes to, such as "the database". The engine sets
	// this field, not the proxy.
	Server string

	// Shape is the text of a statement without its values. It is the same each time that a
	// background query, such as a poll, is repeated.
	Shape string

	// Session is the database connection on which a statement is sent.
	Session Session

	// Autocommits is true for a statement that may write and is not in a transaction, so that the
	// server commits the statement at once.
	Autocommits bool

	// IsOutsideTx is true for a statement that is not in a transaction, although its process has a
	// transaction open on another connection.
	IsOutsideTx bool

	// IsMigration is true for a statement that may be a part of a schema migration, such as CREATE
	// TABLE.
	IsMigration bool

	// IsAtomic is true for an autocommit write whose commit the proxy cannot postpone, such as a
	// Redis command. The engine therefore cannot use [Hold] to pause such a write between its
	// execution and its commit.
	IsAtomic bool

	// MayLoseTx is true for a statement that may wait for a row lock while its transaction holds
	// one, on a server where a deadlock rolls back the whole transaction and other errors do not, as
	// in MySQL.
	MayLoseTx bool

	// Lock names the expiring lock that the operation tries to take or, if Unlocks is true,
	// deletes. It is a Redis key pattern, such as "lock:*" for the key "lock:17". If Lock is not
	// empty, the proxy that reports the operation implements [Locker].
	Lock string

	// Unlocks is true if the operation deletes the lock that Lock names, without checking which
	// process holds the lock by now.
	Unlocks bool

	// IsRejection is true for an operation of the kind Ack with which a consumer finally rejects its
	// message.
	IsRejection bool

	// Message is the message that a publish sends.
	Message Message

	// Risk says how the broker can lose a published message without the publisher noticing.
	Risk Risk

	// HTTP holds the data of an HTTP request.
	HTTP HTTPRequest

	// Phase says whether the service's message handler or its outbox relay has made the request.
	// [Work.Add] sets it.
	Phase Phase

	// Occurrence is 1 for the first request with this Name that the service makes for a message, 2
	// for the second, and so on. [Work.Add] sets it.
	Occurrence int

	// IsUnrouted is true for a publish whose message none of the service's own queues takes.
	// [Work.Routed] sets it.
	IsUnrouted bool
}

// An HTTPRequest holds the data of a request to a stubbed HTTP API.
type HTTPRequest struct {
	// Params holds the URL's query parameters, and the segments of its path that look like IDs. For
	// /charges/17?page=3, it has 17 under the key "(path).2" and 3 under "(query).page".
	Params map[string]string

	// Headers holds the headers that say what the request asks for, and for whom, by name. It lacks
	// transport headers, such as User-Agent, and the idempotency key.
	Headers map[string]string

	// Body is the request's body, decompressed. A form has been converted to JSON.
	Body []byte
	// Resource is the URL that a PUT replaces or a DELETE removes. It is empty for other methods.
	Resource string

	// Secrets holds the values in the request that may be secret, and that reports must not show.
	Secrets []string

	// Volatile holds the secret values in the request that may differ from run to run, such as
	// access tokens. Such a value is compared only if all fault-free runs agree on it.
	Volatile []string

	// Issued holds the tokens that the stubs of the run have given out before the request.
	Issued []string

	// Key is the request's idempotency key. It may be empty.
	Key string

	// HasTimeInKey is true if Key contains the present date or time. The engine sets this field, not
	// the proxy.
	HasTimeInKey bool
}

// ID returns what identifies o among the requests that the service makes for one message, such as
// "the handler's second UPDATE orders".
func (o Operation) ID() ID { return ID{Name: o.Name, Phase: o.Phase, Occurrence: o.Occurrence} }

// IsStatement reports whether o is an SQL statement or a Redis command.
func (o Operation) IsStatement() bool { return o.Kind >= Query }

// IsHTTP reports whether o is an HTTP request, or the response to an HTTP request.
func (o Operation) IsHTTP() bool {
	return o.Kind == HTTPRead || o.Kind == HTTPWrite || o.Kind == HTTPResponse
}

// IsOutgoing reports whether o is a publish or an HTTP write, whose effect no rollback can undo.
func (o Operation) IsOutgoing() bool { return o.Kind == Publish || o.Kind == HTTPWrite }

// MayChange reports whether o may store or send something: it is a write, a publish, an HTTP write or
// a wrapped call.
func (o Operation) MayChange() bool {
	return o.Kind == Write || o.Kind == Wrapped || o.Autocommits || o.IsOutgoing()
}

// IsDelete reports whether o is an SQL statement or a Redis command that does nothing but remove
// data.
func (o Operation) IsDelete() bool {
	return o.Kind == Write && slices.Contains([]string{"DELETE", "DEL", "UNLINK", "HDEL", "SREM", "ZREM", "LREM"}, o.Name.Verb)
}

// IsTxControl reports whether o begins, commits or rolls back a transaction.
func (o Operation) IsTxControl() bool {
	return o.Kind == Begin || o.Kind == Commit || o.Kind == Rollback
}

// Table returns the first table that an SQL statement names, or the key pattern of a Redis command,
// such as "lock:*" for the key "lock:17". It returns "" for any other operation, and for a
// statement that begins or ends a transaction.
func (o Operation) Table() string {
	if !o.IsStatement() || o.IsTxControl() {
		return ""
	}
	return o.Name.Target
}

// Is returns a function that reports whether an operation is of the given kind, for use with
// functions such as [slices.ContainsFunc].
func Is(kind Kind) func(Operation) bool { return func(o Operation) bool { return o.Kind == kind } }

// A Message is a message that a process under test publishes to a broker.
type Message struct {
	// Topic is the Kafka topic, the NATS subject, the Redis channel, or RabbitMQ's exchange and
	// routing key.
	Topic string

	// Key is the key of a Kafka record. It is empty for other brokers.
	Key string

	// ID is the message's ID, from a property or a header such as "message-id". It may be empty.
	ID string

	// Body is the message's payload.
	Body []byte

	// Headers holds the headers and properties that a consumer can read, apart from the ID.
	Headers map[string]string

	// IsDeduplicated is true if the broker drops a later message with the same ID.
	IsDeduplicated bool

	// IsForPerson is true if a person reads the message, as with an email. The reader sees each
	// duplicate, whatever its ID, and the server does not keep such messages in order.
	IsForPerson bool

	// HasPartition is true if the broker divides its topics into partitions; see [Partitioner].
	HasPartition bool

	// Partition is the number of the partition that the producer has chosen, if HasPartition is true.
	Partition int
}

// Placement returns the topic, the key and the partition of m.
func (m Message) Placement() Placement { return Placement{m.Topic, m.Key, m.Partition} }

// Publishing returns the operation that publishes m. risk says how the broker could lose m
// unnoticed.
func Publishing(m Message, risk Risk) Operation {
	name := Name{Verb: "publish", Target: m.Topic}
	return Operation{Kind: Publish, Name: name, Text: name.String(), Message: m, Risk: risk}
}

// A Risk is a way in which a broker can lose a published message without the publisher getting an
// error.
type Risk int

const (
	// NoRisk means that the publisher waits for a confirmation, which the broker sends only after
	// it has stored the message durably.
	NoRisk Risk = iota

	// Unconfirmed means that the publisher has not asked the broker for a confirmation.
	Unconfirmed

	// Transient means that the broker confirms the message before it has stored the message
	// durably, so that a restart of the broker can lose the message.
	Transient
)

// A Work records the statements, publishes and other requests that a service makes because of one
// message from the test.
//
// In an in-process test, a work is either one call of the handler, or the rounds of the outbox
// relay that follow the call. In an end-to-end test, a work is everything that follows from sending
// the message, even across restarts of the program.
type Work struct {
	// Message is the index of the test's message that has caused the recorded requests.
	Message int

	// IsRelay is true if the recorded requests come from rounds of the outbox relay rather than
	// from a call of the message handler.
	IsRelay bool

	// Operations holds the service's requests for the message, such as statements and publishes, in
	// order. Each has a different [ID].
	Operations []Operation

	// Counts holds how often each name, such as "UPDATE orders", occurs in Operations.
	Counts Counts

	// Delivery is set if the test has sent the message to the service through a broker. It is nil
	// for a direct call or an HTTP request.
	Delivery *Delivery

	// Storage says how the broker has kept the message, if Delivery is set.
	Storage Storage

	// Unrouted holds each topic to which the service has published a message that the broker has
	// routed to none of the service's own queues.
	Unrouted map[string]bool
}

// NewWork returns an empty record of the requests that the service makes for the test's message
// with the given index. isRelay is true if the outbox relay makes the requests.
func NewWork(message int, isRelay bool) *Work {
	return &Work{Message: message, IsRelay: isRelay, Counts: Counts{}, Unrouted: map[string]bool{}}
}

// Add appends o to w.Operations, with its Phase and Occurrence set, and returns the resulting ID.
func (w *Work) Add(o Operation) ID {
	w.Counts[o.Name]++
	o.Occurrence = w.Counts[o.Name]
	if w.IsRelay {
		o.Phase = Relaying
	}
	w.Operations = append(w.Operations, o)
	return o.ID()
}

// HasPolled reports whether w includes work of the outbox relay: either w records only the relay's
// requests, or one of w's operations is a query with which the relay has found work.
func (w *Work) HasPolled() bool { return w.IsRelay || slices.ContainsFunc(w.Operations, Is(Poll)) }

// Routed returns a copy of the first n elements of w.Operations, in which IsUnrouted is set for
// each publish that no queue of the service has taken. That fact is not known yet when an operation
// is added.
func (w *Work) Routed(n int) []Operation {
	operations := slices.Clone(w.Operations[:n])
	for i, o := range operations {
		operations[i].IsUnrouted = o.Kind == Publish && w.Unrouted[o.Message.Topic]
	}
	return operations
}

// Counts maps the name of a request, such as "UPDATE orders", to a number, such as how often the
// request has been made.
type Counts map[Name]int

// Max returns the largest number in c, or 0 if c is empty.
func (c Counts) Max() (n int) {
	for _, count := range c {
		n = max(n, count)
	}
	return n
}
