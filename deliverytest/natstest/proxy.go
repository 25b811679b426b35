package natstest

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	natsd "github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/deliverylint/deliverylint/deliverytest/internal/step"
)

// This file carries a connection to the server.

// A connection is one of a process.
type connection struct {
	*client
	conn, upstream net.Conn

	awaitedMu sync.Mutex
	// awaited holds the publishes that a stream has yet to answer, by the subject for that answer.
	awaited map[string]step.After
}

// An operation is a line of the protocol, with the message that follows some.
type operation struct {
	raw []byte
	// verb is that of the line, but PUB for HPUB and MSG for HMSG. args lacks the sizes.
	verb         string
	args         []string
	header, body []byte
}

func readOperation(from *bufio.Reader) (o operation, err error) {
	if o.raw, err = from.ReadBytes('\n'); err != nil {
		return o, err
	}
	words := strings.Fields(string(o.raw))
	if len(words) == 0 {
		return o, nil
	}
	o.verb, o.args = strings.ToUpper(words[0]), words[1:]
	sizes := map[string]int{"PUB": 1, "MSG": 1, "HPUB": 2, "HMSG": 2}[o.verb]
	if sizes == 0 {
		return o, nil
	}
	if len(o.args) <= sizes {
		return o, errors.New("a message has no size")
	}
	size, err := strconv.Atoi(o.args[len(o.args)-1])
	headerSize := 0
	if sizes == 2 && err == nil {
		headerSize, err = strconv.Atoi(o.args[len(o.args)-2])
	}
	if err != nil || headerSize < 0 || size < headerSize || size > 1<<28 {
		return o, errors.New("a message has an invalid size")
	}
	start := len(o.raw)
	o.raw = append(o.raw, make([]byte, size+len("\r\n"))...)
	o.verb, o.args = strings.TrimPrefix(o.verb, "H"), o.args[:len(o.args)-sizes]
	o.header, o.body = o.raw[start:start+headerSize], o.raw[start+headerSize:start+size]
	_, err = io.ReadFull(from, o.raw[start:])
	return o, err
}

// message returns that of a publish, and whether its ID is one by which a stream drops copies.
func (o operation) message() (m step.Message, hasID bool) {
	var header nats.Header
	if len(o.header) > 0 {
		header, _ = nats.DecodeHeadersMsg(o.header) // no consumer can read one that is damaged
	}
	var others []step.Header
	for _, name := range slices.Sorted(maps.Keys(header)) {
		if name != jetstream.MsgIDHeader && !strings.HasPrefix(name, "Nats-Expected-") { // those are for the stream
			others = append(others, step.Header{Name: name, Value: strings.Join(header[name], ", ")})
		}
	}
	m = step.Message{Topic: o.args[0], ID: header.Get(jetstream.MsgIDHeader), Body: o.body}
	return m.WithHeaders(others), m.ID != ""
}

func (c *client) Serve(_ context.Context, conn net.Conn) {
	upstream, err := c.natsd.InProcessConn()
	if err != nil {
		return
	}
	x := &connection{client: c, conn: conn, upstream: upstream, awaited: map[string]step.After{}}
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		defer conn.Close()
		x.carryAnswers()
	}()
	x.carryRequests()
	// A stream may still store what it has been sent.
	for deadline := time.Now().Add(5 * time.Second); x.isAwaiting() && time.Now().Before(deadline); {
		time.Sleep(time.Millisecond)
	}
	// The server closes the connection after an unknown operation, and so after all that it has delivered.
	upstream.SetDeadline(time.Now().Add(5 * time.Second))
	io.WriteString(upstream, "END\r\n")
	conn.Close()
	<-ended
	upstream.Close()
	for _, after := range x.awaited {
		after(step.Answer{})
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for s := range c.subscriptions {
		if s.conn == x {
			delete(c.subscriptions, s)
		}
	}
}

func (x *connection) isAwaiting() bool {
	x.awaitedMu.Lock()
	defer x.awaitedMu.Unlock()
	return len(x.awaited) > 0
}

const (
	ackPrefix  = "$JS.ACK."
	pullPrefix = "$JS.API.CONSUMER.MSG.NEXT."
)

// replicas matches the number of replicas in the configuration of a stream or a consumer, if one server is too few.
var replicas = regexp.MustCompile(`("num_replicas": ?)[2-9]`)

func (x *connection) carryRequests() {
	for from := bufio.NewReader(x.conn); ; {
		o, err := readOperation(from)
		if o.verb == "PUB" && len(o.args) > 1 {
			x.noteInbox(o.args[1])
		}
		switch {
		case err != nil:
			return
		case o.verb == "SUB" && len(o.args) > 1, o.verb == "UNSUB" && len(o.args) == 1:
			err = x.subscribe(o)
		case o.verb != "PUB", x.isInbox(o.args[0]):
			err = x.forward(o)
		case strings.HasPrefix(o.args[0], ackPrefix):
			err = x.acknowledge(o)
		case strings.HasPrefix(o.args[0], "$"):
			if names, isPull := strings.CutPrefix(o.args[0], pullPrefix); isPull {
				stream, name, _ := strings.Cut(names, ".")
				x.mu.Lock()
				x.pulls[consumer{stream, name}] = true
				x.mu.Unlock()
			} else if strings.HasPrefix(o.args[0], "$JS.API.") {
				copy(o.body, replicas.ReplaceAll(o.body, []byte("${1}1")))
			}
			err = x.forward(o)
		default:
			err = x.publish(o)
		}
		if err != nil {
			return
		}
	}
}

func (x *connection) forward(o operation) error {
	_, err := x.upstream.Write(o.raw)
	return err
}

