package kafkatest

import (
	"bytes"
	"context"
	"net"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fuzztest"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op/optest"
)

func TestProxy(t *testing.T) {
	for name, acks := range map[string]kgo.Acks{
		"confirmed":   kgo.AllISRAcks(),
		"transient":   kgo.LeaderAck(),
		"unconfirmed": kgo.NoAck(),
	} {
		probe := optest.Probe{
			Write: func(c op.Client, addr string) error {
				if err := c.(*client).createTopics([]string{"t"}); err != nil {
					return err
				}
				producer, err := kgo.NewClient(kgo.SeedBrokers(addr), kgo.RequiredAcks(acks),
					kgo.DisableIdempotentWrite(), kgo.RecordRetries(1), kgo.MetadataMinAge(10*time.Millisecond),
					kgo.RetryBackoffFn(func(int) time.Duration { return time.Millisecond }))
				if err != nil {
					return err
				}
				defer producer.Close()
				return producer.ProduceSync(context.Background(), &kgo.Record{Topic: "t"}).FirstErr()
			},
			Count: func(c op.Client, _ string) (int, error) {
				// The offset of one more record equals the number of records in the topic.
				record, err := c.(*client).admin.ProduceSync(context.Background(), &kgo.Record{Topic: "t"}).First()
				return int(record.Offset), err
			},
			Supports:      []op.Verdict{op.Lose, op.Misroute},
			IsUnconfirmed: acks == kgo.NoAck(),
		}
		if !probe.IsUnconfirmed {
			probe.Errors = map[op.Verdict]string{op.Fail: "UNKNOWN_SERVER_ERROR"}
		}
		t.Run(name, func(t *testing.T) {
			if err := optest.TestProxy(backend, probe); err != nil {
				t.Error(err)
			}
		})
	}
}

// sampleRequests returns request frames that franz-go has encoded, in an old and a new version for
// each of several types of request.
func sampleRequests() (frames []string) {
	topic := "orders"
	for _, request := range []kmsg.Request{
		&kmsg.MetadataRequest{Topics: []kmsg.MetadataRequestTopic{{Topic: &topic}}},
		&kmsg.HeartbeatRequest{Group: "g", MemberID: "m"},
		&kmsg.ProduceRequest{Acks: -1, Topics: []kmsg.ProduceRequestTopic{{Topic: topic}}},
		&kmsg.ApiVersionsRequest{ClientSoftwareName: "test"},
	} {
		for _, version := range []int16{1, request.MaxVersion()} {
			request.SetVersion(version)
			frame := kmsg.NewRequestFormatter(kmsg.FormatterClientID("c")).AppendRequest(nil, request, 7)
			frames = append(frames, string(frame))
		}
	}
	return frames
}

// A sink is a connection that collects the bytes that are written to it.
type sink struct {
	net.Conn

	// written holds the bytes that have been written.
	written []byte
}

func (s *sink) Write(p []byte) (int, error) {
	s.written = append(s.written, p...)
	return len(p), nil
}

func TestRequestsPassUnchanged(t *testing.T) {
	for _, frame := range sampleRequests() {
		server := new(sink)
		x := &exchange{server: server}
		if err := x.decode([]byte(frame[4:])); err != nil {
			t.Fatal(err)
		}
		if err := x.send(); err != nil || string(server.written) != frame {
			t.Errorf("%q is forwarded as %q, %v", frame, server.written, err)
		}
	}
}

// FuzzFraming checks the proxy's reading of a frame and of the request header in the frame. The body
// of a request is left to kmsg.
func FuzzFraming(f *testing.F) {
	const endlessTags = "\x00\x00\x00\x0f\x00\x03\x00\x09\x00\x00\x00\x07\xff\xff\xff\xff\xff\xff\x0f"
	fuzztest.Run(f, append(sampleRequests(), endlessTags), func(t *testing.T, input []byte) {
		frame, err := readFrame(bytes.NewReader(input))
		if err != nil {
			return
		}
		if !bytes.HasPrefix(input, withSize(frame)) {
			t.Fatalf("the frame is forwarded as %q", withSize(frame))
		}
		var x, headerOnly exchange
		if x.decodeHeader(frame) != nil {
			return
		}
		if correlationID := frame[4:8]; !bytes.HasPrefix(x.responseHeader(), correlationID) {
			t.Errorf("the response would have the header %q", x.responseHeader())
		}
		if err := headerOnly.decodeHeader(x.header); err != nil || !bytes.Equal(headerOnly.header, x.header) {
			t.Errorf("the header %q alone is read as %q, %v", x.header, headerOnly.header, err)
		}
		if headerOnly.decodeHeader(x.header[:len(x.header)-1]) == nil {
			t.Errorf("the header %q is complete without its last byte", x.header)
		}
	})
}
