package rabbitmqtest

import (
	"slices"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file supports the test option StopAt, which withholds the service's messages for certain
// topics from all queues.
//
// Such a message goes to the run's [anchor] exchange, which routes nothing. The proxy must
// therefore work out from the bindings whether a queue would have taken the message.

// hasExchange reports whether the named exchange is built in, or the service has declared it. A
// publish to any other exchange makes the broker close the channel. The caller must hold s.mu.
func (s *server) hasExchange(name string) bool { return builtIn[name] != "" || s.kinds[name] != "" }

// destinations returns the names of the queues that may get a message with the route r. Unlike
// [server.matchingQueues], it follows alternate exchanges if no binding matches. The caller must
// hold s.mu.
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
