package op

// This file lets a proxy say that a broker has refused a publish by itself, without any fault.

// A Refusal describes a publish that a broker has refused, although the test has injected no fault.
type Refusal struct {
	// Message is the message that the broker has not taken.
	Message Message

	// Why is the broker's reason, such as "NOT_FOUND - no exchange 'orders'".
	Why string

	// Advice says what the test can add so that the broker takes the message, as a sentence without
	// the final period. It is empty if there is no such advice.
	Advice string
}

// A RefusalRecorder is a [Gate] that fails a test in whose fault-free run a publish stays refused.
type RefusalRecorder interface {
	// RecordRefusal records r. A proxy calls it through [RecordRefusal].
	RecordRefusal(r Refusal)
}

// RecordRefusal tells the engine, through g, that a broker has refused a publish. A proxy calls it
// before it reports the response, and not for a refusal that the publisher has asked for, as with a
// conditional write. The caller must hold no lock, because g takes the engine's lock.
func RecordRefusal(g Gate, r Refusal) {
	if recorder, ok := g.(RefusalRecorder); ok {
		recorder.RecordRefusal(r)
	}
}
