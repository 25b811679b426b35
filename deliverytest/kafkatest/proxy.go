package kafkatest

import (
	"bufio"
	"context"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"slices"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file proxies a client's connection to kfake. It serves one request at a time, as a real
// broker does. It edits requests and responses only so that a new cluster with one broker can stand
// in for a production cluster that has been running for a long time.

// An exchange is one request of a client, together with the connection on which the request can be
// forwarded to kfake.
type exchange struct {
	// ctx is canceled when the client's process ends.
	ctx context.Context

	// request is the decoded request. The proxy may edit the request before forwarding it.
	request kmsg.Request

	// header is the encoded request header, which lies between the frame's size and the request's
	// body. For an ApiVersions request it also includes the body.
	header []byte

	// server is the connection to kfake.
	server net.Conn
}

func (c *client) Serve(ctx context.Context, conn net.Conn) {
	server, err := c.listener.dial()
	if err != nil {
		return
	}
	defer server.Close()
	for from := bufio.NewReader(conn); ; {
		const tlsHandshake = 0x16
		if first, err := from.Peek(1); err == nil && first[0] == tlsHandshake {
			c.gate.Refuse("a client of Kafka asks for TLS, which is not supported")
			return
		}
		frame, err := readFrame(from)
		if err != nil {
			return
		}
		x := &exchange{ctx: ctx, server: server}
		if err := x.decode(frame); err != nil {
			op.RefuseProtocol(c.gate, "a client does not speak Kafka's protocol: "+err.Error())
			return
		}
		response, err := c.respond(x)
		if err != nil {
			return
		}
		if response != nil {
			if _, err := conn.Write(withSize(response)); err != nil {
				return
			}
		}
	}
}

// readFrame reads one size-prefixed frame of the Kafka protocol, and returns the frame without its
// size.
func readFrame(from io.Reader) ([]byte, error) {
	var size uint32
	if err := binary.Read(from, binary.BigEndian, &size); err != nil {
		return nil, err
	}
	if size > 1<<28 {
		return nil, errors.New("invalid size of a frame")
	}
	return op.AppendRead(nil, from, int(size))
}

// withSize returns frame with its size in front, as the Kafka protocol sends a frame.
func withSize(frame []byte) []byte {
	return append(binary.BigEndian.AppendUint32(nil, uint32(len(frame))), frame...)
}

// decode sets the header and the request of x from a client's frame.
func (x *exchange) decode(frame []byte) error {
	if err := x.decodeHeader(frame); err != nil {
		return err
	}
	if x.request.Key() == kmsg.ApiVersions.Int16() {
		// A client may try a version of ApiVersions that kmsg cannot decode. Treat the whole frame
		// as the header, which is forwarded unchanged.
		x.header = frame
		return nil
	}
	return x.request.ReadFrom(frame[len(x.header):])
}

// decodeHeader sets x.header to the request header at the start of frame, and x.request to an empty
// request of the type and version that the header names.
func (x *exchange) decodeHeader(frame []byte) error {
	r := kbin.Reader{Src: frame}
	x.request = kmsg.RequestForKey(r.Int16())
	if x.request == nil {
		return errors.New("unknown kind of request")
	}
	x.request.SetVersion(r.Int16())
	r.Int32()          // Skip the correlation ID.
	r.NullableString() // Skip the client ID.
	if x.request.IsFlexible() {
		// Skip the tagged fields. kmsg.SkipTags is not used, because it would loop up to 2^32 times
		// after the end of a malformed frame.
		for tags := r.Uvarint(); tags > 0 && r.Ok(); tags-- {
			r.Uvarint() // Skip the tag's key.
			r.Span(int(r.Uvarint()))
		}
	}
	x.header = frame[:len(frame)-len(r.Src)]
	return r.Complete()
}

// send encodes x.request, with any edits that the proxy has made, and writes the request to kfake.
func (x *exchange) send() error {
	frame := slices.Clip(x.header)
	if x.request.Key() != kmsg.ApiVersions.Int16() {
		frame = x.request.AppendTo(frame)
	}
	_, err := x.server.Write(withSize(frame))
	return err
}

// forward sends the request to kfake, and returns kfake's response unchanged. It stops waiting for
// the response when the client's process ends.
func (x *exchange) forward() ([]byte, error) {
	defer context.AfterFunc(x.ctx, func() { x.server.Close() })()
	if err := x.send(); err != nil {
		return nil, err
	}
	return readFrame(x.server)
}

// responseHeader returns the header for the response to x.request: the request's correlation ID
// and, in a flexible version of the protocol, an empty list of tags.
func (x *exchange) responseHeader() []byte {
	header := slices.Clone(x.header[4:8])
	if x.request.IsFlexible() {
		header = append(header, 0) // an empty list of tagged fields
	}
	return header
}

// forwardAndEdit sends the request to kfake, lets f inspect or change the decoded response, and
// returns the response encoded again. It waits for the response even if the client's process ends,
// because f may have to record what the request has done.
func forwardAndEdit[R kmsg.Response](x *exchange, f func(R)) ([]byte, error) {
	if err := x.send(); err != nil {
		return nil, err
	}
	frame, err := readFrame(x.server)
	if err != nil {
		return nil, err
	}
	header := x.responseHeader()
	response := x.request.ResponseKind().(R)
	if err := response.ReadFrom(frame[len(header):]); err != nil {
		return nil, err
	}
	f(response)
	return response.AppendTo(header), nil
}

// respond handles one request of a client, and returns the response frame without its size. It
// returns nil if the client expects no response. After an error, the caller closes the connection.
func (c *client) respond(x *exchange) ([]byte, error) {
	host, port := c.addr.IP.String(), int32(c.addr.Port)
	switch request := x.request.(type) {
	case *kmsg.ProduceRequest:
		return c.produce(x, request)
	case *kmsg.OffsetCommitRequest:
		return c.commit(x, request)
	case *kmsg.FetchRequest:
		c.noteFetch(request)
		// Make kfake respond as soon as it has any record. If the client asked for more bytes, each
		// message would be delayed until the fetch request times out.
		request.MinBytes = min(request.MinBytes, 1)
	case *kmsg.MetadataRequest:
		return c.metadata(x, request)
	case *kmsg.FindCoordinatorRequest:
		return forwardAndEdit(x, func(r *kmsg.FindCoordinatorResponse) {
			r.Host, r.Port = host, port
			for i := range r.Coordinators {
				r.Coordinators[i].Host, r.Coordinators[i].Port = host, port
			}
		})
	case *kmsg.DescribeClusterRequest:
		return forwardAndEdit(x, func(r *kmsg.DescribeClusterResponse) {
			for i := range r.Brokers {
				r.Brokers[i].Host, r.Brokers[i].Port = host, port
			}
		})
	case *kmsg.CreateTopicsRequest:
		c.adaptTopics(request)
	case *kmsg.JoinGroupRequest:
		return c.join(x, request)
	case *kmsg.HeartbeatRequest:
		return c.heartbeat(x, request)
	case *kmsg.OffsetFetchRequest:
		return forwardAndEdit(x, c.startAtFirst)
	case *kmsg.SASLHandshakeRequest:
		return c.refuse("SASL")
	case *kmsg.ConsumerGroupHeartbeatRequest, *kmsg.ShareGroupHeartbeatRequest:
		return c.refuse("a newer protocol for groups")
	case *kmsg.InitProducerIDRequest:
		if request.TransactionalID != nil && *request.TransactionalID != "" {
			return c.refuse("transactions")
		}
	}
	return x.forward()
}

// adaptTopics changes a CreateTopics request to fit the test's cluster, and records which topics the
// service wants to have one partition.
func (c *client) adaptTopics(request *kmsg.CreateTopicsRequest) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for i := range request.Topics {
		t := &request.Topics[i]
		c.isSingle[t.Topic] = t.NumPartitions == 1 || len(t.ReplicaAssignment) == 1
		t.NumPartitions = c.partitionsOf(t.Topic)
		t.ReplicationFactor = 1
		t.ReplicaAssignment = nil
		t.Configs = nil
	}
}

