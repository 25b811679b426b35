package natstest

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"strconv"
	"strings"
	"sync"
	"time"

	natsd "github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file carries a connection to the server.

// A connection is one of a process.
type connection struct {
	*client
	conn, upstream net.Conn
	// toBuckets leads to the server with the buckets, if that is another.
	toBuckets net.Conn
	// number counts from 1 within its process, and pings counts those that it has sent.
	number, pings int

	awaitedMu sync.Mutex
	// awaited holds the publishes that a stream has yet to answer, by the subject for that answer.
	awaited map[string]pendingPublish
}

// An operation is a line of the protocol, with the message that follows some.
type operation struct {
	raw []byte
	// verb is that of the line, but PUB for HPUB and MSG for HMSG. args lacks the sizes.
	verb         string
	args         []string
	header, body []byte
}

// readOperation reads the next protocol line, and the payload that the line announces. After an
// error it returns the zero operation.
func readOperation(from *bufio.Reader) (operation, error) {
	line, err := from.ReadBytes('\n')
	if err != nil {
		return operation{}, err
	}
	// A subject may contain other white space, such as U+00A0.
	words := strings.FieldsFunc(string(line), func(r rune) bool { return strings.ContainsRune(" \t\r\n", r) })
	if len(words) == 0 {
		return operation{raw: line}, nil
	}
	o := operation{raw: line, verb: strings.ToUpper(words[0]), args: words[1:]}
	sizes := map[string]int{"PUB": 1, "MSG": 1, "HPUB": 2, "HMSG": 2}[o.verb]
	if sizes == 0 {
		return o, nil
	}
	if len(o.args) <= sizes {
		return operation{}, errors.New("a message has no size")
	}
	size, err := strconv.Atoi(o.args[len(o.args)-1])
	headerSize := 0
	if sizes == 2 && err == nil {
		headerSize, err = strconv.Atoi(o.args[len(o.args)-2])
	}
	if err != nil || headerSize < 0 || size < headerSize || size > 1<<28 {
		return operation{}, errors.New("a message has an invalid size")
	}
	o.raw, err = op.AppendRead(line, from, size+len("\r\n"))
	if err != nil {
		return operation{}, err
	}
	payload := o.raw[len(line):]
	o.verb = strings.TrimPrefix(o.verb, "H")
	o.args = o.args[:len(o.args)-sizes]
	o.header = payload[:headerSize]
	o.body = payload[headerSize:size]
	return o, nil
}

