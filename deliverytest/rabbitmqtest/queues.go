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

// This file keeps track of the messages that a service has not finished handling, and sends the
// test's messages.

// A queue records how the service has declared and used one RabbitMQ queue. It is guarded by
// server.mu.
type queue struct {
	// isDurable is true if the service has declared the queue as durable.
	isDurable bool

	// isQuorum is true for a quorum queue.
	isQuorum bool

	// isConsumed is true if a process has started a consumer on the queue.
	isConsumed bool

	// hasDelivered is true if the queue has delivered a message to a process.
	hasDelivered bool

	// isNameless is true if the service has declared the queue with an empty name, to get a
	// generated name.
	isNameless bool

	// isPrivate is true if the queue is exclusive or has a generated name.
	isPrivate bool

	// mayDiscard is true if the queue can lose a message that nobody has received: the queue is
	// auto-delete, has a maximum length, or the service has purged or deleted it.
	mayDiscard bool

	// isForReplies is true if a published message has named the queue in its reply-to property.
	isForReplies bool

	// deadLetters is where the queue sends rejected and expired messages. It is nil if the service
	// has set no dead-letter exchange.
	deadLetters *route

	// ttl is the time after which a message in the queue expires, or 0 if the queue sets no such
	// time.
	ttl time.Duration

	// limit is the number of deliveries after which a quorum queue may drop a message. It is 0 for
	// other queues.
	limit int
}

// A route is the destination of a published message.
type route struct {
	// exchange is the exchange's name as the service knows it. The default exchange has the name
	// "".
	exchange string

	// key is the routing key.
	key string
}

// A ledger counts the messages that are in transit: on their way from one queue to another, or to a
// consumer. No queue's length includes such a message, so the test would otherwise take the service
// for idle too early. A ledger is guarded by server.mu.
type ledger struct {
	// due is the number of deliveries that the test still expects the broker to make.
	due int

	// dueSince is when the test first found the queues empty and all messages acknowledged,
	// although it still expected the deliveries that the field due counts. It is reset to zero
	// whenever due changes.
	dueSince time.Time

	// dead is the number of messages that the test has found in dead-letter queues.
	dead int

	// hasFailed is true once a delivered message has gone back to the broker, by a rejection or a
	// closed channel. The test searches the queues for dead letters only if hasFailed is true.
	hasFailed bool

	// hasTestMessage is true once the test has tried to send a message.
	hasTestMessage bool

	// hasExpiring is true once the service has published a message with the expiration property.
	hasExpiring bool
}

// expect adds n, which may be negative, to the number of deliveries that the broker is still
// expected to make.
func (l *ledger) expect(n int) { l.due, l.dueSince = max(0, l.due+n), time.Time{} }

var _ op.Consumer = (*client)(nil)

// A client is the RabbitMQ proxy for one process. It records what the process consumes.
type client struct {
	// server is the run's share of the broker, to which the proxy forwards the process's requests.
	*server

	// gate is the test engine, which the proxy asks whether to inject a fault into a request.
	gate op.Gate

	// The fields below are guarded by server.mu.

	// consumed holds the names of the queues on which the process has started a consumer.
	consumed map[string]bool

	// unacked is the number of messages that the process has received and not acknowledged.
	unacked int
}

// queueNames returns the sorted names of the service's queues for which f is true. It calls f with
// s.mu held.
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

// isForRetries reports whether q is a retry queue: a queue without a consumer whose messages
// expire, and are then dead-lettered to a queue with a consumer. The caller must hold s.mu.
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

// length returns the number of messages that are ready for delivery in the named queue. It returns
// 0 if the queue has been deleted.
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

// takeAll fetches each message from the queues for which selects is true, and calls f with the
// message. If f returns true, f must have acknowledged or rejected the message. All other messages
// are put back into their queues.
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

// DeadLetters implements [op.DeadLetterCounter]. It counts the dead-lettered messages in the queues
// that have no consumer and are not retry queues. It removes the messages that it counts, and
// returns the total of all calls.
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

