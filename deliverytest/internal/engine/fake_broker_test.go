//go:build go1.25

package engine

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"net"
	"slices"
	"strings"
	"sync"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// A brokerConfig says how a fake broker behaves.
type brokerConfig struct {
	// deliveryLimit is the number of deliveries after which the broker gives up a message, or 0.
	deliveryLimit int
	// keepsDeadLetters makes the broker keep a message that it gives up.
	keepsDeadLetters bool
	// isLog makes an acknowledgement also cover the earlier messages, as an offset in Kafka does.
	isLog bool
	// isExchange makes the broker pass a topic without a queue on to another service, as RabbitMQ does.
	isExchange bool
	// refusals is how many publishes the broker refuses before it takes one.
	refusals int
	// trailer follows the JSON in the body of each message of the test.
	trailer string
	// risk is the risk of each publish.
	risk op.Risk
}

func (c brokerConfig) backend() *op.Backend {
	return &op.Backend{Name: "the queue", Port: 5672, Open: func() (op.Server, error) {
		b := &fakeBroker{brokerConfig: c, hasQueue: map[string]bool{}, wasUsed: map[string]bool{}}
		b.changed.L = &b.mu
		return b, nil
	}}
}

// A fakeBroker has a durable queue for each topic that a process has subscribed to.
type fakeBroker struct {
	brokerConfig
	// mu guards the fields below, and the fields of the broker's proxies and messages.
	mu sync.Mutex
	// changed is signalled when a message becomes ready, or a subscription ends.
	changed sync.Cond
	// hasQueue holds the topics that have a queue.
	hasQueue map[string]bool
	// wasUsed holds the topics whose queue has had a message.
	wasUsed map[string]bool
	// messages holds the unacknowledged messages of all queues, oldest first.
	messages []*queued
	// deadLetters counts the messages that the broker has given up and kept.
	deadLetters int
}

// A queued is a message in a queue.
type queued struct {
	topic, body string
	// isOwn is true if the service has published the message, and not the test.
	isOwn bool
	// holder is the subscription that has received the message, or nil if the message is ready.
	holder *subscription
	// deliveries counts how often the message has been received.
	deliveries int
}

func (b *fakeBroker) Connect(gate op.Gate, _ *net.TCPAddr) op.Client {
	return &brokerProxy{fakeBroker: b, gate: gate}
}

func (b *fakeBroker) Close() error { return nil }

func (b *fakeBroker) DeadLetters() (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.deadLetters, nil
}

// enqueue adds m to the queue of its topic, and reports whether there is such a queue.
func (b *fakeBroker) enqueue(m *queued) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.hasQueue[m.topic] {
		b.messages = append(b.messages, m)
		b.wasUsed[m.topic] = true
		b.changed.Broadcast()
	}
	return b.hasQueue[m.topic]
}

// takeBack makes the selected messages ready again, apart from those that have reached the limit.
func (b *fakeBroker) takeBack(selects func(*queued) bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.messages = slices.DeleteFunc(b.messages, func(m *queued) bool {
		if m.holder == nil || !selects(m) {
			return false
		}
		m.holder = nil
		if m.deliveries == b.deliveryLimit && b.keepsDeadLetters {
			b.deadLetters++
		}
		return m.deliveries == b.deliveryLimit
	})
	b.changed.Broadcast()
}

// A brokerProxy is the [op.Consumer] of one process.
type brokerProxy struct {
	*fakeBroker
	// gate decides about each publish and acknowledgement of the process.
	gate op.Gate
	// subscriptions holds the open subscriptions of the process.
	subscriptions []*subscription
}

func (*brokerProxy) Serve(_ context.Context, conn net.Conn) { conn.(*pipe).serve() }

func (x *brokerProxy) IsSubscribed() bool {
	x.mu.Lock()
	defer x.mu.Unlock()
	return len(x.subscriptions) > 0
}

func (x *brokerProxy) Unacknowledged() (string, error) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if len(x.messages) > 0 {
		return "acknowledge its message", nil
	}
	return "", nil
}

// Expire does nothing, since the broker takes a message back only from a closed connection.
func (x *brokerProxy) Expire() {}

func (x *brokerProxy) Leave() {}

func (x *brokerProxy) Rebalance() {
	x.mu.Lock()
	defer x.mu.Unlock()
	for _, s := range x.subscriptions {
		s.conn.Close()
	}
}

func (x *brokerProxy) UnusedSubscriptions() []string {
	x.mu.Lock()
	defer x.mu.Unlock()
	return slices.DeleteFunc(slices.Sorted(maps.Keys(x.hasQueue)), func(topic string) bool { return x.wasUsed[topic] })
}

func (x *brokerProxy) OwnTopics() (topics []string) {
	x.mu.Lock()
	defer x.mu.Unlock()
	for _, m := range x.messages {
		if m.isOwn {
			topics = append(topics, m.topic)
		}
	}
	return topics
}

