package kafkatest

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// requestTimeout limits each request of the test itself.
const requestTimeout = time.Minute

// A server is the cluster of one run. It has no port, and is reached through pipes.
type server struct {
	cluster  *kfake.Cluster
	listener *pipeListener
	admin    *kgo.Client

	mu sync.Mutex
	// ends holds the offset after the last record of each topic. isFed holds the topics that the test has sent to.
	ends           map[string]int64
	hasTestMessage map[string]bool
	// isStored holds the positions of the records that processes have produced.
	isStored map[position]bool
	// commits has an entry for each topic that a group has asked for.
	commits map[subscription]int64
	// topics holds the name for each ID.
	topics map[[16]byte]string
	// isCreated holds the names of the topics that are known to exist.
	isCreated map[string]bool
}

type subscription struct{ group, topic string }

type position struct {
	topic  string
	offset int64
}

func open() (op.Server, error) {
	s := &server{
		listener:       &pipeListener{conns: make(chan net.Conn), closed: make(chan struct{})},
		ends:           map[string]int64{},
		hasTestMessage: map[string]bool{},
		isStored:       map[position]bool{},
		commits:        map[subscription]int64{},
		topics:         map[[16]byte]string{},
		isCreated:      map[string]bool{},
	}
	var err error
	s.cluster, err = kfake.NewCluster(
		kfake.NumBrokers(1),
		kfake.DefaultNumPartitions(1),
		kfake.GroupMinSessionTimeout(time.Millisecond),
		kfake.ListenFn(func(string, string) (net.Listener, error) { return s.listener, nil }))
	if err != nil {
		return nil, fmt.Errorf("starting kfake: %w", err)
	}
	s.admin, err = kgo.NewClient(
		kgo.SeedBrokers(s.listener.Addr().String()),
		kgo.DisableClientMetrics(),
		kgo.DisableIdempotentWrite(),
		kgo.MetadataMinAge(10*time.Millisecond),
		kgo.ProducerLinger(0),
		kgo.ProduceRequestTimeout(requestTimeout),
		kgo.Dialer(func(context.Context, string, string) (net.Conn, error) { return s.listener.dial() }))
	if err != nil {
		s.cluster.Close()
		return nil, err
	}
	return s, nil
}

func (s *server) Connect(gate op.Gate, addr *net.TCPAddr) op.Client {
	return &client{
		server:      s,
		gate:        gate,
		addr:        addr,
		fetched:     map[string]int64{},
		members:     map[member]bool{},
		rebalancing: map[string]bool{},
	}
}

func (s *server) Close() error {
	s.admin.Close()
	s.cluster.Close()
	return nil
}

// createTopics creates those of the topics that do not exist.
func (s *server) createTopics(names []string) error {
	request := kmsg.NewPtrCreateTopicsRequest()
	s.mu.Lock()
	for _, name := range slices.Compact(slices.Sorted(slices.Values(names))) {
		if !s.isCreated[name] {
			topic := kmsg.CreateTopicsRequestTopic{Topic: name, NumPartitions: 1, ReplicationFactor: 1}
			request.Topics = append(request.Topics, topic)
		}
	}
	s.mu.Unlock()
	if request.Topics == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	response, err := request.RequestWith(ctx, s.admin)
	if err != nil {
		return fmt.Errorf("creating topics: %w", err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, t := range response.Topics {
		if err := kerr.ErrorForCode(t.ErrorCode); err != nil && !errors.Is(err, kerr.TopicAlreadyExists) {
			return fmt.Errorf("creating the topic %q: %w", t.Topic, err)
		}
		s.isCreated[t.Topic] = true
	}
	return nil
}

// nameOf returns the name of a topic, which newer requests give by its ID. The caller holds s.mu.
func (s *server) nameOf(name string, id [16]byte) string {
	if name == "" {
		return s.topics[id]
	}
	return name
}

// A pipeListener is a listener whose connections are pipes.
type pipeListener struct {
	conns  chan net.Conn
	closed chan struct{}
	once   sync.Once
}

func (l *pipeListener) dial() (net.Conn, error) {
	near, far := net.Pipe()
	select {
	case l.conns <- far:
		return near, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

func (l *pipeListener) Accept() (net.Conn, error) {
	select {
	case conn := <-l.conns:
		return conn, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

func (l *pipeListener) Close() error {
	l.once.Do(func() { close(l.closed) })
	return nil
}

// Addr is never dialed: the proxies replace it by their own.
func (l *pipeListener) Addr() net.Addr { return &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: 1} }
