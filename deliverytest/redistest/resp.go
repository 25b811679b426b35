package redistest

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
)

// This file reads and writes RESP2 and RESP3.

// A kind is the first byte of a value.
type kind byte

const (
	simple    kind = '+'
	failure   kind = '-'
	integer   kind = ':'
	null      kind = '_'
	boolean   kind = '#'
	double    kind = ','
	bigNumber kind = '('

	bulk        kind = '$'
	bulkFailure kind = '!'
	verbatim    kind = '='

	array   kind = '*'
	set     kind = '~'
	mapping kind = '%'
	push    kind = '>'
)

// A value is a reply, or a part of one. The items of a mapping are its keys and values in turn.
type value struct {
	kind  kind
	text  string
	items []value
	// isAbsent is set for the nulls of RESP2, which are a bulk or an array.
	isAbsent bool
}

func (v value) isNull() bool    { return v.kind == null || v.isAbsent }
func (v value) isFailure() bool { return v.kind == failure || v.kind == bulkFailure }

// is reports whether v is the given status, such as OK.
func (v value) is(status string) bool { return v.kind == simple && v.text == status }

// texts returns the text of each item.
func (v value) texts() []string {
	texts := make([]string, len(v.items))
	for i, item := range v.items {
		texts[i] = item.text
	}
	return texts
}

var errProtocol = errors.New("it does not speak Redis's protocol")

// maxSize is the limit that Redis has for a string.
const maxSize = 512 << 20

// readValue returns the next value. Redis 6 may put a push between the items of another value; nested gets those.
func readValue(from *bufio.Reader, nested func(value)) (value, error) {
	line, err := from.ReadString('\n')
	if err != nil {
		return value{}, err
	}
	line, isWhole := strings.CutSuffix(line, "\r\n")
	if !isWhole || line == "" {
		return value{}, errProtocol
	}
	v := value{kind: kind(line[0])}
	size, err := strconv.Atoi(line[1:])
	hasSize := err == nil && size >= 0 && size <= maxSize
	switch v.kind {
	case simple, failure, integer, null, boolean, double, bigNumber:
		v.text = line[1:]
		return v, nil
	case bulk, bulkFailure, verbatim:
		if hasSize {
			v.text, err = readText(from, size)
			return v, err
		}
	case array, set, push:
		if hasSize {
			v.items, err = readItems(from, size, nested)
			return v, err
		}
	case mapping:
		if hasSize {
			v.items, err = readItems(from, 2*size, nested)
			return v, err
		}
	}
	v.isAbsent = line == "$-1" || line == "*-1"
	if v.isAbsent {
		return v, nil
	}
	return v, errProtocol
}

func readText(from *bufio.Reader, size int) (string, error) {
	var b strings.Builder
	if _, err := io.CopyN(&b, from, int64(size)+2); err != nil {
		return "", err
	}
	text, isWhole := strings.CutSuffix(b.String(), "\r\n")
	if !isWhole {
		return "", errProtocol
	}
	return text, nil
}

func readItems(from *bufio.Reader, count int, nested func(value)) (items []value, err error) {
	for len(items) < count {
		item, err := readValue(from, nested)
		switch {
		case err != nil:
			return nil, err
		case item.kind == push:
			nested(item)
		default:
			items = append(items, item)
		}
	}
	return items, nil
}

// readCommand returns the words of the next command, of which there is at least one.
func readCommand(from *bufio.Reader) ([]string, error) {
	v, err := readValue(from, func(value) {})
	if err != nil {
		return nil, err
	}
	if v.kind != array || len(v.items) == 0 {
		return nil, errProtocol
	}
	for _, item := range v.items {
		if item.kind != bulk || item.isAbsent {
			return nil, errProtocol
		}
	}
	return v.texts(), nil
}

func appendValue(b []byte, v value) []byte {
	if v.isAbsent {
		return fmt.Appendf(b, "%c-1\r\n", v.kind)
	}
	switch v.kind {
	case bulk, bulkFailure, verbatim:
		return fmt.Appendf(b, "%c%d\r\n%s\r\n", v.kind, len(v.text), v.text)
	case array, set, push:
		b = fmt.Appendf(b, "%c%d\r\n", v.kind, len(v.items))
	case mapping:
		b = fmt.Appendf(b, "%c%d\r\n", v.kind, len(v.items)/2)
	default:
		return fmt.Appendf(b, "%c%s\r\n", v.kind, v.text)
	}
	for _, item := range v.items {
		b = appendValue(b, item)
	}
	return b
}

func appendCommand(b []byte, words []string) []byte {
	v := value{kind: array}
	for _, word := range words {
		v.items = append(v.items, value{kind: bulk, text: word})
	}
	return appendValue(b, v)
}
