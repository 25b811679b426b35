package kafkatest

import (
	"slices"
	"sync"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file gives topics many partitions, to see which partition a producer chooses for each record.
//
// The partitions are real, since a consumer group does not settle if they exist only in the metadata.
// But the proxy stores each record in partition 0, so that the rest of this package needs only one
// offset for each topic.

// A spreading holds the state of a cluster whose topics have many partitions. It is zero in other runs.
type spreading struct {
	// spread holds the topics that get many partitions. It is set before any client connects.
	spread []string

	// partitions is the number of partitions of each topic in spread.
	partitions int32

	// isSingle holds the topics that the service has asked to create with one partition. It is guarded
	// by server.mu.
	isSingle map[string]bool

	// storing guards the fields below. It is held while records are stored, to keep them in order.
	storing sync.Mutex

	// isWithholding is true while new records are kept from the consumers.
	isWithholding bool

	// withheld holds the records that are kept from the consumers, oldest first.
	withheld []*publish
}

var _ op.Partitioner = (*server)(nil)

func (s *server) Spread(topics []string, n int) {
	s.spread = topics
	s.partitions = int32(n)
}

// partitionsOf returns the number of partitions with which a topic is created. The caller must hold
// s.mu.
func (s *server) partitionsOf(topic string) int32 {
	if s.isSingle[topic] || !slices.Contains(s.spread, topic) {
		return 1
	}
	return s.partitions
}

func (s *server) Withhold(isOn bool) {
	s.storing.Lock()
	defer s.storing.Unlock()
	s.isWithholding = isOn
}

func (s *server) Release() error {
	s.storing.Lock()
	defer s.storing.Unlock()
	return s.release(func(*publish) bool { return true })
}

// storeInFirstPartition stores or withholds the records of a produce request. It uses the test's own
// client, since the sequence numbers of an idempotent producer belong to the partitions that it chose.
func (s *server) storeInFirstPartition(publishes []*publish) error {
	s.storing.Lock()
	defer s.storing.Unlock()
	for _, p := range publishes {
		p.outcome = op.Stored
		if p.isStopped {
			continue
		}
		s.withheld = append(s.withheld, p)
		if s.isWithholding {
			continue
		}
		isDue := func(other *publish) bool { return other == p || other.Placement().StaysInOrderWith(p.Placement()) }
		if err := s.release(isDue); err != nil {
			return err
		}
	}
	return nil
}

// release stores the withheld records for which isDue is true. The caller must hold s.storing.
func (s *server) release(isDue func(*publish) bool) error {
	for _, p := range s.withheld {
		if !isDue(p) {
			continue
		}
		r := p.record
		if err := s.append(&kgo.Record{Topic: p.Topic, Key: r.Key, Value: r.Value, Headers: r.Headers, Timestamp: r.Timestamp}); err != nil {
			return err
		}
	}
	s.withheld = slices.DeleteFunc(s.withheld, isDue)
	return nil
}
