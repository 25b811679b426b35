// Package op has the words that the servers and the engine share.
//
// A [Server] lasts for one run. Each process reaches it through a proxy of its
// own, which describes each request as a [Step], and asks a [Gate] what becomes of it.
package op

import (
	"fmt"
	"slices"
	"strings"
)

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

// Acknowledgement names the step after which a message does not come again.
const Acknowledgement = "acknowledgement"

// A Operation is a request that may meet a fault.
type Operation struct {
	Kind Kind
	// Name is short and has no values, and Text is what the story shows. The gate sets Server.
	Server, Name, Text string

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

	// Message is what a publish sends. An Ack has a Topic if its message is known to come from the service itself.
	// For HTTP, its Topic names the request, its Headers hold parts of the URL, and its Key is the resource that it replaces.
	Message Message
	Risk    Risk
	// Secrets holds the values of a request that may be secret, and Volatile those of them that need not be the same next time.
	Secrets, Volatile []string

	// A [Work] sets these: for a later step with the same name, and for a publish that none of the service's queues takes.
	IsRepeat, IsUnrouted bool
}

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

// VerbAndTable returns the parts of the name of a statement. Both are empty for any other step.
func (o Operation) VerbAndTable() (verb, table string) {
	if o.IsStatement() {
		verb, table, _ = strings.Cut(strings.TrimPrefix(strings.TrimPrefix(o.Name, "relay "), "poll "), " ")
		table, _, _ = strings.Cut(table, " ")
	}
	if o.IsTxControl() {
		return verb, ""
	}
	return verb, table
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
	return Operation{Kind: Publish, Name: "publish " + m.Topic, Text: "publish " + m.Topic, Message: m, Risk: risk}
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

// Add records s, and returns its unique name. A fault finds its step by that
// name rather than by a position, which depends on more of what has run before.
func (w *Work) Add(o Operation) string {
	if w.Counts[o.Name]++; w.Counts[o.Name] > 1 {
		o.Name, o.IsRepeat = fmt.Sprintf("%s (%d)", o.Name, w.Counts[o.Name]), true
	}
	if w.IsRelay {
		o.Name = "relay " + o.Name
	}
	w.Operations = append(w.Operations, o)
	return o.Name
}

// HasPolled reports whether the steps of w now include those of a relay.
func (w *Work) HasPolled() bool { return w.IsRelay || slices.ContainsFunc(w.Operations, Is(Poll)) }

// Routed returns the first n steps, with what is now known of their routing.
func (w *Work) Routed(n int) []Operation {
	steps := slices.Clone(w.Operations[:n])
	for i, o := range steps {
		steps[i].IsUnrouted = o.Kind == Publish && w.Unrouted[o.Message.Topic]
	}
	return steps
}

// Counts holds a number for each name of a step.
type Counts map[string]int

// Max returns the largest count, or 0.
func (c Counts) Max() (n int) {
	for _, count := range c {
		n = max(n, count)
	}
	return n
}
