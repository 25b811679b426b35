package catalog

import (
	"bytes"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"unicode/utf8"
)

// Error is one mistake in a catalog or configuration file.
type Error struct {
	File    string
	Line    int
	Message string
}

func (e *Error) Error() string {
	return fmt.Sprintf("%s:%d: %s", e.File, e.Line, e.Message)
}

// errorAt makes an error of a "file:line" source.
func errorAt(source, format string, args ...any) error {
	colon := max(strings.LastIndexByte(source, ':'), 0)
	line, _ := strconv.Atoi(strings.TrimPrefix(source[colon:], ":"))
	return &Error{File: source[:colon], Line: line, Message: fmt.Sprintf(format, args...)}
}

// problems collects the mistakes of one file, so that all are told at once.
type problems struct {
	file string
	data []byte // the contents of the file, once it is parsed
	errs []error
}

func (p *problems) add(line int, format string, args ...any) {
	message := fmt.Sprintf(format, args...)
	if len(p.errs) == 0 {
		message += oddSpaceHint(p.data)
	}
	p.errs = append(p.errs, &Error{File: p.file, Line: line, Message: message})
}

// oddSpace matches a character that only looks like a space, in the indentation or around the colon
// of a key. Text that is pasted from a web page often has no-break spaces there.
var oddSpace = regexp.MustCompile(`(?m)^[ -]*[^\s#"']*?([\x{A0}\x{2000}-\x{200B}\x{202F}\x{3000}])`)

// oddSpaceHint names the first odd space of text, which may be the invisible cause of an error.
func oddSpaceHint(text []byte) string {
	m := oddSpace.FindSubmatchIndex(text)
	if m == nil {
		return ""
	}
	space, _ := utf8.DecodeRune(text[m[2]:])
	line := bytes.Count(text[:m[2]], []byte("\n")) + 1
	return fmt.Sprintf("; line %d has the character %U, which YAML does not read as a space", line, space)
}

func (p *problems) source(line int) string {
	return fmt.Sprintf("%s:%d", p.file, line)
}

func (p *problems) err() error {
	return errors.Join(p.errs...)
}
