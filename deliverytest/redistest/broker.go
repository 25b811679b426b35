package redistest

import (
	"slices"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file makes a process's proxy a consumer, for a service that uses Redis as a broker.
//
// The two replicas of a race share one server, but the test must choose which of them gets a message.
// So each message has an owner, the process to which the test has sent it or that has published it.
// The proxy gives a message to another process only after the owner has ended.

var (
	_ op.Consumer          = (*client)(nil)
	_ op.OptionalBroker    = (*client)(nil)
	_ op.Delayer           = (*client)(nil)
	_ op.SelfConsumer      = (*client)(nil)
	_ op.Subscriber        = (*client)(nil)
	_ op.Diagnoser         = (*server)(nil)
	_ op.DeadLetterCounter = (*server)(nil)
)

// A routing says who may consume a message. The zero routing lets any process consume it.
type routing struct {
	// owner is the process that is to get the message, or has got it last.
	owner *client

	// isOwn is true if the service has published the message, and false if the test has sent it.
	isOwn bool

	// isStopped is true if the test option StopAt keeps the message from the service's consumers.
	isStopped bool
}

// isFor reports whether the process c may consume the message. The caller must hold server.mu.
func (r routing) isFor(c *client) bool {
	return !r.isStopped && (r.owner == nil || r.owner == c || r.owner.hasLeft)
}

// isOrphan reports whether the message's owner has ended. The caller must hold server.mu.
func (r routing) isOrphan() bool { return r.owner != nil && r.owner.hasLeft }

// acknowledgement returns the operation that acknowledges the message, which has the given topic.
// text is the line for the trace.
func (r routing) acknowledgement(topic, text string) op.Operation {
	o := op.Operation{Kind: op.Ack, Name: op.Acknowledgement, Text: text}
	if r.isOwn {
		o.Name.Target = topic
	}
	return o
}

// wake makes each waiting consumer look for messages again. The caller must hold s.mu.
func (s *server) wake() {
	close(s.changed)
	s.changed = make(chan struct{})
}

// await calls isDone with server.mu held, at first and after each [server.wake], until isDone returns
// true or an error. It also returns when timeout delivers a value. If the client hangs up, await
// returns errOver, so that no message goes to a connection that nobody reads.
func (s *session) await(timeout <-chan time.Time, isDone func() (bool, error)) error {
	for !s.hasHungUp() {
		s.mu.Lock()
		done, err := isDone()
		changed := s.changed
		s.mu.Unlock()
		if done || err != nil {
			return err
		}
		select {
		case <-changed:
		case <-s.hungUp:
		case <-timeout:
			return nil
		}
	}
	return errOver
}

func (c *client) IsBroker() bool { return c.isBroker.Load() }

func (c *client) IsSubscribed() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.worker.queues) > 0 || len(c.reader.groups) > 0
}

func (c *client) Unacknowledged() (string, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if what, err := c.unfinishedEntry(); what != "" || err != nil {
		return what, err
	}
	return c.unfinishedTask()
}

func (c *client) Delayed() (string, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	b, err := c.backlog()
	if all := slices.Concat(b.active, b.pending, b.retry, b.scheduled); len(all) > 0 {
		return "finish the tasks in the queue " + all[0].name, err
	}
	return "", err
}

func (c *client) SkipDelay() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.forwardNextTask()
}

// Expire implements [op.Consumer]. It ages the pending entries of streams, but leaves tasks alone, since a
// living worker extends its leases. It ignores an error of the server, as [client.Leave] does.
func (c *client) Expire() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.ageEntries()
}

// Leave implements [op.Consumer]. It does not age the pending entries of streams, since a restart may be
// quick. It ignores an error of the server, which the next call of [client.Unacknowledged] meets too.
func (c *client) Leave() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.hasLeft {
		return
	}
	c.endLeases()
	c.hasLeft = true
	c.wake()
}

func (c *client) OwnTopics() (topics []string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for at, t := range c.tasks.byKey {
		if t.isOwn && slices.Contains(c.tasks.consumed, at.queue) {
			topics = append(topics, t.typeName)
		}
	}
	for _, g := range c.groups {
		for _, r := range c.streamAt(g.stream).routings {
			if r.isOwn {
				topics = append(topics, g.stream.name)
			}
		}
	}
	return topics
}

func (c *client) UnusedSubscriptions() (names []string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	isUsed := map[queue]bool{}
	for at := range c.tasks.byKey {
		isUsed[at.queue] = true
	}
	for _, q := range c.worker.queues {
		if !isUsed[q] {
			names = append(names, q.name)
		}
	}
	for _, g := range c.reader.groups {
		if len(c.streamAt(g.stream).routings) == 0 {
			names = append(names, g.stream.name)
		}
	}
	slices.Sort(names)
	return slices.DeleteFunc(slices.Compact(names), op.IsForFailures)
}

// WhyStuck implements [op.Diagnoser]. It explains a pending entry that nobody has taken over.
func (s *server) WhyStuck() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, g := range s.groups {
		// An error is ignored, because the hint is for a run that has already failed.
		if pending, _, _ := s.describe(g); slices.ContainsFunc(pending, pendingEntry.isOrphan) {
			return "Redis never delivers a pending entry again by itself. A consumer must claim it with XAUTOCLAIM " +
				"or XCLAIM, or keep its name and read from the ID 0 as it starts"
		}
	}
	return ""
}

func (s *server) DeadLetters() (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.tasks.archived, nil
}
