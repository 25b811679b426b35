package mysqltest

import (
	"bufio"
	"encoding/binary"
	"errors"
	"io"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file reads and writes the packets of MySQL's client/server protocol.

// A command is the first byte of a client's request, and says what kind of request it is.
type command byte

const (
	// comQuit ends the session.
	comQuit command = 0x01
	// comInitDB selects the session's default database, as USE does.
	comInitDB command = 0x02
	// comQuery executes SQL text.
	comQuery command = 0x03
	// comPing asks the server for an OK packet, which carries the session's status flags.
	comPing command = 0x0e
	// comPrepare creates a prepared statement from SQL text.
	comPrepare command = 0x16
	// comExecute executes a prepared statement.
	comExecute command = 0x17
	// comSendLongData sends a part of a long parameter value for a prepared statement. The server
	// does not respond.
	comSendLongData command = 0x18
	// comCloseStatement deallocates a prepared statement. The server does not respond.
	comCloseStatement command = 0x19
	// comResetStatement discards the long parameter values that were sent for a prepared statement.
	comResetStatement command = 0x1a
	// comSetOption allows or forbids several statements in one request.
	comSetOption command = 0x1b
	// comResetConnection rolls back, releases all locks, and resets the session's state.
	comResetConnection command = 0x1f
)

// with returns the payload of a request that consists of the command c and its argument text.
func (c command) with(text string) []byte { return append([]byte{byte(c)}, text...) }

// These are the first bytes of the response packets that carry no column and no row.
const (
	// okHeader starts an OK packet, which reports that a statement has succeeded.
	okHeader = 0x00
	// fileHeader starts the server's request for a client's file, after LOAD DATA LOCAL.
	fileHeader = 0xfb
	// eofHeader starts an EOF packet, which ends a list of columns or rows.
	eofHeader = 0xfe
	// errHeader starts an error packet.
	errHeader = 0xff
)

// A status holds the flags about a session's state that the server sends at the end of each result.
type status uint16

const (
	// inTransaction is set while the session has an open transaction.
	inTransaction status = 0x0001
	// autocommit is set while the session is in autocommit mode.
	autocommit status = 0x0002
	// moreResults is set if another result follows in the same response.
	moreResults status = 0x0008
	// noBackslashEscapes is set while the session's SQL mode makes a backslash in a string an
	// ordinary character.
	noBackslashEscapes status = 0x0200
)

// has reports whether the given flag is set in s.
func (s status) has(flag status) bool { return s&flag != 0 }

// maxPiece is the largest number of payload bytes in one packet. After a packet of exactly this
// size, the payload continues in the next packet.
const maxPiece = 1<<24 - 1

// A packet is one whole payload, which may have taken several packets on the wire.
type packet struct {
	// payload is the content, without any packet headers.
	payload []byte
	// next is the sequence number that the following packet must have.
	next byte
}

// errMalformed is the error for a packet from the server that is empty or too short for its fields.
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
		p.payload, err = op.AppendRead(p.payload, from, size)
		if err != nil || size < maxPiece {
			return p, err
		}
	}
}

// writePackets writes the payloads as packets, with sequence numbers that start at first, and
// splits any payload that is too long for one packet. It returns the next unused sequence number.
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

// errorPacket returns the payload of an error packet with the given error number, SQLSTATE and
// message.
func errorPacket(code errorCode, state, text string) []byte {
	return append(binary.LittleEndian.AppendUint16([]byte{errHeader}, uint16(code)), "#"+state+text...)
}

// okPacket returns the payload of an OK packet that has the status s, and no affected rows.
func okPacket(s status) []byte { return []byte{okHeader, 0, 0, byte(s), byte(s >> 8), 0, 0} }

// errorText returns the message in the payload of an error packet.
func errorText(payload []byte) string {
	f := fields{rest: payload}
	f.take(3)
	if len(f.rest) > 0 && f.rest[0] == '#' {
		f.take(6)
	}
	return string(f.rest)
}

// fields reads the fields of a payload from left to right. A read past the end of the payload
// returns a zero value and sets isShort, so a caller needs to check only once.
type fields struct {
	// rest is the part of the payload that has not been read.
	rest []byte
	// isShort is true once a read has gone past the end of the payload.
	isShort bool
}

// take reads the next n bytes of the payload. It returns nil if fewer bytes are left.
func (f *fields) take(n int) (taken []byte) {
	if n < 0 || n > len(f.rest) {
		f.rest = nil
		f.isShort = true
		return nil
	}
	taken, f.rest = f.rest[:n], f.rest[n:]
	return taken
}

// integer reads a little-endian unsigned integer of size bytes.
func (f *fields) integer(size int) (n uint64) {
	for i, b := range f.take(size) {
		n |= uint64(b) << (8 * i)
	}
	return n
}

// varying reads a length-encoded integer, whose first byte is either the value or says how many
// bytes follow.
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

// text reads a string that ends with a zero byte, or at the end of the payload.
func (f *fields) text() string {
	for i, b := range f.rest {
		if b == 0 {
			return string(f.take(i + 1)[:i])
		}
	}
	return string(f.take(len(f.rest)))
}
