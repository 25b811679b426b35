package op

import (
	"bufio"
	"bytes"
	"net"
)

// A buffered is a connection whose first bytes have already been read into a buffer. Its Read
// method returns the buffered bytes first.
type buffered struct {
	// Conn is the client's connection, which serves all methods other than Read.
	net.Conn

	// from is the buffered reader of Conn.
	from *bufio.Reader
}

func (b buffered) Read(p []byte) (int, error) { return b.from.Read(p) }

// EndAnyTLS waits for the first byte of a client that speaks first, as in HTTP, and calls [EndTLS] if
// that byte begins a TLS handshake. The proxy writes plain text to plain, and reads only through from.
func EndAnyTLS(conn net.Conn) (plain net.Conn, from *bufio.Reader) {
	const handshake = 0x16
	from = bufio.NewReader(conn)
	if first, _ := from.Peek(1); bytes.Equal(first, []byte{handshake}) {
		conn = EndTLS(buffered{conn, from})
		from = bufio.NewReader(conn)
	}
	return conn, from
}
