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

// This file parses the NATS protocol, and proxies a client's connection to the server.

// A connection is one proxied connection from a process to NATS.
type connection struct {
	// client is the proxy that has accepted the connection. It holds the state that all connections
	// of the process share.
	*client

	// conn is the connection to the process.
	conn net.Conn

	// upstream is the proxy's connection to the NATS server that serves this process.
	upstream net.Conn

	// toBuckets is the connection to the server that holds the key-value buckets. It is nil if the
	// buckets are on the process's own server.
	toBuckets net.Conn

	// number is 1 for the process's first connection, 2 for its second, and so on.
	number int

	// pings counts the PING commands that the client has sent on this connection.
	pings int

	// awaitedMu guards awaited and unstored.
	awaitedMu sync.Mutex

	// awaited holds the publishes that a stream has not confirmed or rejected yet, by their reply
	// subjects.
	awaited map[string]pendingPublish

	// unstored holds the messages that no stream stores and that wait for a response, by their
	// reply subjects.
	unstored map[string]op.Message
}

// A packet is one command of the NATS protocol, such as PUB or PING, in either direction. It
// consists of a line and, for a message, the headers and payload that follow the line.
type packet struct {
	// raw holds all bytes of the packet, as the proxy forwards them.
	raw []byte

	// verb is the command's name in upper case. HPUB is recorded as PUB, and HMSG as MSG.
	verb string

	// args holds the arguments on the line, without the sizes. For a message, the first argument is
	// the subject.
	args []string

	// header is the encoded header block of a message. It is a slice of raw.
	header []byte

	// body is the payload of a message. It is a slice of raw.
	body []byte
}

