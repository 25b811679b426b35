package sqltext

// This file finds the changes of keys that a database may never make.

import (
	"iter"
	"regexp"
	"strings"
)

// doubtIfSkipped puts k in doubt if the statement that adds or drops it may have no effect, and reports whether
// it has done so. A table that such a statement has created is exempt: if it exists, its script has run.
func (t *tableDef) doubtIfSkipped(k uniqueKey) bool {
	isDoubted := t.db.maySkip && !t.isOptional
	if isDoubted {
		t.doubted = append(t.doubted, k)
	}
	return isDoubted
}

// skipIf takes the statement for one that may have no effect if the object that it adds exists.
// The caller ends that with the returned function.
func (db *database) skipIf(exists bool) (end func()) {
	old := db.maySkip
	db.maySkip = old || exists
	return func() { db.maySkip = old }
}

var (
	conditionalComment = regexp.MustCompile(`(?s)/\*M?!.*?\*/`)
	// A dump has many such comments that change no key, as in ALTER TABLE t DISABLE KEYS and DROP VIEW v.
	changesKeys = regexp.MustCompile(`(?is)\b(?:unique|primary|rename|drop\s+(?:index|key|constraint|column|table))\b|\balter\s+table\b.*\b(?:drop|change)\b`)
)

// conditionalKeyChanges yields the statements that change a key inside a comment which MySQL or MariaDB
// runs, depending on its version:
//
//	ALTER TABLE payments /*!80018 DROP INDEX by_ref */;
func conditionalKeyChanges(script string) iter.Seq[string] {
	return func(yield func(string) bool) {
		end := 0
		for _, at := range conditionalComment.FindAllStringIndex(script, -1) {
			if at[1] <= end || !changesKeys.MatchString(script[at[0]:at[1]]) {
				continue
			}
			start := strings.LastIndexByte(script[:at[0]], ';') + 1
			rest, _, _ := strings.Cut(script[at[1]:], ";")
			if end = at[1] + len(rest); !yield(script[start:end]) {
				return
			}
		}
	}
}
