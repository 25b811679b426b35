package report

import (
	"strings"
	"unicode"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
)

// source reads files once and hands out their lines.
type source struct {
	read  func(string) ([]byte, error)
	files memo.Map[string, sourceFile]
}

// A sourceFile is empty if it can't be read, and is then shown without its source lines.
type sourceFile struct {
	data  []byte
	lines []string
}

func newSource(read func(string) ([]byte, error)) *source { return &source{read: read} }

func (s *source) lines(file string) []string { return memo.Get(&s.files, file, s.load).lines }
func (s *source) data(file string) []byte    { return memo.Get(&s.files, file, s.load).data }

func (s *source) load(file string) sourceFile {
	if s.read == nil {
		return sourceFile{}
	}
	data, err := s.read(file)
	if err != nil {
		return sourceFile{}
	}
	return sourceFile{append([]byte{}, data...), strings.Split(strings.TrimSuffix(string(data), "\n"), "\n")}
}

// longest is how many bytes of a source line are shown.
const longest = 400

// line is the n-th line of a file without its white space at the end. A very long
// one, such as data in generated code, is cut.
func (s *source) line(file string, n int) string {
	if !s.has(file, n) {
		return ""
	}
	text := strings.TrimRight(s.lines(file)[n-1], " \t\r")
	if len(text) > longest {
		text = strings.ToValidUTF8(text[:longest], "") + "…"
	}
	return text
}

func (s *source) has(file string, n int) bool { return 1 <= n && n <= len(s.lines(file)) }

// tab is the width of a tab in printed source.
const tab = 4

// Printable replaces tabs by spaces, and other control characters by U+FFFD, so that
// text from the user cannot act on a terminal or a log.
func Printable(text string) string {
	text = strings.ReplaceAll(text, "\t", strings.Repeat(" ", tab))
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return unicode.ReplacementChar
		}
		return r
	}, text)
}

// width is the printed width of a line before a byte column; without a column,
// that of its indentation.
func (s *source) width(file string, n, column int) int {
	text := s.line(file, n)
	if column <= 0 {
		column = len(text) - len(strings.TrimLeft(text, " \t")) + 1
	}
	return len([]rune(Printable(text[:min(column-1, len(text))])))
}

// printableLines is like Printable, but keeps line breaks.
func printableLines(text string) string {
	return strings.Join(slicex.Map(strings.Split(text, "\n"), Printable), "\n")
}
