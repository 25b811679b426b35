package sqstest

import (
	"errors"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strings"
	"sync"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// A server is SQS and SNS for one run.
//
// moto keeps the queues, topics and subscriptions, checks each request for them and each message, and
// filters and wraps what a topic delivers. The server itself keeps the messages that moto has accepted,
// and decides who gets which and when. moto cannot do that for a test: it cannot skip a delay or repeat a
// MessageId, it forgets a deduplication ID with its message, and it takes milliseconds for each poll.
type server struct {
	// account is the server's account on moto.
	*account
	// isShared is true if moto outlives the test binary, so that the server must delete what it has created.
	isShared bool

	// mu guards the fields below, the queues and topics, and the mutable fields of each [client]. It is
	// held during each request to moto, which is not safe for concurrent use of one account, and never
	// during a call of the engine.
	mu sync.Mutex
	// history is what the servers of the run share.
	history *history
	// queues and topics hold what exists on moto, by name.
	queues map[string]*queue
	topics map[string]*topic
	// receipts holds each delivery so far, by its receipt handle.
	receipts map[string]*receipt
	// wanted has a key for each queue that a client has asked for in vain.
	wanted map[string]bool
	// deadLetters counts the messages that a redrive policy has moved.
	deadLetters int
	// isWithholding is true while new messages of FIFO groups are kept from the consumers.
	isWithholding bool
	// changed is closed and replaced whenever a message may have become available.
	changed chan struct{}
}

// open returns a server with a new account.
func open() (op.Server, error) {
	endpoint, isShared, err := findEndpoint()
	if err == nil {
		err = warmUp(endpoint)
	}
	if err != nil {
		return nil, err
	}
	return newServer(newAccount(endpoint), isShared), nil
}

func newServer(a *account, isShared bool) *server {
	return &server{
		account: a, isShared: isShared, history: newHistory(),
		queues: map[string]*queue{}, topics: map[string]*topic{}, receipts: map[string]*receipt{}, wanted: map[string]bool{},
		changed: make(chan struct{}),
	}
}

// join makes s share h with the other servers of its run.
func (s *server) join(h *history) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.history = h
}

func (s *server) Connect(gate op.Gate, _ *net.TCPAddr) op.Client {
	return &client{server: s, gate: gate, polled: map[string]bool{}}
}

func (s *server) Close() (err error) {
	if !s.isShared {
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for name := range s.topics {
		_, failure := s.manageTopic(url.Values{"Action": {"DeleteTopic"}, "TopicArn": {arnOf("sns", name)}})
		err = errors.Join(err, failure)
	}
	for name := range s.queues {
		_, failure := s.manageQueue("DeleteQueue", object{"QueueUrl": name})
		err = errors.Join(err, failure)
	}
	return err
}

// wake makes each long poll look at its queue again. The caller holds s.mu.
func (s *server) wake() {
	close(s.changed)
	s.changed = make(chan struct{})
}

// queueAt returns the queue with the given URL or name. The caller holds s.mu.
func (s *server) queueAt(queueURL string) (*queue, error) {
	q := s.queues[nameIn(queueURL)]
	if q == nil {
		s.wanted[nameIn(queueURL)] = true
		return nil, errNoQueue
	}
	return q, nil
}

// howToDeclare returns the advice for a queue or a topic that does not exist. function is "Queue" or "Topic".
func howToDeclare(function, name string) string {
	return fmt.Sprintf("If your infrastructure code creates the %s, add this to Start: sqstest.%s(p, %q)", strings.ToLower(function), function, name)
}

var _ op.Diagnoser = (*server)(nil)

func (s *server) WhyStuck() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, name := range sortedKeys(s.wanted) {
		if s.queues[name] == nil {
			return fmt.Sprintf("The service has asked for the queue %q, which does not exist. %s", name, howToDeclare("Queue", name))
		}
	}
	return ""
}

var _ op.DeadLetterCounter = (*server)(nil)

func (s *server) DeadLetters() (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.deadLetters, nil
}

var _ op.Partitioner = (*server)(nil)

// Spread does nothing, since each FIFO group is a partition of its own in every run.
func (s *server) Spread([]string, int) {}

func (s *server) Withhold(isOn bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.isWithholding = isOn
}

func (s *server) Release() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, q := range s.queues {
		for _, m := range q.messages {
			m.isWithheld = false
		}
	}
	s.wake()
	return nil
}

func sortedKeys[V any](m map[string]V) (keys []string) {
	for key := range m {
		keys = append(keys, key)
	}
	slices.Sort(keys)
	return keys
}
