package ir

// Reply is what a call answers a request with.
type Reply byte

// The replies. A 2xx has a provider forget its message; anything else has it send that
// again.
const (
	NoReply Reply = iota
	Accepts
	// Promises: with a 201 or 202, which say that something will come of it.
	Promises
	Refuses
	// SomeReply: the status is not known.
	SomeReply
)
