package natstest

import (
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"sync"
	"time"

	natsd "github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/scratch"
)

// requestTimeout limits each request of the test itself.
const requestTimeout = time.Minute

// A server is that of one run. It has no port.
type server struct {
	natsd *natsd.Server
	dir   *scratch.Dir
	admin *nats.Conn
	js    jetstream.JetStream

	mu sync.Mutex
	// testSequences holds the subjects that the test has sent to, with the sequence number of the last message in a stream.
	testSequences map[string]uint64
	// published holds the subjects that processes have sent to, and inboxes the stems of those for answers.
	published, inboxes map[string]bool
	// replicated holds the streams that have asked for several replicas.
	replicated map[string]bool
	// sent holds the test's messages with an ID, and receipts the real subject for each acknowledgement that is shown with another.
	sent            map[content]bool
	realAckSubjects map[string]string
	// windows holds how long a stream remembers each ID that it was sent, or 0 if that time counts as over.
	windows map[streamID]time.Duration
	flow
}

func open() (_ op.Server, err error) {
	s := &server{
		testSequences:   map[string]uint64{},
		published:       map[string]bool{},
		inboxes:         map[string]bool{},
		replicated:      map[string]bool{},
		sent:            map[content]bool{},
		realAckSubjects: map[string]string{},
		windows:         map[streamID]time.Duration{},
		flow:            newFlow(),
	}
	s.dir, err = scratch.New(os.TempDir(), "nats")
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			err = fmt.Errorf("starting NATS: %w", errors.Join(err, s.Close()))
		}
	}()
	const anySize = 1 << 50 // a stream may reserve more than this machine has
	s.natsd, err = natsd.NewServer(&natsd.Options{
		DontListen:         true,
		NoSigs:             true,
		NoLog:              true,
		PingInterval:       time.Hour, // a step that is held also holds the client's answers
		JetStream:          true,
		StoreDir:           s.dir.Path,
		JetStreamMaxMemory: anySize,
		JetStreamMaxStore:  anySize,
	})
	if err != nil {
		return nil, err
	}
	s.natsd.Start()
	if !s.natsd.ReadyForConnections(requestTimeout) {
		return nil, errors.New("it does not get ready")
	}
	s.admin, err = nats.Connect("", nats.InProcessServer(s.natsd), nats.Timeout(requestTimeout))
	if err != nil {
		return nil, err
	}
	s.js, err = jetstream.New(s.admin, jetstream.WithDefaultTimeout(requestTimeout))
	return s, err
}

func (s *server) Connect(gate op.Gate, _ *net.TCPAddr) op.Client {
	return &client{
		server:        s,
		gate:          gate,
		cluster:       newCluster(s),
		pulls:         map[consumer]bool{},
		pushes:        map[consumer]string{},
		subscriptions: map[subscription]string{},
		held:          map[string]bool{},
		creators:      map[string]int{},
	}
}

func (s *server) Close() error {
	if s.admin != nil {
		s.admin.Close()
	}
	if s.natsd != nil {
		s.natsd.Shutdown()
		s.natsd.WaitForShutdown()
	}
	return s.dir.Remove()
}

// streams returns the state of all streams. It lists no consumers, since the server does that with a data race.
func (s *server) streams() ([]natsd.StreamDetail, error) {
	info, err := s.natsd.Jsz(&natsd.JSzOptions{Accounts: true, Streams: true, Config: true})
	if err != nil {
		return nil, err
	}
	var streams []natsd.StreamDetail
	for _, account := range info.AccountDetails {
		streams = append(streams, account.Streams...)
	}
	return streams, nil
}

// describe returns the state of a consumer, or nil if that has been deleted.
func (s *server) describe(c consumer) (*natsd.ConsumerInfo, error) {
	reply, err := s.admin.Request(fmt.Sprintf(natsd.JSApiConsumerInfoT, c.stream, c.name), nil, requestTimeout)
	if err != nil {
		return nil, err
	}
	var response natsd.JSApiConsumerInfoResponse
	err = json.Unmarshal(reply.Data, &response)
	return response.ConsumerInfo, err
}
