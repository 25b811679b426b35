package redistest

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// Streams is like [Addr], for a service that uses Redis Streams as its broker. It returns the same
// address, and makes each stream a topic: XADD is a publish, XACK is an acknowledgement, and consumer
// groups work. Call it in the test's Start function, before [Seed] and before the service connects.
//
// In a test that calls neither Streams nor [EntrySender], a stream is a key like any other.
func Streams(p *deliverytest.Process) string {
	_, addr := attachWithStreams(op.HostOf(p))
	return addr
}

// attachWithStreams is like [attach], and makes the server's streams topics.
func attachWithStreams(host op.Host) (*client, string) {
	c, addr := attach(host)
	if c != nil {
		c.useStreams()
	}
	return c, addr
}

// useStreams makes the server's streams topics.
func (s *server) useStreams() {
	s.hasStreams.Store(true)
	s.isBroker.Store(true)
}

// An Entry is an entry that the test adds to a stream which the service reads.
//
// When the test sends an entry twice, the duplicate stands for a redelivery. The service therefore
// sees the ID of the first entry again.
type Entry struct {
	// Stream is the key of the stream.
	Stream string

	// Fields holds the entry's fields. A value may hold any bytes.
	Fields map[string]string
}

// EntrySender returns the handler for a program that reads streams in a consumer group. Call it in the
// test's Start function. It has the effect of [Streams] too. The handler waits until the program reads
// the entry's stream, and then adds the entry in the database that the program uses.
func EntrySender(p *deliverytest.Process) deliverytest.Handler[Entry] {
	host := op.HostOf(p)
	c, _ := attachWithStreams(host)
	return func(_ context.Context, e Entry) error {
		if e.Stream == "" || len(e.Fields) == 0 {
			const why = "a redistest.Entry needs a Stream and at least one field"
			host.Refuse(why)
			return errors.New(why)
		}
		return host.Send(c.entryDelivery(e))
	}
}

// payloadName returns the name of the field that the service is most likely to decode: the longest
// value that [op.Delivery.Malformed] can spoil. ok is false if e has no such field.
func (e Entry) payloadName() (name string, ok bool) {
	for _, field := range headersOf(e.Fields) {
		d := op.Delivery{Body: field.Value}
		if d.Malformed() != "" && (!ok || len(field.Value) > len(e.Fields[name])) {
			name, ok = field.Name, true
		}
	}
	return name, ok
}

// entryDelivery returns the delivery of one of the test's entries to the process c.
func (c *client) entryDelivery(e Entry) op.Delivery {
	payload, hasPayload := e.payloadName()
	d := op.Delivery{Topic: e.Stream, Body: e.Fields[payload]}
	if !hasPayload {
		d.Body = strings.Trim(fmt.Sprintf("%q", wordsOf(e.Fields)), "[]")
	}
	// find returns the entry's stream, or else what the process must do. Its caller must hold server.mu.
	find := func() (stream key, missing string) {
		i := slices.IndexFunc(c.reader.groups, func(g group) bool { return g.stream.name == e.Stream })
		if i < 0 {
			return stream, "read the stream " + e.Stream + " in a consumer group"
		}
		return c.reader.groups[i].stream, ""
	}
	d.Missing = func() (string, error) {
		c.mu.Lock()
		defer c.mu.Unlock()
		_, missing := find()
		return missing, nil
	}
	d.Try = func(body string) (string, error) {
		c.mu.Lock()
		defer c.mu.Unlock()
		stream, missing := find()
		if missing != "" {
			return missing, nil
		}
		fields := maps.Clone(e.Fields)
		if hasPayload {
			fields[payload] = body
		}
		return "", c.sendEntry(stream, wordsOf(fields))
	}
	return d
}

// wordsOf returns the names and values of fields as XADD takes them, sorted by name.
func wordsOf(fields map[string]string) (words []string) {
	for _, field := range headersOf(fields) {
		words = append(words, field.Name, field.Value)
	}
	return words
}
