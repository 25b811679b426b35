package sqstest

import (
	"slices"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file tells the engine what a process consumes, and ends the waits that the test skips.

var (
	_ op.Consumer     = (*client)(nil)
	_ op.Subscriber   = (*client)(nil)
	_ op.SelfConsumer = (*client)(nil)
)

// A client is the proxy for one process.
type client struct {
	*server
	// gate is the test engine, which the proxy asks whether to inject a fault into a request.
	gate op.Gate

	// The fields below are guarded by server.mu.

	// polled has a key for each queue that the process has asked for messages.
	polled map[string]bool
	// held holds the deliveries that the process has not finished, oldest first.
	held []*receipt
}

func (c *client) IsSubscribed() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.polled) > 0
}

// Unacknowledged implements [op.Consumer]. The engine asks when the process has no operation under way, so
// if only delayed messages are left, Unacknowledged ends the shortest delay.
func (c *client) Unacknowledged() (string, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.held) > 0 {
		return "delete its message from the queue " + c.held[0].queue.name, nil
	}
	if !slices.ContainsFunc(sortedKeys(c.queues), c.awaitsConsumer) {
		c.endShortestDelay()
	}
	for _, name := range sortedKeys(c.queues) {
		if c.awaitsConsumer(name) {
			return "receive its message from the queue " + name, nil
		}
	}
	return "", nil
}

// awaitsConsumer reports whether the service reads the named queue, and can get a message from it now. The
// caller holds s.mu.
func (s *server) awaitsConsumer(name string) bool {
	return s.queues[name].isRead && len(s.queues[name].next(1)) > 0
}

// endShortestDelay lets as much time pass as the first delayed message needs, in the queues that the
// service reads. The caller holds s.mu.
func (s *server) endShortestDelay() {
	var delayed []*message
	for _, q := range s.queues {
		for _, m := range q.messages {
			if q.isRead && m.delay > 0 && !m.isWithheld {
				delayed = append(delayed, m)
			}
		}
	}
	if delayed == nil {
		return
	}
	shortest := delayed[0].delay
	for _, m := range delayed {
		shortest = min(shortest, m.delay)
	}
	for _, m := range delayed {
		m.delay -= shortest
	}
	s.history.skip(shortest)
	s.wake()
}

// Expire implements [op.Consumer]. It ends the visibility timeout of each message that the process holds.
func (c *client) Expire() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, r := range slices.Clone(c.held) {
		c.history.skip(r.timeout)
		c.release(r)
	}
}

func (c *client) Leave() { c.Expire() }

func (c *client) UnusedSubscriptions() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.DeleteFunc(sortedKeys(c.polled), func(name string) bool { return c.queues[name] == nil || c.queues[name].isUsed })
}

func (c *client) OwnTopics() (topics []string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, q := range c.queues {
		if q.isRead {
			topics = append(topics, sortedKeys(q.origins)...)
		}
	}
	return topics
}