func (c *client) Serve(_ context.Context, conn net.Conn) {
	upstream, err := c.natsd.InProcessConn()
	if err != nil {
		return
	}
	x := &connection{client: c, conn: conn, upstream: upstream, awaited: map[string]pendingPublish{}}
	c.mu.Lock()
	c.connections++
	x.number = c.connections
	c.mu.Unlock()
	disconnect, err := x.connectToBuckets()
	if err != nil {
		upstream.Close()
		return
	}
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
	disconnect()
	for _, p := range x.awaited {
		p.after(op.Response{})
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

func (x *connection) carryRequests() {
	for from := bufio.NewReader(x.conn); ; {
		o, err := readOperation(from)
		if x.mirror(o); o.verb == "PUB" && len(o.args) > 1 {
			x.noteInbox(o.args[1])
		}
		x.follow(o)
		switch {
		case err != nil:
			return
		case o.verb == "SUB" && len(o.args) > 1, o.verb == "UNSUB" && len(o.args) == 1:
			err = x.subscribe(o)
		case o.verb != "PUB", x.isInbox(o.args[0]):
			err = x.forward(o)
		case strings.HasPrefix(o.args[0], ackPrefix):
			err = x.acknowledge(o)
		case strings.HasPrefix(o.args[0], "$") && bucketOf(o.args[0]) == "":
			if names, isPull := strings.CutPrefix(o.args[0], pullPrefix); isPull {
				stream, name, _ := strings.Cut(names, ".")
				x.mu.Lock()
				x.pulls[consumer{stream, name}] = true
				x.mu.Unlock()
			} else if strings.HasPrefix(o.args[0], "$JS.API.") {
				s, _ := x.serverFor(o.args[0])
				s.lowerReplicas(o)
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

// follow records who creates a stream, and when a client is back after a restart.
// One that connects again sends its subscriptions between two pings. A new one goes on to make requests.
func (x *connection) follow(o operation) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if o.verb == "PING" {
		x.pings++
	}
	if x.number > x.cut && (x.pings > 1 || o.verb == "PUB") {
		x.cut = 0
	}
	if o.verb != "PUB" {
		return
	}
	if name, ok := strings.CutPrefix(o.args[0], "$JS.API.STREAM.CREATE."); ok && x.creators[name] == 0 {
		x.creators[name] = x.number
	}
}

func (x *connection) forward(o operation) error {
	to := x.upstream
	if o.verb == "PUB" {
		_, to = x.serverFor(o.args[0])
	}
	_, err := to.Write(o.raw)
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
	x.mu.Lock()
	if real := x.receipts[o.args[0]]; real != "" {
		o = o.withSubject(o.args[0], real)
		o.args[0] = real
	}
	x.mu.Unlock()
	switch word, rest, _ := strings.Cut(string(o.body), " "); word {
	case "+WPI": // it is still at work
		return x.forward(o)
	case "-NAK":
		x.gate.Note("asks for the message again")
		const delay = 200 * time.Millisecond // replaces the delay that the consumer asks for
		requeue := op.Requeue{Limit: x.limitOf(o.args[0]), IsDelayed: rest != ""}
		if requeue.IsDelayed {
			var asked natsd.ConsumerNakOptions
			json.Unmarshal([]byte(rest), &asked) // any other form counts as no wait
			x.skip(asked.Delay)
			requeue.Skipped = asked.Delay - delay
			body := fmt.Sprintf(`-NAK {"delay":%d}`, delay)
			o.raw = fmt.Appendf(nil, "PUB %s %d\r\n%s\r\n", strings.Join(o.args, " "), len(body), body)
		}
		x.gate.Requeued(requeue)
	case "+TERM":
		if !op.Acknowledge(x.gate, "terminates the message", "") {
			return net.ErrClosed
		}
	default:
		if !op.Acknowledge(x.gate, "acknowledges the message", "") {
			return net.ErrClosed
		}
	}
	x.mu.Lock()
	delete(x.held, o.args[0])
	x.mu.Unlock()
	return x.forward(o)
}

// carryAnswers reads until the server closes the connection, even if the client has gone.
func (x *connection) carryAnswers() {
	for from := bufio.NewReader(x.upstream); ; {
		o, err := readOperation(from)
		if err != nil {
			return
		}
		if o.verb == "MSG" {
			o = x.deliver(o)
		}
		x.conn.Write(o.raw)
	}
}

// lateness is that of a late answer. A lost connection would not end the wait of a client either: only its timeout
// does, which is 5 s by default. One that waits for longer gets its answer, and has no reason to publish again.
const lateness = 8 * time.Second

// deliver returns what the client gets for a message of the server.
func (x *connection) deliver(o operation) operation {
	o.renameHeader(hiddenID, jetstream.MsgIDHeader)
	x.awaitedMu.Lock()
	p, isAwaited := x.awaited[o.args[0]]
	delete(x.awaited, o.args[0])
	x.awaitedMu.Unlock()
	if !isAwaited {
		x.noteMessage(o)
	} else if !x.finishPublish(p, o) {
		return operation{}
	}
	if reply := o.args[len(o.args)-1]; strings.HasPrefix(reply, ackPrefix) {
		return o.withSubject(reply, x.shownReceipt(o, reply))
	}
	return o
}

// noteMessage records a message from the server that is not the response to a publish.
func (x *connection) noteMessage(o operation) {
	subject, reply := o.args[0], strings.Join(o.args[min(2, len(o.args)):], "")
	switch {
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
}
