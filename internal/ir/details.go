package ir

import (
	"reflect"

	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/directive"
)

// Details holds the properties that few nodes have. Keeping them apart halves the
// size of the other nodes.
type Details struct {
	// MediatorRequest is the type of the request that the call passes to a mediator
	// library, or "".
	MediatorRequest string
	// Callback is nil unless the call takes a function or waits for one.
	Callback *Callback
	// Jump is set for a return from the body of a range over a function.
	Jump Jump
	// TriesSend reports whether the node is a select that may go on without making one of its sends.
	TriesSend bool
	// AcksInEachRound reports whether the call is an ack in a loop that changes none of its operands.
	AcksInEachRound bool
	// BufferOwner is the lineage of the struct parameter to whose field a NodeBuffer
	// appends, or nil.
	BufferOwner *Lineage
	// SQLArgs holds the lineage of the variadic arguments that accompany a SQL text. It
	// is nil unless the call lists them individually.
	SQLArgs []*Lineage
	// Annotations holds the //deliverylint: comments on the callee.
	Annotations []directive.Directive
	// Variants holds the effects for particular callers, if the query depends on a
	// parameter of the function.
	Variants []Variant
	// ArgTexts holds the possible values of each string in Args, if the callee may be
	// analyzed code. For a job it holds the kinds, and for a list of strings beside a handler the elements.
	ArgTexts [][]Text
	// Topics holds the possible topics, subjects or queues of a library call.
	Topics []Text
	// JobKinds holds the kinds of the jobs that the call enqueues, or passes to analyzed code. For a
	// call that sets up a schedule, it holds only those that have no arguments.
	JobKinds []Text
	// HandlerTypes holds the qualified names of the types whose objects the call may register with a library.
	HandlerTypes []string
	// Streams holds the possible Redis streams of a receive or an ack.
	Streams []Text
	// IdleStreams holds those for which the call is never made, because their consumer lacks an option.
	IdleStreams []Text
	// Lists holds the source and destination of a move between Redis lists, the list of an ack, or the keys of a delete.
	// It is nil if one of them may have several names.
	Lists []Text
	// Routing is set if the call declares an AMQP queue or a way to it, or publishes a transient message.
	Routing *Routing
	// ArgTypes holds the concrete type of each argument that is converted to an
	// interface, and "" for the others. It is nil if there is none or a static callee has
	// no body.
	ArgTypes []string
	// Settings lists the library options passed to the call, sorted by name.
	Settings []Setting
	// Broker names the broker of a delivery if its type identifies one.
	Broker string
	// Envelope names the user-defined type that wraps the received message, if any.
	Envelope string
	// PushBroker names the broker whose push request the call decodes, or is "".
	PushBroker string
	// HTTPMethod is the method of the outgoing HTTP request, or "" if unknown.
	HTTPMethod string
	// FailureBody reports whether a response has status 200 and a body that reports a failure.
	FailureBody bool
	// WritesBody reports whether the call writes to an http.ResponseWriter.
	WritesBody bool
	// Received are the channels that a select receives from.
	Received []*Value
	// Sent holds the values sent on the corresponding channels in Args.
	Sent []*Value
	// Consumed lists the channels whose received values are used.
	Consumed []*Value
	// Channels lists the channels that the node may send on or receive from.
	Channels []ChannelUse
	// FinalError is the kind of the [catalog.FinalError] that a NodeReturn returns, or "".
	FinalError catalog.Kind
	// Answer describes the bool or count that a NodeReturn returns, unless Node.Bool is constant.
	Answer Answer
	// RetryResult names the library constant with which a NodeReturn asks for a redelivery, or is "".
	RetryResult string
	// AcksPrefix reports whether an ack covers only the messages before the current one.
	AcksPrefix bool
	// Job describes the job that the call enqueues.
	Job Job
	// Unread is the qualified name of the callee if that may write to a store, and neither the
	// catalog nor its API shows how.
	Unread string
	// CallsService reports whether the callee is in an unlisted client of another service, and may
	// change something there.
	CallsService bool
	// UnlistedMethod is the qualified name of the callee if that belongs to the client of a broker, may
	// send or settle a message, and is not described by the catalog.
	UnlistedMethod string
	// UnlistedKind is the likely kind of that method if the catalog lacks its whole type, or "".
	UnlistedKind catalog.Kind
	// MayNotStore reports whether the call can succeed although its write is never stored.
	MayNotStore bool
	// UnreadOutbox is an outbox table that the operands of the call name, although no effect adds a row to it.
	UnreadOutbox string
	// TakesFromSortedSet reports whether the call reads a sorted set of Redis as a queue.
	TakesFromSortedSet bool
	// ComparesStored reports whether the call is a SET of Redis that depends on the stored value.
	ComparesStored bool
	// Savepoint reports whether the call sets a savepoint, or returns to one.
	Savepoint bool
	// FailsInClient reports whether a statement can fail although the server has rejected nothing.
	FailsInClient bool
	// Route and Subscription are set if the call registers an HTTP endpoint, or passes handlers
	// to a library outside the catalog. The functions are held under [RegisteredKey].
	Route        *Route
	Subscription *Subscription
}

// An Answer describes a result as if a branch tested it: a bool for true, and a count for not zero.
type Answer struct {
	// Const is the outcome of that test if the result is a constant.
	Const Outcome
	Calls []CallTest
	// Present is the database handle whose presence the result reports, or nil.
	Present *Value
	// Test is the test of data whose side 0 makes the result true, or nil.
	Test *Predicate
}

