package op

import (
	"fmt"
	"strings"
)

// A Name says what a request of the service does, such as "UPDATE orders", without the values that
// differ between messages or runs. Its text is a part of the names of subtests and of the arguments
// of Accept. Users store that text, so [Name.String] and [ID.String] must never change, and only
// tests parse their results.
type Name struct {
	// Verb is the SQL verb, the Redis command or the HTTP method, or a word such as "publish".
	Verb string

	// Target is what the request acts on: a table, a key pattern, a topic, or a host and a path. It
	// is empty for a statement such as BEGIN.
	Target string

	// After is set for the COMMIT or ROLLBACK of a program in an end-to-end test. It is the
	// formatted name of the transaction's last operation, such as "UPDATE orders", and
	// distinguishes the handler's COMMIT from the outbox relay's COMMIT.
	After string

	// IsPoll is true for a background query with which an outbox relay looks for work.
	IsPoll bool
	// IsResponse is true for the response to the HTTP request that Verb and Target name.
	IsResponse bool
}

// Acknowledgement is the name of the operation with which a service acknowledges a message from the
// test, so that the message is not delivered again. For an HTTP server under test, the
// acknowledgement is the server's successful response.
var Acknowledgement = Name{Verb: "acknowledgement"}

// NameOf returns the name for a text that a test has chosen, such as "redis SETNX".
// The first word of the text is the verb, and the rest is the target.
func NameOf(text string) Name {
	verb, target, _ := strings.Cut(text, " ")
	if verb == Acknowledgement.Verb { // String would insert "of" before a target
		return Name{Verb: text}
	}
	return Name{Verb: verb, Target: target}
}

// String returns n as users write it in subtest names and in calls of Accept, such as "UPDATE
// orders" or "COMMIT after UPDATE orders".
func (n Name) String() string {
	text := n.Verb
	switch {
	case n.Target == "":
	case n.Verb == Acknowledgement.Verb:
		text += " of " + n.Target
	default:
		text += " " + n.Target
	}
	if n.After != "" {
		text += " after " + n.After
	}
	if n.IsResponse {
		text = "answer to " + text
	}
	if n.IsPoll {
		text = "poll " + text
	}
	return text
}

// A Phase says which part of a service has made a request: the message handler or the outbox relay.
type Phase int

const (
	// Handling is the phase in which the test calls the service's message handler. In an end-to-end
	// test all operations are in this phase, because the program runs its outbox relay by itself.
	Handling Phase = iota

	// Relaying is the phase in which an in-process test runs a round of the service's outbox relay.
	Relaying
)

// An ID identifies one of the requests that a service makes for a message, such as the second
// "UPDATE orders". A fault finds its request by ID rather than by position, because the position
// depends on all requests that came before.
type ID struct {
	// Name says what the request does, such as "UPDATE orders".
	Name Name

	// Phase says whether the service's message handler or its outbox relay has made the request.
	Phase Phase

	// Occurrence is 1 for the first request with this Name that the service makes for a message, 2
	// for the second, and so on. It is 0 only in the zero ID, which stands for no request.
	Occurrence int
}

// First returns the ID of a message handler's first request with the name n.
func (n Name) First() ID { return ID{Name: n, Occurrence: 1} }

// IsZero reports whether id is the zero ID, which stands for no operation.
func (id ID) IsZero() bool { return id == ID{} }

// String returns id as it appears in the names of subtests, such as "relay publish orders (2)" for
// the outbox relay's second publish to orders.
func (id ID) String() string {
	text := id.Name.String()
	if id.Phase == Relaying {
		text = "relay " + text
	}
	if id.Occurrence > 1 {
		text = fmt.Sprintf("%s (%d)", text, id.Occurrence)
	}
	return text
}
