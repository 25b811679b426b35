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

// An packet is a line of the protocol, with the message that follows some.
type packet struct {
	raw []byte
	// verb is that of the line, but PUB for HPUB and MSG for HMSG. args lacks the sizes.
	verb         string
	args         []string
	header, body []byte
}

// readPacket reads the next protocol line, and the payload that the line announces. After an
// error it returns the zero operation.
func readPacket(from *bufio.Reader) (packet, error) {
	line, err := from.ReadBytes('\n')
	if err != nil {
		return packet{}, err
	}
	// A subject may contain other white space, such as U+00A0.
	words := strings.FieldsFunc(string(line), func(r rune) bool { return strings.ContainsRune(" \t\r\n", r) })
	if len(words) == 0 {
		return packet{raw: line}, nil
	}
	pkt := packet{raw: line, verb: strings.ToUpper(words[0]), args: words[1:]}
	sizes := map[string]int{"PUB": 1, "MSG": 1, "HPUB": 2, "HMSG": 2}[pkt.verb]
	if sizes == 0 {
		return pkt, nil
	}
	if len(pkt.args) <= sizes {
		return packet{}, errors.New("a message has no size")
	}
	size, err := strconv.Atoi(pkt.args[len(pkt.args)-1])
	headerSize := 0
	if sizes == 2 && err == nil {
		headerSize, err = strconv.Atoi(pkt.args[len(pkt.args)-2])
	}
	if err != nil || headerSize < 0 || size < headerSize || size > 1<<28 {
		return packet{}, errors.New("a message has an invalid size")
	}
	pkt.raw, err = op.AppendRead(line, from, size+len("\r\n"))
	if err != nil {
		return packet{}, err
	}
	payload := pkt.raw[len(line):]
	pkt.verb = strings.TrimPrefix(pkt.verb, "H")
	pkt.args = pkt.args[:len(pkt.args)-sizes]
	pkt.header = payload[:headerSize]
	pkt.body = payload[headerSize:size]
	return pkt, nil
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
		x.carryResponses()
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
		pkt, err := readPacket(from)
		x.mirror(pkt)
		if pkt.verb == "PUB" && len(pkt.args) > 1 {
			x.noteInbox(pkt.args[1])
		}
		x.follow(pkt)
		switch {
		case err != nil:
			return
		case pkt.verb == "SUB" && len(pkt.args) > 1, pkt.verb == "UNSUB" && len(pkt.args) == 1:
			err = x.subscribe(pkt)
		case pkt.verb != "PUB", x.isInbox(pkt.args[0]):
			err = x.forward(pkt)
		case strings.HasPrefix(pkt.args[0], ackPrefix):
			err = x.acknowledge(pkt)
		case strings.HasPrefix(pkt.args[0], "$") && bucketOf(pkt.args[0]) == "":
			if names, isPull := strings.CutPrefix(pkt.args[0], pullPrefix); isPull {
				stream, name, _ := strings.Cut(names, ".")
				x.mu.Lock()
				x.pulls[consumer{stream, name}] = true
				x.mu.Unlock()
			} else if strings.HasPrefix(pkt.args[0], "$JS.API.") {
				s, _ := x.serverFor(pkt.args[0])
				s.lowerReplicas(pkt)
			}
			err = x.forward(pkt)
		default:
			err = x.publish(pkt)
		}
		if err != nil {
			return
		}
	}
}

// follow records who creates a stream, and when a client is back after a restart.
// One that connects again sends its subscriptions between two pings. A new one goes on to make requests.
func (x *connection) follow(pkt packet) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if pkt.verb == "PING" {
		x.pings++
	}
	if x.number > x.cut && (x.pings > 1 || pkt.verb == "PUB") {
		x.cut = 0
	}
	if pkt.verb != "PUB" {
		return
	}
	if name, ok := strings.CutPrefix(pkt.args[0], "$JS.API.STREAM.CREATE."); ok && x.creators[name] == 0 {
		x.creators[name] = x.number
	}
}

