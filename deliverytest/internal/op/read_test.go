package op

import (
	"io"
	"strings"
	"testing"
)

func TestAppendRead(t *testing.T) {
	text := strings.Repeat("0123456789", 10_000)
	for _, n := range []int{0, 1, 16 << 10, 16<<10 + 1, len(text)} {
		r := strings.NewReader(text)
		got, err := AppendRead([]byte("head"), r, n)
		if err != nil || string(got) != "head"+text[:n] || r.Len() != len(text)-n {
			t.Errorf("reading %d bytes gives %d bytes and leaves %d, %v", n, len(got), r.Len(), err)
		}
	}
}

// An emptyReader has no data, and records the size of the buffer that it was asked to fill.
type emptyReader struct {
	// asked is the length of the buffer in the last call of Read.
	asked int
}

func (r *emptyReader) Read(p []byte) (int, error) {
	r.asked = len(p)
	return 0, io.EOF
}

func TestAppendReadDoesNotTrustTheSize(t *testing.T) {
	r := new(emptyReader)
	if _, err := AppendRead(nil, r, 1<<28); err != io.ErrUnexpectedEOF || r.asked > 1<<20 {
		t.Errorf("got the error %v, and a buffer of %d bytes", err, r.asked)
	}
}
