package natstest

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net"
	"strings"
	"unicode/utf8"

	"github.com/nats-io/nats.go/jetstream"
)

// This file adds JetStream's key-value buckets to the final state. A write to a bucket can get a
// fault, but runs are compared only by the values that the bucket holds at the end.

// bucketPrefix starts the subject of each write to a key-value bucket: $KV.BUCKET.KEY.
const bucketPrefix = "$KV."

// bucketOf returns the part of subject that names a key-value bucket, such as "$KV.sessions" for
// "$KV.sessions.ann". It returns "" for any other subject.
func bucketOf(subject string) string {
	rest, isBucket := strings.CutPrefix(subject, bucketPrefix)
	if name, _, _ := strings.Cut(rest, "."); isBucket {
		return bucketPrefix + name
	}
	return ""
}

// compareBucket adds the contents of a key-value bucket to the run's final state, under a name such
// as "$KV.sessions".
func (c *client) compareBucket(bucket string) {
	if c.host != nil {
		c.host.State(bucket, func() (any, func() (any, error)) {
			return nil, func() (any, error) { return c.cluster.first.readBucket(strings.TrimPrefix(bucket, bucketPrefix)) }
		})
	}
}

// readBucket returns the current value of each key in the named key-value bucket. A bucket that
// does not exist counts as empty.
func (s *server) readBucket(name string) (map[string]any, error) {
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	stream, err := s.js.Stream(ctx, "KV_"+name)
	if errors.Is(err, jetstream.ErrStreamNotFound) {
		return map[string]any{}, nil
	} else if err != nil {
		return nil, err
	}
	info, err := stream.Info(ctx, jetstream.WithSubjectFilter(">"))
	if err != nil {
		return nil, err
	}
	values := map[string]any{}
	for subject := range info.State.Subjects {
		switch m, err := stream.GetLastMsgForSubject(ctx, subject); {
		case errors.Is(err, jetstream.ErrMsgNotFound): // The key has just expired.
		case err != nil:
			return nil, err
		case m.Header.Get("KV-Operation") == "" && m.Header.Get("Nats-Marker-Reason") == "":
			// The key has a value: KV-Operation would mark it as deleted, and Nats-Marker-Reason as
			// expired.
			values[strings.TrimPrefix(subject, bucketPrefix+name+".")] = valueOf(m.Data)
		}
	}
	return values, nil
}

// valueOf returns a bucket's value in the form that encodes best as JSON: JSON as it is, other text
// as a string, and binary data as bytes.
func valueOf(data []byte) any {
	switch {
	case !utf8.Valid(data):
		return data
	case json.Valid(data):
		return json.RawMessage(data)
	}
	return string(data)
}

// serverFor returns the server that must get a publish to subject, and this connection's upstream
// connection to that server. Requests about key-value buckets go to the run's first server, which
// holds the buckets of all processes, and all other publishes go to the process's own server.
func (x *connection) serverFor(subject string) (*server, net.Conn) {
	isBucketAPI := strings.HasPrefix(subject, "$JS.") && strings.Contains(subject, ".KV_")
	if x.toBuckets != nil && (bucketOf(subject) != "" || isBucketAPI) {
		return x.cluster.first, x.toBuckets
	}
	return x.server, x.upstream
}

// connectToBuckets opens a second upstream connection, x.toBuckets, if the key-value buckets are on
// another server than the process's own. The second connection carries the requests about buckets
// and the subscriptions for their responses. The result closes the second connection.
func (x *connection) connectToBuckets() (disconnect func(), err error) {
	if x.cluster.first == x.server {
		return func() {}, nil
	}
	x.toBuckets, err = x.cluster.first.natsd.InProcessConn()
	if err != nil {
		return nil, err
	}
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		for from := bufio.NewReader(x.toBuckets); ; {
			switch pkt, err := readPacket(from); {
			case err != nil:
				return
			case pkt.verb == "MSG":
				x.conn.Write(x.deliver(pkt).raw)
			case pkt.verb == "PING":
				go io.WriteString(x.toBuckets, "PONG\r\n")
			}
		}
	}()
	return func() { x.toBuckets.Close(); <-ended }, nil
}

// mirror copies a client's CONNECT, UNSUB and inbox subscriptions to the server that has the
// key-value buckets, so that the client gets the responses of that server too. It does nothing if
// the buckets are on the process's own server.
func (x *connection) mirror(pkt packet) {
	isInboxSub := pkt.verb == "SUB" && len(pkt.args) > 0 && isInboxFilter(pkt.args[0])
	if x.toBuckets != nil && (pkt.verb == "CONNECT" || pkt.verb == "UNSUB" || isInboxSub) {
		// A write error is ignored, because the client's next request about a bucket then fails
		// too.
		x.toBuckets.Write(pkt.raw)
	}
}