// delivery returns how the test sends e to the topic "events".
func (x *brokerProxy) delivery(e event) op.Delivery {
	d := op.Delivery{Topic: "events", Body: e.String() + x.trailer}
	if x.isLog {
		d.Log = d.Topic
	}
	d.Missing = func() (string, error) {
		if !x.IsSubscribed() {
			return "subscribe to events", nil
		}
		return "", nil
	}
	d.Try = func(body string) (string, error) {
		x.enqueue(&queued{topic: d.Topic, body: body})
		return "", nil
	}
	return d
}

// publish asks the gate about m, and obeys it as a real proxy does.
func (x *brokerProxy) publish(m op.Message) error {
	isStopped := op.Stops(x.gate, m.Topic)
	verdict, after := x.gate.Before(op.Publishing(m, x.risk))
	switch verdict {
	case op.Pass:
	case op.Cut:
		return errCut
	case op.Fail:
		after(op.Response{HasFailed: true})
		return errInjected
	case op.Lose, op.Misroute:
		after(op.Response{Outcome: op.Dropped})
		return nil
	default:
		panic("the fake broker gets the wrong verdict")
	}
	x.mu.Lock()
	x.refusals--
	isRefused := x.refusals >= 0
	x.mu.Unlock()
	if isRefused {
		op.RecordRefusal(x.gate, op.Refusal{Message: m, Why: "no such exchange", Advice: "Declare it"})
		after(op.Response{})
		return errors.New("refused")
	}
	response := op.Response{Outcome: op.Stored}
	isRouted := isStopped || x.enqueue(&queued{topic: m.Topic, body: string(m.Body), isOwn: true})
	if !isRouted && x.isExchange {
		response.Outcome = op.Forwarded
	}
	if after(response) != op.Pass {
		return errCut
	}
	return nil
}

// A brokerClient is the service's client of the fake broker.
type brokerClient struct {
	// proxy is the server's side of the client's connections.
	proxy *brokerProxy
	// dial opens a connection. The server calls onClose when the connection has closed.
	dial func(onClose func()) *pipe
}

// publish sends e on a new connection, and waits for the confirmation.
func (c brokerClient) publish(topic string, e event) error {
	conn := c.dial(func() {})
	defer conn.Close()
	return conn.roundTrip(func() error {
		return c.proxy.publish(op.Message{Topic: topic, ID: e.ID, Body: []byte(e.String())})
	})
}

// A subscription receives the messages of some topics on one connection.
type subscription struct {
	*brokerProxy
	topics []string
	conn   *pipe
}

func (c brokerClient) subscribe(topics ...string) (*subscription, error) {
	s := &subscription{brokerProxy: c.proxy, topics: topics}
	s.conn = c.dial(func() {
		s.mu.Lock()
		s.subscriptions = slices.DeleteFunc(s.subscriptions, func(other *subscription) bool { return other == s })
		s.mu.Unlock()
		s.takeBack(func(m *queued) bool { return m.holder == s })
	})
	return s, s.conn.roundTrip(func() error {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.subscriptions = append(s.subscriptions, s)
		for _, topic := range topics {
			s.hasQueue[topic] = true
		}
		return nil
	})
}

// A received is one delivery of a message.
type received struct {
	event
	// err is the error from decoding the event.
	err     error
	message *queued
	from    *subscription
}

// next waits for a message. It returns false when the connection has closed or ctx has ended.
func (s *subscription) next(ctx context.Context) (received, bool) {
	wake := func() { s.takeBack(func(*queued) bool { return false }) }
	defer context.AfterFunc(ctx, wake)()
	defer context.AfterFunc(s.conn.open, wake)()
	s.mu.Lock()
	defer s.mu.Unlock()
	for ctx.Err() == nil && s.conn.open.Err() == nil {
		for _, m := range s.messages {
			if m.holder == nil && slices.Contains(s.topics, m.topic) {
				m.holder = s
				m.deliveries++
				r := received{message: m, from: s}
				r.err = json.NewDecoder(strings.NewReader(m.body)).Decode(&r.event)
				return r, true
			}
		}
		s.changed.Wait()
	}
	return received{}, false
}

func (r received) ack() { r.settle(false) }

// settle acknowledges the message, or finally rejects it.
func (r received) settle(rejects bool) {
	s := r.from
	s.conn.roundTrip(func() error {
		ownTopic := ""
		if r.message.isOwn {
			ownTopic = r.message.topic
		}
		if rejects && !op.Reject(s.gate, "rejects the message") ||
			!rejects && !op.Acknowledge(s.gate, "acknowledges the message", ownTopic) {
			return errCut
		}
		s.mu.Lock()
		defer s.mu.Unlock()
		if i := slices.Index(s.messages, r.message); i >= 0 && s.isLog {
			s.messages = s.messages[i+1:]
		} else if i >= 0 {
			s.messages = slices.Delete(s.messages, i, i+1)
		}
		return nil
	})
}

func (r received) requeue() {
	s := r.from
	s.conn.roundTrip(func() error {
		s.gate.Note("requeues the message")
		s.gate.Requeued(op.Requeue{Limit: s.deliveryLimit})
		s.takeBack(func(m *queued) bool { return m == r.message })
		return nil
	})
}
