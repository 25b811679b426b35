package natstest

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"net"
	"regexp"
	"slices"
	"strings"
	"time"

	natsd "github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file reports each publish to the test engine, and injects the fault that the engine chooses
// for the publish, if any.

// failureResponse is the JetStream error response that a publish gets when the test makes the
// publish fail.
const failureResponse = `{"error":{"code":503,"err_code":10023,"description":"` + op.InjectedFailure + `"}}`

// headers returns the headers of a message, or nil if the message has none. It also returns nil for
// a malformed header block, which no consumer could read either.
func (pkt packet) headers() nats.Header {
	if len(pkt.header) == 0 {
		return nil
	}
	// nats.DecodeHeadersMsg panics if "NATS/1.0" is followed by a status of fewer than three
	// characters, so check the first line of the header block beforehand.
	firstLine, _, _ := strings.Cut(string(pkt.header), "\n")
	status := strings.TrimPrefix(strings.TrimSuffix(firstLine, "\r"), "NATS/1.0")
	if status != "" && len(strings.TrimSpace(status)) < 3 {
		return nil
	}
	header, _ := nats.DecodeHeadersMsg(pkt.header)
	return header
}

// message returns the message that the PUB packet pkt publishes. For a write to a key-value bucket,
// the result has only the bucket's name.
func (pkt packet) message() op.Message {
	// For a write to $KV.BUCKET.KEY, leave out KEY, because it may differ between runs.
	if bucket := bucketOf(pkt.args[0]); bucket != "" {
		return op.Message{Topic: bucket}
	}
	header := pkt.headers()
	var others []op.Header
	for _, name := range slices.Sorted(maps.Keys(header)) {
		// Leave out Nats-Msg-Id and Nats-Expected-*, which are instructions for the stream, not
		// data for consumers.
		if name != jetstream.MsgIDHeader && !strings.HasPrefix(name, "Nats-Expected-") {
			others = append(others, op.Header{Name: name, Value: strings.Join(header[name], ", ")})
		}
	}
	return op.Message{Topic: pkt.args[0], ID: header.Get(jetstream.MsgIDHeader), Body: pkt.body}.WithHeaders(others)
}

// publish asks the test engine whether to inject a fault into a client's publish, and then forwards
// the publish or injects the fault. After an error, the caller closes the connection.
func (x *connection) publish(pkt packet) error {
	subject := pkt.args[0]
	reply := strings.Join(pkt.args[1:], "")
	s, _ := x.serverFor(subject)
	streams, err := s.streams()
	if err != nil {
		return err
	}
	x.mu.Lock()
	x.published[subject] = true
	x.mu.Unlock()
	var stream *natsd.StreamDetail
	if i := slices.IndexFunc(streams, func(s natsd.StreamDetail) bool { return matches(subject, s.Config.Subjects...) }); i >= 0 {
		stream = &streams[i]
	}
	risk := op.NoRisk
	switch {
	case reply == "":
		risk = op.Unconfirmed
	case stream == nil:
		// No stream stores the subject, so the publisher gets the error "no responders", unless the
		// service itself subscribes to the subject and replies.
		x.gate.Note("publishes to " + subject + ", which no stream stores")
		x.awaitedMu.Lock()
		x.unstored[reply] = pkt.message()
		x.awaitedMu.Unlock()
		return x.forward(pkt)
	case stream.Config.Storage == natsd.MemoryStorage && !s.isReplicated(stream.Name):
		risk = op.Transient
	}
	m := pkt.message()
	success := op.Stored
	isStopped := bucketOf(subject) == "" && op.Stops(x.gate, subject)
	if isStopped && stream != nil {
		if err := x.checkStoppable(pkt); err != nil {
			return err
		}
	}
	x.mu.Lock()
	x.isSelfSubscribed[subject] = x.isSelfSubscribed[subject] || x.listensTo(subject)
	x.mu.Unlock()
	if bucketOf(subject) != "" {
		x.compareBucket(m.Topic)
		success = op.Dropped
	} else if stream != nil && stream.Config.Retention == natsd.InterestPolicy && !s.hasConsumer(stream, subject) {
		success = op.Forwarded
	}
	if id := pkt.headers().Get(jetstream.MsgIDHeader); stream != nil && id != "" {
		m.IsDeduplicated = !s.remember(streamID{stream.Name, id}, stream.Config.Duplicates)
		if !m.IsDeduplicated {
			x.gate.Note("publishes after a wait that outlasts the duplicate window of the stream " + stream.Name)
			pkt.renameHeader(jetstream.MsgIDHeader, hiddenID)
		}
	}
	publishing := op.Publishing(m, risk)
	publishing.Text = "publish " + subject
	verdict, after := x.gate.Before(publishing)
	switch verdict {
	case op.Pass:
		if reply != "" {
			x.awaitedMu.Lock()
			x.awaited[reply] = pendingPublish{publishing.Name, m, success, after}
			x.awaitedMu.Unlock()
			return x.pass(pkt, stream, isStopped)
		}
		err = x.pass(pkt, stream, isStopped)
		switch verdict := after(op.Response{Outcome: success}); verdict {
		case op.Pass, op.Fail:
			// op.Fail would withhold the confirmation, but a publish without a reply subject has
			// none.
			return err
		case op.Cut:
			return net.ErrClosed
		default:
			op.RefuseVerdict(x.gate, verdict, publishing.Name)
			return net.ErrClosed
		}
	case op.Cut:
		after(op.Response{})
		return net.ErrClosed
	case op.Fail:
		after(op.Response{})
		if reply == "" {
			return nil
		}
		return x.admin.Publish(reply, []byte(failureResponse))
	case op.Lose, op.Misroute:
		after(op.Response{})
		if reply == "" {
			return nil
		}
		response, err := json.Marshal(jetstream.PubAck{Stream: stream.Name, Sequence: stream.State.LastSeq + 1})
		return errors.Join(err, x.admin.Publish(reply, response))
	default:
		op.RefuseVerdict(x.gate, verdict, publishing.Name)
		after(op.Response{})
		return net.ErrClosed
	}
}

