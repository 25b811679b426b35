package ir

// An Intercept describes a client call that a generated outbox has wrapped:
//
//	outbox.WrapSarama(ctx, "orders", producer).SendMessage(m)
//
// The call stores the message if the context carries a transaction of the outbox,
// and publishes it otherwise.
type Intercept struct {
	// Package is the import path of the outbox.
	Package string
	// Route names the client that the relay sends through. It is "" if not constant.
	Route   string
	Context *Value
}

// OutboxContext is the name of a [ValueWithValue] that passes its transaction to
// intercepted calls.
const OutboxContext = "outbox"

// An OutboxKind says how a program uses a generated outbox.
type OutboxKind uint8

// The kinds. Any other package has the zero value.
const (
	// CalledOutbox stores a message by Enqueue, and a Relay sends it. The outbox of a fix is one too.
	CalledOutbox OutboxKind = iota + 1
	// WiredOutbox stores the messages of intercepted calls, and Start sends them.
	WiredOutbox
	// MongoOutbox stores a message by Commit or Add, and Drain sends those that are waiting.
	MongoOutbox
)
