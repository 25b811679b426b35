package migration

import (
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"unicode"

	"github.com/deliverylint/deliverylint/internal/base/textfile"
)

// This file finds the changelogs of Liquibase. They are not interpreted, but one may add a key to
// a table that an SQL file has created, or drop one:
//
//	<addUniqueConstraint tableName="orders" columnNames="ref"/>
//
// So the keys of every table that a changelog names are unknown.

// changelogFiles returns a search for changelogs with the given names. A larger file is taken for data.
func (s *Schema) changelogFiles(names ...string) textfile.Search {
	return textfile.Search{
		Include: names, Exclude: []string{".*"}, Git: s.git,
		FileSize: 4 * textfile.MiB, TotalSize: 64 * textfile.MiB, Files: 20000, Dirs: 100000,
	}
}

// changelogWords returns the words of the changelogs, in lower case.
//
// A repository has too many YAML and JSON files to read them all. So those are found by the name of
// the main changelog, and then in its directory, where the files that it includes have any name.
func (s *Schema) changelogWords() map[string]bool {
	words, dirs := map[string]bool{}, map[string]bool{}
	isSeparator := func(c rune) bool { return c != '_' && !unicode.IsLetter(c) && !unicode.IsDigit(c) }
	read := func(path, text string) {
		if !strings.Contains(text, "databaseChangeLog") { // the top element in each format
			return
		}
		dirs[filepath.Dir(path)] = true
		for word := range strings.FieldsFuncSeq(strings.ToLower(text), isSeparator) {
			words[word] = true
		}
	}
	for _, root := range s.roots {
		s.files.Walk(root, s.changelogFiles("*.xml", "*changelog*.y*ml", "*changelog*.json", "*master.y*ml", "*master.json"), read)
	}
	for _, dir := range slices.Sorted(maps.Keys(dirs)) {
		s.files.Walk(dir, s.changelogFiles("*.yaml", "*.yml", "*.json"), read)
	}
	return words
}
