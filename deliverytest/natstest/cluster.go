package natstest

import (
	"sync"

	"github.com/deliverylint/deliverylint/deliverytest"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// A cluster is the state that the NATS servers of one run share.
//
// In a race between two processes, each process has a server of its own. The processes stand for
// two replicas of a service on one server, so both must see the same key-value buckets and
// consistent sequence numbers.
type cluster struct {
	// first is the run's first server, which holds the key-value buckets of all processes.
	first *server

	// mu guards the fields below.
	mu sync.Mutex

	// numbers maps each message to the stream sequence number that the proxy puts in its
	// deliveries, which may differ from the number under which a server has stored the message.
	numbers map[identity]uint64

	// isShown holds the stream sequence numbers that the proxy has put in deliveries, so that no
	// two different messages get the same number.
	isShown map[position]bool

	// last holds, for each stream, the highest sequence number that the proxy has put in a
	// delivery.
	last map[string]uint64
}

func newCluster(first *server) *cluster {
	return &cluster{first: first, numbers: map[identity]uint64{}, isShown: map[position]bool{}, last: map[string]uint64{}}
}

// attach returns the NATS proxy for p and the proxy's address, and gives the proxy the state that
// all NATS servers of the run share, the [cluster]. The proxy is nil if the run has ended.
func attach(p *deliverytest.Process) (*client, string) {
	host := op.HostOf(p)
	attached, addr := host.Attach(backend)
	c, _ := attached.(*client)
	if c != nil {
		c.joining.Do(func() {
			shared := host.State("$NATS", func() (any, func() (any, error)) { return c.cluster, nil }).(*cluster)
			// Serve takes this lock before it reads the two fields. The race detector does not know
			// that a connection comes only after the process has learned the address.
			c.mu.Lock()
			defer c.mu.Unlock()
			c.host = host
			c.cluster = shared
		})
	}
	return c, addr
}