func (x *connection) subscribe(o operation) error {
	// The server reads a pipe only when it is done with what came before, so the subscription then exists.
	if _, err := x.upstream.Write(o.raw); err != nil {
		return err
	}
	if _, err := io.WriteString(x.upstream, "PONG\r\n"); err != nil {
		return err
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	if s := (subscription{x, o.args[len(o.args)-1]}); o.verb == "SUB" {
		x.subscriptions[s] = o.args[0]
	} else {
		delete(x.subscriptions, s)
	}
	return nil
}

func (x *connection) acknowledge(o operation) error {
	switch word, _, _ := strings.Cut(string(o.body), " "); word {
	case "+WPI": // it is still at work
		return x.forward(o)
	case "-NAK":
		x.gate.Note("asks for the message again")
		const delay = `-NAK {"delay":200000000}` // in place of any longer one
		if len(o.body) > len(word) {
			o.raw = []byte("PUB " + strings.Join(o.args, " ") + " " + strconv.Itoa(len(delay)) + "\r\n" + delay + "\r\n")
		}
	case "+TERM":
		if !step.Acknowledge(x.gate, "terminates the message", "") {
			return net.ErrClosed
		}
	default:
		if !step.Acknowledge(x.gate, "acknowledges the message", "") {
			return net.ErrClosed
		}
	}
	x.mu.Lock()
	delete(x.held, o.args[0])
	x.mu.Unlock()
	return x.forward(o)
}

// refusal is the answer to a publish that fails.
const refusal = `{"error":{"code":503,"err_code":10023,"description":"` + step.InjectedFailure + `"}}`

func (x *connection) publish(o operation) error {
	streams, err := x.streams()
	if err != nil {
		return err
	}
	m, hasID := o.message()
	reply := strings.Join(o.args[1:], "")
	x.mu.Lock()
	x.published[m.Topic] = true
	x.mu.Unlock()
	i := slices.IndexFunc(streams, func(s natsd.StreamDetail) bool { return matches(m.Topic, s.Config.Subjects...) })
	risk := step.NoRisk
	switch {
	case reply == "":
		risk = step.Unconfirmed
	case i < 0: // no stream stores it, so the server says that nobody responds, unless it is a request to the service itself
		x.gate.Note("publishes to " + m.Topic + ", which no stream stores")
		return x.forward(o)
	case streams[i].Config.Storage == natsd.MemoryStorage:
		risk = step.Transient
	}
	m.IsDeduplicated = i >= 0 && hasID
	verdict, after := x.gate.Before(step.Publishing(m, risk))
	switch {
	case verdict == step.Pass && reply == "":
		if err = x.forward(o); after(step.Answer{Outcome: step.Stored}) == step.Cut {
			return net.ErrClosed
		}
		return err
	case verdict == step.Pass:
		x.awaitedMu.Lock()
		x.awaited[reply] = after
		x.awaitedMu.Unlock()
		return x.forward(o)
	}
	after(step.Answer{})
	switch {
	case verdict == step.Cut:
		return net.ErrClosed
	case reply == "":
		return nil
	case verdict == step.Fail:
		return x.admin.Publish(reply, []byte(refusal))
	}
	answer, err := json.Marshal(jetstream.PubAck{Stream: streams[i].Name, Sequence: streams[i].State.LastSeq + 1})
	return errors.Join(err, x.admin.Publish(reply, answer))
}

// carryAnswers reads until the server closes the connection, even if the client has gone.
func (x *connection) carryAnswers() {
	for from := bufio.NewReader(x.upstream); ; {
		o, err := readOperation(from)
		if err != nil {
			return
		}
		if o.verb == "MSG" {
			switch x.noteMessage(o) {
			case step.Cut:
				x.conn.Close()
			case step.Fail:
				o.raw = fmt.Appendf(nil, "MSG %s %d\r\n%s\r\n", strings.Join(o.args, " "), len(refusal), refusal)
			}
			copy(o.header, bytes.Replace(o.header, []byte("\n"+hiddenID+":"), []byte("\n"+jetstream.MsgIDHeader+":"), 1))
		}
		x.conn.Write(o.raw)
	}
}

// noteMessage returns the verdict on a message of the server, which may be the answer to a publish.
func (x *connection) noteMessage(o operation) step.Verdict {
	subject, reply := o.args[0], strings.Join(o.args[min(2, len(o.args)):], "")
	x.awaitedMu.Lock()
	after := x.awaited[subject]
	delete(x.awaited, subject)
	x.awaitedMu.Unlock()
	var stored jetstream.PubAck
	switch {
	case after != nil && json.Unmarshal(o.body, &stored) == nil && stored.Sequence > 0 && !stored.Duplicate:
		return after(step.Answer{Outcome: step.Stored})
	case after != nil:
		return after(step.Answer{})
	case strings.HasPrefix(reply, ackPrefix):
		x.gate.Note("is delivered a message to " + subject)
		x.mu.Lock()
		x.held[reply] = true
		x.mu.Unlock()
	case !x.isInbox(subject):
		x.gate.Note("is delivered a message to " + subject)
		x.mu.Lock()
		x.undelivered = max(0, x.undelivered-1)
		x.mu.Unlock()
	default: // it may describe a consumer
		var info natsd.ConsumerInfo
		if json.Unmarshal(o.body, &info) == nil && info.Stream != "" && info.Config != nil && info.Config.DeliverSubject != "" {
			x.noteInbox(info.Config.DeliverSubject)
			x.mu.Lock()
			x.pushes[consumer{info.Stream, info.Name}] = info.Config.DeliverSubject
			x.mu.Unlock()
		}
	}
	return step.Pass
}
