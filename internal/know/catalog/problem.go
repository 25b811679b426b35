package catalog

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/yamlfile"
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
		message += yamlfile.OddSpaceHint(p.data)
	}
	p.errs = append(p.errs, &Error{File: p.file, Line: line, Message: message})
}

func (p *problems) source(line int) string {
	return fmt.Sprintf("%s:%d", p.file, line)
}

func (p *problems) err() error {
	return errors.Join(p.errs...)
}
