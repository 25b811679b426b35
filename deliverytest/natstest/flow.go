package natstest

import (
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	natsd "github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file keeps the publishes to a subject in StopAt from the server, and answers them as its stream would.
// A stream cannot hide a message from its consumers, and a delivery that the proxy drops would upset their counts.

// A flow holds what a server needs for that. It is guarded by server.mu.
type flow struct {
	// stopped counts the messages that each stream has not got.
	stopped map[string]uint64
	// firsts holds the message that has taken each ID. A stream drops a later one, whatever its subject.
	firsts map[streamID]first
	// isSelfSubscribed holds the subjects that a process has published to while it had a subscription for them.
	isSelfSubscribed map[string]bool
}

func newFlow() flow {
	return flow{stopped: map[string]uint64{}, firsts: map[streamID]first{}, isSelfSubscribed: map[string]bool{}}
}

// A first is the first message with an ID.
type first struct {
	sequence  uint64
	at        time.Time
	isStopped bool
}

// checkStoppable ends the run if only the stream could tell whether it takes o, which is to be stopped.
func (x *connection) checkStoppable(pkt packet) error {
	for name := range pkt.headers() {
		if strings.HasPrefix(name, "Nats-Expected-Last-") {
			x.gate.Refuse("StopAt cannot stop the publish to " + pkt.args[0] +
				", since its header " + name + " depends on what the stream holds")
			return errors.ErrUnsupported
		}
	}
	return nil
}

// rejects reports whether a stream refuses o, whatever it holds.
func rejects(stream *natsd.StreamDetail, pkt packet) bool {
	expected := pkt.headers().Get(jetstream.ExpectedStreamHeader)
	limit := int(stream.Config.MaxMsgSize)
	return expected != "" && expected != stream.Name || limit > 0 && len(pkt.header)+len(pkt.body) > limit
}

// pass carries out a publish that meets no fault. stream is nil if none stores it, and it then has no subject for an answer.
func (x *connection) pass(pkt packet, stream *natsd.StreamDetail, isStopped bool) error {
	switch {
	case stream == nil && isStopped:
		return nil
	case stream == nil, rejects(stream, pkt):
		return x.forward(pkt)
	}
	ack, isForStream := x.admit(stream, pkt.headers().Get(jetstream.MsgIDHeader), isStopped)
	switch {
	case isForStream:
		return x.forward(pkt)
	case len(pkt.args) == 1: // it wants no answer
		return nil
	}
	response, err := json.Marshal(ack)
	return errors.Join(err, x.admin.Publish(pkt.args[1], response))
}

// admit records a message with an ID, which may be empty. It returns the answer, unless the stream is to give that.
func (s *server) admit(stream *natsd.StreamDetail, id string, isStopped bool) (ack jetstream.PubAck, isForStream bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	key := streamID{stream.Name, id}
	earlier := s.firsts[key]
	if earlier.at.After(stream.Created) && time.Since(earlier.at) < stream.Config.Duplicates {
		return jetstream.PubAck{Stream: stream.Name, Sequence: earlier.sequence, Duplicate: true}, !isStopped && !earlier.isStopped
	}
	sequence := stream.State.LastSeq + 1
	if isStopped {
		sequence += s.stopped[stream.Name]
		s.stopped[stream.Name]++
	}
	if id != "" {
		s.firsts[key] = first{sequence, time.Now(), isStopped}
	}
	return jetstream.PubAck{Stream: stream.Name, Sequence: sequence}, !isStopped
}

var _ op.SelfConsumer = (*client)(nil)

func (c *client) OwnTopics() []string {
	streams, _ := c.streams() // the run has its error already
	c.mu.Lock()
	subjects := slices.Collect(maps.Keys(c.published))
	isSelfSubscribed := maps.Clone(c.isSelfSubscribed)
	c.mu.Unlock()
	return slices.DeleteFunc(subjects, func(subject string) bool {
		isRead := func(s natsd.StreamDetail) bool {
			return matches(subject, s.Config.Subjects...) && c.hasConsumer(&s, subject)
		}
		return bucketOf(subject) != "" || !isSelfSubscribed[subject] && !slices.ContainsFunc(streams, isRead)
	})
}
