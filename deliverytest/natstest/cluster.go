package natstest

import (
	"sync"

	"github.com/deliverylint/deliverylint/deliverytest"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// A cluster is what the servers of a run share. The second process of a race has a server of its own,
// but both stand for replicas on the same one, so they must agree on sequence numbers and buckets.
type cluster struct {
	// first is the server that has the buckets.
	first *server

	mu sync.Mutex
	// numbers holds the sequence number that is shown for each message, and last the highest in each stream.
	numbers map[identity]uint64
	isShown map[position]bool
	last    map[string]uint64
}

func newCluster(first *server) *cluster {
	return &cluster{first: first, numbers: map[identity]uint64{}, isShown: map[position]bool{}, last: map[string]uint64{}}
}

// attach returns the client of p, or nil if the run has ended, and its address.
func attach(p *deliverytest.Process) (*client, string) {
	host := op.HostOf(p)
	attached, addr := host.Attach(backend)
	c, _ := attached.(*client)
	if c != nil {
		c.joining.Do(func() {
			c.host = host
			c.cluster = host.State("$NATS", func() (any, func() (any, error)) { return c.cluster, nil }).(*cluster)
		})
	}
	return c, addr
}
