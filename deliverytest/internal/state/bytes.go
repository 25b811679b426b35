package state

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// This file splits binary values, such as Protocol Buffers, into fields or words. Otherwise one
// generated ID in a message body would have the whole body replaced by a placeholder.

// A protobufField is one field of a message in the wire format of Protocol Buffers.
type protobufField struct {
	// number is the field's number in the message definition.
	number uint64
	// value is the value of a varint field, and 0 for any other field.
	value uint64
	// content holds the bytes of a length-delimited or fixed-size field. It is nil for a varint.
	content []byte
}

// parseProtobuf returns the top-level fields of a body in the wire format of Protocol Buffers, or
// nil if the body is not in that format.
func parseProtobuf(body []byte) (fields []protobufField) {
	const varint, fixed64, sized, fixed32 = 0, 1, 2, 5
	if len(body) == 0 || body[0] >= ' ' {
		// Treat a body with a printable first byte as text. A Protocol Buffers message starts with
		// such a byte only if its fields 1 to 3 are all empty.
		return nil
	}
	number := func() (uint64, bool) {
		v, n := binary.Uvarint(body)
		body = body[max(n, 0):]
		return v, n > 0
	}
	for len(body) > 0 {
		tag, ok := number()
		f := protobufField{number: tag >> 3}
		size := map[uint64]uint64{fixed64: 8, fixed32: 4}[tag&7]
		switch tag & 7 {
		case varint:
			f.value, ok = number()
		case sized:
			size, ok = number()
		case fixed64, fixed32:
		default:
			ok = false
		}
		if !ok || f.number == 0 || size > uint64(len(body)) {
			return nil
		}
		if tag&7 != varint {
			f.content = body[:size]
		}
		fields = append(fields, f)
		body = body[size:]
	}
	return fields
}

// protobufFields returns the top-level fields of a Protocol Buffers message as a Row, or nil if
// body has another format. Field 2 is called "body.2", and its repetitions "body.2.1", "body.2.2"
// and so on.
func protobufFields(body []byte) Row {
	row := Row{}
	counts := map[uint64]int{}
	for _, f := range parseProtobuf(body) {
		name := "body." + strconv.FormatUint(f.number, 10)
		counts[f.number]++
		if counts[f.number] > 1 {
			name += "." + strconv.Itoa(counts[f.number]-1)
		}
		if f.content == nil {
			row[name] = strconv.FormatUint(f.value, 10)
		} else {
			row[name] = Quote(TextOf(f.content))
		}
	}
	if len(row) == 0 {
		return nil
	}
	return row
}

// bytesOf returns the binary data that a string value holds, either in hexadecimal after `\x` or as
// a raw Protocol Buffers message. It returns nil for ordinary text.
func bytesOf(text string) []byte {
	if digits, ok := strings.CutPrefix(text, `\x`); ok {
		raw, _ := hex.DecodeString(digits)
		return raw
	}
	if text != "" && text[0] < ' ' && isProtobuf([]byte(text)) {
		return []byte(text)
	}
	return nil
}

// base64Label starts the text by which a Protocol Buffers message in base64 is compared and
// recorded, as in "base64 of 1=tea 2=<now>".
const base64Label = "base64 of "

// protobufInBase64 returns the Protocol Buffers message that text holds in any form of base64, or
// nil if it holds none.
func protobufInBase64(text string) []byte {
	if text == "" || text[0] < 'A' || text[0] > 'H' { // the first byte of a message is not printable
		return nil
	}
	for _, encoding := range []*base64.Encoding{base64.RawStdEncoding, base64.RawURLEncoding} {
		if raw, err := encoding.Strict().DecodeString(strings.TrimRight(text, "=")); err == nil && isProtobuf(raw) {
			return raw
		}
	}
	return nil
}

// isProtobuf reports whether raw is very likely a Protocol Buffers message. The bytes must parse,
// and must have small field numbers in ascending order, which random bytes hardly ever have.
func isProtobuf(raw []byte) bool {
	fields := parseProtobuf(raw)
	for i, f := range fields {
		if f.number > 100 || i > 0 && f.number < fields[i-1].number {
			return false
		}
	}
	return fields != nil
}

// readable turns binary data into text that can be split into words. A Protocol Buffers message
// becomes a list of fields, such as "1=1001 2=tea". In other data, printable ASCII is kept, and
// each other byte becomes a Braille character. Braille is never part of a word, so those bytes are
// never replaced by a placeholder.
func readable(raw []byte) string {
	if isProtobuf(raw) {
		return fieldList(parseProtobuf(raw), false)
	}
	var b strings.Builder
	for _, c := range raw {
		if c >= ' ' && c <= '~' {
			b.WriteByte(c)
		} else {
			b.WriteRune('\u2800' + rune(c))
		}
	}
	return b.String()
}

// fieldList formats the fields of a Protocol Buffers message, as in "1=1001 2={1=tea}". If sortsMaps
// is true, it sorts the repetitions of a field that may be the entries of a map, which encoders
// write in a random order.
func fieldList(fields []protobufField, sortsMaps bool) string {
	if sortsMaps {
		isList := map[uint64]bool{}
		for _, f := range fields {
			isList[f.number] = isList[f.number] || !f.mayBeMapEntry()
		}
		slices.SortStableFunc(fields, func(a, b protobufField) int {
			if a.number != b.number || isList[a.number] {
				return cmp.Compare(a.number, b.number)
			}
			return bytes.Compare(a.content, b.content)
		})
	}
	var b strings.Builder
	for _, f := range fields {
		const binaryUUID = 16
		fmt.Fprintf(&b, " %d=", f.number)
		switch {
		case f.content == nil:
			fmt.Fprint(&b, f.value)
		case utf8.Valid(f.content) && !bytes.ContainsFunc(f.content, unicode.IsControl):
			b.Write(f.content)
		case len(f.content) != binaryUUID && isProtobuf(f.content):
			b.WriteString("{" + fieldList(parseProtobuf(f.content), sortsMaps) + "}")
		default:
			b.WriteString(hex.EncodeToString(f.content))
		}
	}
	return b.String()[1:]
}

// mayBeMapEntry reports whether f has the form of an entry of a map: a message with just the fields
// 1 and 2.
func (f protobufField) mayBeMapEntry() bool {
	inner := parseProtobuf(f.content)
	return len(inner) == 2 && inner[0].number == 1 && inner[1].number == 2
}

// wordsOf returns a JSON literal as text that can be split into words. It removes the quotes of a
// string, and converts binary data to text with [readable]. If the string may be a Protocol
// Buffers message in base64, the fields of that message follow it.
func wordsOf(literal string) string {
	text := unquote(literal)
	if raw := bytesOf(text); raw != nil {
		return readable(raw)
	}
	if raw := protobufInBase64(text); raw != nil {
		return text + " " + readable(raw)
	}
	return text
}

// shareBytes reports whether a and b have a run of eight bytes in common, which two random IDs or
// two timestamps would not.
func shareBytes(a, b []byte) bool {
	const window = 8
	for i := 0; i+window <= len(a); i++ {
		if bytes.Contains(b, a[i:i+window]) {
			return true
		}
	}
	return false
}
