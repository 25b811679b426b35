package state

import "strings"

// unknownBeforeVersion3 returns a filter for the fields that cannot be compared with f, because f
// is a golden file of version 1 or 2. Such a file does not say whether a JSON column holds its
// document in a string, and has one placeholder for a whole Protocol Buffers message in base64.
func (rec Recorder) unknownBeforeVersion3(f *GoldenFile) Filter {
	if f.Version >= 3 {
		return func(_, _ string) bool { return false }
	}
	rec.mu.RLock()
	defer rec.mu.RUnlock()
	isStored, unknown := map[fieldText]bool{}, map[fieldText]bool{}
	for _, e := range f.entries {
		for name, literal := range e.Row {
			isStored[fieldText{e.Source, name}] = true
			if rec.fields[e.Source+"."+name].isBase64Protobuf && strings.Contains(literal, "<new ") {
				unknown[fieldText{e.Source, name}] = true
			}
		}
	}
	return func(source, name string) bool {
		_, below, _ := strings.Cut(name, ".")
		return unknown[fieldText{source, name}] || IsTable(source) && below == encodingField && !isStored[fieldText{source, name}]
	}
}
