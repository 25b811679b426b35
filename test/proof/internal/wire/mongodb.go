package wire

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"io"
	"slices"
)

const (
	opMsg = 2013
	// commandAt is the offset of a command's name in an OP_MSG. It follows the header, the flags, the
	// kind of the section, the size of its document and the type of the first field.
	commandAt = 16 + 4 + 1 + 4 + 1
)

var mongoRequests = []string{"find", "insert", "update", "delete", "commitTransaction"}

// mongoDB counts the commands that read, write or commit.
func mongoDB(g *Gate, from *bufio.Reader, to io.Writer) error {
	for {
		head, err := from.Peek(4)
		if err != nil {
			return err
		}
		message := make([]byte, binary.LittleEndian.Uint32(head))
		if _, err := io.ReadFull(from, message); err != nil {
			return err
		}
		if binary.LittleEndian.Uint32(message[12:]) == opMsg {
			name, _, _ := bytes.Cut(message[commandAt:], []byte{0})
			if slices.Contains(mongoRequests, string(name)) && !g.pass(Request{Database, string(name)}) {
				return io.EOF
			}
		}
		if _, err := to.Write(message); err != nil {
			return err
		}
	}
}
