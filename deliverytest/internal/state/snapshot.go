// Package state holds what a run has stored and sent, and compares that between runs.
package state

import (
	"bytes"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

// These start the sources that are no tables.
const (
	TopicPrefix = "publish:"
	StatePrefix = "state:"
	CallPrefix  = "call:"
)

// A Row maps each column to a JSON literal. A column that holds JSON is replaced by its
// fields, with names such as "payload.items.0.sku", unless it is large; see large.go.
type Row map[string]string

// An Entry is a row of a table, a message to a topic, or a part of a state.
type Entry struct {
	Source string
	Row    Row
	// IsRemoved reports whether the row was there at the start, and is not any longer.
	// An update removes one row and adds another.
	IsRemoved bool
	// Clock is that of its run, when the entry was read.
	Clock Clock
}

// A Snapshot is the difference between the start of a run and a later moment. Its messages are in the order of their publishes.
type Snapshot []Entry

// A Seed holds the rows that each table has at the start, as JSON.
type Seed map[string][]string

// Changes returns what leads from s to the given rows. It decodes only those that differ.
func (s Seed) Changes(tables map[string][]string) (changes Snapshot) {
	compare := func(table string) {
		// Most rows keep their order, and need not be counted.
		counts := map[string]int{}
		now := tables[table]
		for _, row := range s[table] {
			if len(now) > 0 && now[0] == row {
				now = now[1:]
			} else {
				counts[row]--
			}
		}
		for _, row := range now {
			counts[row]++
		}
		for row, count := range counts {
			for range max(count, -count) {
				changes = append(changes, Entry{
					Source:    table,
					Row:       rowForm{isTable: true, folds: true}.read("value", []byte(row)),
					IsRemoved: count < 0,
				})
			}
		}
	}
	for table := range tables {
		compare(table)
	}
	for table := range s {
		if _, exists := tables[table]; !exists {
			compare(table)
		}
	}
	return changes
}

// Message returns the row for the body of a message.
func Message(body any) (Row, error) {
	if raw, ok := body.([]byte); ok {
		body = TextOf(raw)
	}
	encoded, err := json.Marshal(body)
	return rowForm{folds: true}.read("body", encoded), err
}

// Describe returns the text of a message of the test.
func Describe(message any) string {
	row, err := Message(message)
	row = row.unfolded()
	maps.DeleteFunc(row, func(name, _ string) bool { return strings.HasSuffix(name, encodingField) })
	switch {
	case err != nil, row["body"] == "{}": // it has a function, or no exported field
		return fmt.Sprintf("%+v", message)
	case len(row) == 1 && row["body"] != "":
		return row["body"]
	}
	return row.String()
}

// These name what is not in a body or a column: the parts of a message on a broker, and how the JSON in a field is encoded.
const (
	keyField      = "(key)"
	idField       = "(id)"
	headerPrefix  = "(header)."
	encodingField = "(encoding)"
)

// ExpiresField is true in a row that its store removes by itself after a while. Any other row lacks it.
const ExpiresField = "(expires)"

// Envelope returns the row for a message on a broker.
func Envelope(key, id string, headers map[string]string, body []byte) Row {
	row := protobufFields(body)
	if row == nil {
		row = rowForm{folds: true}.read("body", []byte(Quote(TextOf(body))))
	}
	add := func(name, value string) {
		if value != "" {
			row[name] = Quote(TextOf([]byte(value)))
		}
	}
	add(keyField, key)
	add(idField, id)
	for name, value := range headers {
		add(headerPrefix+name, value)
	}
	return row
}

// A rowForm says how JSON becomes a row: whether its outer fields are columns, and whether large values stay folded.
type rowForm struct {
	isTable bool
	folds   bool
}

// flatten returns all fields of a JSON object that is no message. Any other value becomes the field name.
func flatten(name string, encoded []byte) Row { return rowForm{isTable: true}.read(name, encoded) }

func (form rowForm) read(name string, encoded []byte) Row {
	row := Row{}
	row.add("", encoded, form)
	if value, ok := row[""]; ok {
		return Row{name: value}
	}
	return row
}

func (r Row) add(name string, value json.RawMessage, form rowForm) {
	below := func(key string) string { return strings.TrimPrefix(name+"."+key, ".") }
	var text string
	value = bytes.TrimSpace(value)
	switch names, parts := partsIn(value); {
	case len(value) == 0:
	case form.folds && name != "" && len(parts) > 0 && len(value) >= foldSize &&
		!slices.ContainsFunc(parts, func(p json.RawMessage) bool { return len(p) >= foldSize }):
		r[name] = string(value)
	case len(parts) > 0:
		for i, part := range parts {
			r.add(below(names(i)), part, form)
		}
	case value[0] == '"' && json.Unmarshal(value, &text) == nil:
		text, encoding := decode(text)
		if !isDocument(text) {
			r[name] = Quote(text)
			return
		}
		// Readers do not notice whether a whole body or column is text or bytes.
		r.add(name, []byte(text), form)
		if encoding == "base64" || strings.Contains(name, ".") || name != "" && !form.isTable {
			r[below(encodingField)] = Quote(encoding)
		}
	default:
		r[name] = string(value)
	}
}

// partsIn returns the fields of an object or the elements of an array, and a function for their names.
func partsIn(value json.RawMessage) (names func(int) string, parts []json.RawMessage) {
	var fields map[string]json.RawMessage
	switch {
	case bytes.HasPrefix(value, []byte("[")) && json.Unmarshal(value, &parts) == nil:
		return strconv.Itoa, parts
	case bytes.HasPrefix(value, []byte("{")) && json.Unmarshal(value, &fields) == nil:
		keys := sortedKeys(fields)
		for _, key := range keys {
			parts = append(parts, fields[key])
		}
		return func(i int) string { return keys[i] }, parts
	}
	return nil, nil
}

// decode undoes the encodings of bytes: that of bytea, and that of Go if they hold a JSON object.
func decode(text string) (decoded, encoding string) {
	if digits, ok := strings.CutPrefix(text, `\x`); ok {
		if raw, err := hex.DecodeString(digits); err == nil {
			return TextOf(raw), "hex"
		}
	}
	if strings.HasPrefix(text, "eyJ") {
		if raw, err := base64.StdEncoding.DecodeString(text); err == nil && json.Valid(raw) {
			return string(raw), "base64"
		}
	}
	return text, "string"
}

// TextOf returns raw, or its hexadecimal form if it is no text.
func TextOf(raw []byte) string {
	if utf8.Valid(raw) {
		return string(raw)
	}
	return `\x` + hex.EncodeToString(raw)
}

func isDocument(text string) bool {
	return (strings.HasPrefix(text, "{") || strings.HasPrefix(text, "[")) && json.Valid([]byte(text))
}

// Quote returns the JSON of text, without the escapes that HTML needs.
func Quote(text string) string {
	var b strings.Builder
	encoder := json.NewEncoder(&b)
	encoder.SetEscapeHTML(false)
	encoder.Encode(text)
	return strings.TrimSuffix(b.String(), "\n")
}

// unquote returns the text of a literal.
func unquote(literal string) (text string) {
	if !strings.Contains(literal, `\`) || json.Unmarshal([]byte(literal), &text) != nil {
		return strings.TrimSuffix(strings.TrimPrefix(literal, `"`), `"`)
	}
	return text
}

// isBlank reports whether a literal is absent, or a zero value.
func isBlank(literal string) bool {
	return slices.Contains([]string{"", "null", `""`, "0", "false", "{}", "[]"}, literal) ||
		strings.HasPrefix(literal, `"0001-01-01`)
}

// String returns r as a JSON object, with its fields in order, and then its headers.
func (r Row) String() string {
	var fields, headers []string
	for _, name := range sortedKeys(r) {
		if text := Quote(name) + ": " + r[name]; strings.HasPrefix(name, headerPrefix) {
			headers = append(headers, text)
		} else {
			fields = append(fields, text)
		}
	}
	return "{" + strings.Join(append(fields, headers...), ", ") + "}"
}

// At returns a copy of r that was read at the given clock.
func (snap Snapshot) At(c Clock) Snapshot {
	snap = slices.Clone(snap)
	for i := range snap {
		snap[i].Clock = c
	}
	return snap
}

// rewrite returns a copy of r in which each literal is replaced.
func (snap Snapshot) rewrite(with func(e Entry, name string) string) Snapshot {
	snap = slices.Clone(snap)
	for i, e := range snap {
		snap[i].Row = make(Row, len(e.Row))
		for _, name := range sortedKeys(e.Row) {
			snap[i].Row[name] = with(e, name)
		}
	}
	return snap
}

// Writes reports whether r changes a source, or gives one of its fields another value than a zero.
func (snap Snapshot) Writes(source, field string) bool {
	counts := map[string]int{}
	for _, e := range snap {
		switch {
		case e.Source != source:
		case field == "":
			return true
		case isBlank(e.Row[field]):
		case e.IsRemoved:
			counts[e.Row[field]]--
		default:
			counts[e.Row[field]]++
		}
	}
	return slices.ContainsFunc(sortedKeys(counts), func(literal string) bool { return counts[literal] != 0 })
}

// Count returns the number of rows that r adds to the sources which match one of the patterns.
func (snap Snapshot) Count(patterns []string) (n int) {
	for _, e := range snap {
		if !e.IsRemoved && Patterns(patterns)(e.Source, "") {
			n++
		}
	}
	return n
}

// Unsent returns the messages and calls of want to which r has none with the same source.
func (snap Snapshot) Unsent(want Snapshot) (unsent Snapshot) {
	for _, e := range want {
		if isSent(e.Source) && !snap.Writes(e.Source, "") {
			unsent = append(unsent, e)
		}
	}
	return unsent
}

// HasMessages reports whether anything was published.
func (snap Snapshot) HasMessages() bool {
	return slices.ContainsFunc(snap, func(e Entry) bool { return strings.HasPrefix(e.Source, TopicPrefix) })
}

// Sources returns the sources that r changes, sorted.
func (snap Snapshot) Sources() []string {
	set := map[string]bool{}
	for _, e := range snap {
		set[e.Source] = true
	}
	return sortedKeys(set)
}

func sortedKeys[V any](m map[string]V) []string {
	keys := make([]string, 0, len(m))
	for key := range m {
		keys = append(keys, key)
	}
	slices.Sort(keys)
	return keys
}
