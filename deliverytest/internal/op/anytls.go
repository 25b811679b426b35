package op

import (
	"bufio"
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

// BeginsTLS reports whether the first bytes from a client begin a TLS handshake.
func BeginsTLS(first []byte) bool {
	const handshake = 0x16
	return len(first) > 0 && first[0] == handshake
}

// EndAnyTLS waits for the first byte of a client that speaks first, as in HTTP, and calls [EndTLS] if
// that byte begins a TLS handshake. The proxy must write to the connection plain, and read only from
// the reader from, which holds that first byte.
func EndAnyTLS(conn net.Conn) (plain net.Conn, from *bufio.Reader) {
	from = bufio.NewReader(conn)
	if first, _ := from.Peek(1); BeginsTLS(first) {
		conn = EndTLS(buffered{conn, from})
		from = bufio.NewReader(conn)
	}
	return conn, from
}
