package state

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
)

// This file encodes and decodes golden files.

// FileVersion is the format version of the golden files that this release writes. Files of every
// earlier version must stay readable.
const FileVersion = 3

// A GoldenFile is the final state of a fault-free run, in the form that a test stores on disk.
// Later executions of the test compare their final state with it.
type GoldenFile struct {
	// Version is the format version of the file, from 1 to [FileVersion].
	Version int
	// recorded holds the start and end times of the run that wrote the file, in that machine's time
	// zone. It is zero for a file of version 1.
	recorded Clock
	// entries holds the rows, messages and calls of the final state, with placeholders such as
	// <now> for generated values. For an updated row, it has the new version but not the old
	// version.
	entries Snapshot
	// unchanged lists the tables that existed but that the run did not change, so that they can be
	// told from tables that were added to the schema after the file was written.
	unchanged []string
}

// HasMessages reports whether f holds a published message whose topic the filter ignored does not
// select.
func (f *GoldenFile) HasMessages(ignored Filter) bool {
	return f.entries.Without(ignored).HasMessages()
}

// Unknown returns a filter that selects what did not exist when f was written: new tables, new
// columns, and a message ID or header that no message of its topic had. A comparison with f leaves
// these out, so that adding a column does not fail the test.
func (f *GoldenFile) Unknown() Filter {
	known := map[fieldText]bool{}
	topOf := func(source, field string) fieldText {
		if IsTable(source) {
			field, _, _ = strings.Cut(field, ".")
		}
		return fieldText{source, field}
	}
	for _, e := range f.entries {
		known[fieldText{e.Source, ""}] = true
		for field := range e.Row {
			known[topOf(e.Source, field)] = true
		}
	}
	return func(source, field string) bool {
		if IsTable(source) {
			return !known[topOf(source, field)] && !slices.Contains(f.unchanged, source)
		}
		return (field == idField || strings.HasPrefix(field, headerPrefix)) && !known[fieldText{source, field}]
	}
}

// HasSameFields reports whether the golden files f and g have the same format version and know the
// same tables, columns and message headers. It does not compare values.
func (f *GoldenFile) HasSameFields(g *GoldenFile) bool {
	lacks := func(f, g *GoldenFile) bool {
		return fmt.Sprint(g.entries.Without(f.Unknown())) != fmt.Sprint(g.entries.Without())
	}
	return f.Version == g.Version && slices.Equal(f.unchanged, g.unchanged) && !lacks(f, g) && !lacks(g, f)
}

// Encode returns the content of the golden file: JSON with one line for each row or message.
func (f *GoldenFile) Encode() []byte {
	section := func(isRemoved bool) string {
		rows := map[string][]string{}
		for _, e := range f.entries {
			if e.IsRemoved == isRemoved {
				rows[e.Source] = append(rows[e.Source], e.Row.String())
			}
		}
		var sources []string
		for _, source := range sortedKeys(rows) {
			lines := strings.Join(rows[source], ",\n\t\t\t")
			sources = append(sources, "\n\t\t"+Quote(source)+": [\n\t\t\t"+lines+"\n\t\t]")
		}
		if len(sources) == 0 {
			return "{}"
		}
		return "{" + strings.Join(sources, ",") + "\n\t}"
	}
	var unchanged []string
	for _, table := range f.unchanged {
		unchanged = append(unchanged, Quote(table))
	}
	text := fmt.Sprintf("{\n\t\"version\": %d,\n\t\"recorded\": [%q, %q, %q],\n"+
		"\t\"written\": %s,\n\t\"deleted\": %s,\n\t\"unchanged\": [%s]\n}\n",
		f.Version,
		f.recorded.Epoch.Format(time.RFC3339),
		f.recorded.Began.Format(time.RFC3339),
		f.recorded.Ended.Format(time.RFC3339),
		section(false), section(true), strings.Join(unchanged, ", "))
	return []byte(escapeControls(text))
}

// Decode parses a golden file of any supported version, however its JSON is indented. An error
// starts with the given file name and a line number.
func Decode(name string, data []byte) (*GoldenFile, error) {
	data = bytes.TrimPrefix(data, []byte("\ufeff"))
	var sections map[string]json.RawMessage
	var stored struct {
		Version   int
		Recorded  [3]time.Time
		Written   map[string][]map[string]json.RawMessage
		Deleted   map[string][]map[string]json.RawMessage
		Unchanged []string
	}
	json.Unmarshal(data, &sections) // The next call reports any error.
	err := json.Unmarshal(data, &stored)
	wanted := []string{"deleted", "recorded", "unchanged", "version", "written"}
	if stored.Version == 1 {
		wanted = slices.Delete(wanted, 1, 2)
	}
	var offset int64
	var badSyntax *json.SyntaxError
	var badType *json.UnmarshalTypeError
	switch {
	case errors.As(err, &badSyntax):
		offset = badSyntax.Offset
	case stored.Version < 1 || stored.Version > FileVersion:
		err = fmt.Errorf("the file has version %d, but this release reads only versions 1 to %d",
			stored.Version, FileVersion)
	case errors.As(err, &badType):
		offset = badType.Offset
		err = fmt.Errorf("unexpected %s in %s", badType.Value, badType.Field)
	case err == nil && !slices.Equal(sortedKeys(sections), wanted):
		err = fmt.Errorf("the file has the sections %q, but must have %q", sortedKeys(sections), wanted)
	}
	if err != nil {
		return nil, fmt.Errorf("%s:%d: %w", name, 1+bytes.Count(data[:offset], []byte("\n")), err)
	}
	f := &GoldenFile{
		Version:   stored.Version,
		recorded:  Clock{Epoch: stored.Recorded[0], Began: stored.Recorded[1], Ended: stored.Recorded[2]},
		unchanged: stored.Unchanged,
	}
	for i, section := range []map[string][]map[string]json.RawMessage{stored.Written, stored.Deleted} {
		for _, source := range sortedKeys(section) {
			for _, fields := range section[source] {
				row := Row{}
				for name, literal := range fields {
					switch text := string(literal); text[0] {
					case '"':
						row[name] = Quote(unquote(text))
					case '{', '[':
						row[name] = strings.Join(strings.Fields(text), "")
					default:
						row[name] = text
					}
				}
				f.entries = append(f.entries, Entry{Source: source, Row: row, IsRemoved: i == 1})
			}
		}
	}
	return f, nil
}