// readPacket reads the next line of the NATS protocol, and the payload that the line announces.
// After an error it returns the zero packet.
func readPacket(from *bufio.Reader) (packet, error) {
	line, err := from.ReadBytes('\n')
	if err != nil {
		return packet{}, err
	}
	// Only ASCII white space divides arguments. A subject may contain other white space, such as
	// U+00A0.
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
	x.unstored = map[string]op.Message{}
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
	// The client has gone, but a stream may still store the client's last publishes. The test
	// engine must learn whether they were stored.
	for deadline := time.Now().Add(5 * time.Second); x.isAwaiting() && time.Now().Before(deadline); {
		time.Sleep(time.Millisecond)
	}
	// END is no command of NATS, so the server closes the connection when it reads END. By then the
	// server has handled all earlier commands, and sent all of its deliveries.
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

// isAwaiting reports whether a publish on this connection still waits for the stream's response.
func (x *connection) isAwaiting() bool {
	x.awaitedMu.Lock()
	defer x.awaitedMu.Unlock()
	return len(x.awaited) > 0
}

const (
	// ackPrefix starts the subject to which a client publishes the acknowledgement of a JetStream
	// message.
	ackPrefix = "$JS.ACK."

	// pullPrefix starts the subject on which a client requests messages from a pull consumer. The
	// names of the stream and the consumer follow.
	pullPrefix = "$JS.API.CONSUMER.MSG.NEXT."
)

// carryRequests reads the client's commands, and forwards them to the server. For a publish or an
// acknowledgement, it first asks the test engine whether to inject a fault. It returns when the
// client's connection ends or must be closed.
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
				s.noteLookup(pkt)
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

// follow records two facts from a client's command: which connection has created a stream, and
// whether the process has reconnected after a simulated restart of the server.
//
// A reconnecting client sends its subscriptions between two PINGs, so it is ready at its second
// PING. A newly created client is ready when it first publishes.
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

// forward sends a client's command to the server. A request about a key-value bucket goes to the
// server that holds the buckets.
func (x *connection) forward(pkt packet) error {
	to := x.upstream
	if pkt.verb == "PUB" {
		_, to = x.serverFor(pkt.args[0])
	}
	_, err := to.Write(pkt.raw)
	return err
}

// subscribe forwards a SUB or UNSUB command, and records the change once the server has carried it
// out.
func (x *connection) subscribe(pkt packet) error {
	// Send the command, followed by a harmless PONG. The server reads from the pipe only after it
	// has handled the previous command, so the SUB or UNSUB is in effect once the PONG is written.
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

// acknowledge handles a client's publish to a JetStream acknowledgement subject. It asks the test
// engine whether an acknowledgement or a termination may reach the server, and reports a negative
// acknowledgement to the engine as a request for redelivery.
func (x *connection) acknowledge(pkt packet) error {
	x.mu.Lock()
	if real := x.realAckSubjects[pkt.args[0]]; real != "" {
		pkt = pkt.withSubject(pkt.args[0], real)
		pkt.args[0] = real
	}
	x.mu.Unlock()
	switch word, rest, _ := strings.Cut(string(pkt.body), " "); word {
	case "+WPI": // The consumer reports work in progress.
		return x.forward(pkt)
	case "-NAK":
		x.gate.Note("asks for the message again")
		// If the consumer asks for a delayed redelivery, the proxy asks the server for this short
		// delay instead, so that the test need not wait.
		const delay = 200 * time.Millisecond
		requeue := op.Requeue{Limit: x.limitOf(pkt.args[0])}
		if asksForDelay := rest != ""; asksForDelay {
			var asked natsd.ConsumerNakOptions
			json.Unmarshal([]byte(rest), &asked) // A delay that is not in JSON counts as zero.
			x.skip(asked.Delay)
			requeue.Skipped = asked.Delay - delay
			body := fmt.Sprintf(`-NAK {"delay":%d}`, delay)
			pkt.raw = fmt.Appendf(nil, "PUB %s %d\r\n%s\r\n", strings.Join(pkt.args, " "), len(body), body)
		}
		x.gate.Requeued(requeue)
	case "+TERM":
		if !op.Reject(x.gate, "terminates the message") {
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

// carryResponses forwards the server's packets to the client. It reads until the server closes the
// connection, even if the client has gone.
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

// responseDelay is how long the proxy withholds a stream's confirmation to inject an ambiguous
// failure, in which the message is stored but the publisher times out.
//
// Closing the connection would not end a client's wait for the confirmation. Only the client's
// timeout does, which is 5 seconds by default. A client with a timeout above responseDelay gets the
// confirmation, and has no reason to publish again.
const responseDelay = 8 * time.Second

// deliver records a message from the server, and returns the packet that the client gets for the
// message. The packet is empty if a fault withholds the message.
func (x *connection) deliver(pkt packet) packet {
	pkt.renameHeader(hiddenID, jetstream.MsgIDHeader)
	x.awaitedMu.Lock()
	p, isAwaited := x.awaited[pkt.args[0]]
	delete(x.awaited, pkt.args[0])
	m, isUnstored := x.unstored[pkt.args[0]]
	delete(x.unstored, pkt.args[0])
	x.awaitedMu.Unlock()
	if isUnstored && pkt.saysNoResponders() {
		op.RecordRefusal(x.gate, unanswered(m))
	}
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

// noteMessage handles a message from the server that is not the response to a publish. It adds a
// delivery to the trace, and records that the message has arrived or awaits an acknowledgement.
// From a JetStream API response about a push consumer, it records the consumer's delivery subject.
func (x *connection) noteMessage(pkt packet) {
	subject := pkt.args[0]
	reply := strings.Join(pkt.args[min(2, len(pkt.args)):], "")
	switch {
	case strings.HasPrefix(reply, ackPrefix):
		x.gate.Note("receives a message to " + subject)
		x.mu.Lock()
		x.held[reply] = true
		x.mu.Unlock()
	case !x.isInbox(subject):
		x.gate.Note("receives a message to " + subject)
		x.mu.Lock()
		x.undelivered = max(0, x.undelivered-1)
		x.mu.Unlock()
	default: // A response to an API request may describe a push consumer.
		var info natsd.ConsumerInfo
		if json.Unmarshal(pkt.body, &info) == nil && info.Stream != "" && info.Config != nil && info.Config.DeliverSubject != "" {
			x.noteInbox(info.Config.DeliverSubject)
			x.mu.Lock()
			x.pushes[consumer{info.Stream, info.Name}] = info.Config.DeliverSubject
			x.mu.Unlock()
		}
	}
}
