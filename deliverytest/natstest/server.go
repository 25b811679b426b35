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

// requestTimeout limits each request that the test itself sends to the NATS server.
const requestTimeout = time.Minute

// A server is an in-process NATS server for one run. It has no TCP port: the proxies connect to the
// server through in-memory pipes.
type server struct {
	// natsd is the real NATS server, with JetStream enabled.
	natsd *natsd.Server

	// dir is the temporary directory in which JetStream stores its files.
	dir *scratch.Dir

	// admin is the test's own connection. It bypasses the proxies, and gets no faults.
	admin *nats.Conn

	// js is the JetStream client on the connection admin.
	js jetstream.JetStream

	// mu guards the fields below, and the mutable fields of each [client].
	mu sync.Mutex

	// testSequences maps each subject to which the test has sent a message to the stream sequence
	// number that a consumer must reach to have delivered the test's messages. The number is 0 if
	// the test has published with core NATS, or only after the process had ended.
	testSequences map[string]uint64

	// published holds the subjects to which the processes under test have published.
	published map[string]bool

	// inboxes holds the prefixes of the reply subjects that clients have used, up to and including
	// the random token that a client library adds.
	inboxes map[string]bool

	// replicated holds the names of the streams for which a client has asked for several replicas.
	replicated map[string]bool

	// wanted has a key for each stream that a client has looked for.
	wanted map[lookup]bool

	// sent is true for each message that the test has sent with the header Nats-Msg-Id.
	sent map[content]bool

	// realAckSubjects maps each acknowledgement subject that the proxy has rewritten for a client
	// to the server's original subject.
	realAckSubjects map[string]string

	// windows holds, for each deduplication ID that was published, the duplicate window of its
	// stream. The value is 0 if the window counts as over because the test has skipped a longer
	// wait.
	windows map[streamID]time.Duration

	// flow records the publishes that the test option StopAt withholds from streams, so that the
	// proxy can confirm them itself.
	flow
}

// open starts an empty in-process NATS server with JetStream for one run.
func open() (_ op.Server, err error) {
	s := &server{
		testSequences:   map[string]uint64{},
		published:       map[string]bool{},
		inboxes:         map[string]bool{},
		replicated:      map[string]bool{},
		wanted:          map[lookup]bool{},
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
	// anySize is JetStream's limit for memory and for disk space. It is huge, because a stream may
	// reserve more space than the test's machine has.
	const anySize = 1 << 50
	s.natsd, err = natsd.NewServer(&natsd.Options{
		DontListen: true,
		NoSigs:     true,
		NoLog:      true,
		// While the test engine pauses a publish, the client's PONGs wait behind the publish, so
		// the server must not ping. Its early first ping would also fail a client that is slow to
		// connect.
		PingInterval:          time.Hour,
		DisableShortFirstPing: true,
		JetStream:             true,
		StoreDir:              s.dir.Path,
		JetStreamMaxMemory:    anySize,
		JetStreamMaxStore:     anySize,
	})
	if err != nil {
		return nil, err
	}
	s.natsd.Start()
	if !s.natsd.ReadyForConnections(requestTimeout) {
		return nil, errors.New("the server does not become ready")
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

// streams returns the configuration and state of all streams. It does not ask for their consumers,
// because the server has a data race when it lists consumers.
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

// describe returns the configuration and state of a JetStream consumer, or nil if the consumer has
// been deleted.
func (s *server) describe(c consumer) (*natsd.ConsumerInfo, error) {
	reply, err := s.admin.Request(fmt.Sprintf(natsd.JSApiConsumerInfoT, c.stream, c.name), nil, requestTimeout)
	if err != nil {
		return nil, err
	}
	var response natsd.JSApiConsumerInfoResponse
	err = json.Unmarshal(reply.Data, &response)
	return response.ConsumerInfo, err
}
