package rabbitmqtest

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file proxies a client's connection to the broker, and translates the broker's frames for the
// client.

// A connection is one proxied AMQP connection from a process to RabbitMQ.
type connection struct {
	// client is the proxy that has accepted the connection. It holds the state that all connections
	// of the process share.
	*client

	// conn is the connection to the process.
	conn net.Conn

	// upstream is the connection to the broker.
	upstream net.Conn

	// from reads the process's frames from conn.
	from *bufio.Reader

	// postponed holds the client's frames that have been read but not handled yet, such as frames
	// for other channels that arrived between the frames of a publish.
	postponed []frame

	// responsesEnded is closed when the proxy has stopped reading from the broker, because the
	// connection has ended.
	responsesEnded chan struct{}

	// channels holds the state of each AMQP channel by its number. The map and the fields of each
	// channel are guarded by server.mu.
	channels map[uint16]*channel
}

// A channel is the proxy's state for one AMQP channel of a client. It is guarded by server.mu.
type channel struct {
	// lastQueue is the queue that was last declared on the channel. In AMQP, an empty queue name
	// refers to that queue.
	lastQueue string

	// consumers holds the channel's consumers by their consumer tags.
	consumers map[string]consumer

	// unacked maps the delivery tag of each unacknowledged message to the name of the message's
	// queue.
	unacked map[uint64]string

	// isClosing is true once the channel has been closed, after which the broker ignores further
	// requests on the channel.
	isClosing bool

	// isBinding is true while the proxy waits for the broker to confirm a client's queue.declare or
	// exchange.declare, after which the proxy has sent an extra bind request; see
	// [connection.thenBind].
	isBinding bool

	// declared is the broker's queue.declare-ok or exchange.declare-ok. The client gets this frame
	// only when the broker has also confirmed the bind request that the proxy adds to a
	// declaration.
	declared *frame

	// confirms records whether the channel is in confirm mode, and which publish waits for the
	// broker's confirmation.
	confirms
}

// A consumer is a client's subscription to a queue, made with basic.consume.
type consumer struct {
	// queue is the queue's name as the service knows it, without the run's unique prefix, which the
	// name has on the broker.
	queue string

	// acks is true if the client acknowledges deliveries itself, and false for automatic
	// acknowledgement.
	acks bool
}

// errRefused makes the proxy close a client's connection after the proxy has ended the run with
// [op.Gate.Refuse].
var errRefused = errors.New("refused")

// refuse ends the run because a client does something unsupported, and returns errRefused. what
// completes the sentence "a client of RabbitMQ ...".
func (x *connection) refuse(what string) error {
	x.gate.Refuse("a client of RabbitMQ " + what)
	return errRefused
}

func (c *client) Serve(ctx context.Context, conn net.Conn) {
	x := &connection{
		client:         c,
		conn:           conn,
		from:           bufio.NewReader(conn),
		responsesEnded: make(chan struct{}),
		channels:       map[uint16]*channel{},
	}
	greeting := make([]byte, 8)
	if _, err := io.ReadFull(x.from, greeting); err != nil {
		return
	} else if string(greeting) != "AMQP\x00\x00\x09\x01" {
		op.RefuseProtocol(x.gate, "a client of RabbitMQ does not speak AMQP 0-9-1 without TLS")
		return
	}
	var err error
	x.upstream, err = net.DialTimeout("tcp", c.address(), 30*time.Second)
	if err != nil {
		c.gate.Refuse("the proxy cannot connect to RabbitMQ: " + err.Error())
		return
	}
	defer x.upstream.Close()
	defer context.AfterFunc(ctx, x.limitWait)()
	go func() {
		defer close(x.responsesEnded)
		defer conn.Close()
		x.carryResponses()
	}()
	x.upstream.Write(greeting)
	x.carryRequests()

	// Disconnect the client, then send connection.close to the broker and wait for its response,
	// which shows that the broker has handled all earlier requests.
	conn.Close()
	x.limitWait()
	x.request(call(connectionClose).short(200).shortString("").long(0).on(0))
	<-x.responsesEnded
	c.mu.Lock()
	defer c.mu.Unlock()
	for id := range x.channels {
		x.forget(id)
	}
}

// limitWait makes reads and writes on the connection to the broker fail ten seconds from now, so
// that the proxy cannot wait forever after the client has gone.
func (x *connection) limitWait() { x.upstream.SetDeadline(time.Now().Add(10 * time.Second)) }

// beat sends a heartbeat to the broker every second until the connection ends. The client's own
// heartbeats are not forwarded, because they would wait behind a request that the test engine has
// paused.
func (x *connection) beat() {
	ticker := time.NewTicker(time.Second)
	defer ticker.Stop()
	for {
		select {
		case <-x.responsesEnded:
			return
		case <-ticker.C:
			x.request(frame{kind: heartbeatFrame})
		}
	}
}

