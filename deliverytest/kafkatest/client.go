package kafkatest

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

var _ op.Consumer = (*client)(nil)

// A client is what one process has done on a server.
type client struct {
	*server
	gate op.Gate
	addr *net.TCPAddr

	// The fields below are guarded by server.mu.

	// fetched holds the offset that it has last asked for in each topic.
	fetched map[string]int64
	members map[member]bool
	// rebalancing holds the groups that it has yet to join again.
	rebalancing map[string]bool
}

// A member is a consumer in a group. A static one is known by its instance.
type member struct{ group, id, instance string }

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

// missing waits until the process reads a topic. A consumer without a group may otherwise start after its message.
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

func (c *client) send(m Message, body string) error {
	record := &kgo.Record{Topic: m.Topic, Value: []byte(body)}
	if m.Key != "" {
		record.Key = []byte(m.Key)
	}
	for _, name := range slices.Sorted(maps.Keys(m.Headers)) {
		record.Headers = append(record.Headers, kgo.RecordHeader{Key: name, Value: []byte(m.Headers[name])})
	}
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	if err := c.admin.ProduceSync(ctx, record).FirstErr(); err != nil {
		return fmt.Errorf("producing to %s: %w", m.Topic, err)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.ends[m.Topic] = max(c.ends[m.Topic], record.Offset+1)
	return nil
}

// Unacknowledged looks at the messages of the test, and at those that the service sends to itself.
func (c *client) Unacknowledged() (string, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, topic := range slices.Sorted(maps.Keys(c.ends)) {
		hasGroup := false
		for s, offset := range c.commits {
			if s.topic == topic && offset < c.ends[topic] {
				return "commit its offset in the topic " + topic, nil
			}
			hasGroup = hasGroup || s.topic == topic
		}
		offset, reads := c.fetched[topic]
		isAway := !reads && c.hasTestMessage[topic]              // after a restart, it must show that it has nothing to read again
		isBehind := reads && !hasGroup && offset < c.ends[topic] // without commits, only its fetches show how far it is
		if isAway || isBehind {
			return "read the topic " + topic + " to its end", nil
		}
	}
	return "", nil
}

// Expire does nothing, since a consumer keeps its partition as long as it lives.
func (c *client) Expire() {}

// Leave takes the members of the process out of their groups, as the end of their sessions would.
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
		request.RequestWith(ctx, c.admin) // it may have left by itself
	}
}
