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

// A client is the NATS proxy for one process. It records the process's subscriptions, JetStream
// consumers and unacknowledged messages.
type client struct {
	// server is the NATS server to which the proxy forwards the process's commands.
	*server

	// gate is the test engine, which the proxy asks whether to inject a fault into a request.
	gate op.Gate

	// joining ensures that the fields host and cluster are set only once, before the process learns
	// the proxy's address.
	joining sync.Once

	// host is the test engine's interface to the process that the proxy serves. The proxy uses it
	// to add key-value buckets to the final state. It is nil in this package's unit tests.
	host op.Host

	// cluster is the state that all NATS servers of the run share.
	cluster *cluster

	// The fields below are guarded by server.mu.

	// pulls holds the pull consumers from which the process has requested messages.
	pulls map[consumer]bool

	// pushes maps each push consumer that the process has created or looked up to the subject to
	// which the consumer delivers.
	pushes map[consumer]string

	// subscriptions maps each of the process's subscriptions to its subject, which may have
	// wildcards.
	subscriptions map[subscription]string

	// held holds the acknowledgement subject of each message that the process has received and not
	// acknowledged. Depending on the consumer's policy, the server may not expect an
	// acknowledgement.
	held map[string]bool

	// undelivered counts the test's messages that were published without a stream, and have not
	// arrived at the process yet.
	undelivered int

	// connections counts the connections that the process has made.
	connections int

	// creators maps the name of each stream to the number of the connection that first asked to
	// create the stream.
	creators map[string]int

	// cut is nonzero while the test waits for the process to reconnect after a simulated restart of
	// the server. It is the number of connections that the process had made before the restart, and
	// is reset to 0 when a newer connection has subscribed again or has published.
	cut int

	// hasLeft is true after the process has ended.
	hasLeft bool
}

// A consumer identifies a JetStream consumer.
type consumer struct {
	// stream is the name of the stream that the consumer reads.
	stream string

	// name is the consumer's name, which is unique within the stream.
	name string
}

// A subscription identifies a core NATS subscription of a process.
type subscription struct {
	// conn is the connection on which the process has subscribed.
	conn *connection

	// id is the subscription ID that the client has chosen, which is unique within the connection.
	id string
}

func (c *client) IsSubscribed() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	isOwn := func(filter string) bool { return !isInboxFilter(filter) }
	return len(c.consumers()) > 0 || slices.ContainsFunc(slices.Collect(maps.Values(c.subscriptions)), isOwn)
}

// listensTo reports whether one of the process's subscriptions matches subject. The caller must
// hold c.mu.
func (c *client) listensTo(subject string) bool {
	return matches(subject, slices.Collect(maps.Values(c.subscriptions))...)
}

// consumers returns the JetStream consumers from which the process gets messages: its pull
// consumers, and the push consumers to whose delivery subject the process is subscribed. The caller
// must hold c.mu.
func (c *client) consumers() []consumer {
	consumers := slices.Collect(maps.Keys(c.pulls))
	for name, subject := range c.pushes {
		if c.listensTo(subject) {
			consumers = append(consumers, name)
		}
	}
	return consumers
}

// A reader is the current state of a JetStream consumer, together with the subjects of the
// consumer's stream.
type reader struct {
	// ConsumerInfo holds the consumer's configuration and progress, as the server reports them.
	*natsd.ConsumerInfo

	// stored holds the subjects that the consumer's stream stores. They may have wildcards.
	stored []string
}

// filters returns the subjects that the consumer selects: its filter subjects or, if it has none,
// all subjects of its stream.
func (r reader) filters() []string {
	switch {
	case r.Config.FilterSubject != "":
		return []string{r.Config.FilterSubject}
	case len(r.Config.FilterSubjects) > 0:
		return r.Config.FilterSubjects
	}
	return r.stored
}

// takes reports whether the consumer gets a message that is published to subject.
func (r reader) takes(subject string) bool {
	return matches(subject, r.stored...) && matches(subject, r.filters()...)
}

// readers returns the current state of each JetStream consumer from which the process gets
// messages. It leaves out consumers that have been deleted.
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

// missing says what the process must do before the test can send a message to subject, such as
// "subscribe to orders.new", as [op.Delivery.Missing] does. It returns "" if the process is ready.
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