// A Route holds the requests that an endpoint serves.
type Route struct {
	// Methods is empty if any method is accepted.
	Methods []string
	// Path holds the known parts of the URL path.
	Path string
	// Router is the symbol of the function that registers it, or "".
	Router string
	// Sender is the webhook sender whose library supplies one of its middleware, or "".
	Sender string
}

// A Subscription describes a call that passes handlers to a library outside the catalog.
type Subscription struct {
	// Func is the library function, as the settings name it, or "" if Polls is set.
	Func string
	// Methods lists the interface methods through which it calls handler objects.
	Methods []string
	// OfJobs reports whether the library has the form of a job queue: it uses a broker or
	// database, and a handler takes a job and returns an error.
	OfJobs bool
	// Polls reports whether the library gets each task from a function that the program supplies.
	Polls bool
	// Presumed reports whether Func is no library function, but an interface without an implementation.
	Presumed bool
}

// A ChannelUse identifies a channel by the place where it is made.
type ChannelUse struct {
	Made  Position
	Sends bool
}

// Edit returns the details of n for modification, and allocates them if necessary.
func (n *Node) Edit() *Details {
	if n.Details == nil {
		n.Details = new(Details)
	}
	return n.Details
}

// Compact frees the details of n if they are empty.
func (n *Node) Compact() {
	if n.Details != nil && reflect.ValueOf(n.Details).Elem().IsZero() {
		n.Details = nil
	}
}

var noDetails Details

func (n *Node) details() *Details {
	if n.Details == nil {
		return &noDetails
	}
	return n.Details
}

// These methods return the field of [Details] with the same name.

func (n *Node) MediatorRequest() string            { return n.details().MediatorRequest }
func (n *Node) BufferOwner() *Lineage              { return n.details().BufferOwner }
func (n *Node) SQLArgs() []*Lineage                { return n.details().SQLArgs }
func (n *Node) Annotations() []directive.Directive { return n.details().Annotations }
func (n *Node) Variants() []Variant                { return n.details().Variants }
func (n *Node) ArgTexts() [][]Text                 { return n.details().ArgTexts }
func (n *Node) Topics() []Text                     { return n.details().Topics }
func (n *Node) JobKinds() []Text                   { return n.details().JobKinds }
func (n *Node) HandlerTypes() []string             { return n.details().HandlerTypes }
func (n *Node) ArgTypes() []string                 { return n.details().ArgTypes }
func (n *Node) FailureBody() bool                  { return n.details().FailureBody }
func (n *Node) WritesBody() bool                   { return n.details().WritesBody }
func (n *Node) Channels() []ChannelUse             { return n.details().Channels }
func (n *Node) Settings() []Setting                { return n.details().Settings }
func (n *Node) Broker() string                     { return n.details().Broker }
func (n *Node) Envelope() string                   { return n.details().Envelope }
func (n *Node) PushBroker() string                 { return n.details().PushBroker }
func (n *Node) HTTPMethod() string                 { return n.details().HTTPMethod }
func (n *Node) Received() []*Value                 { return n.details().Received }
func (n *Node) Sent() []*Value                     { return n.details().Sent }
func (n *Node) Consumed() []*Value                 { return n.details().Consumed }
func (n *Node) RetryResult() string                { return n.details().RetryResult }
func (n *Node) Answer() Answer                     { return n.details().Answer }
func (n *Node) AcksPrefix() bool                   { return n.details().AcksPrefix }
func (n *Node) FinalError() catalog.Kind           { return n.details().FinalError }
func (n *Node) Job() Job                           { return n.details().Job }
func (n *Node) Route() *Route                      { return n.details().Route }
func (n *Node) Subscription() *Subscription        { return n.details().Subscription }
func (n *Node) CallsService() bool                 { return n.details().CallsService }
func (n *Node) Unread() string                     { return n.details().Unread }
func (n *Node) UnlistedKind() catalog.Kind         { return n.details().UnlistedKind }
func (n *Node) UnlistedMethod() string             { return n.details().UnlistedMethod }
func (n *Node) MayNotStore() bool                  { return n.details().MayNotStore }
func (n *Node) UnreadOutbox() string               { return n.details().UnreadOutbox }
func (n *Node) Streams() []Text                    { return n.details().Streams }
func (n *Node) IdleStreams() []Text                { return n.details().IdleStreams }
func (n *Node) Lists() []Text                      { return n.details().Lists }
func (n *Node) Routing() *Routing                  { return n.details().Routing }
func (n *Node) TakesFromSortedSet() bool           { return n.details().TakesFromSortedSet }
func (n *Node) ComparesStored() bool               { return n.details().ComparesStored }
func (n *Node) Savepoint() bool                    { return n.details().Savepoint }
func (n *Node) FailsInClient() bool                { return n.details().FailsInClient }

// A Job describes what a call adds to a job queue.
type Job struct {
	// Kind is "" if it is not known.
	Kind string
	// MayBeUnique reports whether an option prevents duplicates, or could not be read.
	MayBeUnique bool
}

// NewJob returns the kind of job that n enqueues under a new ID, or "".
func (n *Node) NewJob() string {
	if job := n.Job(); !job.MayBeUnique {
		return job.Kind
	}
	return ""
}

// TriesSend returns [Details.TriesSend].
func (n *Node) TriesSend() bool { return n.details().TriesSend }

// AcksInEachRound returns [Details.AcksInEachRound].
func (n *Node) AcksInEachRound() bool { return n.details().AcksInEachRound }
