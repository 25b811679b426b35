package sqstest

import (
	"cmp"
	"slices"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file tells the engine what a process consumes, and ends the waits that the test skips.

var (
	_ op.Consumer     = (*client)(nil)
	_ op.Delayer      = (*client)(nil)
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

func (c *client) Unacknowledged() (string, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.held) > 0 {
		return "delete its message from the queue " + c.held[0].queue.name, nil
	}
	for _, name := range sortedKeys(c.queues) {
		if c.awaitsConsumer(name) {
			return "receive its message from the queue " + name, nil
		}
	}
	return "", nil
}

func (c *client) Delayed() (string, error) {
	if what, err := c.Unacknowledged(); what != "" || err != nil {
		return what, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.delayed() != nil {
		return "receive its delayed message", nil
	}
	return "", nil
}

// awaitsConsumer reports whether the service reads the named queue, and can get a message from it now. The
// caller holds s.mu.
func (s *server) awaitsConsumer(name string) bool {
	return s.queues[name].isRead && len(s.queues[name].next(1)) > 0
}

// delayed returns the delayed messages in the queues that the service reads. The caller holds s.mu.
func (s *server) delayed() (delayed []*message) {
	for _, q := range s.queues {
		for _, m := range q.messages {
			if q.isRead && m.delay > 0 && !m.isWithheld {
				delayed = append(delayed, m)
			}
		}
	}
	return delayed
}

// SkipDelay implements [op.Delayer]. It lets as much time pass as the first delayed message needs.
func (c *client) SkipDelay() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	delayed := c.delayed()
	if delayed == nil || len(c.held) > 0 || slices.ContainsFunc(sortedKeys(c.queues), c.awaitsConsumer) {
		return nil
	}
	shortest := slices.MinFunc(delayed, func(a, b *message) int { return cmp.Compare(a.delay, b.delay) }).delay
	for _, m := range delayed {
		m.delay -= shortest
	}
	c.history.skip(shortest)
	c.wake()
	return nil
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
