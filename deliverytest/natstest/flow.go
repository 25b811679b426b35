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

// This file implements the test option StopAt, which lists subjects on which the service's messages
// must not reach its own consumers. The proxy does not forward a publish to a subject in StopAt,
// and confirms the publish itself, as the stream would.
//
// The message cannot go to the server, because a stream cannot hide a message from its consumers.
// If the proxy dropped the deliveries instead, the server would still count the message as pending
// or unacknowledged for each consumer.

// A flow holds what a server needs to confirm the publishes that the test option StopAt withholds
// from a stream. It is guarded by server.mu.
type flow struct {
	// stopped holds, for each stream, the number of messages that the test option StopAt has
	// withheld from the stream.
	stopped map[string]uint64

	// firsts holds the first message with each deduplication ID. A stream drops a later message
	// with the same ID, whatever its subject is.
	firsts map[streamID]first

	// isSelfSubscribed is true for each subject to which a process has published while the process
	// was subscribed to the subject.
	isSelfSubscribed map[string]bool
}

func newFlow() flow {
	return flow{stopped: map[string]uint64{}, firsts: map[streamID]first{}, isSelfSubscribed: map[string]bool{}}
}

// A first records the first message that was published to a stream with a certain deduplication ID.
type first struct {
	// sequence is the stream sequence number that the publisher was told for the first message. The
	// proxy repeats the number when it confirms a duplicate.
	sequence uint64

	// at is when the message was published.
	at time.Time

	// isStopped is true if the test option StopAt has withheld the message, so that the real stream
	// does not know the ID.
	isStopped bool
}

// checkStoppable ends the run and returns an error if the proxy cannot confirm the publish pkt in
// place of the stream, as it must when the test option StopAt withholds the message. That is the
// case if a header such as Nats-Expected-Last-Sequence makes the outcome depend on the stream's
// contents.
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

// rejects reports whether stream rejects the publish pkt regardless of the stream's contents,
// because pkt expects another stream or is too large.
func rejects(stream *natsd.StreamDetail, pkt packet) bool {
	expected := pkt.headers().Get(jetstream.ExpectedStreamHeader)
	limit := int(stream.Config.MaxMsgSize)
	return expected != "" && expected != stream.Name || limit > 0 && len(pkt.header)+len(pkt.body) > limit
}

// pass carries out a publish that gets no fault. It forwards pkt to the server, unless the subject
// is in the test option StopAt (isStopped) or pkt duplicates a message that StopAt has withheld. In
// those cases the proxy sends any confirmation itself. stream is the stream that stores the
// subject. It may be nil only if pkt has no reply subject, and so needs no confirmation.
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
	case len(pkt.args) == 1: // The publish has no reply subject.
		return nil
	}
	response, err := json.Marshal(ack)
	return errors.Join(err, x.admin.Publish(pkt.args[1], response))
}

// admit records a publish to stream with the deduplication ID id, which may be empty. isStopped
// says whether the test option StopAt withholds the subject's messages from the stream. If
// isForStream is true, the real stream must get and confirm the message. Otherwise the proxy must
// send ack as the confirmation.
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
	// The error is ignored, because OwnTopics only serves the advice in a report.
	streams, _ := c.streams()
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
