package rabbitmqtest

import (
	"bufio"
	"encoding/binary"
	"errors"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file reads and writes the frames of AMQP 0-9-1. The client library amqp091 does not export
// its own codec.

// These constants are the types of AMQP frames.
const (
	// methodFrame is the type of a frame that holds a request or a response, such as basic.publish.
	methodFrame = 1

	// headerFrame is the type of a frame that holds a message's properties and the size of its
	// body.
	headerFrame = 2

	// bodyFrame is the type of a frame that holds a message's body, or a part of the body.
	bodyFrame = 3

	// heartbeatFrame is the type of an empty frame that shows that the sender is still alive.
	heartbeatFrame = 8
)

// A method identifies an AMQP method, such as basic.publish. The upper 16 bits are the class ID and
// the lower 16 bits are the method ID, as at the start of a method frame's payload.
type method uint32

// These constants are the AMQP 0-9-1 methods that the proxy knows.
const (
	// connectionStartOk is the AMQP method connection.start-ok, with which a client sends its
	// credentials.
	connectionStartOk method = 10<<16 | 11

	// connectionTuneOk is the AMQP method connection.tune-ok, with which a client accepts the
	// connection's limits.
	connectionTuneOk method = 10<<16 | 31

	// connectionOpen is the AMQP method connection.open, with which a client chooses a virtual
	// host.
	connectionOpen method = 10<<16 | 40

	// connectionClose is the AMQP method connection.close, with which either side ends the
	// connection.
	connectionClose method = 10<<16 | 50

	// connectionCloseOk is the AMQP method connection.close-ok, which confirms the end of the
	// connection.
	connectionCloseOk method = 10<<16 | 51

	// channelOpen is the AMQP method channel.open, with which a client opens a channel.
	channelOpen method = 20<<16 | 10

	// channelFlow is the AMQP method channel.flow, which pauses or resumes a channel's messages.
	channelFlow method = 20<<16 | 20

	// channelFlowOk is the AMQP method channel.flow-ok, the response to channel.flow.
	channelFlowOk method = 20<<16 | 21

	// channelClose is the AMQP method channel.close, with which either side closes a channel.
	channelClose method = 20<<16 | 40

	// channelCloseOk is the AMQP method channel.close-ok, which confirms that a channel is closed.
	channelCloseOk method = 20<<16 | 41

	// exchangeDeclare is the AMQP method exchange.declare, which creates an exchange.
	exchangeDeclare method = 40<<16 | 10

	// exchangeDeclareOk is the AMQP method exchange.declare-ok, the response to exchange.declare.
	exchangeDeclareOk method = 40<<16 | 11

	// exchangeDelete is the AMQP method exchange.delete, which deletes an exchange.
	exchangeDelete method = 40<<16 | 20

	// exchangeBind is the AMQP method exchange.bind, which binds an exchange to another exchange.
	exchangeBind method = 40<<16 | 30

	// exchangeBindOk is the AMQP method exchange.bind-ok, the response to exchange.bind.
	exchangeBindOk method = 40<<16 | 31

	// exchangeUnbind is the AMQP method exchange.unbind, which removes a binding between two
	// exchanges.
	exchangeUnbind method = 40<<16 | 40

	// queueDeclare is the AMQP method queue.declare, which creates a queue.
	queueDeclare method = 50<<16 | 10

	// queueDeclareOk is the AMQP method queue.declare-ok, the response that holds the declared
	// queue's name.
	queueDeclareOk method = 50<<16 | 11

	// queueBind is the AMQP method queue.bind, which binds a queue to an exchange.
	queueBind method = 50<<16 | 20

	// queueBindOk is the AMQP method queue.bind-ok, the response to queue.bind.
	queueBindOk method = 50<<16 | 21

	// queuePurge is the AMQP method queue.purge, which removes the waiting messages from a queue.
	queuePurge method = 50<<16 | 30

	// queueDelete is the AMQP method queue.delete, which deletes a queue.
	queueDelete method = 50<<16 | 40

	// queueUnbind is the AMQP method queue.unbind, which removes a queue's binding to an exchange.
	queueUnbind method = 50<<16 | 50

	// basicQos is the AMQP method basic.qos, which limits the number of unacknowledged deliveries.
	basicQos method = 60<<16 | 10

	// basicConsume is the AMQP method basic.consume, which starts a consumer on a queue.
	basicConsume method = 60<<16 | 20

	// basicCancel is the AMQP method basic.cancel, which ends a consumer.
	basicCancel method = 60<<16 | 30

	// basicCancelOk is the AMQP method basic.cancel-ok, the response to basic.cancel.
	basicCancelOk method = 60<<16 | 31

	// basicPublish is the AMQP method basic.publish, which sends a message to an exchange.
	basicPublish method = 60<<16 | 40

	// basicReturn is the AMQP method basic.return, with which the broker gives an unroutable
	// message back.
	basicReturn method = 60<<16 | 50

	// basicDeliver is the AMQP method basic.deliver, with which the broker passes a message to a
	// consumer.
	basicDeliver method = 60<<16 | 60

	// basicGet is the AMQP method basic.get, which polls a queue for one message.
	basicGet method = 60<<16 | 70

	// basicAck is the AMQP method basic.ack, which acknowledges a delivery or confirms a publish.
	basicAck method = 60<<16 | 80

	// basicReject is the AMQP method basic.reject, with which a consumer rejects one delivery.
	basicReject method = 60<<16 | 90

	// basicNack is the AMQP method basic.nack, which rejects deliveries or reports a failed
	// publish.
	basicNack method = 60<<16 | 120

	// confirmSelect is the AMQP method confirm.select, which turns on publisher confirms for a
	// channel.
	confirmSelect method = 85<<16 | 10

	// transactionSelect is the AMQP method tx.select, which turns on transactions for a channel.
	transactionSelect method = 90<<16 | 10
)

// A frame is one frame of AMQP 0-9-1.
type frame struct {
	// kind is the frame's type, such as methodFrame.
	kind byte

	// channel is the number of the frame's AMQP channel, or 0 for a frame about the whole
	// connection.
	channel uint16

	// payload is the frame's content, without the frame's header and end marker.
	payload []byte
}

// readFrame reads the next AMQP frame.
func readFrame(from *bufio.Reader) (frame, error) {
	head, err := from.Peek(7)
	if err != nil {
		return frame{}, err
	}
	f := frame{kind: head[0], channel: binary.BigEndian.Uint16(head[1:])}
	size := binary.BigEndian.Uint32(head[3:])
	if size > 1<<28 {
		return f, errors.New("invalid size of a frame")
	}
	raw, err := op.AppendRead(nil, from, int(7+size+1))
	if err != nil {
		return f, err
	}
	f.payload = raw[7 : 7+size]
	return f, nil
}

// encode returns the bytes that represent f on the wire.
func (f frame) encode() []byte {
	const end = 0xCE
	return fields{f.kind}.short(f.channel).longString(f.payload).octet(end)
}

// A fields is the payload of an AMQP frame while the payload is being built. Most of its methods
// append a value of the AMQP type that the method is named after, and return the longer payload.
type fields []byte

// call starts the payload of a method frame for the method m.
func call(m method) fields                  { return fields{}.long(uint32(m)) }
func (f fields) octet(v byte) fields        { return append(f, v) }
func (f fields) short(v uint16) fields      { return binary.BigEndian.AppendUint16(f, v) }
func (f fields) long(v uint32) fields       { return binary.BigEndian.AppendUint32(f, v) }
func (f fields) longLong(v uint64) fields   { return binary.BigEndian.AppendUint64(f, v) }
func (f fields) raw(b []byte) fields        { return append(f, b...) }
func (f fields) longString(b []byte) fields { return f.long(uint32(len(b))).raw(b) }

// on returns a method frame with the payload f for the given channel.
func (f fields) on(channel uint16) frame { return frame{methodFrame, channel, f} }

// shortString appends s as an AMQP short string. It truncates s to 255 bytes, the most that the
// type can hold. Names of queues and exchanges are checked for their length earlier, by [checked].
func (f fields) shortString(s string) fields {
	s = s[:min(len(s), 255)]
	return append(f.octet(byte(len(s))), s...)
}

// A decoder reads AMQP values from the payload of a frame. Once the payload has turned out to be
// too short, all further reads return zero values.
type decoder struct {
	// rest is the part of the payload that has not been read yet.
	rest []byte

	// err is not nil if the payload is malformed, or if the proxy cannot forward the request in it.
	err error
}

// bytes reads the next n bytes. If fewer are left, bytes sets d.err and returns nil.
func (d *decoder) bytes(n int) []byte {
	if n < 0 || n > len(d.rest) {
		d.rest = nil
		d.err = errors.New("a frame is too short")
		return nil
	}
	b := d.rest[:n:n]
	d.rest = d.rest[n:]
	return b
}

// number reads an unsigned big-endian integer of size bytes.
func (d *decoder) number(size int) (v uint64) {
	for _, b := range d.bytes(size) {
		v = v<<8 | uint64(b)
	}
	return v
}

func (d *decoder) octet() byte         { return byte(d.number(1)) }
func (d *decoder) shortString() string { return string(d.bytes(int(d.octet()))) }
func (d *decoder) longString() []byte  { return d.bytes(int(d.number(4))) }

// A table is an AMQP field table, such as the headers of a message, or an AMQP field array. The
// entries of an array have no names.
type table []entry

// An entry is one field of an AMQP table, or one element of an AMQP array.
type entry struct {
	// name is the field's name. It is empty for an element of an array.
	name string

	// kind is the letter that stands for the value's AMQP type, such as 'S' for a string.
	kind byte

	// value is the encoded value, without any length prefix. It is nil for a table or an array.
	value []byte

	// nested holds the entries of a value that is itself a table or an array.
	nested table
}

// These constants are the type letters of the AMQP values whose size is not fixed.
const (
	// textKind is the AMQP type letter of a string.
	textKind = 'S'

	// bytesKind is the AMQP type letter of a byte array.
	bytesKind = 'x'

	// tableKind is the AMQP type letter of a nested table.
	tableKind = 'F'

	// arrayKind is the AMQP type letter of an array.
	arrayKind = 'A'
)

// sizes maps the type letter of each fixed-size AMQP value to the value's size in bytes.
var sizes = map[byte]int{'V': 0, 't': 1, 'b': 1, 'B': 1, 's': 2, 'u': 2, 'I': 4, 'i': 4, 'f': 4, 'D': 5, 'l': 8, 'd': 8, 'T': 8}

func (d *decoder) table() table { return d.entries(tableKind) }

// entries reads a table if kind is tableKind, and an array if kind is arrayKind.
func (d *decoder) entries(kind byte) (t table) {
	inner := &decoder{rest: d.longString()}
	for len(inner.rest) > 0 && inner.err == nil {
		var e entry
		if kind == tableKind {
			e.name = inner.shortString()
		}
		e.kind = inner.octet()
		switch size, isFixed := sizes[e.kind]; {
		case isFixed:
			e.value = inner.bytes(size)
		case e.kind == textKind, e.kind == bytesKind:
			e.value = inner.longString()
		case e.kind == tableKind, e.kind == arrayKind:
			e.nested = inner.entries(e.kind)
		default:
			inner.err = errors.New("a table has a value of an unknown type")
		}
		t = append(t, e)
	}
	d.err = errors.Join(d.err, inner.err)
	return t
}

func (f fields) table(t table) fields { return f.entries(tableKind, t) }

// entries appends t as a table if kind is tableKind, and as an array if kind is arrayKind.
func (f fields) entries(kind byte, t table) fields {
	var inner fields
	for _, e := range t {
		if kind == tableKind {
			inner = inner.shortString(e.name)
		}
		switch inner = inner.octet(e.kind); e.kind {
		case textKind, bytesKind:
			inner = inner.longString(e.value)
		case tableKind, arrayKind:
			inner = inner.entries(e.kind, e.nested)
		default:
			inner = inner.raw(e.value)
		}
	}
	return f.longString(inner)
}

// get returns the encoded value of the entry with the given name, or nil if t has no such entry.
func (t table) get(name string) []byte {
	for _, e := range t {
		if e.name == name {
			return e.value
		}
	}
	return nil
}

// with returns a copy of t that ends with e, and has no other entry with the same name as e.
func (t table) with(e entry) (result table) {
	for _, old := range t {
		if old.name != e.name {
			result = append(result, old)
		}
	}
	return append(result, e)
}

// mapTexts replaces each string value s in t, and in the tables and arrays nested in t, by f(s).
func (t table) mapTexts(f func(string) string) {
	for i, e := range t {
		if e.kind == textKind {
			t[i].value = []byte(f(string(e.value)))
		}
		e.nested.mapTexts(f)
	}
}

// These constants are the bits in a content header that say which properties the message has. They
// are listed in the order in which the properties are encoded.
const (
	// hasContentType is set in a content header's flags if the message has the property
	// content-type.
	hasContentType = 1 << (15 - iota)

	// hasEncoding is set in a content header's flags if the message has the property
	// content-encoding.
	hasEncoding

	// hasHeaders is set in a content header's flags if the message has the property headers.
	hasHeaders

	// hasDeliveryMode is set in a content header's flags if the message has the property
	// delivery-mode.
	hasDeliveryMode

	// hasPriority is set in a content header's flags if the message has the property priority.
	hasPriority

	// hasCorrelationID is set in a content header's flags if the message has the property
	// correlation-id.
	hasCorrelationID

	// hasReplyTo is set in a content header's flags if the message has the property reply-to.
	hasReplyTo

	// hasExpiration is set in a content header's flags if the message has the property expiration.
	hasExpiration

	// hasMessageID is set in a content header's flags if the message has the property message-id.
	hasMessageID

	// hasTimestamp is set in a content header's flags if the message has the property timestamp.
	hasTimestamp

	// hasType is set in a content header's flags if the message has the property type.
	hasType
)

// A header is a decoded AMQP content header, the frame that follows basic.publish or basic.deliver
// and holds the message's properties.
type header struct {
	// bodySize is the total size of the message's body, in bytes.
	bodySize uint64

	// headers holds the AMQP property headers, a table of named values such as x-death.
	headers table

	// before holds the bytes of the frame's payload that precede the headers table.
	before []byte

	// after holds the bytes of the frame's payload that follow the headers table.
	after []byte

	// flags has a bit, such as hasHeaders, for each property that is present.
	flags uint64

	// isPersistent is true if the message's delivery mode is 2, persistent.
	isPersistent bool

	// expiration is the message's time to live in milliseconds, or "" if the message has none.
	expiration string

	// messageID is the AMQP property message-id, the ID that the publisher has given the message.
	messageID string

	// contentType is the AMQP property content-type, such as "application/json".
	contentType string

	// correlationID is the AMQP property correlation-id, which links a response to its request.
	correlationID string

	// replyTo is the AMQP property reply-to, the name of the queue for a response.
	replyTo string

	// messageType is the AMQP property type, the publisher's name for the kind of message.
	messageType string
}

// decodeHeader decodes the payload of a content header frame.
func decodeHeader(payload []byte) (header, error) {
	d := &decoder{rest: payload}
	d.bytes(4) // Skip the class ID and the unused weight field.
	h := header{bodySize: d.number(8), flags: d.number(2)}
	text := func(flag uint64) string {
		if h.flags&flag == 0 {
			return ""
		}
		return d.shortString()
	}
	h.contentType = text(hasContentType)
	text(hasEncoding)
	h.before = payload[:len(payload)-len(d.rest)]
	if h.flags&hasHeaders != 0 {
		h.headers = d.table()
	}
	h.after = d.rest
	h.isPersistent = h.flags&hasDeliveryMode != 0 && d.octet() == 2
	if h.flags&hasPriority != 0 {
		d.octet()
	}
	h.correlationID = text(hasCorrelationID)
	h.replyTo = text(hasReplyTo)
	h.expiration = text(hasExpiration)
	h.messageID = text(hasMessageID)
	if h.flags&hasTimestamp != 0 {
		d.bytes(8)
	}
	h.messageType = text(hasType)
	return h, d.err
}

// encode returns the payload of the content header frame. It reflects changes to h.headers, and
// keeps all other properties as they were decoded.
func (h header) encode() []byte {
	f := fields{}.raw(h.before)
	if h.flags&hasHeaders != 0 {
		f = f.table(h.headers)
	}
	return f.raw(h.after)
}
