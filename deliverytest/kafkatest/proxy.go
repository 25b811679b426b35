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

// This file carries a connection to kfake, one request at a time, as a broker serves them.
// It changes only what lets a new cluster with one broker stand for one that has run for long.

// An exchange is a request, and the means to have kfake answer it.
type exchange struct {
	ctx     context.Context
	request kmsg.Request
	// header holds what precedes the body of the request, after its size.
	header []byte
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
			c.gate.Refuse("a client does not speak Kafka's protocol: " + err.Error())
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

func withSize(frame []byte) []byte {
	return append(binary.BigEndian.AppendUint32(nil, uint32(len(frame))), frame...)
}

// decode sets the header and the request of x from a client's frame.
func (x *exchange) decode(frame []byte) error {
	if err := x.decodeHeader(frame); err != nil {
		return err
	}
	if x.request.Key() == kmsg.ApiVersions.Int16() {
		// A client may try a version that kmsg does not know, so the frame is forwarded as it is.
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
	r.Int32()          // the correlation ID
	r.NullableString() // the client's ID
	if x.request.IsFlexible() {
		// kmsg.SkipTags would go on after the end of the frame, for up to 2^32 tags.
		for tags := r.Uvarint(); tags > 0 && r.Ok(); tags-- {
			r.Uvarint() // the tag's key
			r.Span(int(r.Uvarint()))
		}
	}
	x.header = frame[:len(frame)-len(r.Src)]
	return r.Complete()
}

// send passes on the request as it is now.
func (x *exchange) send() error {
	frame := slices.Clip(x.header)
	if x.request.Key() != kmsg.ApiVersions.Int16() {
		frame = x.request.AppendTo(frame)
	}
	_, err := x.server.Write(withSize(frame))
	return err
}

// forward returns the answer of kfake. It stops waiting for that when the process ends.
func (x *exchange) forward() ([]byte, error) {
	defer context.AfterFunc(x.ctx, func() { x.server.Close() })()
	if err := x.send(); err != nil {
		return nil, err
	}
	return readFrame(x.server)
}

// responseHeader returns what precedes the body of an answer.
func (x *exchange) responseHeader() []byte {
	header := slices.Clone(x.header[4:8])
	if x.request.IsFlexible() {
		header = append(header, 0) // no tags
	}
	return header
}

// forwardAndEdit returns the answer of kfake, after f has seen and perhaps changed it. It waits for that
// even if the process ends, since f may record something that has happened.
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

// respond returns the frame for the client, or nil if it expects none.
func (c *client) respond(x *exchange) ([]byte, error) {
	host, port := c.addr.IP.String(), int32(c.addr.Port)
	switch request := x.request.(type) {
	case *kmsg.ProduceRequest:
		return c.produce(x, request)
	case *kmsg.OffsetCommitRequest:
		return c.commit(x, request)
	case *kmsg.FetchRequest:
		c.noteFetch(request)
		request.MinBytes = min(request.MinBytes, 1) // or each message would wait for the end of the request's time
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
		for i := range request.Topics {
			t := &request.Topics[i]
			t.NumPartitions = 1
			t.ReplicationFactor = 1
			t.ReplicaAssignment = nil
			t.Configs = nil
		}
	case *kmsg.JoinGroupRequest:
		return c.join(x, request)
	case *kmsg.HeartbeatRequest:
		return c.heartbeat(x, request)
	case *kmsg.OffsetFetchRequest:
		return forwardAndEdit(x, func(r *kmsg.OffsetFetchResponse) { startAtFirst(r) })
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

func (c *client) refuse(what string) ([]byte, error) {
	c.gate.Refuse("a client of Kafka asks for " + what + ", which the test does not support")
	return nil, errors.ErrUnsupported
}

// metadata creates the topics that a client names, and tells it to come through this proxy.
func (c *client) metadata(x *exchange, request *kmsg.MetadataRequest) ([]byte, error) {
	var names []string
	for _, t := range request.Topics {
		if t.Topic != nil {
			names = append(names, *t.Topic)
		}
	}
	c.createTopics(names) // the answer tells the client what is missing
	return forwardAndEdit(x, func(r *kmsg.MetadataResponse) {
		for i := range r.Brokers {
			r.Brokers[i].Host, r.Brokers[i].Port = c.addr.IP.String(), int32(c.addr.Port)
		}
		r.Topics = slices.DeleteFunc(r.Topics, isTwin) // a consumer may select its topics by a pattern
		c.mu.Lock()
		defer c.mu.Unlock()
		for _, t := range r.Topics {
			if t.Topic != nil {
				c.topics[t.TopicID] = *t.Topic
			}
		}
	})
}
