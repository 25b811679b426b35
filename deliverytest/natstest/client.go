package natstest

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"

	natsd "github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"github.com/deliverylint/deliverylint/deliverytest/internal/step"
)

var _ step.Consumer = (*client)(nil)

// A client is what one process has done on a server.
type client struct {
	*server
	gate step.Gate
	// joining sets host and cluster, before the process has the address.
	joining sync.Once
	host    step.Host
	cluster *cluster

	// The fields below are guarded by server.mu.

	// pulls holds the consumers that it has asked for messages.
	pulls map[consumer]bool
	// pushes holds the other consumers that it has created or looked up, with the subject to which each delivers.
	pushes map[consumer]string
	// subscriptions holds the subject of each.
	subscriptions map[subscription]string
	// held holds the subjects for the acknowledgements that it has not sent, and may not need to.
	held map[string]bool
	// undelivered counts the messages that the test has sent to it past any stream, and that are on their way.
	undelivered int
}

type consumer struct{ stream, name string }

type subscription struct {
	conn *connection
	id   string
}

func (c *client) IsSubscribed() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	isOwn := func(filter string) bool { return !isForAnswers(filter) }
	return len(c.consumers()) > 0 || slices.ContainsFunc(slices.Collect(maps.Values(c.subscriptions)), isOwn)
}

// The callers of the next two methods hold c.mu.

func (c *client) listensTo(subject string) bool {
	return matches(subject, slices.Collect(maps.Values(c.subscriptions))...)
}

// consumers returns those whose messages the process takes.
func (c *client) consumers() []consumer {
	consumers := slices.Collect(maps.Keys(c.pulls))
	for name, subject := range c.pushes {
		if c.listensTo(subject) {
			consumers = append(consumers, name)
		}
	}
	return consumers
}

// A reader is the state of one of those consumers, with the subjects of its stream.
type reader struct {
	*natsd.ConsumerInfo
	stored []string
}

// filters returns the subjects that r asks for.
func (r reader) filters() []string {
	switch {
	case r.Config.FilterSubject != "":
		return []string{r.Config.FilterSubject}
	case len(r.Config.FilterSubjects) > 0:
		return r.Config.FilterSubjects
	}
	return r.stored
}

func (r reader) takes(subject string) bool {
	return matches(subject, r.stored...) && matches(subject, r.filters()...)
}

func (c *client) readers() (readers []reader, err error) {
	streams, err := c.streams()
	if err != nil {
		return nil, err
	}
	c.mu.Lock()
	consumers := c.consumers()
	c.mu.Unlock()
	for _, name := range consumers {
		info, err := c.describe(name)
		if err != nil {
			return nil, err
		}
		if i := slices.IndexFunc(streams, func(s natsd.StreamDetail) bool { return s.Name == name.stream }); i >= 0 && info != nil {
			readers = append(readers, reader{info, streams[i].Config.Subjects})
		}
	}
	return readers, nil
}

// send publishes m if the process has subscribed to its subject.
func (c *client) send(m Message) (missing string, err error) {
	if !natsd.IsValidPublishSubject(m.Subject) {
		return "", fmt.Errorf("the Subject %q is not valid", m.Subject)
	}
	readers, err := c.readers()
	if err != nil {
		return "", err
	}
	message := &nats.Msg{Subject: m.Subject, Header: nats.Header{}, Data: []byte(m.Body)}
	for name, value := range m.Headers {
		message.Header.Set(name, value)
	}
	if !slices.ContainsFunc(readers, func(r reader) bool { return r.takes(m.Subject) }) {
		return c.sendDirectly(message)
	}
	c.hideID(message, readers)
	stored, err := c.js.PublishMsg(context.Background(), message)
	if err != nil {
		return "", fmt.Errorf("publishing to %s: %w", m.Subject, err)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.fed[m.Subject] = stored.Sequence
	return "", nil
}

// sendDirectly is as send, for a subscriber without a stream.
func (c *client) sendDirectly(m *nats.Msg) (missing string, err error) {
	c.mu.Lock()
	listens := c.listensTo(m.Subject)
	if listens {
		c.fed[m.Subject] = 0
		c.undelivered++
	}
	c.mu.Unlock()
	if !listens {
		return "subscribe to " + m.Subject, nil
	}
	return "", errors.Join(c.admin.PublishMsg(m), c.admin.FlushTimeout(patience))
}

func (c *client) Unsettled() (string, error) {
	readers, err := c.readers()
	if err != nil {
		return "", err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, subject := range slices.Sorted(maps.Keys(c.fed)) {
		takes := func(r reader) bool { return r.takes(subject) }
		// The number of pending messages lags behind the answer to a publish.
		isBehind := func(r reader) bool { return r.takes(subject) && r.Delivered.Stream < c.fed[subject] }
		switch {
		case !slices.ContainsFunc(readers, takes) && !c.listensTo(subject):
			return "subscribe to " + subject, nil
		case c.undelivered > 0, slices.ContainsFunc(readers, isBehind):
			return "take its message from " + subject, nil
		}
	}
	if slices.ContainsFunc(readers, func(r reader) bool { return r.NumPending > 0 || r.NumAckPending > 0 }) {
		return "acknowledge its message", nil
	}
	return "", nil
}

// Expire does what the end of AckWait would do. The consumer's limit of deliveries still counts.
func (c *client) Expire() {
	c.mu.Lock()
	held := c.held
	c.held = map[string]bool{}
	c.mu.Unlock()
	for subject := range held {
		c.skip(c.ackWait(subject))
		c.admin.Publish(subject, []byte("-NAK")) // Unsettled shows if that fails
	}
}

func (c *client) Leave() { c.Expire() }
