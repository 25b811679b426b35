// Package state represents what a service has stored and sent during a test run, and compares that
// between runs and with a golden file.
//
// A [Snapshot] is a list of entries: changed table rows, published messages, HTTP calls, and parts
// of in-memory state. Each [Entry] names its source, such as the table "orders" or the topic
// "publish:orders.placed". Its [Row] maps each field name to a literal, which is the JSON text of
// the field's value. The seed is the content of the database at the start of a run.
//
// Some values differ even between fault-free runs, such as generated IDs and readings of the clock.
// [Placeholders] learns which values those are, and replaces them by placeholders such as <new
// orders.id> or <now+30d> before it compares two snapshots. A [Recorder] does the same for a
// [GoldenFile].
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

// These prefixes tell the topics, in-memory states and HTTP calls in a run's final state from its
// database tables; see [Entry.Source].
const (
	// TopicPrefix starts the name under which a final state lists the messages of a topic, as in
	// "publish:orders.placed".
	TopicPrefix = "publish:"
	// KeyPrefix starts the name under which a final state lists the Redis keys of one pattern, as in
	// "redis:cache:*". These keys count as a table.
	KeyPrefix = "redis:"
	// StatePrefix starts the name under which a final state lists a value that the service keeps in
	// memory, as in "state:cache".
	StatePrefix = "state:"
	// CallPrefix starts the name under which a final state lists the HTTP calls to an endpoint, as
	// in "call:POST mail.test/send".
	CallPrefix = "call:"
)

// A Row holds the fields of a table row or a message. It maps each field name to a literal: the
// JSON text of the value, such as `"paid"` or `450`. Nested JSON is flattened into fields with
// names such as "payload.items.0.sku". Only a large object or array may stay one literal, for
// speed.
type Row map[string]string

// An Entry is one effect of a run: a table row that was added or removed, a published message, an
// HTTP call, or a part of in-memory state.
type Entry struct {
	// Source names the table of a row, such as "orders". For a message, an HTTP call or in-memory
	// state, it is a name such as "publish:orders.placed", which starts with [TopicPrefix],
	// [CallPrefix] or [StatePrefix].
	Source string
	// Row holds the fields of the table row, message, call or state.
	Row Row
	// IsRemoved is true for a table row that existed at the start of the run and no longer exists.
	// An update shows as one removed row and one added row.
	IsRemoved bool
	// IsForPerson is true for a message that a person reads, such as an email. Such a message has no ID
	// by which a duplicate is skipped, and need not stay in order.
	IsForPerson bool
	// Resource is the URL that an HTTP call such as a PUT replaces, without its tokens and
	// signatures. Of several calls for one resource, only the last counts. It is empty for any other
	// entry.
	Resource string
	// Clock says when the run that produced this row or message began, and when the row or message
	// was read.
	Clock Clock
}

// A Snapshot lists all that a run has changed and sent from its start until some later moment. Its
// messages are in the order in which they were published.
type Snapshot []Entry

// A Seed is the content of the database at the start of a run. It maps the name of each table to
// the table's rows, each as a JSON object.
type Seed map[string][]string

