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

// requestTimeout limits each request that the test itself sends to kfake.
const requestTimeout = time.Minute

// A server is the in-process Kafka cluster of one run. It has no TCP port: the proxies connect to
// the cluster through in-memory pipes.
type server struct {
	// cluster is the fake Kafka cluster, which has one broker.
	cluster *kfake.Cluster

	// listener is where the cluster accepts connections.
	listener *pipeListener

	// admin is the test's own client. It bypasses the proxies, and gets no faults.
	admin *kgo.Client

	// mu guards the fields below, and the mutable fields of each [client].
	mu sync.Mutex

	// ends holds, for each topic, the offset that follows the topic's last record.
	ends map[string]int64

	// hasTestMessage holds the topics to which the test sends messages.
	hasTestMessage map[string]bool

	// isStored holds the positions of the records that the processes under test have produced.
	isStored map[position]bool

	// commits holds the committed offset for each topic that a consumer group has subscribed to.
	// The offset is 0 until the first commit.
	commits map[subscription]int64

	// topics maps the ID of each topic to the topic's name.
	topics map[[16]byte]string

	// isCreated holds the names of the topics that are known to exist.
	isCreated map[string]bool

	// spreading is set in a run whose topics have many partitions.
	spreading
}

// A subscription is a consumer group's subscription to one topic.
type subscription struct {
	// group is the name of the consumer group.
	group string

	// topic is the name of the topic that the group reads.
	topic string
}

// A position identifies a record in the cluster. All records of a topic are in partition 0.
type position struct {
	// topic is the name of the record's topic.
	topic string

	// offset is the record's offset in partition 0.
	offset int64
}

// open starts an empty in-process Kafka cluster for one run.
func open() (op.Server, error) {
	s := &server{
		listener:       &pipeListener{conns: make(chan net.Conn), closed: make(chan struct{})},
		ends:           map[string]int64{},
		hasTestMessage: map[string]bool{},
		isStored:       map[position]bool{},
		commits:        map[subscription]int64{},
		topics:         map[[16]byte]string{},
		isCreated:      map[string]bool{},
		spreading:      spreading{isSingle: map[string]bool{}},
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
		kgo.RecordPartitioner(kgo.ManualPartitioner()),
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

// createTopics creates each of the named topics that does not exist yet.
func (s *server) createTopics(names []string) error {
	request := kmsg.NewPtrCreateTopicsRequest()
	s.mu.Lock()
	for _, name := range slices.Compact(slices.Sorted(slices.Values(names))) {
		if !s.isCreated[name] {
			topic := kmsg.CreateTopicsRequestTopic{Topic: name, NumPartitions: s.partitionsOf(name), ReplicationFactor: 1}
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

// append stores a record in partition 0 with the test's own client, and records the new end of its
// topic.
func (s *server) append(record *kgo.Record) error {
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	if err := s.admin.ProduceSync(ctx, record).FirstErr(); err != nil {
		return fmt.Errorf("producing to %s: %w", record.Topic, err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.ends[record.Topic] = max(s.ends[record.Topic], record.Offset+1)
	return nil
}

// nameOf returns name, or the name of the topic with the given ID if name is empty. Newer versions
// of the protocol identify a topic only by its ID. The caller must hold s.mu.
func (s *server) nameOf(name string, id [16]byte) string {
	if name == "" {
		return s.topics[id]
	}
	return name
}

// A pipeListener is a [net.Listener] whose connections are in-memory pipes, so that kfake needs no
// TCP port.
type pipeListener struct {
	// conns passes the server's end of each new pipe from dial to Accept.
	conns chan net.Conn

	// closed is closed when the listener is closed.
	closed chan struct{}

	// once ensures that the channel closed is closed only once.
	once sync.Once
}

// dial makes a new connection to the listener, and returns the client's end of the connection.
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

// Addr returns a dummy address for the broker. No client dials the address, because each proxy
// replaces it by the proxy's own address in responses.
func (l *pipeListener) Addr() net.Addr { return &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: 1} }
