package redistest

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
)

// This file reads and writes the Redis protocol, in its versions RESP2 and RESP3.

// A kind is the type of a RESP value, represented by the byte that starts the value on the wire.
type kind byte

const (
	// simple is the RESP type of a one-line status, such as OK.
	simple kind = '+'

	// failure is the RESP type of a one-line error message.
	failure kind = '-'

	// integer is the RESP type of a signed 64-bit integer.
	integer kind = ':'

	// null is the type of RESP3's null value.
	null kind = '_'

	// boolean is the RESP3 type of a truth value, whose text is "t" or "f".
	boolean kind = '#'

	// double is the RESP3 type of a floating-point number.
	double kind = ','

	// bigNumber is the RESP3 type of an integer of any size.
	bigNumber kind = '('

	// bulk is the RESP type of a string with a length prefix, which may hold any bytes.
	bulk kind = '$'

	// bulkFailure is the RESP3 type of an error message with a length prefix.
	bulkFailure kind = '!'

	// verbatim is the RESP3 type of a string that starts with its format, such as "txt:".
	verbatim kind = '='

	// array is the RESP type of an ordered list of values.
	array kind = '*'

	// set is the RESP3 type of an unordered collection of values.
	set kind = '~'

	// mapping is the RESP3 type of a map from values to values.
	mapping kind = '%'

	// push is the RESP3 type of a message that the server sends unasked, such as a Pub/Sub message.
	push kind = '>'
)

// A value is a RESP value: a command, a reply, a push message, or an element of any of these.
type value struct {
	// kind is the value's RESP type.
	kind kind

	// text is the content of a value that is not a collection, such as "OK" or "12".
	text string

	// items holds the elements of a collection. For a map it holds keys and values alternately.
	items []value

	// isAbsent is true for a null in RESP2, which is sent as a bulk string or an array of length
	// -1.
	isAbsent bool
}

func (v value) isNull() bool    { return v.kind == null || v.isAbsent }
func (v value) isFailure() bool { return v.kind == failure || v.kind == bulkFailure }

// is reports whether v is a simple string with the given text, such as "OK".
func (v value) is(status string) bool { return v.kind == simple && v.text == status }

// texts returns the text of each element of the collection v.
func (v value) texts() []string {
	texts := make([]string, len(v.items))
	for i, item := range v.items {
		texts[i] = item.text
	}
	return texts
}

// errProtocol is the error for bytes that are not valid RESP.
var errProtocol = errors.New("it does not speak Redis's protocol")

// maxSize is the largest size of a string that Redis accepts. The parser also uses it to limit the
// number of elements in a collection.
const maxSize = 512 << 20

// readValue reads the next RESP value. Redis 6 may put a push message between the elements of
// another value. readValue passes such a push message to nested, and leaves it out of the result.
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

// readText reads the size bytes of a bulk string, and the CRLF that follows them.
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

// readItems reads the count elements of a collection. It passes any push message between the
// elements to nested, without counting the message.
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

// readCommand reads a client's next command, and returns the verb and the arguments. Unless there
// is an error, the result has at least one word.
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

// appendValue appends the RESP encoding of v to b.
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

// appendCommand appends the RESP encoding of a command, an array of bulk strings, to b.
func appendCommand(b []byte, words []string) []byte {
	v := value{kind: array}
	for _, word := range words {
		v.items = append(v.items, value{kind: bulk, text: word})
	}
	return appendValue(b, v)
}
