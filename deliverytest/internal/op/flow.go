package op

// This file supports the test option StopAt, which lists topics at which a flow of messages ends:
// the service may publish to such a topic, but the service's own consumers do not get the message.

// A Stopper is a [Gate], a proxy's view of the engine, that knows the topics in the test's StopAt
// option. A message that the service publishes to such a topic is recorded, but is not delivered to
// the service's own consumers.
type Stopper interface {
	// StopsAt reports whether topic is listed in StopAt. A proxy calls StopsAt, through [Stops],
	// for each publish that the proxy could withhold, before the proxy calls [Gate.Before].
	StopsAt(topic string) bool
}

// Stops reports whether a proxy must withhold a message that is published to topic from all
// consumers, and must not wait for the message to be consumed. The publisher and the engine (g)
// must still get the responses that they would get for a delivered message.
//
// The caller must hold no lock, because g takes the engine's lock.
func Stops(g Gate, topic string) bool {
	s, ok := g.(Stopper)
	return ok && s.StopsAt(topic)
}

// A SelfConsumer is a broker's proxy that can tell which topics the service both publishes to and
// consumes. It supports the test option StopAt: it keeps the messages of the topics listed there
// from the service's consumers (see [Stops]).
type SelfConsumer interface {
	// OwnTopics returns the topics that the service has published to and also consumes. It may be
	// called after the process has ended.
	OwnTopics() []string
}
