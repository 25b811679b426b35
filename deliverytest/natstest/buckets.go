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

// This file makes the key-value buckets a part of the result. A write to one is a step, but only what it leaves counts.

const bucketPrefix = "$KV."

// bucketOf returns the start of a subject that names a bucket, such as $KV.sessions, or "".
func bucketOf(subject string) string {
	rest, isBucket := strings.CutPrefix(subject, bucketPrefix)
	if name, _, _ := strings.Cut(rest, "."); isBucket {
		return bucketPrefix + name
	}
	return ""
}

// compareBucket adds a bucket to the result, as a state with that name.
func (c *client) compareBucket(bucket string) {
	if c.host != nil {
		c.host.State(bucket, func() (any, func() (any, error)) {
			return nil, func() (any, error) { return c.cluster.first.readBucket(strings.TrimPrefix(bucket, bucketPrefix)) }
		})
	}
}

// readBucket returns the value of each key.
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
		case errors.Is(err, jetstream.ErrMsgNotFound): // it has just expired
		case err != nil:
			return nil, err
		case m.Header.Get("KV-Operation") == "" && m.Header.Get("Nats-Marker-Reason") == "": // otherwise it is deleted
			values[strings.TrimPrefix(subject, bucketPrefix+name+".")] = valueOf(m.Data)
		}
	}
	return values, nil
}

func valueOf(data []byte) any {
	switch {
	case !utf8.Valid(data):
		return data
	case json.Valid(data):
		return json.RawMessage(data)
	}
	return string(data)
}

// serverFor returns the server that gets a publish, and the connection to it.
func (x *connection) serverFor(subject string) (*server, net.Conn) {
	isBucketAPI := strings.HasPrefix(subject, "$JS.") && strings.Contains(subject, ".KV_")
	if x.toBuckets != nil && (bucketOf(subject) != "" || isBucketAPI) {
		return x.cluster.first, x.toBuckets
	}
	return x.server, x.upstream
}

// connectToBuckets gives a client of any but the first server a connection to that too, and returns the function that closes it.
// It carries the requests about buckets, and the subscriptions for their answers.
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

// mirror passes on to that connection what prepares for answers.
func (x *connection) mirror(pkt packet) {
	isInboxSub := pkt.verb == "SUB" && len(pkt.args) > 0 && isInboxFilter(pkt.args[0])
	if x.toBuckets != nil && (pkt.verb == "CONNECT" || pkt.verb == "UNSUB" || isInboxSub) {
		x.toBuckets.Write(pkt.raw) // the next request fails if this does
	}
}