// Changes compares the current rows of all tables with the initial rows s, and returns an entry for
// each row that was added or removed. It decodes the JSON of only the rows that differ.
func (s Seed) Changes(tables map[string][]string) (changes Snapshot) {
	compare := func(table string) {
		// counts says how many copies of each row the run has added or, if negative, removed. Most
		// rows are unchanged and in their initial order, and are skipped to save time.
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

// Message returns the fields of a message body, which is either a []byte or any value that can be
// encoded as JSON.
func Message(body any) (Row, error) {
	if raw, ok := body.([]byte); ok {
		body = TextOf(raw)
	}
	encoded, err := json.Marshal(body)
	return rowForm{folds: true}.read("body", encoded), err
}

// Describe returns all values of a message that a test sends to the service as one line of text, in
// which the library can search for a value. The text is JSON if the message can be encoded, and
// otherwise has the %+v format of package fmt. See [Show] for reports.
func Describe(message any) string {
	row, err := Message(message)
	row = row.unfolded()
	maps.DeleteFunc(row, func(name, _ string) bool { return strings.HasSuffix(name, encodingField) })
	switch {
	case err != nil, row["body"] == "{}":
		// JSON cannot show a message that holds a function or has no exported field.
		return fmt.Sprintf("%+v", message)
	case len(row) == 1 && row["body"] != "":
		return row["body"]
	}
	return row.String()
}

// These are the names of the fields that the library adds to a [Row]. The parentheses set them
// apart from columns and from the fields of a message body.
const (
	// keyField is the name of the field that holds a message's key, such as a Kafka record key.
	keyField = "(key)"
	// idField is the name of the field that holds the ID that a message has outside its body.
	idField = "(id)"
	// headerPrefix starts the name of each field that holds a message header.
	headerPrefix = "(header)."
	// encodingField ends the name of a field that says how a nested JSON document was encoded: as
	// "string", "hex" or "base64".
	encodingField = "(encoding)"
)

// ExpiresField is the name of a field that marks a row which its store will delete after a while,
// such as a Redis key with a time to live. The field is true in such a row, and absent from others.
const ExpiresField = "(expires)"

// Envelope returns the fields of a message on a broker: the fields of its body, and its key, ID and
// headers unless they are empty. The body may be JSON, Protocol Buffers, or any other bytes.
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

// A rowForm holds the options for flattening a JSON value into a [Row].
type rowForm struct {
	// isTable is true if the top-level fields of the JSON are the columns of a table. The Row then
	// does not record whether a column stores its JSON document as text or as bytes.
	isTable bool
	// folds is true if a large object or array may be stored as one field that holds its JSON,
	// instead of one field for each element.
	folds bool
}

// flatten returns all fields of a table row or another JSON value that is not a message, however
// large the value is. A value without fields, such as a number, becomes one field called name.
func flatten(name string, encoded []byte) Row { return rowForm{isTable: true}.read(name, encoded) }

// read flattens a JSON value into a Row. A value without fields, such as a number, becomes one
// field called name.
func (form rowForm) read(name string, encoded []byte) Row {
	row := Row{}
	row.add("", encoded, form)
	if value, ok := row[""]; ok {
		return Row{name: value}
	}
	return row
}

// add stores a JSON value in r as the field called name. It stores each element of an object or
// array as a field of its own, such as "name.0.sku", and also flattens a JSON document that is
// encoded in a string.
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
		// Flatten the JSON document in the string, and record its encoding, such as base64, since
		// another encoding would break the code that reads the field. For a whole message body or
		// column, text and bytes are not told apart, because both give a reader the same data.
		r.add(name, []byte(text), form)
		if encoding == "base64" || strings.Contains(name, ".") || name != "" && !form.isTable {
			r[below(encodingField)] = Quote(encoding)
		}
	default:
		r[name] = string(value)
	}
}

// WithEncodings returns row, a JSON object with the columns of a table row, with a further field
// such as "payload.(encoding)" for each of the given JSON columns that holds a document in a string.
// Without that field, JSON that is encoded twice would look like a document in a column of text.
func WithEncodings(row string, jsonColumns []string) string {
	if len(jsonColumns) == 0 || !strings.Contains(row, `"{`) && !strings.Contains(row, `"[`) {
		return row
	}
	var columns map[string]json.RawMessage
	json.Unmarshal([]byte(row), &columns) // A row that is no object has no columns.
	for _, name := range jsonColumns {
		if literal := string(columns[name]); strings.HasPrefix(literal, `"`) && isDocument(unquote(literal)) {
			row = strings.TrimSuffix(row, "}") + ", " + Quote(name+"."+encodingField) + `: "string"}`
		}
	}
	return row
}

// partsIn returns the values in a JSON object or array, and a function that gives the key or index
// of the i-th value. The values of an object are sorted by key. For any other JSON, it returns nil.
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

// decode undoes two encodings of bytes in a string: PostgreSQL's hexadecimal form of bytea, and the
// base64 in which encoding/json stores a []byte, if the bytes are a JSON object. It also returns
// the name of the encoding, which is "string" if there was nothing to undo.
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

// TextOf returns raw as a string if it is valid UTF-8, and otherwise in hexadecimal after `\x`.
func TextOf(raw []byte) string {
	if utf8.Valid(raw) {
		return string(raw)
	}
	return `\x` + hex.EncodeToString(raw)
}

// isDocument reports whether text is a valid JSON object or array.
func isDocument(text string) bool {
	return (strings.HasPrefix(text, "{") || strings.HasPrefix(text, "[")) && json.Valid([]byte(text))
}