// A pendingPublish is a publish that has been forwarded to a stream, and that the stream has not
// confirmed or rejected yet.
type pendingPublish struct {
	// name identifies the publish in error messages, such as "publish orders.paid".
	name op.Name

	// message is the message that the client has published.
	message op.Message

	// success is what the proxy tells the test engine if the stream accepts the message: usually
	// [op.Stored], which adds the message to the final state.
	success op.Outcome

	// after reports the stream's response to the test engine, and returns the engine's decision
	// whether the client gets the response.
	after op.After
}

// finishPublish reports pkt, the stream's response to the publish p, to the test engine. If the
// engine injects a fault, finishPublish delays the response or closes the connection. It reports
// whether the client is to get the response now.
func (x *connection) finishPublish(p pendingPublish, pkt packet) bool {
	response := op.Response{Delay: responseDelay}
	var stored jetstream.PubAck
	if json.Unmarshal(pkt.body, &stored) == nil && stored.Sequence > 0 && !stored.Duplicate {
		response.Outcome = p.success
	}
	if why := whyRefused(pkt); why != "" {
		op.RecordRefusal(x.gate, op.Refusal{Message: p.message, Why: why})
	}
	switch verdict := p.after(response); verdict {
	case op.Pass:
		return true
	case op.Fail:
		time.AfterFunc(responseDelay, func() { x.conn.Write(pkt.raw) })
	case op.Cut:
		x.conn.Close()
	default:
		op.RefuseVerdict(x.gate, verdict, p.name)
		x.conn.Close()
	}
	return false
}

// hasConsumer reports whether any JetStream consumer of stream gets the messages that are published
// to subject.
func (s *server) hasConsumer(stream *natsd.StreamDetail, subject string) bool {
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	handle, err := s.js.Stream(ctx, stream.Name)
	if err != nil {
		return false
	}
	for name := range handle.ConsumerNames(ctx).Name() {
		info, _ := s.describe(consumer{stream.Name, name})
		if info != nil && (reader{info, stream.Config.Subjects}).takes(subject) {
			return true
		}
	}
	return false
}

// replicas matches a setting of 2 to 9 replicas in the JSON configuration of a stream or a
// consumer. The test's single server would reject such a setting.
var replicas = regexp.MustCompile(`("num_replicas": ?)[2-9]`)

// lowerReplicas edits a JetStream API request in place so that it asks for one replica instead of
// several, because the test has only one server. If the request is for a stream, lowerReplicas
// records that the stream is meant to be replicated.
func (s *server) lowerReplicas(pkt packet) {
	if !replicas.Match(pkt.body) {
		return
	}
	copy(pkt.body, replicas.ReplaceAll(pkt.body, []byte("${1}1")))
	if words := strings.Split(pkt.args[0], "."); len(words) == 5 && words[2] == "STREAM" {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.replicated[words[4]] = true
	}
}

// isReplicated reports whether a client has asked for several replicas of the named stream.
func (s *server) isReplicated(stream string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.replicated[stream]
}
