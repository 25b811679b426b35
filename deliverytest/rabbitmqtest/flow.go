package rabbitmqtest

import (
	"slices"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file keeps the publishes to a topic in StopAt from all queues.
// They go to the anchor, so the bindings must tell whether the broker would have returned them.

// hasExchange reports whether an exchange exists. The broker closes the channel of a publish to any other. The caller holds s.mu.
func (s *server) hasExchange(name string) bool { return builtIn[name] != "" || s.kinds[name] != "" }

// destinations is like [server.takers], but also follows alternate exchanges. The caller holds s.mu.
func (s *server) destinations(r route) []string {
	for tried := map[string]bool{}; !tried[r.exchange]; {
		names := s.matchingQueues(r)
		alternate, hasAlternate := s.alternates[r.exchange]
		if len(names) > 0 || !hasAlternate {
			return names
		}
		tried[r.exchange] = true
		r.exchange = alternate
	}
	return nil
}

var _ op.SelfConsumer = (*client)(nil)

func (c *client) OwnTopics() (topics []string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	isRead := func(name string) bool { return c.queues[name].isConsumed || c.isForRetries(c.queues[name]) }
	for r := range c.published {
		if slices.ContainsFunc(c.destinations(r), isRead) {
			topics = append(topics, topicOf(r.exchange, r.key))
		}
	}
	return topics
}