func (x *connection) forward(pkt packet) error {
	to := x.upstream
	if pkt.verb == "PUB" {
		_, to = x.serverFor(pkt.args[0])
	}
	_, err := to.Write(pkt.raw)
	return err
}

func (x *connection) subscribe(pkt packet) error {
	// The server reads a pipe only when it is done with what came before, so the subscription then exists.
	if _, err := x.upstream.Write(pkt.raw); err != nil {
		return err
	}
	if _, err := io.WriteString(x.upstream, "PONG\r\n"); err != nil {
		return err
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	if s := (subscription{x, pkt.args[len(pkt.args)-1]}); pkt.verb == "SUB" {
		x.subscriptions[s] = pkt.args[0]
	} else {
		delete(x.subscriptions, s)
	}
	return nil
}

func (x *connection) acknowledge(pkt packet) error {
	x.mu.Lock()
	if real := x.realAckSubjects[pkt.args[0]]; real != "" {
		pkt = pkt.withSubject(pkt.args[0], real)
		pkt.args[0] = real
	}
	x.mu.Unlock()
	switch word, rest, _ := strings.Cut(string(pkt.body), " "); word {
	case "+WPI": // it is still at work
		return x.forward(pkt)
	case "-NAK":
		x.gate.Note("asks for the message again")
		const delay = 200 * time.Millisecond // replaces the delay that the consumer asks for
		requeue := op.Requeue{Limit: x.limitOf(pkt.args[0]), IsDelayed: rest != ""}
		if requeue.IsDelayed {
			var asked natsd.ConsumerNakOptions
			json.Unmarshal([]byte(rest), &asked) // any other form counts as no wait
			x.skip(asked.Delay)
			requeue.Skipped = asked.Delay - delay
			body := fmt.Sprintf(`-NAK {"delay":%d}`, delay)
			pkt.raw = fmt.Appendf(nil, "PUB %s %d\r\n%s\r\n", strings.Join(pkt.args, " "), len(body), body)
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
	delete(x.held, pkt.args[0])
	x.mu.Unlock()
	return x.forward(pkt)
}

// carryResponses reads until the server closes the connection, even if the client has gone.
func (x *connection) carryResponses() {
	for from := bufio.NewReader(x.upstream); ; {
		pkt, err := readPacket(from)
		if err != nil {
			return
		}
		if pkt.verb == "MSG" {
			pkt = x.deliver(pkt)
		}
		x.conn.Write(pkt.raw)
	}
}

// responseDelay is that of a late answer. A lost connection would not end the wait of a client either: only its timeout
// does, which is 5 s by default. One that waits for longer gets its answer, and has no reason to publish again.
const responseDelay = 8 * time.Second

// deliver returns what the client gets for a message of the server.
func (x *connection) deliver(pkt packet) packet {
	pkt.renameHeader(hiddenID, jetstream.MsgIDHeader)
	x.awaitedMu.Lock()
	p, isAwaited := x.awaited[pkt.args[0]]
	delete(x.awaited, pkt.args[0])
	x.awaitedMu.Unlock()
	if !isAwaited {
		x.noteMessage(pkt)
	} else if !x.finishPublish(p, pkt) {
		return packet{}
	}
	if reply := pkt.args[len(pkt.args)-1]; strings.HasPrefix(reply, ackPrefix) {
		return pkt.withSubject(reply, x.shownAckSubject(pkt, reply))
	}
	return pkt
}

// noteMessage records a message from the server that is not the response to a publish.
func (x *connection) noteMessage(pkt packet) {
	subject := pkt.args[0]
	reply := strings.Join(pkt.args[min(2, len(pkt.args)):], "")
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
		if json.Unmarshal(pkt.body, &info) == nil && info.Stream != "" && info.Config != nil && info.Config.DeliverSubject != "" {
			x.noteInbox(info.Config.DeliverSubject)
			x.mu.Lock()
			x.pushes[consumer{info.Stream, info.Name}] = info.Config.DeliverSubject
			x.mu.Unlock()
		}
	}
}
