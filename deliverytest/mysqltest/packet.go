package mysqltest

import (
	"bufio"
	"encoding/binary"
	"errors"
	"io"

	"github.com/deliverylint/deliverylint/deliverytest/internal/testdb"
)

// This file reads and writes the packets of the protocol.

// A command is the first byte of a request.
type command byte

const (
	comQuit            command = 0x01
	comInitDB          command = 0x02
	comQuery           command = 0x03
	comPing            command = 0x0e
	comPrepare         command = 0x16
	comExecute         command = 0x17
	comSendLongData    command = 0x18
	comCloseStatement  command = 0x19
	comResetStatement  command = 0x1a
	comSetOption       command = 0x1b
	comResetConnection command = 0x1f
)

func (c command) with(text string) []byte { return append([]byte{byte(c)}, text...) }

// The first bytes of the packets in an answer that are no data.
const (
	okHeader   = 0x00
	fileHeader = 0xfb
	eofHeader  = 0xfe
	errHeader  = 0xff
)

// A status holds the flags with which a server ends a result.
type status uint16

const (
	inTransaction      status = 0x0001
	autocommit         status = 0x0002
	moreResults        status = 0x0008
	noBackslashEscapes status = 0x0200
)

func (s status) has(flag status) bool { return s&flag != 0 }

// maxPiece is the size from which a payload goes on in the next packet.
const maxPiece = 1<<24 - 1

// A packet is a whole payload. next is the sequence number of the one that follows it.
type packet struct {
	payload []byte
	next    byte
}

var errMalformed = errors.New("a packet is malformed")

// readPacket reads one payload, which may span several packets on the wire.
func readPacket(from io.Reader) (p packet, err error) {
	for {
		var head [4]byte
		if _, err := io.ReadFull(from, head[:]); err != nil {
			return p, err
		}
		size := int(binary.LittleEndian.Uint32(head[:]) & maxPiece)
		p.next = head[3] + 1
		p.payload, err = testdb.AppendRead(p.payload, from, size)
		if err != nil || size < maxPiece {
			return p, err
		}
	}
}

// writePackets numbers them from first on, and returns the next number.
func writePackets(to io.Writer, first byte, payloads ...[]byte) (next byte, err error) {
	w := bufio.NewWriter(to)
	next = first
	for _, rest := range payloads {
		for size := maxPiece; size == maxPiece; next++ {
			size = min(len(rest), maxPiece)
			w.Write([]byte{byte(size), byte(size >> 8), byte(size >> 16), next})
			w.Write(rest[:size])
			rest = rest[size:]
		}
	}
	return next, w.Flush()
}

func errorPacket(code errorCode, state, text string) []byte {
	return append(binary.LittleEndian.AppendUint16([]byte{errHeader}, uint16(code)), "#"+state+text...)
}

func okPacket(s status) []byte { return []byte{okHeader, 0, 0, byte(s), byte(s >> 8), 0, 0} }

// errorText returns the message in the packet of an error.
func errorText(payload []byte) string {
	f := fields{rest: payload}
	f.take(3)
	if len(f.rest) > 0 && f.rest[0] == '#' {
		f.take(6)
	}
	return string(f.rest)
}

// fields takes a payload apart. Past its end, it returns zeros and sets isShort.
type fields struct {
	rest    []byte
	isShort bool
}

func (f *fields) take(n int) (taken []byte) {
	if n < 0 || n > len(f.rest) {
		f.rest = nil
		f.isShort = true
		return nil
	}
	taken, f.rest = f.rest[:n], f.rest[n:]
	return taken
}

// integer takes one of the given size.
func (f *fields) integer(size int) (n uint64) {
	for i, b := range f.take(size) {
		n |= uint64(b) << (8 * i)
	}
	return n
}

// varying takes an integer whose first byte tells its size.
func (f *fields) varying() uint64 {
	switch first := f.integer(1); first {
	case 0xfc:
		return f.integer(2)
	case 0xfd:
		return f.integer(3)
	case 0xfe:
		return f.integer(8)
	default:
		return first
	}
}

// text takes a string that ends with a zero, or with the payload.
func (f *fields) text() string {
	for i, b := range f.rest {
		if b == 0 {
			return string(f.take(i + 1)[:i])
		}
	}
	return string(f.take(len(f.rest)))
}
