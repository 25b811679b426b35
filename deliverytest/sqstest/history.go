package sqstest

import (
	"sync"
	"time"
)

// deduplicationInterval is the time for which a FIFO queue or topic remembers a deduplication ID.
const deduplicationInterval = 5 * time.Minute

// A history holds what the servers of one run must agree on. Each replica of a race has a server of its
// own, although both stand for the same SQS.
type history struct {
	// mu guards the fields below. It is locked after server.mu.
	mu sync.Mutex
	// firsts holds the first message with each deduplication ID.
	firsts map[deduplicationKey]*content
	// injected holds the copies that the queues have got of each of the test's messages, by its JSON.
	injected map[string][]copyInQueue
	// sequence is the latest sequence number of a message.
	sequence int64
}

// A deduplicationKey is a deduplication ID, with the scope in which it is unique.
type deduplicationKey struct {
	// destination is the ARN of a queue or a topic.
	destination string
	// group is "" unless the destination deduplicates each group by itself.
	group string
	id    string
}

// keyOf returns the key by which the FIFO queue or topic d recognizes a duplicate of m.
func (d *destination) keyOf(m *content) deduplicationKey {
	key := deduplicationKey{destination: arnOf(d.service, d.name), id: m.deduplicationID}
	if d.attributes["DeduplicationScope"] == "messageGroup" || d.attributes["FifoThroughputScope"] == "MessageGroup" {
		key.group = m.group
	}
	return key
}

func newHistory() *history {
	return &history{firsts: map[deduplicationKey]*content{}, injected: map[string][]copyInQueue{}}
}

// nextSequence returns a sequence number that is higher than all earlier ones.
func (h *history) nextSequence() int64 {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.sequence++
	return h.sequence
}

// first returns the message that m duplicates, or else records m and returns m itself.
func (h *history) first(key deduplicationKey, m *content) *content {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.firsts[key] == nil {
		h.firsts[key] = m
	}
	return h.firsts[key]
}

// skip records that the test has skipped a wait, such as a visibility timeout. Only a single wait ends the
// deduplication interval, since the number of waits depends on the speed of the machine.
func (h *history) skip(wait time.Duration) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if wait >= deduplicationInterval {
		clear(h.firsts)
	}
}

// copiesOf returns the copies of the test's message with the given JSON. It calls create only for the first
// delivery of the message, so that a duplicate has the same IDs and timestamps.
func (h *history) copiesOf(key string, create func() ([]copyInQueue, error)) (copies []copyInQueue, err error) {
	h.mu.Lock()
	copies = h.injected[key]
	h.mu.Unlock()
	if copies != nil {
		return copies, nil
	}
	copies, err = create()
	h.mu.Lock()
	defer h.mu.Unlock()
	h.injected[key] = copies
	return copies, err
}
