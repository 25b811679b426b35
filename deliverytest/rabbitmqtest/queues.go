package rabbitmqtest

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file keeps track of the messages that a service has yet to handle.

// A queue is what the service has said about one.
type queue struct {
	isDurable, isQuorum, isConsumed, hasDelivered bool
	// isNameless reports whether the broker was to name it, isPrivate whether it is that or exclusive,
	// and isForReplies whether a message has named it as reply-to.
	isNameless, isPrivate, isForReplies bool
	// deadLetters is where it sends what is rejected or has expired, or nil. ttl is 0 if messages do not expire.
	deadLetters *route
	ttl         time.Duration
	// limit is the number of deliveries after which a quorum queue may drop a message.
	limit int
}

type route struct{ exchange, key string }

// A ledger counts the messages that no queue may show, since they are between two or on their way to a consumer.
type ledger struct {
	// due is the number of deliveries that are expected. dueSince is when all else was first found settled.
	due      int
	dueSince time.Time
	// dead is the number of dead letters that were found. There can be none unless hasFailed is set.
	dead      int
	hasFailed bool
	// hasTestMessage reports whether the test has sent anything, and hasExpiring whether the service has sent a message with an expiration.
	hasTestMessage, hasExpiring bool
}

// expect changes the number of deliveries that are due.
func (l *ledger) expect(n int) { l.due, l.dueSince = max(0, l.due+n), time.Time{} }

var _ op.Consumer = (*client)(nil)

// A client is what one process has done on a server.
type client struct {
	*server
	gate op.Gate

	// The fields below are guarded by server.mu.

	// consumed holds the queues on which it has started a consumer.
	consumed map[string]bool
	unacked  int
}

// queueNames returns the names of the queues that f selects, in order. It calls f with s.mu held.
func (s *server) queueNames(f func(*queue) bool) (names []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for name, q := range s.queues {
		if f(q) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// isForRetries reports whether q holds messages for a while, and then passes them to a queue with a consumer.
// The caller holds s.mu.
func (s *server) isForRetries(q *queue) bool {
	if q.isConsumed || q.deadLetters == nil || q.ttl == 0 && !s.hasExpiring {
		return false
	}
	for name, target := range s.queues {
		if target.isConsumed && (s.isBound(name, q.deadLetters.exchange) || *q.deadLetters == route{"", name}) {
			return true
		}
	}
	return false
}

// length returns the number of messages that wait in a queue. That may have been deleted.
func (s *server) length(name string) (n int, err error) {
	err = s.do(func(ch *amqp.Channel) error {
		q, err := ch.QueueDeclarePassive(s.prefix+name, false, false, false, false, nil)
		n = q.Messages
		return err
	})
	if isNotFound(err) {
		return 0, nil
	}
	return n, err
}

// takeAll passes each message of some queues to f. Those for which that returns false are put back.
func (s *server) takeAll(selects func(*queue) bool, f func(amqp.Delivery) (isTaken bool, err error)) error {
	for _, name := range s.queueNames(selects) {
		err := s.do(func(ch *amqp.Channel) error {
			var left uint64
			for {
				d, ok, err := ch.Get(s.prefix+name, false)
				if err == nil && !ok && left != 0 {
					return ch.Nack(left, true, true)
				} else if err != nil || !ok {
					return err
				}
				if isTaken, err := f(d); err != nil {
					return err
				} else if !isTaken {
					left = d.DeliveryTag
				}
			}
		})
		if err != nil && !isNotFound(err) {
			return err
		}
	}
	return nil
}

// DeadLetters counts the messages that the broker has moved to a queue that nothing empties.
func (s *server) DeadLetters() (int, error) {
	isFinal := func(q *queue) bool { return s.hasFailed && !q.isConsumed && !s.isForRetries(q) }
	found := 0
	err := s.takeAll(isFinal, func(d amqp.Delivery) (bool, error) {
		if d.Headers["x-death"] == nil {
			return false, nil
		}
		found++
		return true, d.Ack(false)
	})
	s.mu.Lock()
	defer s.mu.Unlock()
	s.dead += found
	if found > 0 {
		s.expect(-found)
	}
	return s.dead, err
}

func (c *client) IsSubscribed() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.consumed) > 0
}

