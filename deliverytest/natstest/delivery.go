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

// This file makes the test's duplicates and shortened waits look like the redeliveries that they stand for.

// hiddenID stands for the header Nats-Msg-Id on the server, and has the same length. A stream would drop
// a message with that header, but not a redelivery, and not a copy that comes after its duplicate window.
const hiddenID = "Test-Msg-Id"

// renameHeader changes a header of o in place.
func (pkt packet) renameHeader(from, to string) {
	copy(pkt.header, bytes.Replace(pkt.header, []byte("\n"+from+":"), []byte("\n"+to+":"), 1))
}

// withSubject returns o with another subject in place of one on its line.
func (pkt packet) withSubject(from, to string) packet {
	pkt.raw = bytes.Replace(pkt.raw, []byte(from), []byte(to), 1)
	return pkt
}

// A ackSubject is the subject for an acknowledgement, as its words.
type ackSubject []string

// These are its words from that of the stream.
const streamWord, consumerWord, countWord, sequenceWord = 0, 1, 2, 3

// parseAckSubject returns nil if the subject has an unknown form. The newer one has a domain and an account before the stream.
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

func (r ackSubject) number(word int) uint64 {
	n, _ := strconv.ParseUint(r[word], 10, 64)
	return n
}

type position struct {
	stream   string
	sequence uint64
}

// A content is a message with an ID that the test has sent.
type content struct{ subject, id, body string }

// An identity is equal for all deliveries of one message. It has either a content, or a server and a sequence number.
type identity struct {
	position
	server  *server
	content content
}

// shownAckSubject returns the subject that the client gets for the acknowledgement of o. A duplicate has the sequence number
// of its first delivery, and different messages have different ones. The revisions of a bucket stay as they are.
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

// number returns the sequence number to show for a message that is stored at a position.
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

// A streamID is the ID of a message in a stream.
type streamID struct{ stream, id string }

// remember records that a stream is sent an ID, and reports whether it would have forgotten an earlier message with that.
func (s *server) remember(id streamID, window time.Duration) (isForgotten bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	left, isKnown := s.windows[id]
	s.windows[id] = window
	return isKnown && left == 0
}

// skip records that the test has cut a wait short. The duplicate windows that are no longer than that have ended.
func (s *server) skip(wait time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for id, window := range s.windows {
		if window <= wait {
			s.windows[id] = 0
		}
	}
}

// ackWait returns how long the server would wait for an acknowledgement with the given subject.
func (s *server) ackWait(subject string) time.Duration {
	_, r := parseAckSubject(subject)
	if r == nil {
		return 0
	}
	info, _ := s.describe(consumer{r[streamWord], r[consumerWord]}) // Unsettled reports any error
	if info == nil {
		return 0
	}
	if waits := info.Config.BackOff; len(waits) > 0 {
		return waits[min(max(int(r.number(countWord)), 1), len(waits))-1]
	}
	return info.Config.AckWait
}

// hideID lets a stream take m even if it is a duplicate, which then stands for a redelivery to the given readers.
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
