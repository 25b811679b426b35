package rabbitmqtest

import (
	"bufio"
	"encoding/binary"
	"errors"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file reads and writes the frames of AMQP 0-9-1. The client library keeps its own code for that private.

// The types of frames.
const (
	methodFrame    = 1
	headerFrame    = 2
	bodyFrame      = 3
	heartbeatFrame = 8
)

// A method is the number of a class, followed by that of one of its methods.
type method uint32

const (
	connectionStartOk method = 10<<16 | 11
	connectionTuneOk  method = 10<<16 | 31
	connectionOpen    method = 10<<16 | 40
	connectionClose   method = 10<<16 | 50
	connectionCloseOk method = 10<<16 | 51
	channelOpen       method = 20<<16 | 10
	channelFlow       method = 20<<16 | 20
	channelFlowOk     method = 20<<16 | 21
	channelClose      method = 20<<16 | 40
	channelCloseOk    method = 20<<16 | 41
	exchangeDeclare   method = 40<<16 | 10
	exchangeDeclareOk method = 40<<16 | 11
	exchangeDelete    method = 40<<16 | 20
	exchangeBind      method = 40<<16 | 30
	exchangeBindOk    method = 40<<16 | 31
	exchangeUnbind    method = 40<<16 | 40
	queueDeclare      method = 50<<16 | 10
	queueDeclareOk    method = 50<<16 | 11
	queueBind         method = 50<<16 | 20
	queueBindOk       method = 50<<16 | 21
	queuePurge        method = 50<<16 | 30
	queueDelete       method = 50<<16 | 40
	queueUnbind       method = 50<<16 | 50
	basicQos          method = 60<<16 | 10
	basicConsume      method = 60<<16 | 20
	basicCancel       method = 60<<16 | 30
	basicCancelOk     method = 60<<16 | 31
	basicPublish      method = 60<<16 | 40
	basicReturn       method = 60<<16 | 50
	basicDeliver      method = 60<<16 | 60
	basicGet          method = 60<<16 | 70
	basicAck          method = 60<<16 | 80
	basicReject       method = 60<<16 | 90
	basicNack         method = 60<<16 | 120
	confirmSelect     method = 85<<16 | 10
	transactionSelect method = 90<<16 | 10
)

type frame struct {
	kind    byte
	channel uint16
	payload []byte
}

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

func (f frame) encode() []byte {
	const end = 0xCE
	return fields{f.kind}.short(f.channel).longString(f.payload).octet(end)
}

// fields builds a payload.
type fields []byte

func call(m method) fields                  { return fields{}.long(uint32(m)) }
func (f fields) octet(v byte) fields        { return append(f, v) }
func (f fields) short(v uint16) fields      { return binary.BigEndian.AppendUint16(f, v) }
func (f fields) long(v uint32) fields       { return binary.BigEndian.AppendUint32(f, v) }
func (f fields) longLong(v uint64) fields   { return binary.BigEndian.AppendUint64(f, v) }
func (f fields) raw(b []byte) fields        { return append(f, b...) }
func (f fields) longString(b []byte) fields { return f.long(uint32(len(b))).raw(b) }
func (f fields) on(channel uint16) frame    { return frame{methodFrame, channel, f} }

// shortString cuts s if it must. Names are checked before that.
func (f fields) shortString(s string) fields {
	s = s[:min(len(s), 255)]
	return append(f.octet(byte(len(s))), s...)
}

// A decoder reads a payload. After an error it returns zeros.
type decoder struct {
	rest []byte
	err  error
}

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

func (d *decoder) number(size int) (v uint64) {
	for _, b := range d.bytes(size) {
		v = v<<8 | uint64(b)
	}
	return v
}

func (d *decoder) octet() byte         { return byte(d.number(1)) }
func (d *decoder) shortString() string { return string(d.bytes(int(d.octet()))) }
func (d *decoder) longString() []byte  { return d.bytes(int(d.number(4))) }

// A table is a table or an array. The entries of an array have no names.
type table []entry

// An entry has its value without the size, or else a nested table.
type entry struct {
	name   string
	kind   byte
	value  []byte
	nested table
}

// The kinds of entries that have no fixed size.
const textKind, bytesKind, tableKind, arrayKind = 'S', 'x', 'F', 'A'

var sizes = map[byte]int{'V': 0, 't': 1, 'b': 1, 'B': 1, 's': 2, 'u': 2, 'I': 4, 'i': 4, 'f': 4, 'D': 5, 'l': 8, 'd': 8, 'T': 8}

func (d *decoder) table() table { return d.entries(tableKind) }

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

// get returns the value of an entry, or nil.
func (t table) get(name string) []byte {
	for _, e := range t {
		if e.name == name {
			return e.value
		}
	}
	return nil
}

// with returns t with e in place of any entry of that name.
func (t table) with(e entry) (result table) {
	for _, old := range t {
		if old.name != e.name {
			result = append(result, old)
		}
	}
	return append(result, e)
}

// mapTexts replaces each text in t.
func (t table) mapTexts(f func(string) string) {
	for i, e := range t {
		if e.kind == textKind {
			t[i].value = []byte(f(string(e.value)))
		}
		e.nested.mapTexts(f)
	}
}

// The flags of the properties of a message, in the order in which they are stored.
const (
	hasContentType = 1 << (15 - iota)
	hasEncoding
	hasHeaders
	hasDeliveryMode
	hasPriority
	hasCorrelationID
	hasReplyTo
	hasExpiration
	hasMessageID
	hasTimestamp
	hasType
)

// A header is the frame that follows a publish or a delivery.
type header struct {
	bodySize uint64
	headers  table
	// before and after hold the rest of the frame.
	before, after         []byte
	flags                 uint64
	isPersistent          bool
	expiration, messageID string

	contentType, correlationID, replyTo, messageType string
}

func decodeHeader(payload []byte) (header, error) {
	d := &decoder{rest: payload}
	d.bytes(4) // the class and the weight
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

func (h header) encode() []byte {
	f := fields{}.raw(h.before)
	if h.flags&hasHeaders != 0 {
		f = f.table(h.headers)
	}
	return f.raw(h.after)
}
