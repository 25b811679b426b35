package natstest

import (
	"bytes"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// This file makes the test's duplicate messages look like real redeliveries. When the test skips a
// wait, such as a consumer's AckWait, it also expires the deduplication IDs that a stream would
// have forgotten during the wait.

// hiddenID replaces the header name Nats-Msg-Id on the server when a stream must not deduplicate a
// message. That is the case for a duplicate that stands for a redelivery, and for a publish that
// would come after the stream's duplicate window if the test skipped no wait. Both names have the
// same length, so the header can be renamed in place.
const hiddenID = "Test-Msg-Id"

// renameHeader renames a header of the message in place. The names from and to must have the same
// length.
func (pkt packet) renameHeader(from, to string) {
	copy(pkt.header, bytes.Replace(pkt.header, []byte("\n"+from+":"), []byte("\n"+to+":"), 1))
}

// withSubject returns a copy of pkt in whose raw bytes the subject to replaces the first occurrence
// of the subject from.
func (pkt packet) withSubject(from, to string) packet {
	pkt.raw = bytes.Replace(pkt.raw, []byte(from), []byte(to), 1)
	return pkt
}

// An ackSubject holds the tokens of a JetStream acknowledgement subject, starting with the stream's
// name. The server sends such a subject with each delivery, in the form
// $JS.ACK.STREAM.CONSUMER.COUNT.SEQUENCE and further tokens.
type ackSubject []string

// These constants are the indexes of the tokens in an [ackSubject].
const (
	// streamWord is the index of the stream's name in an [ackSubject].
	streamWord = iota

	// consumerWord is the index of the consumer's name in an [ackSubject].
	consumerWord

	// countWord is the index in an [ackSubject] of the number of times that the message has been
	// delivered.
	countWord

	// sequenceWord is the index of the message's stream sequence number in an [ackSubject].
	sequenceWord
)

// parseAckSubject splits a JetStream acknowledgement subject into the prefix before the stream's
// name, and the remaining tokens. The prefix is "$JS.ACK.", followed by a domain and an account in
// the newer form of the subject. The tokens are nil if the subject has an unknown form.
func parseAckSubject(subject string) (prefix string, r ackSubject) {
	words := strings.Split(subject, ".")
	start := 2
	if len(words) >= 11 {
		start = 4
	} else if len(words) != 9 {
		return "", nil
	}
	return strings.Join(words[:start], ".") + ".", words[start:]
}

// number returns the token with the index word as a number, or 0 if the token is not a number.
func (r ackSubject) number(word int) uint64 {
	n, _ := strconv.ParseUint(r[word], 10, 64)
	return n
}

// A position is a sequence number in a stream.
type position struct {
	// stream is the name of the stream.
	stream string

	// sequence is a message's sequence number in the stream.
	sequence uint64
}

// A content is the data of a message that the test has sent with the header Nats-Msg-Id. A second
// message with the same content is a duplicate.
type content struct {
	// subject is the subject to which the test has published the message.
	subject string

	// id is the value of the header Nats-Msg-Id.
	id string

	// body is the message's payload.
	body string
}

// An identity is a map key that is equal for all deliveries of one message. A message that the test
// has sent with an ID is identified by its stream and content, so that its duplicates have the same
// identity. Any other message is identified by its server and position.
type identity struct {
	// position is the message's stream and sequence number. The number is 0 for a message that the
	// test has sent with the header Nats-Msg-Id, so that its duplicates have the same identity.
	position

	// server is the server that stores the message. It is nil for a message that the test has sent
	// with the header Nats-Msg-Id, so that a duplicate on another server has the same identity.
	server *server

	// content holds the subject, ID and body of a message that the test has sent with the header
	// Nats-Msg-Id. It is zero for any other message.
	content content
}

// shownAckSubject returns the acknowledgement subject that the client gets for the delivery pkt, in
// place of the server's subject. Clients read the stream sequence number from that subject, so
// shownAckSubject rewrites the number: a duplicate gets the number of its first delivery, and
// different messages get different numbers. The revision numbers of key-value buckets are kept.
func (c *client) shownAckSubject(pkt packet, subject string) string {
	prefix, r := parseAckSubject(subject)
	if r == nil || strings.HasPrefix(pkt.args[0], "$") {
		return subject
	}
	at := position{r[streamWord], r.number(sequenceWord)}
	who := identity{position: at, server: c.server}
	c.mu.Lock()
	defer c.mu.Unlock()
	if sent := (content{pkt.args[0], pkt.headers().Get(jetstream.MsgIDHeader), string(pkt.body)}); c.sent[sent] {
		who = identity{position: position{stream: at.stream}, content: sent}
	}
	number := c.cluster.number(who, at)
	if number == at.sequence {
		return subject
	}
	r[sequenceWord] = strconv.FormatUint(number, 10)
	shown := prefix + strings.Join(r, ".")
	c.realAckSubjects[shown] = subject
	return shown
}

// number returns the stream sequence number that the proxy puts in each delivery of the message
// identified by who, which a server has stored at the position at. A message keeps the number of
// its first delivery. That is at.sequence or, if another message already has at.sequence, one more
// than the highest number given out for the stream.
func (c *cluster) number(who identity, at position) uint64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.numbers[who] == 0 {
		if c.isShown[at] {
			at.sequence = c.last[at.stream] + 1
		}
		c.numbers[who] = at.sequence
		c.isShown[at] = true
		c.last[at.stream] = max(c.last[at.stream], at.sequence)
	}
	return c.numbers[who]
}

