package edit

import (
	"bytes"
	"go/token"
	"sort"
	"strings"

	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// encoding maps between a file's bytes on disk and its normalized text, which has LF
// line endings and no byte order mark. Fix generators see only the normalized text.
type encoding struct {
	bom  int   // length of the byte order mark
	crs  []int // offsets in the normalized text of the newlines that are CRLF on disk
	crlf bool  // most lines end in CRLF, so new ones do too
}

func normalize(disk []byte) ([]byte, encoding) {
	rest := bytes.TrimPrefix(disk, []byte("\uFEFF"))
	enc := encoding{bom: len(disk) - len(rest)}
	text := make([]byte, 0, len(rest))
	for line := range bytes.Lines(rest) {
		line, crlf := bytes.CutSuffix(line, []byte("\r\n"))
		text = append(text, line...)
		if crlf {
			enc.crs = append(enc.crs, len(text))
			text = append(text, '\n')
		}
	}
	enc.crlf = 2*len(enc.crs) > bytes.Count(text, []byte("\n"))
	return text, enc
}

func (enc encoding) diskOffset(text int) int {
	return enc.bom + text + sort.SearchInts(enc.crs, text)
}

func (enc encoding) textOffset(disk int) int {
	disk = max(disk-enc.bom, 0)
	return disk - sort.Search(len(enc.crs), func(i int) bool { return enc.crs[i]+i >= disk })
}

// diskEdit converts an edit of the normalized text into one of the bytes on disk.
func (enc encoding) diskEdit(e finding.Edit) finding.Edit {
	e.Start, e.End = enc.diskOffset(e.Start), enc.diskOffset(e.End)
	if enc.crlf {
		e.NewText = strings.ReplaceAll(e.NewText, "\n", "\r\n")
	}
	return e
}

// Offset returns the index in f.Text of a position.
func (f *File) Offset(pos token.Pos) int { return f.encoding.textOffset(f.tokens.Offset(pos)) }

// Advance returns the position that is n bytes of f.Text after pos. Use it instead of
// pos+n where a line break may lie in between, as in a raw string literal.
func (f *File) Advance(pos token.Pos, n int) token.Pos {
	return f.tokens.Pos(f.encoding.diskOffset(f.Offset(pos) + n))
}
