package kafkatest

import (
	"encoding/binary"
	"net"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file follows the requests of a consumer.

func (c *client) noteFetch(request *kmsg.FetchRequest) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, t := range request.Topics {
		for _, p := range t.Partitions {
			c.fetched[c.nameOf(t.Topic, t.TopicID)] = p.FetchOffset
		}
	}
}

// join records what a group reads, and which of its members belong to this process.
func (c *client) join(x *exchange, request *kmsg.JoinGroupRequest) ([]byte, error) {
	var topics []string
	for _, protocol := range request.Protocols {
		var metadata kmsg.ConsumerMemberMetadata
		metadata.ReadFrom(protocol.Metadata) // the topics come first, and each client has its own variant of the rest
		topics = append(topics, metadata.Topics...)
	}
	c.createTopics(topics) // the client finds out what is missing
	c.mu.Lock()
	delete(c.rebalancing, request.Group)
	for _, topic := range topics {
		c.commits[subscription{request.Group, topic}] += 0
	}
	c.mu.Unlock()
	if request.MemberID == "" && request.InstanceID == nil {
		response, err := c.assignMemberID(x, request)
		if response != nil || err != nil {
			return response, err
		}
	}
	m := member{group: request.Group, id: request.MemberID}
	if request.InstanceID != nil {
		m = member{group: request.Group, instance: *request.InstanceID}
	}
	c.mu.Lock()
	c.members[m] = true
	c.mu.Unlock()
	return x.forward()
}

// assignMemberID gets the ID for a new member, and returns the answer for its client if it cannot go on to join.
//
// A join waits for the other members, and the process may end meanwhile. Leave must then know the ID, or the group
// would wait for its timeouts. If two of those end at once, kfake removes a member twice, and refuses all later ones.
// Before version 4 the ID comes only at the end of the join, so the proxy asks for it in that version.
func (c *client) assignMemberID(x *exchange, request *kmsg.JoinGroupRequest) ([]byte, error) {
	const asksForID = 4
	if request.Version >= asksForID {
		return forwardAndEdit(x, func(r *kmsg.JoinGroupResponse) {
			c.mu.Lock()
			defer c.mu.Unlock()
			c.members[member{group: request.Group, id: r.MemberID}] = true
		})
	}
	newer := *request
	newer.Version = asksForID
	if request.Version == 0 {
		newer.RebalanceTimeoutMillis = request.SessionTimeoutMillis
	}
	probe := &exchange{ctx: x.ctx, request: &newer, header: slices.Clone(x.header), server: x.server}
	binary.BigEndian.PutUint16(probe.header[2:], asksForID)
	_, err := forwardAndEdit(probe, func(r *kmsg.JoinGroupResponse) { request.MemberID = r.MemberID }) // without one, the join gets the same error
	return nil, err
}

var _ op.Rebalancer = (*client)(nil)

func (c *client) Rebalance() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for m := range c.members {
		c.rebalancing[m.group] = true
	}
}

// heartbeat is how a member learns of a rebalance. Its next join then causes one in kfake.
func (c *client) heartbeat(x *exchange, request *kmsg.HeartbeatRequest) ([]byte, error) {
	return forwardAndEdit(x, func(r *kmsg.HeartbeatResponse) {
		c.mu.Lock()
		defer c.mu.Unlock()
		if c.rebalancing[request.Group] && r.ErrorCode == 0 {
			r.ErrorCode = kerr.RebalanceInProgress.Code
		}
	})
}

// startAtFirst makes a new group look like one that has run before. Otherwise a client
// that starts at the newest offset by default would skip a message after its first crash.
func startAtFirst(r *kmsg.OffsetFetchResponse) {
	for _, t := range r.Topics {
		for i := range t.Partitions {
			t.Partitions[i].Offset = max(t.Partitions[i].Offset, 0)
		}
	}
	for _, g := range r.Groups {
		for _, t := range g.Topics {
			for i := range t.Partitions {
				t.Partitions[i].Offset = max(t.Partitions[i].Offset, 0)
			}
		}
	}
}

// commit treats a commit as an acknowledgement for each topic in which it passes a message.
func (c *client) commit(x *exchange, request *kmsg.OffsetCommitRequest) ([]byte, error) {
	offsets := map[string]int64{}
	var own []string
	isAck := false
	c.mu.Lock()
	for _, t := range request.Topics {
		for _, p := range t.Partitions {
			topic := c.nameOf(t.Topic, t.TopicID)
			offsets[topic] = p.Offset
			switch {
			case p.Offset <= c.commits[subscription{request.Group, topic}]:
			case c.hasTestMessage[topic]:
				isAck = true
			default:
				own = append(own, topic)
			}
		}
	}
	c.mu.Unlock()
	if isAck && !op.Acknowledge(c.gate, "commits the offset", "") {
		return nil, net.ErrClosed
	}
	for _, topic := range own {
		if !op.Acknowledge(c.gate, "commits the offset in "+topic, topic) {
			return nil, net.ErrClosed
		}
	}
	return forwardAndEdit(x, func(r *kmsg.OffsetCommitResponse) {
		c.mu.Lock()
		defer c.mu.Unlock()
		for _, t := range r.Topics {
			hasFailed := slices.ContainsFunc(t.Partitions, func(p kmsg.OffsetCommitResponseTopicPartition) bool {
				return p.ErrorCode != 0
			})
			if topic := c.nameOf(t.Topic, t.TopicID); !hasFailed {
				c.commits[subscription{request.Group, topic}] = offsets[topic]
			}
		}
	})
}