// UnusedSubscriptions implements [op.Subscriber]. It returns the queues that the process consumes
// but that have delivered no message, except for reply queues and queues for failed messages. In
// place of a queue with a generated name, it lists the topics to which the queue is bound.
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

// missing says what the process must do before the test can send a message: "consume from a queue",
// or "" once the process consumes from any queue; see [op.Delivery.Missing].
func (c *client) missing() string {
	if !c.IsSubscribed() {
		return "consume from a queue"
	}
	return ""
}

var _ op.Restarter = (*client)(nil)

// Restart implements [op.Restarter] for a simulated restart of the broker. It records that the
// process must start its consumers again, and drops the messages in each queue that is not durable.
func (c *client) Restart(int) (lost string, err error) {
	c.mu.Lock()
	clear(c.consumed)
	c.mu.Unlock()
	for _, name := range c.queueNames((*queue).isVolatile) {
		dropped := 0
		err := c.do(func(ch *amqp.Channel) (err error) {
			dropped, err = ch.QueuePurge(c.prefix+name, false)
			return err
		})
		if err != nil && !isNotFound(err) {
			return "", err
		}
		if dropped > 0 {
			lost += ", and forgets the messages in the queue " + name + ", which is not durable"
			c.mu.Lock()
			c.expect(-dropped)
			c.mu.Unlock()
		}
	}
	return lost, nil
}

// isVolatile reports whether q is consumed and outlasts its consumers, but not a restart of the broker.
func (q *queue) isVolatile() bool { return q.isConsumed && !q.isDurable && !q.isPrivate }

// storage says how the broker keeps the test's messages; see [op.Delivery.Storage].
func (c *client) storage() op.Storage {
	if len(c.queueNames((*queue).isVolatile)) > 0 {
		return op.InMemory
	}
	return op.OnDisk
}

// send publishes the test's message m with the given body, as [op.Delivery.Try] does. If the
// exchange does not exist or no queue takes the message, missing says what the service has yet to
// declare or bind.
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
			return errors.New("the broker has rejected the message")
		case len(c.returns) > 0:
			<-c.returns
			missing = "bind a queue that takes " + topicOf(m.Exchange, m.Key)
		}
		return nil
	})
	if isNotFound(err) {
		missing = "declare the exchange " + m.Exchange
		c.mu.Lock()
		c.wanted[entity{name: m.Exchange}] = true
		c.mu.Unlock()
		err = nil
	} else if err != nil {
		return "", fmt.Errorf("publishing to %s: %w", topicOf(m.Exchange, m.Key), err)
	}
	if missing != "" {
		expect(-1)
	}
	return missing, err
}

// topicOf returns the name under which reports show a message's destination: "EXCHANGE:KEY", or
// only the routing key for the default exchange.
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
	// gracePeriod is how long the test waits for an expected delivery that may never come, while the
	// queues are empty. After that, the message is assumed to have been deleted with its queue, or
	// sent to an exchange that routes it nowhere. The final state shows whether the loss matters.
	const gracePeriod = 3 * time.Second
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case c.unacked > 0:
		return unacked, nil
	case c.due == 0:
	case c.deliversAll():
		return "get its message", nil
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

// deliversAll reports whether each message in transit must reach a consumer, however long a busy
// broker takes. The caller must hold s.mu.
func (s *server) deliversAll() bool {
	for name, q := range s.queues {
		isDeadEnd := !q.isConsumed && !s.getsDeadLetters(name)
		if isDeadEnd || q.isPrivate || q.mayDiscard || q.ttl > 0 {
			return false
		}
	}
	return !s.hasFailed && !s.hasExpiring
}

// Expire implements [op.Consumer]. It ends the wait of all messages in retry queues by rejecting
// them, which dead-letters the messages just as their expiry would.
func (c *client) Expire() {
	// Reject every message in the retry queues. An error from the broker is ignored here, because
	// [client.Unacknowledged] queries the same queues and returns the broker's errors.
	c.takeAll(c.isForRetries, func(d amqp.Delivery) (bool, error) { return true, d.Reject(false) })
}

// Leave implements [op.Consumer]. It does nothing, because the broker requeues a connection's
// unacknowledged messages as soon as the connection closes.
func (c *client) Leave() {}
