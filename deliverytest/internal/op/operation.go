// Package op has the words that the servers and the engine share.
//
// A [Server] lasts for one run. Each process reaches it through a proxy of its
// own, which describes each request as a [Step], and asks a [Gate] what becomes of it.
package op

import "slices"

// A Kind says what a step does.
type Kind int

const (
	Wrapped      Kind = iota // the test has wrapped it
	Publish                  // it sends a message
	Ack                      // it gives up a message for good, or answers a request
	Housekeeping             // a driver sends it at moments that differ between runs, so it gets no fault

	HTTPRead     // it is a request by HTTP that only reads
	HTTPWrite    // it is one that writes
	HTTPResponse // it is the answer to that

	Query // it is a statement of none of the following kinds
	Write
	Begin
	Commit
	Rollback
	Poll // a relay finds work with it, which only the engine can tell
)

// A Operation is a request that may meet a fault.
type Operation struct {
	Kind Kind
	// Name says what the operation does, without any values.
	Name Name
	// Text is what the trace shows, such as the whole SQL statement.
	Text string
	// Server names the backend, such as "the database". The gate sets it.
	Server string

	// Shape is the text of a statement without its values, and so is equal in each round of a poll.
	Shape   string
	Session Session
	// Autocommits reports whether it may write, and is in no transaction. IsOutsideTx reports whether it is
	// outside a transaction that its process has open, and IsSchemaWork whether it may be a part of a migration.
	Autocommits, IsOutsideTx, IsMigration bool
	// IsAtomic reports whether nothing can come between its start and its commit, so that it cannot be held.
	IsAtomic bool
	// MayLoseTx reports whether it follows a write in a transaction that a deadlock would undo, and another error would not.
	MayLoseTx bool
	// Lock names a lock with an expiry that it tries to take, or with Unlocks removes whoever holds it. Its client is a [Locker].
	Lock    string
	Unlocks bool

	// Message is what a publish sends.
	Message Message
	Risk    Risk
	// HTTP is what an HTTP request sends.
	HTTP HTTPRequest

	// Phase is the phase of the operation's work. [Work.Add] sets it.
	Phase Phase
	// Occurrence counts the work's operations with the same name, from 1. [Work.Add] sets it.
	Occurrence int
	// IsUnrouted is true for a publish that none of the service's own queues takes.
	// [Work.Routed] sets it.
	IsUnrouted bool
}

// An HTTPRequest holds the data of a request to a stubbed HTTP API.
type HTTPRequest struct {
	// Params holds the variable parts of the URL, under keys such as "(path).2" and "(query).page".
	Params map[string]string
	// Body is the body, decompressed. A form has been converted to JSON.
	Body []byte
	// Resource is the URL that a PUT replaces or a DELETE removes. It is empty for other methods.
	Resource string
	// Secrets holds the values in the request that may be secret.
	Secrets []string
	// Volatile holds the secrets that a client may renew between two runs, such as access tokens.
	Volatile []string
}

// ID returns the identity of o within its work.
func (o Operation) ID() ID { return ID{Name: o.Name, Phase: o.Phase, Occurrence: o.Occurrence} }

// IsStatement reports whether s goes to a database.
func (o Operation) IsStatement() bool { return o.Kind >= Query }

// IsHTTP reports whether s is a request by HTTP, or the answer to one.
func (o Operation) IsHTTP() bool {
	return o.Kind == HTTPRead || o.Kind == HTTPWrite || o.Kind == HTTPResponse
}

// IsOutgoing reports whether s has an effect that cannot be taken back.
func (o Operation) IsOutgoing() bool { return o.Kind == Publish || o.Kind == HTTPWrite }

// IsTxControl reports whether s begins or ends a transaction.
func (o Operation) IsTxControl() bool {
	return o.Kind == Begin || o.Kind == Commit || o.Kind == Rollback
}

// Table returns the first table or key pattern that a statement names.
// It returns "" for any other operation, and for a statement that begins or ends a transaction.
func (o Operation) Table() string {
	if !o.IsStatement() || o.IsTxControl() {
		return ""
	}
	return o.Name.Target
}

// Is returns a function that reports whether a step is of the given kind.
func Is(kind Kind) func(Operation) bool { return func(o Operation) bool { return o.Kind == kind } }

// A Message is what a process publishes.
type Message struct {
	Topic, Key, ID string
	Body           []byte
	// Headers holds the other headers and properties that a consumer can read.
	Headers map[string]string
	// IsDeduplicated reports whether the broker drops a later message with the same ID.
	IsDeduplicated bool
}

// Publishing returns the step that sends m.
func Publishing(m Message, risk Risk) Operation {
	name := Name{Verb: "publish", Target: m.Topic}
	return Operation{Kind: Publish, Name: name, Text: name.String(), Message: m, Risk: risk}
}

// A Risk is a way in which a broker can lose a message that the publisher believes to be safe.
type Risk int

const (
	NoRisk      Risk = iota
	Unconfirmed      // the publisher has asked for no answer
	Transient        // the broker answers before it has stored the message for good
)

// A Work is one delivery of a message, or the rounds of the relay that follow one.
// For a program it is all that follows from sending a message, in however many processes.
type Work struct {
	Message int
	IsRelay bool
	// Operations have names that are unique within the work.
	Operations []Operation
	// Counts holds how often each plain name has occurred.
	Counts Counts
	// Delivery is set if the handler has passed the message to a broker.
	Delivery *Delivery
	// Unrouted holds the topics that none of the service's own queues has taken.
	Unrouted map[string]bool
}

// NewWork returns a work without steps.
func NewWork(message int, isRelay bool) *Work {
	return &Work{Message: message, IsRelay: isRelay, Counts: Counts{}, Unrouted: map[string]bool{}}
}

// Add appends o to the work, and returns the ID that o has there.
func (w *Work) Add(o Operation) ID {
	w.Counts[o.Name]++
	o.Occurrence = w.Counts[o.Name]
	if w.IsRelay {
		o.Phase = Relaying
	}
	w.Operations = append(w.Operations, o)
	return o.ID()
}

// HasPolled reports whether the steps of w now include those of a relay.
func (w *Work) HasPolled() bool { return w.IsRelay || slices.ContainsFunc(w.Operations, Is(Poll)) }

// Routed returns the first n steps, with what is now known of their routing.
func (w *Work) Routed(n int) []Operation {
	operations := slices.Clone(w.Operations[:n])
	for i, o := range operations {
		operations[i].IsUnrouted = o.Kind == Publish && w.Unrouted[o.Message.Topic]
	}
	return operations
}

// Counts holds a number for each name of a step.
type Counts map[Name]int

// Max returns the largest count, or 0.
func (c Counts) Max() (n int) {
	for _, count := range c {
		n = max(n, count)
	}
	return n
}