// Quote returns text as a JSON string. Unlike [json.Marshal], it does not escape <, > and &.
func Quote(text string) string {
	var b strings.Builder
	encoder := json.NewEncoder(&b)
	encoder.SetEscapeHTML(false)
	encoder.Encode(text)
	return strings.TrimSuffix(b.String(), "\n")
}

// unquote returns the content of a JSON string. It returns any other JSON literal unchanged.
func unquote(literal string) (text string) {
	if !strings.Contains(literal, `\`) || json.Unmarshal([]byte(literal), &text) != nil {
		return strings.TrimSuffix(strings.TrimPrefix(literal, `"`), `"`)
	}
	return text
}

// isBlank reports whether a JSON literal is absent (the empty string) or is a zero value, such as
// null, 0, false or Go's zero time.
func isBlank(literal string) bool {
	return slices.Contains([]string{"", "null", `""`, "0", "false", "{}", "[]"}, literal) ||
		strings.HasPrefix(literal, `"0001-01-01`)
}

// String formats r as a JSON object on one line. The fields are sorted by name, except that message
// headers come last.
func (r Row) String() string {
	var fields, headers []string
	for _, name := range sortedKeys(r) {
		if text := Quote(name) + ": " + r[name]; isOptional(name) {
			headers = append(headers, text)
		} else {
			fields = append(fields, text)
		}
	}
	return "{" + strings.Join(append(fields, headers...), ", ") + "}"
}

// Changed returns the sorted names of the fields whose values differ between r and other, or nil
// if there are none. It does not compare the checksums of secrets.
func (r Row) Changed(other Row) (names []string) {
	if maps.Equal(r, other) {
		return nil
	}
	r, other = r.unfolded(), other.unfolded()
	both := maps.Clone(r)
	maps.Copy(both, other)
	for _, name := range sortedKeys(both) {
		if r[name] != other[name] && !isSecretField("", name) {
			names = append(names, name)
		}
	}
	return names
}

// At returns a copy of snap in which each row and message is marked with c, the start and end times
// of its run.
func (snap Snapshot) At(c Clock) Snapshot {
	snap = slices.Clone(snap)
	for i := range snap {
		snap[i].Clock = c
	}
	return snap
}

// rewrite returns a deep copy of snap in which the value of each field is replaced by the result of
// calling with for the field's entry and name.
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

// Has reports whether snap has any entry from the given table, topic or other source.
func (snap Snapshot) Has(source string) bool {
	return slices.ContainsFunc(snap, func(e Entry) bool { return e.Source == source })
}

// IsForPerson reports whether a person reads the messages that snap has from the given source; see
// [Entry.IsForPerson].
func (snap Snapshot) IsForPerson(source string) bool {
	return slices.ContainsFunc(snap, func(e Entry) bool { return e.Source == source && e.IsForPerson })
}

// Count returns the number of rows and messages that snap adds to the tables and topics whose names
// match one of the patterns; see [Patterns].
func (snap Snapshot) Count(patterns []string) (n int) {
	for _, e := range snap {
		if !e.IsRemoved && Patterns(patterns)(e.Source, "") {
			n++
		}
	}
	return n
}

// Unsent returns the messages and HTTP calls in want whose topic or endpoint has no entry at all in
// snap.
func (snap Snapshot) Unsent(want Snapshot) (unsent Snapshot) {
	for _, e := range want {
		if IsSent(e.Source) && !snap.Has(e.Source) {
			unsent = append(unsent, e)
		}
	}
	return unsent
}

// HasMessages reports whether snap holds at least one published message.
func (snap Snapshot) HasMessages() bool {
	return slices.ContainsFunc(snap, func(e Entry) bool { return strings.HasPrefix(e.Source, TopicPrefix) })
}

// Sources returns the sorted names of the tables, topics and other sources that have entries in
// snap.
func (snap Snapshot) Sources() []string {
	set := map[string]bool{}
	for _, e := range snap {
		set[e.Source] = true
	}
	return sortedKeys(set)
}

// sortedKeys returns the keys of m in ascending order.
func sortedKeys[V any](m map[string]V) []string {
	keys := make([]string, 0, len(m))
	for key := range m {
		keys = append(keys, key)
	}
	slices.Sort(keys)
	return keys
}