// refuse ends the run because a client has asked for the unsupported feature what. Its results make
// the caller close the connection.
func (c *client) refuse(what string) ([]byte, error) {
	c.gate.Refuse("a client of Kafka asks for " + what + ", which the test does not support")
	return nil, errors.ErrUnsupported
}

// metadata handles a Metadata request. It creates the topics that the request names, and replaces
// the broker's address in the response, so that the client keeps connecting through this proxy.
func (c *client) metadata(x *exchange, request *kmsg.MetadataRequest) ([]byte, error) {
	var names []string
	for _, t := range request.Topics {
		if t.Topic != nil {
			names = append(names, *t.Topic)
		}
	}
	// The error is ignored, because the response tells the client if a topic could not be created.
	c.createTopics(names)
	return forwardAndEdit(x, func(r *kmsg.MetadataResponse) {
		for i := range r.Brokers {
			r.Brokers[i].Host, r.Brokers[i].Port = c.addr.IP.String(), int32(c.addr.Port)
		}
		// Hide the topics that hold the records which the test option StopAt withholds, because a
		// consumer may subscribe by a pattern.
		r.Topics = slices.DeleteFunc(r.Topics, isTwin)
		c.mu.Lock()
		defer c.mu.Unlock()
		for _, t := range r.Topics {
			if t.Topic != nil {
				c.topics[t.TopicID] = *t.Topic
			}
		}
	})
}
