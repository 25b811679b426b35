package natstest

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	natsd "github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

var _ op.Consumer = (*client)(nil)

// A client is what one process has done on a server.
type client struct {
	*server
	gate op.Gate
	// joining sets host and cluster, before the process has the address.
	joining sync.Once
	host    op.Host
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
	// connections counts those that it has made, and creators holds the number of the one that has first created each stream.
	connections int
	creators    map[string]int
	// cut is the number of its connections at a restart, until a later one has subscribed again.
	cut     int
	hasLeft bool
}

type consumer struct{ stream, name string }

type subscription struct {
	conn *connection
	id   string
}

func (c *client) IsSubscribed() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	isOwn := func(filter string) bool { return !isInboxFilter(filter) }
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
		i := slices.IndexFunc(streams, func(s natsd.StreamDetail) bool { return s.Name == name.stream })
		if i >= 0 && info != nil {
			readers = append(readers, reader{info, streams[i].Config.Subjects})
		}
	}
	return readers, nil
}

// missing waits until the process has subscribed to a subject.
func (c *client) missing(subject string) (string, error) {
	if !natsd.IsValidPublishSubject(subject) {
		return "", fmt.Errorf("the Subject %q is not valid", subject)
	}
	readers, err := c.readers()
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case err != nil:
	case c.cut > 0:
		return "connect to NATS again", nil
	case !slices.ContainsFunc(readers, func(r reader) bool { return r.takes(subject) }) && !c.listensTo(subject):
		return "subscribe to " + subject, nil
	}
	return "", err
}

// send publishes m with the given body, if the process has subscribed to its subject.
func (c *client) send(m Message, body string) (missing string, err error) {
	readers, err := c.readers()
	if err != nil {
		return "", err
	}
	message := &nats.Msg{Subject: m.Subject, Header: nats.Header{}, Data: []byte(body)}
	for name, value := range m.Headers {
		message.Header.Set(name, value)
	}
	c.mu.Lock()
	hasLeft := c.hasLeft // and may have deleted its consumer
	c.mu.Unlock()
	if !hasLeft && !slices.ContainsFunc(readers, func(r reader) bool { return r.takes(m.Subject) }) {
		return c.sendDirectly(message)
	}
	c.hideID(message, readers)
	stored, err := c.js.PublishMsg(context.Background(), message)
	if hasLeft && errors.Is(err, jetstream.ErrNoStreamResponse) {
		return "keep the stream of " + m.Subject, nil
	} else if err != nil {
		return "", fmt.Errorf("publishing to %s: %w", m.Subject, err)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if !hasLeft { // a new consumer may never get it
		c.testSequences[m.Subject] = stored.Sequence
	} else {
		c.testSequences[m.Subject] += 0
	}
	return "", nil
}

// sendDirectly is as send, for a subscriber without a stream.
func (c *client) sendDirectly(m *nats.Msg) (missing string, err error) {
	c.mu.Lock()
	listens := c.listensTo(m.Subject)
	if listens {
		c.testSequences[m.Subject] = 0
		c.undelivered++
	}
	c.mu.Unlock()
	if !listens {
		return "subscribe to " + m.Subject, nil
	}
	return "", errors.Join(c.admin.PublishMsg(m), c.admin.FlushTimeout(requestTimeout))
}

func (c *client) Unacknowledged() (string, error) {
	readers, err := c.readers()
	if err != nil {
		return "", err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, subject := range slices.Sorted(maps.Keys(c.testSequences)) {
		takes := func(r reader) bool { return r.takes(subject) }
		// The number of pending messages lags behind the answer to a publish.
		isBehind := func(r reader) bool { return r.takes(subject) && r.Delivered.Stream < c.testSequences[subject] }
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

func (c *client) Leave() {
	c.Expire()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.hasLeft = true
}

var _ op.Restarter = (*client)(nil)

// Restart deletes each stream that the process has created in the memory of one server.
func (c *client) Restart(own int) (lost string, err error) {
	streams, err := c.streams()
	for _, s := range streams {
		c.mu.Lock()
		isItsOwn := c.creators[s.Name] > own
		c.mu.Unlock()
		if isItsOwn && s.Config.Storage == natsd.MemoryStorage && !c.isReplicated(s.Name) && !strings.HasPrefix(s.Name, "KV_") {
			lost += ", and forgets the stream " + s.Name
			err = errors.Join(err, c.js.DeleteStream(context.Background(), s.Name))
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.cut = c.connections
	if lost != "" {
		clear(c.testSequences) // their sequence numbers begin anew
	}
	return lost, err
}

// limitOf returns the number of deliveries after which the server drops the message with the given subject for its acknowledgement, or 0.
func (c *client) limitOf(subject string) int {
	if _, r := parseAckSubject(subject); r != nil {
		if info, _ := c.describe(consumer{r[streamWord], r[consumerWord]}); info != nil { // Unsettled reports any error
			return max(0, info.Config.MaxDeliver)
		}
	}
	return 0
}
