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

// This file reads and writes the recorded file.

// FileVersion is that of the files which are written. Those of each earlier version must stay readable.
const FileVersion = 2

// A GoldenFile is the recorded form of a result.
type GoldenFile struct {
	Version int
	// recorded is the clock of the run, in the local zone. Version 1 has none.
	recorded Clock
	// entries has the new version of a row that was updated, but not the old one.
	entries Snapshot
	// unchanged lists the other tables, so that they can be told from those that were created later.
	unchanged []string
}

// HasMessages reports whether anything was published, apart from what ignored selects.
func (f *GoldenFile) HasMessages(ignored Filter) bool {
	return f.entries.Without(ignored).HasMessages()
}

// Unknown selects what did not exist when f was recorded: tables, columns, and the ID and the headers of a topic's messages.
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

// HasSameFields reports whether f and g know the same tables and fields.
func (f *GoldenFile) HasSameFields(g *GoldenFile) bool {
	lacks := func(f, g *GoldenFile) bool {
		return fmt.Sprint(g.entries.Without(f.Unknown())) != fmt.Sprint(g.entries.Without())
	}
	return f.Version == g.Version && slices.Equal(f.unchanged, g.unchanged) && !lacks(f, g) && !lacks(g, f)
}

// Encode returns JSON that has one line for each row.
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
	return fmt.Appendf(nil, "{\n\t\"version\": %d,\n\t\"recorded\": [%q, %q, %q],\n"+
		"\t\"written\": %s,\n\t\"deleted\": %s,\n\t\"unchanged\": [%s]\n}\n",
		f.Version,
		f.recorded.Epoch.Format(time.RFC3339),
		f.recorded.Began.Format(time.RFC3339),
		f.recorded.Ended.Format(time.RFC3339),
		section(false), section(true), strings.Join(unchanged, ", "))
}

// Decode reads a file of any version, in any layout. Its errors start with the name of the file and a line.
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
	json.Unmarshal(data, &sections) // the next call has the same errors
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
