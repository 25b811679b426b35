package op

import (
	"io"
	"slices"
)

// AppendRead reads exactly n bytes from r, and appends them to b. If r ends too early, the error is
// [io.ErrUnexpectedEOF].
//
// Proxies use AppendRead for a size that a client has sent. The buffer grows as the bytes arrive, so
// a client that speaks another protocol cannot make a proxy allocate hundreds of megabytes.
func AppendRead(b []byte, r io.Reader, n int) ([]byte, error) {
	const firstChunk = 16 << 10
	for n > 0 {
		start := len(b)
		chunk := min(n, max(firstChunk, start))
		b = slices.Grow(b, chunk)[:start+chunk]
		if _, err := io.ReadFull(r, b[start:]); err == io.EOF {
			return nil, io.ErrUnexpectedEOF
		} else if err != nil {
			return nil, err
		}
		n -= chunk
	}
	return b, nil
}