var _ op.Subscriber = (*client)(nil)

// UnusedSubscriptions gives a queue without a name by its bindings.
func (c *client) UnusedSubscriptions() (names []string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for name := range c.consumed {
		switch q, topics := c.queues[name], c.topicsOf(name); {
		case q.hasDelivered, op.IsForFailures(name), c.getsDeadLetters(name):
		case q.isForReplies, q.isPrivate && topics == nil:
		case q.isNameless:
			names = append(names, topics...)
		default:
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

func (c *client) missing() string {
	if !c.IsSubscribed() {
		return "consume from a queue"
	}
	return ""
}

var _ op.Restarter = (*client)(nil)

// Restart leaves the queues alone, since those that are not durable mostly end with their consumers.
func (c *client) Restart(int) (string, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	clear(c.consumed)
	return "", nil
}

// send publishes m with the given body, if a queue takes it.
func (c *client) send(m Message, body string) (missing string, err error) {
	exchange, err := c.exchange(m.Exchange)
	if err != nil {
		return "", err
	}
	message := amqp.Publishing{
		DeliveryMode: amqp.Persistent, MessageId: m.ID, Headers: amqp.Table{}, Body: []byte(body),
		Type: m.Type, CorrelationId: m.CorrelationID, ReplyTo: m.ReplyTo, ContentType: m.ContentType,
	}
	for name, value := range m.Headers {
		message.Headers[name] = value
	}
	if m.ContentType == "" && json.Valid([]byte(m.Body)) {
		message.ContentType = "application/json"
	}
	expect := func(n int) {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.expect(n)
		c.hasTestMessage = true
	}
	expect(1)
	err = c.do(func(ch *amqp.Channel) error {
		if err := ch.ExchangeDeclarePassive(exchange, "direct", false, false, false, false, nil); err != nil {
			return err
		}
		confirmation, err := ch.PublishWithDeferredConfirm(exchange, m.Key, true, false, message)
		switch {
		case err != nil:
			return err
		case !confirmation.Wait():
			return errors.New("it is refused")
		case len(c.returns) > 0:
			<-c.returns
			missing = "bind a queue that takes " + topicOf(m.Exchange, m.Key)
		}
		return nil
	})
	if isNotFound(err) {
		missing = "declare the exchange " + m.Exchange
		err = nil
	} else if err != nil {
		return "", fmt.Errorf("publishing to %s: %w", topicOf(m.Exchange, m.Key), err)
	}
	if missing != "" {
		expect(-1)
	}
	return missing, err
}

func topicOf(exchange, key string) string {
	if exchange == "" {
		return key
	}
	return exchange + ":" + key
}

func (c *client) Unacknowledged() (string, error) {
	const unacked = "acknowledge its message"
	c.mu.Lock()
	holds := c.unacked > 0
	isAway := c.hasTestMessage && len(c.consumed) == 0
	c.mu.Unlock()
	switch {
	case holds:
		return unacked, nil
	case isAway:
		return "consume from a queue", nil
	}
	for _, name := range c.queueNames(func(q *queue) bool { return q.isConsumed || c.isForRetries(q) }) {
		if n, err := c.length(name); err != nil || n > 0 {
			return "take its message from the queue " + name, err
		}
	}
	if _, err := c.DeadLetters(); err != nil {
		return "", err
	}
	// A message that stays away has gone with its queue, or to an exchange without one. The result shows if that matters.
	const gracePeriod = 3 * time.Second
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case c.unacked > 0:
		return unacked, nil
	case c.due == 0:
	case c.dueSince.IsZero():
		c.dueSince = time.Now()
		fallthrough
	case time.Since(c.dueSince) < gracePeriod:
		return "get its message", nil
	default:
		c.expect(-c.due)
	}
	return "", nil
}

// Expire ends the wait of the messages in queues for retries. A rejection takes them the same way.
func (c *client) Expire() {
	c.takeAll(c.isForRetries, func(d amqp.Delivery) (bool, error) { return true, d.Reject(false) }) // Unsettled reports any error
}

// Leave has nothing to do, since the broker has taken back the messages of each connection.
func (c *client) Leave() {}
