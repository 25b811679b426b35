// Package outboxes describes the outbox writers, relays and publishers that
// package recovery finds, for the fixes that call them.
package outboxes

import (
	"go/token"

	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// Outbox describes the outboxes of a program.
type Outbox struct {
	Writers []Writer
	// PublisherAt describes the call at a position. The result is empty if the call is
	// not known to publish.
	PublisherAt func(pos token.Position) Publisher
}

// A PublishCall is a call that publishes, directly or through its callees.
type PublishCall struct {
	Pos token.Position
	// Callees are the symbols of the functions that it may call.
	Callees []string
}

// Publisher describes what a publishing call does.
type Publisher struct {
	PublishCall
	Brokers []string
	// ReadsContext reports whether a callee may read values from a context.
	ReadsContext bool
	// Linked reports whether the call is part of a main program.
	Linked bool
}

// A Relay is a function that reads the rows of an outbox and marks or deletes them.
type Relay struct {
	Name  string
	Start Start
	// Reads are its queries of the outbox.
	Reads []token.Position
	// Calls are the publishing calls that it reaches, and Brokers their brokers.
	Calls   []PublishCall
	Brokers []string
}

// Start says whether a relay runs.
type Start uint8

const (
	// MaybeStarted means that code refers to the relay, but no call path is known.
	MaybeStarted Start = iota
	// Started means that a main function reaches the relay.
	Started
	// NotLinked means that no main package imports the relay, though another module may.
	NotLinked
	// NeverStarted means that the relay is dead code.
	NeverStarted
)

// Way is how a writer comes by its transaction.
type Way byte

// The ways.
const (
	// ByParam: it is a parameter.
	ByParam Way = iota
	// ByContext: it is in the context.
	ByContext
	// ByReceiver: the method's receiver was made on it.
	ByReceiver
)

// Writer is a function, or a method of a type, that stores a row in a transaction
// and does nothing else.
type Writer struct {
	Package, Type, Name string
	Way                 Way
	// Tx is the index of the parameter, without the receiver.
	Tx int
	// Insert is the call that stores the row, if there is exactly one.
	Insert token.Position
	// Table returns the definition of its table in the migrations, or nil.
	Table func() *sqltext.Table
	// Declared reports whether the settings name the function or its table.
	Declared bool
	// Relays are the functions that may drain its table.
	Relays []Relay
}
