package textfile

import (
	"encoding/binary"
	"fmt"
	"strings"
	"testing"
)

// At the start of a file of even length, a NUL looks like half a character of UTF-16.
func TestDecodeStrayNUL(t *testing.T) {
	for _, text := range []string{"-- a\r\nCREATE TABLE t (id text);\n", "-- ab\rCREATE TABLE t (id text);\n\n"} {
		for at, line := range map[int]int{0: 1, 1: 1, 2: 1, 10: 2} {
			_, err := Decode([]byte(text[:at] + "\x00" + text[at:]))
			if want := fmt.Sprintf("line %d has a NUL byte", line); err == nil || !strings.HasSuffix(err.Error(), want) {
				t.Errorf("%q with a NUL at %d: got %v, want %q", text, at, err, want)
			}
		}
	}
}

func TestDecodeUTF16WithLittleASCII(t *testing.T) {
	want := "#" + strings.Repeat("訂單", 50) + "\n"
	var data []byte
	for _, r := range want {
		data = binary.LittleEndian.AppendUint16(data, uint16(r))
	}
	if got, err := Decode(data); got != want || err != nil {
		t.Errorf("got %q and %v", got, err)
	}
}
