package kafkatest

import (
	"encoding/binary"
	"net"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file handles the requests of a consumer: fetches, joins, heartbeats and offset commits.

// noteFetch records the offset that a fetch request asks for in each topic. Only partition 0 holds
// records.
func (c *client) noteFetch(request *kmsg.FetchRequest) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, t := range request.Topics {
		for _, p := range t.Partitions {
			if p.Partition == 0 {
				c.fetched[c.nameOf(t.Topic, t.TopicID)] = p.FetchOffset
			}
		}
	}
}

// join forwards a JoinGroup request, and returns the response. It records which topics the consumer
// group reads, and that the joining member belongs to this process.
func (c *client) join(x *exchange, request *kmsg.JoinGroupRequest) ([]byte, error) {
	var topics []string
	for _, protocol := range request.Protocols {
		var metadata kmsg.ConsumerMemberMetadata
		// Decode which topics the consumer subscribes to. The error is ignored, because the topics
		// are encoded first, and each client library has its own variant of the fields after them.
		metadata.ReadFrom(protocol.Metadata)
		topics = append(topics, metadata.Topics...)
	}
	// The error is ignored, because the broker tells the client if a topic could not be created.
	c.createTopics(topics)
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

// assignMemberID gets the member ID for a consumer that joins a group for the first time. From
// version 4 of JoinGroup on, the client must repeat its request with the ID, so assignMemberID
// returns the response that tells the client the ID. For an older version, it puts the ID into
// request and returns nil, and the caller goes on with the join.
//
// A join waits for the group's other members, and the process may end during the wait.
// [client.Leave] must then know the member ID to remove the member, or the group would wait until
// the member times out. kfake runs several timers for a member, and if two expire at once, it
// removes the member twice and rejects all later members. Before version 4, the ID comes only at
// the end of the join, so the proxy asks for the ID with a request of version 4.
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
	// Copy the assigned member ID into the client's request. If kfake responds with an error
	// instead, the client's request gets the same error when it is forwarded.
	_, err := forwardAndEdit(probe, func(r *kmsg.JoinGroupResponse) { request.MemberID = r.MemberID })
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

// heartbeat forwards a group member's heartbeat. If [client.Rebalance] has asked the process to
// join the group again, heartbeat adds the error REBALANCE_IN_PROGRESS to the response. The member
// then joins again, which causes a real rebalance in kfake.
func (c *client) heartbeat(x *exchange, request *kmsg.HeartbeatRequest) ([]byte, error) {
	return forwardAndEdit(x, func(r *kmsg.HeartbeatResponse) {
		c.mu.Lock()
		defer c.mu.Unlock()
		if c.rebalancing[request.Group] && r.ErrorCode == 0 {
			r.ErrorCode = kerr.RebalanceInProgress.Code
		}
	})
}

// startAtFirst changes an OffsetFetch response so that a consumer group without a committed offset
// starts at offset 0, like a group that has run before. Otherwise a client that starts at the
// newest offset by default would skip a message after its first crash. A group that never commits
// has no offset in production either.
func (c *client) startAtFirst(r *kmsg.OffsetFetchResponse) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.expectsNoCommits {
		return
	}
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

// commit forwards an OffsetCommit request, and records the committed offsets. Advancing an offset
// acknowledges messages, so commit first asks the test engine whether to inject a fault. The topics
// to which the test sends messages count as one acknowledgement together, and each other topic
// counts as a separate acknowledgement.
func (c *client) commit(x *exchange, request *kmsg.OffsetCommitRequest) ([]byte, error) {
	offsets := map[string]int64{}
	var own, tested []string
	c.mu.Lock()
	for _, t := range request.Topics {
		for _, p := range t.Partitions {
			if p.Partition != 0 {
				continue
			}
			topic := c.nameOf(t.Topic, t.TopicID)
			offsets[topic] = p.Offset
			switch {
			case p.Offset <= c.commits[subscription{request.Group, topic}]:
			case c.hasTestMessage[topic]:
				tested = append(tested, topic)
			default:
				own = append(own, topic)
			}
		}
	}
	c.mu.Unlock()
	slices.Sort(tested)
	if tested != nil && !op.Acknowledge(c.gate, "commits the offset in "+strings.Join(tested, " and "), "") {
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
			topic := c.nameOf(t.Topic, t.TopicID)
			if offset, isCommitted := offsets[topic]; isCommitted && !hasFailed {
				c.commits[subscription{request.Group, topic}] = offset
			}
		}
	})
}