// A streamID is a deduplication ID within one stream.
type streamID struct {
	// stream is the name of the stream.
	stream string

	// id is the value of a message's header Nats-Msg-Id.
	id string
}

// remember records that a message with the deduplication ID id is published to a stream whose
// duplicate window is window. It reports whether the stream has seen the ID before, but would have
// forgotten the ID during a wait that the test has skipped.
func (s *server) remember(id streamID, window time.Duration) (isForgotten bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	left, isKnown := s.windows[id]
	s.windows[id] = window
	return isKnown && left == 0
}

// skip records that the test has skipped a wait of the given length, such as the delay before a
// redelivery. Each stream's deduplication window that is not longer than the wait counts as over.
func (s *server) skip(wait time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for id, window := range s.windows {
		if window <= wait {
			s.windows[id] = 0
		}
	}
}

// ackWait returns how long the server would wait for the acknowledgement of a delivery before it
// delivers the message again, given the delivery's acknowledgement subject. It returns 0 if the
// consumer is unknown.
func (s *server) ackWait(subject string) time.Duration {
	_, r := parseAckSubject(subject)
	if r == nil {
		return 0
	}
	// A failed lookup is ignored: [client.Unacknowledged] repeats it and returns the error.
	info, _ := s.describe(consumer{r[streamWord], r[consumerWord]})
	if info == nil {
		return 0
	}
	if waits := info.Config.BackOff; len(waits) > 0 {
		return waits[min(max(int(r.number(countWord)), 1), len(waits))-1]
	}
	return info.Config.AckWait
}

// hideID renames the header Nats-Msg-Id of the test's message m, so that the stream stores m even
// if m is a duplicate. A duplicate stands for a redelivery, so hideID also records that the AckWait
// of the first matching consumer in readers has passed.
func (c *client) hideID(m *nats.Msg, readers []reader) {
	sent := content{m.Subject, m.Header.Get(jetstream.MsgIDHeader), string(m.Data)}
	c.mu.Lock()
	isAgain := c.sent[sent]
	c.sent[sent] = sent.id != ""
	c.mu.Unlock()
	if sent.id != "" {
		m.Header.Del(jetstream.MsgIDHeader)
		m.Header.Set(hiddenID, sent.id)
	}
	if i := slices.IndexFunc(readers, func(r reader) bool { return r.takes(m.Subject) }); isAgain && i >= 0 {
		c.skip(readers[i].Config.AckWait)
	}
}
