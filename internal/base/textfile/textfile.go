// Package textfile finds and decodes the text files that users keep beside their
// code, such as settings, baselines and migrations, within size limits.
package textfile

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"strings"
	"unicode/utf16"
)

// MiB is the unit of size limits.
const MiB = 1 << 20

// Read returns the undecoded contents of a file of at most limit bytes.
// Errors are of type *fs.PathError.
func Read(path string, limit int64) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	if info, err := f.Stat(); err == nil && info.Size() > limit {
		return nil, tooLarge(path, limit)
	}
	data, err := io.ReadAll(io.LimitReader(f, limit+1)) // a pipe has no size
	if int64(len(data)) > limit {
		return nil, tooLarge(path, limit)
	}
	return data, err
}

func tooLarge(path string, limit int64) error {
	return &fs.PathError{Op: "read", Path: path, Err: fmt.Errorf("file is larger than the limit of %d MiB", limit/MiB)}
}

var lineEndings = strings.NewReplacer("\r\n", "\n", "\r", "\n")

// Decode converts UTF-8 or UTF-16 data to UTF-8 with LF line endings and no byte
// order mark. Bytes of other ASCII-compatible encodings are kept as they are.
func Decode(data []byte) (string, error) {
	text := string(data)
	if order := utf16Order(data); order != nil {
		if len(data)%2 != 0 {
			return "", errors.New("truncated UTF-16 text")
		}
		units := make([]uint16, len(data)/2)
		for i := range units {
			units[i] = order.Uint16(data[2*i:])
		}
		text = string(utf16.Decode(units))
	}
	if before, _, hasNUL := strings.Cut(text, "\x00"); hasNUL {
		return "", fmt.Errorf("not UTF-8 or UTF-16 text: line %d has a NUL byte", 1+strings.Count(lineEndings.Replace(before), "\n"))
	}
	if strings.Contains(text, "\r") {
		text = lineEndings.Replace(text)
	}
	// Concatenated files have byte order marks at the start of later lines too.
	return strings.ReplaceAll(strings.TrimLeft(text, "\ufeff"), "\n\ufeff", "\n"), nil
}

// utf16Order returns the byte order of UTF-16 data, or nil for other data.
// Without a byte order mark, the first character must be ASCII, and so must another, such as
// a line ending. A single NUL is a stray one in UTF-8 text.
func utf16Order(data []byte) binary.ByteOrder {
	hasASCII := func() bool { return bytes.Count(data, []byte{0}) > 1 }
	switch {
	case len(data) < 2:
		return nil
	case bytes.HasPrefix(data, []byte{0xff, 0xfe}), data[0] != 0 && data[1] == 0 && hasASCII():
		return binary.LittleEndian
	case bytes.HasPrefix(data, []byte{0xfe, 0xff}), data[0] == 0 && data[1] != 0 && hasASCII():
		return binary.BigEndian
	}
	return nil
}
