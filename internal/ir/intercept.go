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
