package sqltext

import (
	"regexp"
	"strings"
)

var writtenTable = regexp.MustCompile(`(?i)\binsert\s+(?:\w+\s+){0,2}into\s+(?:\S+\.)?\W*(\w+)|` +
	`\bupdate\s+(?:\S+\.)?\W*(\w+)\W*\sset\b`)

// WrittenTables returns, in lower case, the tables that seem to be inserted into or updated in any
// text, such as a Go file. It does not parse the text.
func WrittenTables(text string) (tables []string) {
	for _, m := range writtenTable.FindAllStringSubmatch(text, -1) {
		tables = append(tables, strings.ToLower(m[1]+m[2]))
	}
	return tables
}

// MayDefineSchema reports whether text seems to create or alter a table, unique index, trigger or enum.
func MayDefineSchema(text string) bool {
	return containsAny(strings.ToUpper(text), "CREATE TABLE", "ALTER TABLE", "UNIQUE INDEX",
		"CREATE TRIGGER", "REPLACE TRIGGER", "CONSTRAINT TRIGGER", "RETURNS TRIGGER", "AS ENUM", "ALTER TYPE")
}
