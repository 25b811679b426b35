package op

// This file lets a test end at the topics that it lists in StopAt.

// A Stopper is a gate that may keep the messages of a process from the service's own consumers.
type Stopper interface {
	// StopsAt is called for each publish that the proxy could stop, before [Gate.Before].
	StopsAt(topic string) bool
}

// Stops reports whether no consumer may get a publish to a topic, and none is to be waited for.
// The publisher and the gate must get the answers that they would get otherwise. The caller must hold no lock.
func Stops(g Gate, topic string) bool {
	s, ok := g.(Stopper)
	return ok && s.StopsAt(topic)
}

// An SelfConsumer is a consumer whose proxy obeys [Stops].
type SelfConsumer interface {
	// OwnTopics returns the topics that the service has published to, and also reads. The process may have ended.
	OwnTopics() []string
}
