package state

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// This file looks into binary values. Without that, one generated ID would have a whole body masked.

// A protobufField is one in the wire format of Protocol Buffers. Its content is nil for a number.
type protobufField struct {
	number  uint64
	value   uint64
	content []byte
}

// parseProtobuf returns the outer fields of a body, or nil if it has another format.
func parseProtobuf(body []byte) (fields []protobufField) {
	const varint, fixed64, sized, fixed32 = 0, 1, 2, 5
	if len(body) == 0 || body[0] >= ' ' { // that is text, unless the first three fields are empty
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

// protobufFields returns the outer fields of a body, named like "body.2", or nil.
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

// bytesOf returns the bytes that the text of a literal stands for, or nil if it is ordinary text.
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

// isProtobuf reports whether raw is in Protocol Buffers. Random bytes hardly have small field numbers in ascending order.
func isProtobuf(raw []byte) bool {
	fields := parseProtobuf(raw)
	for i, f := range fields {
		if f.number > 100 || i > 0 && f.number < fields[i-1].number {
			return false
		}
	}
	return fields != nil
}

// readable returns text whose words are the fields of a message, or else the printable parts of raw.
// The other bytes become signs that are in no word, so that they are never masked.
func readable(raw []byte) string {
	var b strings.Builder
	if !isProtobuf(raw) {
		for _, c := range raw {
			if c >= ' ' && c <= '~' {
				b.WriteByte(c)
			} else {
				b.WriteRune('\u2800' + rune(c))
			}
		}
		return b.String()
	}
	for _, f := range parseProtobuf(raw) {
		const binaryUUID = 16
		fmt.Fprintf(&b, " %d=", f.number)
		switch {
		case f.content == nil:
			fmt.Fprint(&b, f.value)
		case utf8.Valid(f.content) && !bytes.ContainsFunc(f.content, unicode.IsControl):
			b.Write(f.content)
		case len(f.content) != binaryUUID && isProtobuf(f.content):
			b.WriteString("{" + readable(f.content) + "}")
		default:
			b.WriteString(hex.EncodeToString(f.content))
		}
	}
	return b.String()[1:]
}

// wordsOf returns the text of a literal, in a readable form if it is binary.
func wordsOf(literal string) string {
	text := unquote(literal)
	if raw := bytesOf(text); raw != nil {
		return readable(raw)
	}
	return text
}

// shareBytes reports whether a and b have more in common than two IDs or times would.
func shareBytes(a, b []byte) bool {
	const window = 8
	for i := 0; i+window <= len(a); i++ {
		if bytes.Contains(b, a[i:i+window]) {
			return true
		}
	}
	return false
}
