package kafkatest

import (
	"context"
	"errors"
	"maps"
	"net"
	"slices"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

var _ op.Consumer = (*client)(nil)

// A client is the Kafka proxy for one process. It records what the process consumes, and which
// consumer groups the process has joined.
type client struct {
	// server is the run's Kafka cluster, to which the proxy forwards the process's requests.
	*server

	// gate is the test engine, which the proxy asks whether to inject a fault into a request.
	gate op.Gate

	// addr is the address of the proxy, which replaces the broker's address in responses.
	addr *net.TCPAddr

	// The fields below are guarded by server.mu.

	// fetched holds, for each topic that the process reads, the offset in the process's latest
	// fetch request.
	fetched map[string]int64

	// members holds the process's members of consumer groups.
	members map[member]bool

	// rebalancing holds the names of the consumer groups that the process must join again because
	// of an injected rebalance.
	rebalancing map[string]bool

	// expectsNoCommits is true if the process keeps its offsets by itself; see [op.Committer].
	expectsNoCommits bool
}

// A member identifies one consumer in a Kafka consumer group.
type member struct {
	// group is the name of the consumer group.
	group string

	// id is the member ID that the broker has assigned. It is empty for a static member.
	id string

	// instance is the instance ID of a static member. It is empty for a dynamic member.
	instance string
}

func (c *client) IsSubscribed() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.fetched) > 0
}

var _ op.Subscriber = (*client)(nil)

func (c *client) UnusedSubscriptions() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.DeleteFunc(slices.Sorted(maps.Keys(c.fetched)), func(topic string) bool {
		return c.ends[topic] > 0 || op.IsForFailures(topic)
	})
}

// missing says what the process must do before the test can send a message to topic, such as "read
// the topic orders", or "" if the process is ready; see [op.Delivery.Missing]. The process must be
// reading the topic already, because a consumer without a group may start at the newest offset and
// would skip an earlier message.
func (c *client) missing(topic string) (string, error) {
	if topic == "" {
		return "", errors.New("the Message has no Topic")
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	switch _, reads := c.fetched[topic]; {
	case !reads:
		return "read the topic " + topic, nil
	case len(c.rebalancing) > 0:
		return "join its group again to read the topic " + topic, nil
	}
	c.hasTestMessage[topic] = true
	return "", nil
}

// send produces the test's message m with the given body.
func (c *client) send(m Message, body string) error {
	record := &kgo.Record{Topic: m.Topic, Value: []byte(body)}
	if m.Key != "" {
		record.Key = []byte(m.Key)
	}
	for _, name := range slices.Sorted(maps.Keys(m.Headers)) {
		record.Headers = append(record.Headers, kgo.RecordHeader{Key: name, Value: []byte(m.Headers[name])})
	}
	return c.append(record)
}

// Unacknowledged implements [op.Consumer]. It returns what the process still has to do, such as
// "commit its offset in the topic orders", or "" if the process has committed or read each topic to
// its end. This covers both the test's messages and the messages that the service sends to itself.
func (c *client) Unacknowledged() (string, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, topic := range slices.Sorted(maps.Keys(c.ends)) {
		hasGroup := false
		for s, offset := range c.commits {
			if s.topic != topic || c.expectsNoCommits {
				continue
			}
			if offset < c.ends[topic] {
				return "commit its offset in the topic " + topic, nil
			}
			hasGroup = true
		}
		offset, reads := c.fetched[topic]
		// isAway is true if the process has not yet fetched a topic that the test sends to. Even
		// after a restart, the process must fetch the topic to show that nothing is left to read.
		isAway := !reads && c.hasTestMessage[topic]
		// A consumer without a group commits nothing, so only its fetches show its progress.
		isBehind := reads && !hasGroup && offset < c.ends[topic]
		if isAway || isBehind {
			return "read the topic " + topic + " to its end", nil
		}
	}
	return "", nil
}

var _ op.Committer = (*client)(nil)

func (c *client) HasReadWithoutCommit() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	for s, offset := range c.commits {
		if offset > 0 || c.fetched[s.topic] < c.ends[s.topic] {
			return false
		}
	}
	return len(c.commits) > 0
}

func (c *client) ExpectNoCommits() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.expectsNoCommits = true
}

// Expire implements [op.Consumer]. It does nothing, because Kafka has no timeout for a message: a
// consumer keeps its partition for as long as the consumer lives.
func (c *client) Expire() {}

// Leave implements [op.Consumer]. It removes the ended process's members from their consumer
// groups, as Kafka would do after the session timeout.
func (c *client) Leave() {
	c.mu.Lock()
	members := c.members
	c.members = map[member]bool{}
	c.mu.Unlock()
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	for m := range members {
		request := kmsg.NewPtrLeaveGroupRequest()
		request.Group = m.group
		request.Members = []kmsg.LeaveGroupRequestMember{{MemberID: m.id}}
		if m.instance != "" {
			request.Members[0].InstanceID = &m.instance
		}
		// The error is ignored, because the member may have left already.
		request.RequestWith(ctx, c.admin)
	}
}