// send publishes the test's message m with the given body. It uses JetStream if one of the
// process's consumers takes the subject or the process has ended, and core NATS otherwise. If m
// cannot be sent yet, missing says what the process must do first; see [op.Delivery.Try].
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
	// After the process has ended, publish with JetStream even if no consumer takes the subject,
	// because the process may have deleted its consumer.
	hasLeft := c.hasLeft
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
	// Record the message's stream sequence number, so that the test waits for its delivery. Skip
	// the number if the process has ended, because a consumer that is created later may never get
	// the message.
	if !hasLeft {
		c.testSequences[m.Subject] = stored.Sequence
	} else {
		c.testSequences[m.Subject] += 0
	}
	return "", nil
}

// storageOf says how the server keeps a message that the test sends to subject.
func (c *client) storageOf(subject string) (op.Storage, error) {
	readers, err := c.readers()
	i := slices.IndexFunc(readers, func(r reader) bool { return r.takes(subject) })
	if err != nil || i < 0 {
		return op.Unstored, err
	}
	streams, err := c.streams()
	if slices.ContainsFunc(streams, func(s natsd.StreamDetail) bool { return s.Name == readers[i].Stream && c.isVolatile(s) }) {
		return op.InMemory, err
	}
	return op.OnDisk, err
}

// sendDirectly publishes the test's message m with core NATS, for a process that subscribes without
// a stream. If the process has no matching subscription, sendDirectly publishes nothing, and
// returns what the process must do first, such as "subscribe to orders.new".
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
		// isBehind reports whether a consumer has yet to deliver the test's last message to
		// subject. NumPending alone is not enough, because it may still be 0 just after a publish
		// is confirmed.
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

// Expire implements [op.Consumer]. It makes the server redeliver the process's unacknowledged
// messages now, as the server would after the consumer's AckWait. The redelivery counts toward the
// consumer's MaxDeliver.
func (c *client) Expire() {
	c.mu.Lock()
	held := c.held
	c.held = map[string]bool{}
	c.mu.Unlock()
	for subject := range held {
		c.skip(c.ackWait(subject))
		// Ask for the redelivery. If this publish fails, the message stays unacknowledged, which
		// [client.Unacknowledged] reports to the test engine.
		c.admin.Publish(subject, []byte("-NAK"))
	}
}

func (c *client) Leave() {
	c.Expire()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.hasLeft = true
}

var _ op.Restarter = (*client)(nil)

// Restart implements [op.Restarter]. It deletes each stream that the service has created with
// memory storage and only one replica, since a restart of the server loses such a stream. Key-value
// buckets are kept. own is the number of initial connections that the test made rather than the
// service; streams created on them are kept too. lost names the deleted streams for the trace.
func (c *client) Restart(own int) (lost string, err error) {
	streams, err := c.streams()
	for _, s := range streams {
		c.mu.Lock()
		isItsOwn := c.creators[s.Name] > own
		c.mu.Unlock()
		if isItsOwn && c.isVolatile(s) && !strings.HasPrefix(s.Name, "KV_") {
			lost += ", and forgets the stream " + s.Name
			err = errors.Join(err, c.js.DeleteStream(context.Background(), s.Name))
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.cut = c.connections
	if lost != "" {
		clear(c.testSequences) // A stream that is created again starts its sequence numbers at 1.
	}
	return lost, err
}

// isVolatile reports whether a restart of one server loses a stream.
func (c *client) isVolatile(s natsd.StreamDetail) bool {
	return s.Config.Storage == natsd.MemoryStorage && !c.isReplicated(s.Name)
}

// limitOf returns the MaxDeliver setting of the consumer that has delivered a message, given the
// message's acknowledgement subject. That is the number of deliveries after which the server gives
// up on the message. It returns 0 if there is no limit.
func (c *client) limitOf(subject string) int {
	if _, r := parseAckSubject(subject); r != nil {
		// A failed lookup is ignored: [client.Unacknowledged] repeats it and returns the error.
		if info, _ := c.describe(consumer{r[streamWord], r[consumerWord]}); info != nil {
			return max(0, info.Config.MaxDeliver)
		}
	}
	return 0
}
