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
)

// This file carries a connection to the broker, and the broker's frames back.

// A connection is one of a process.
type connection struct {
	*client
	conn, upstream net.Conn
	from           *bufio.Reader
	// postponed holds the frames of other channels that have come between those of a publish.
	postponed []frame
	// responsesEnded is closed when the broker has closed the connection.
	responsesEnded chan struct{}
	// channels is guarded by server.mu, as are the fields of each.
	channels map[uint16]*channel
}

type channel struct {
	// lastQueue is the one that an empty name stands for.
	lastQueue string
	consumers map[string]consumer
	// unacked holds the queue of each delivery, by its tag.
	unacked map[uint64]string
	// isClosing reports whether the broker has closed it, and ignores all further requests.
	isClosing bool
	// After a declaration the proxy binds what was declared, and holds back the answer until that is done.
	isBinding bool
	declared  *frame
	confirms
}

type consumer struct {
	queue string
	acks  bool
}

// errRefused ends a connection after [op.Gate.Refuse].
var errRefused = errors.New("refused")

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
		x.refuse("does not speak AMQP 0-9-1 without TLS")
		return
	}
	var err error
	x.upstream, err = net.DialTimeout("tcp", c.address(), 30*time.Second)
	if err != nil {
		c.gate.Refuse("the proxy cannot reach RabbitMQ: " + err.Error())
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

	// The answer to an orderly close says that the broker has dealt with all that it was sent.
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

func (x *connection) limitWait() { x.upstream.SetDeadline(time.Now().Add(10 * time.Second)) }

// beat stands in for the heartbeats of the client, which wait behind a step that is held.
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

// next returns the first frame of the client that has not been taken, and that wanted selects.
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

// request sends frames to the broker, with nothing between them.
func (x *connection) request(frames ...frame) error {
	var all []byte
	for _, f := range frames {
		all = append(all, f.encode()...)
	}
	_, err := x.upstream.Write(all)
	return err
}

// The callers of the next two methods hold server.mu.

func (x *connection) channel(id uint16) *channel {
	if x.channels[id] == nil {
		x.channels[id] = &channel{consumers: map[string]consumer{}, unacked: map[uint64]string{}}
	}
	return x.channels[id]
}

// forget records that the broker has taken back the deliveries of a channel.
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

// carryResponses reads until the broker closes the connection, even if the client has gone.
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

// translate returns what the client gets for a frame of the broker, if anything, and a line for the story.
// The caller holds server.mu.
func (x *connection) translate(f frame) (response *frame, note string) {
	ch := x.channel(f.channel)
	d := &decoder{rest: f.payload}
	replace := func(payload fields) *frame { return &frame{f.kind, f.channel, payload} }
	switch {
	case f.kind == heartbeatFrame:
		return &f, ""
	case f.kind != methodFrame && ch.hidesContent:
		return nil, ""
	case f.kind == headerFrame: // x-death names queues and exchanges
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
		x.forget(f.channel)
		code := d.bytes(2)
		text := x.shown(d.shortString())
		return replace(call(m).raw(code).shortString(text).raw(d.rest)), "RabbitMQ answers: " + text
	case channelCloseOk:
		x.forget(f.channel)
	case exchangeDeclareOk, queueDeclareOk:
		if m == queueDeclareOk {
			f.payload = call(m).shortString(x.shown(d.shortString())).raw(d.rest)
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
		note = fmt.Sprintf("is delivered a message from the queue %s", ch.consumers[name].queue)
		return replace(call(m).shortString(name).longLong(tag).octet(isAgain).shortString(exchange).raw(d.rest)), note
	case basicReturn, basicAck, basicNack:
		return ch.noteResponse(m, f.channel), ""
	}
	return &f, ""
}
