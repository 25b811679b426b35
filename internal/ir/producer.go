package ir

import "github.com/deliverylint/deliverylint/internal/know/catalog"

// A Client is a literal or constructor call that creates a producer.
type Client struct {
	// ID identifies the expression within the program.
	ID string
	// Name is that of the [catalog.Client].
	Name string
	// Constructor is the function or type. If its Name is empty, the Client only
	// records an assignment to a field of some other client.
	Constructor catalog.Symbol
	// Func contains the expression, whose abbreviated source is Text.
	Func, Text string
	Pos        Position
	Options    []ClientOption
	// Incomplete reports whether further options may be set.
	Incomplete bool
	// Local reports whether the function neither stores nor returns the client.
	Local bool
	// IsCopy reports whether the literal takes an option from a field of another client of its type.
	IsCopy bool
}

// A ClientOption is a setting of a Client and the place where it is made. Its value is
// a constant, the name of a library type or function, or "?".
type ClientOption struct {
	Setting
	Func string
	Pos  Position
}

// A ClientCall describes a publish, or a call that controls its confirmation.
type ClientCall struct {
	// Name is that of the [catalog.Client], and Method that of the callee.
	Name, Method string
	// Clients holds the IDs of the expressions that may yield the receiver.
	// Incomplete reports whether there may be others.
	Clients    []string
	Incomplete bool
	// Result is the use of the future, callback or batch result of a publish.
	Result ResultUse
	// NonBlocking reports whether the message is sent in a select with a default case.
	NonBlocking bool
	// Request reports whether the message names an address for a reply.
	Request bool
	// AtMostOnce reports whether the quality of service is 0.
	AtMostOnce bool
	// Keys holds the ordering key, once for each chain of callers that determines it.
	Keys []OrderingKey
	// KeyValue is the lineage of that key, or nil if it is not known.
	KeyValue *Lineage
}

// ResultUse says what a function does with the outcome of a publish.
type ResultUse uint8

// The uses, from weakest to strongest.
const (
	ResultUnused   ResultUse = iota
	ResultEarly              // it is read although the broker may not have answered
	ResultDetached           // only a new goroutine gets it
	ResultPassed             // it is stored, returned or passed on
	ResultRead               // the function itself reads it
)

// An OrderingKey is the partition key, message group or ordering key of a publish.
type OrderingKey struct {
	Kind OrderingKind
	// Text is the key, as far as it is known.
	Text Text
	// Via lists the calls that supply the key, innermost first, and Topics the
	// topics of the publish when it is reached through them.
	Via    []CallSite
	Topics []Text
}

// OrderingKind classifies an OrderingKey.
type OrderingKind uint8

// The kinds of key, from weakest to strongest.
const (
	OrderingMissing    OrderingKind = iota + 1
	OrderingPerMessage              // a random value or time that has no other use
	OrderingUnknown
	OrderingGenerated // a new ID, either of the message or of its entity
	OrderingVariable  // taken from the program's data
	OrderingConstant
)