// next returns the client's earliest unhandled frame for which wanted is true. Frames that next
// skips stay in x.postponed for later calls.
func (x *connection) next(wanted func(frame) bool) (frame, error) {
	for {
		if i := slices.IndexFunc(x.postponed, wanted); i >= 0 {
			f := x.postponed[i]
			x.postponed = slices.Delete(x.postponed, i, i+1)
			return f, nil
		}
		f, err := readFrame(x.from)
		if err != nil {
			return f, err
		}
		x.postponed = append(x.postponed, f)
	}
}

// request sends frames to the broker in one write, so that no other frame can come between them.
func (x *connection) request(frames ...frame) error {
	var all []byte
	for _, f := range frames {
		all = append(all, f.encode()...)
	}
	_, err := x.upstream.Write(all)
	return err
}

// channel returns the state of the AMQP channel with the given number, and creates the state if
// necessary. The caller must hold server.mu.
func (x *connection) channel(id uint16) *channel {
	if x.channels[id] == nil {
		x.channels[id] = &channel{consumers: map[string]consumer{}, unacked: map[uint64]string{}}
	}
	return x.channels[id]
}

// forget records that the AMQP channel with the given number is closed. The broker requeues the
// channel's unacknowledged messages, and will not confirm a pending publish. The caller must hold
// server.mu.
func (x *connection) forget(id uint16) {
	ch := x.channel(id)
	if n := len(ch.unacked); n > 0 {
		x.unacked -= n
		x.hasFailed = true
		x.expect(n)
	}
	clear(ch.unacked)
	ch.isClosing = true
	if ch.publish != nil {
		close(ch.publish.confirmed)
		ch.publish = nil
	}
}

// carryResponses translates the broker's frames and forwards them to the client. It reads until the
// broker closes the connection, even if the client has gone.
func (x *connection) carryResponses() {
	for from := bufio.NewReader(x.upstream); ; {
		f, err := readFrame(from)
		if err != nil {
			return
		}
		x.mu.Lock()
		p := x.channel(f.channel).publish
		response, note := x.translate(f)
		x.mu.Unlock()
		if p != nil && p.confirmation != 0 {
			response = x.confirm(f.channel, p)
		}
		if note != "" {
			x.gate.Note(note)
		}
		if response != nil {
			x.conn.Write(response.encode())
		}
		if f.kind == methodFrame && method((&decoder{rest: f.payload}).number(4)) == connectionCloseOk {
			return
		}
	}
}

// translate records what the broker's frame f says, and returns the frame that the client gets in
// its place, without the prefix that the proxy adds to the names of queues and exchanges. The frame
// is nil if the client gets nothing. note is a line for the trace, or "". The caller must hold
// server.mu.
func (x *connection) translate(f frame) (response *frame, note string) {
	ch := x.channel(f.channel)
	d := &decoder{rest: f.payload}
	replace := func(payload fields) *frame { return &frame{f.kind, f.channel, payload} }
	switch {
	case f.kind == heartbeatFrame:
		return &f, ""
	case f.kind != methodFrame && ch.hidesContent:
		return nil, ""
	case f.kind == headerFrame:
		// Remove the run's unique prefix from the names of queues and exchanges in headers such as
		// x-death.
		if h, err := decodeHeader(f.payload); err == nil {
			h.headers.mapTexts(x.shown)
			h.headers.showExpiries(func(name string) bool { return x.queues[name] != nil && !x.queues[name].isConsumed })
			return replace(h.encode()), ""
		}
		fallthrough
	case f.kind != methodFrame:
		return &f, ""
	}
	ch.hidesContent = false
	switch m := method(d.number(4)); m {
	case channelClose, connectionClose:
		code := d.bytes(2)
		text := x.shown(d.shortString())
		if ch.publish != nil {
			ch.publish.closeReason = text
		}
		if missing, ok := missingIn(text); ok {
			x.wanted[missing] = true
		}
		x.forget(f.channel)
		return replace(call(m).raw(code).shortString(text).raw(d.rest)), "RabbitMQ responds: " + text
	case channelCloseOk:
		x.forget(f.channel)
	case exchangeDeclareOk, queueDeclareOk:
		if m == queueDeclareOk {
			name := x.shown(d.shortString())
			delete(x.wanted, entity{name: name, isQueue: true})
			f.payload = call(m).shortString(name).raw(d.rest)
		}
		if ch.isBinding {
			ch.declared = &f
			ch.isBinding = false
			return nil, ""
		}
	case exchangeBindOk, queueBindOk:
		if declared := ch.declared; declared != nil {
			ch.declared = nil
			return declared, ""
		}
	case basicDeliver:
		name := d.shortString()
		tag := d.number(8)
		isAgain := d.octet()
		exchange := x.shown(d.shortString())
		x.expect(-1)
		if q := x.queues[ch.consumers[name].queue]; q != nil {
			q.hasDelivered = true
		}
		if c := ch.consumers[name]; c.acks {
			ch.unacked[tag] = c.queue
			x.unacked++
		}
		note = fmt.Sprintf("receives a message from the queue %s", ch.consumers[name].queue)
		return replace(call(m).shortString(name).longLong(tag).octet(isAgain).shortString(exchange).raw(d.rest)), note
	case basicReturn, basicAck, basicNack:
		return ch.noteResponse(m, f.channel), ""
	}
	return &f, ""
}
