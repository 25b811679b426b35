// Package textfile finds and decodes the text files that users keep beside their
// code, such as settings, baselines and migrations, within size limits.
package textfile

import (
	"fmt"
	"io"
	"io/fs"
	"os"
	"strings"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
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

// Decode converts UTF-8, or UTF-16 with a byte order mark, to UTF-8 with LF line endings and no
// such mark. Bytes of other ASCII-compatible encodings are kept as they are.
func Decode(data []byte) (string, error) {
	data, _, err := transform.Bytes(unicode.BOMOverride(transform.Nop), data)
	if err != nil {
		return "", err
	}
	text := lineEndings.Replace(string(data)) // the YAML library miscounts other lines
	if before, _, hasNUL := strings.Cut(text, "\x00"); hasNUL {
		return "", fmt.Errorf("line %d has a NUL byte: save the file as UTF-8 text", 1+strings.Count(before, "\n"))
	}
	// Concatenated files have byte order marks at the start of later lines too.
	return strings.ReplaceAll(strings.TrimLeft(text, "\ufeff"), "\n\ufeff", "\n"), nil
}
