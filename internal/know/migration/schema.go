// Package migration derives the tables and unique keys of a repository's
// databases from its SQL files.
//
// The versioned files of one directory form a history, whose up migrations are
// applied in order. So do those whose version follows the same prefix, such as
// migration_003.sql. Every other SQL file and every DDL string in Go code is a
// history of its own, since its place in the order is unknown.
//
// Which history describes the database behind a given connection is unknown too,
// so the results are merged: a table has every key that any history leaves it
// with. Keys are thus over-approximated, which can hide a duplicate insert but
// does not report a guarded one. If a file drops a key that only another history
// defines, the keys of that table are unknown. So are those that a file changes which
// the migration tool skips; see skipped.go. Among services, each one's own
// migrations decide; see owners.go.
package migration

import (
	"go/token"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/deliverylint/deliverylint/internal/base/repo"
	"github.com/deliverylint/deliverylint/internal/base/textfile"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

var sqlFiles = textfile.Search{
	Include:  []string{"*.sql", "*.pgsql", "*.psql"},
	Exclude:  []string{".*"}, // such as editor locks
	FileSize: 32 * textfile.MiB, TotalSize: 128 * textfile.MiB, Files: 20000, Dirs: 100000,
}

// IsFileName reports whether files with this base name are read.
func IsFileName(name string) bool { return sqlFiles.Matches(name) }

// A Schema holds the tables of a repository. It reads the files on the first
// lookup, and is safe for concurrent use.
type Schema struct {
	// Scope says whose each file is, and Naming which rules the database has for the names of indexes.
	// They must not change after the first lookup.
	Scope  repo.Scope
	Naming sqltext.Naming

	files         *textfile.Reader
	roots, inline []string
	git           *textfile.GitFilter

	mu        sync.Mutex
	tables    map[string]*sqltext.Table // nil before the first lookup
	skipped   []textfile.Skipped
	cutOff    []token.Position
	conflicts []Conflict
	deferring []string
	routines  func() map[string]*sqltext.Routine
	wholeRows func() map[string]string
	writers   func() []sqltext.StoredWriter
}

// New returns the schema defined by the SQL files below roots and by the inline scripts.
// If git is nil, the files that git ignores count too.
func New(files *textfile.Reader, roots, inline []string, git *textfile.GitFilter) *Schema {
	return &Schema{files: files, roots: roots, inline: inline, git: git}
}

func (s *Schema) load() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.tables != nil {
		return
	}
	files := map[string]string{}
	search := sqlFiles
	search.Git = s.git
	for _, root := range s.roots {
		s.skipped = append(s.skipped, s.files.Walk(root, search, func(path, text string) { files[path] = sqltext.WithoutRows(upSections(text)) })...)
	}
	for _, path := range slices.Sorted(maps.Keys(files)) {
		if line := sqltext.UnclosedLine(files[path]); line > 0 && !isDown(path, files) {
			s.cutOff = append(s.cutOff, token.Position{Filename: path, Line: line})
		}
	}
	applying := s.relate(histories(files))
	for _, script := range s.inline {
		applying = append(applying, history{scripts: []string{upSections(script)}})
	}
	all := scriptsOf(applying)
	s.tables, s.conflicts = s.tablesOf(applying), s.findConflicts(applying)
	for _, c := range s.conflicts {
		s.tables[c.Table].Open = true
	}
	inChangelog := sync.OnceValue(s.changelogWords) // not searched for if there is no table
	for _, name := range slices.Sorted(maps.Keys(s.tables)) {
		s.tables[name].Open = s.tables[name].Open || inChangelog()[name]
	}
	s.routines = sync.OnceValue(func() map[string]*sqltext.Routine { return sqltext.Routines(all...) })
	s.wholeRows = sync.OnceValue(func() map[string]string { return sqltext.WholeRowRoutines(all...) })
	s.writers = sync.OnceValue(func() []sqltext.StoredWriter { return sqltext.StoredWriters(slices.Concat(all...)) })
	for _, script := range slices.Concat(all...) {
		s.deferring = append(s.deferring, sqltext.DeferringNames(script)...)
	}
}

// Deferring returns the names in the statements that defer a constraint to the commit. They include their tables.
func (s *Schema) Deferring() []string {
	s.load()
	return s.deferring
}

// IsEmpty reports whether the repository is known to define no table.
func (s *Schema) IsEmpty() bool {
	s.load()
	return len(s.tables)+len(s.skipped)+len(s.cutOff) == 0
}

// Skipped returns the files that could not be read. It is empty before the first
// lookup, when no result depends on them.
func (s *Schema) Skipped() []textfile.Skipped {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.skipped
}

// CutOff is like Skipped for the files that could not be read to their end. It returns the lines
// of their unclosed quotes or comments. The keys of the tables that such a file names are unknown.
func (s *Schema) CutOff() []token.Position {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.cutOff
}

// Table returns the named table if all its keys are known, and nil otherwise.
// A skipped file could add a key to any table, so it makes all of them unknown.
func (s *Schema) Table(name string) *sqltext.Table {
	s.load()
	t := s.tables[strings.ToLower(name)]
	if t == nil || !t.Created || t.Open || len(s.skipped) > 0 {
		return nil
	}
	return t
}

// Altered returns the named table if the scripts change it but do not create
// it, and nil otherwise. It has the listed keys, and may have more.
func (s *Schema) Altered(name string) *sqltext.Table {
	s.load()
	if t := s.tables[strings.ToLower(name)]; t != nil && !t.Created && !t.Open && len(s.skipped) == 0 {
		return t
	}
	return nil
}

// DisputedKeys returns the sorted names of the keys that one history drops and another keeps.
func (s *Schema) DisputedKeys() (names []string) {
	s.load()
	for _, t := range s.tables {
		names = append(names, t.Disputed...)
	}
	slices.Sort(names)
	return names
}

// Routine returns the named procedure or function if all its writes are known, and nil otherwise.
func (s *Schema) Routine(name string) *sqltext.Routine {
	s.load()
	if len(s.skipped) > 0 {
		return nil
	}
	return s.routines()[strings.ToLower(name)]
}

// StoredWriters returns the routines, triggers and events that have a write. The caller must not modify the slice.
func (s *Schema) StoredWriters() []sqltext.StoredWriter {
	s.load()
	return s.writers()
}

// WholeRowRoutine returns a procedure or function that may depend on the number of a table's columns, or "".
func (s *Schema) WholeRowRoutine(table string) string {
	s.load()
	return s.wholeRows()[strings.ToLower(table)]
}

// All returns the tables that the scripts mention, by name. Unlike [Schema.Table], it includes those
// that are only partly known.
func (s *Schema) All() []*sqltext.Table {
	s.load()
	return slices.SortedFunc(maps.Values(s.tables), func(a, b *sqltext.Table) int { return strings.Compare(a.Name, b.Name) })
}
