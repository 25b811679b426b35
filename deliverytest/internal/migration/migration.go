// Package migration builds, in an empty database, the schema that a service's migration tool builds.
//
// [Read] first decides which tool a folder belongs to (tool.go), and then follows only that tool's
// rules: for which files to apply in which order (order.go, flyway.go, plain.go), and for which
// parts of a file migrate up (sections.go). [Plan.Apply] sends the statements one at a time, so that
// an error has a line.
package migration

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest/internal/sqlscan"
)

// A Dialect is the SQL dialect in which migrations are written.
type Dialect int

const (
	// Postgres reads migrations by the rules of PostgreSQL, such as dollar-quoted strings.
	Postgres Dialect = iota
	// MySQL reads migrations by the rules of MySQL and MariaDB, such as names in backticks.
	MySQL
)

// split returns the statements and client commands of a script in the dialect d.
func (d Dialect) split(script string) []sqlscan.Piece {
	if d == MySQL {
		return sqlscan.MySQLScript(script)
	}
	return sqlscan.PostgresScript(script)
}

// A Plan holds all that must be executed to apply a folder of migrations.
type Plan struct {
	// scripts holds the files to apply, in their order.
	scripts []script
	// leftOut says which *.sql files the tool's rules leave out, apart from those that migrate
	// down. It is "" if there are none.
	leftOut string
	// history is the tool's table of applied versions. It is nil if no such table is written.
	history *history
}

// A script is the part of one file that migrates up.
type script struct {
	// name is the file's path below the folder, with forward slashes.
	name string
	// statements holds the statements to execute, including those that start and end a transaction.
	statements []statement
	// keepsSession is true if the next script runs on the same connection, and so with the settings
	// that this script has made.
	keepsSession bool
}

// A file is one file in or below a folder of migrations.
type file struct {
	// name is the file's path below the folder, with forward slashes.
	name string
	// text is the content, as [normalized] returns it. It is "" for a file whose content matters to
	// no tool, such as README.md.
	text string
	// err says why the content could not be read. It matters only if the file is applied.
	err error
}

// base returns the name of f without its subfolder.
func (f *file) base() string { return path.Base(f.name) }

// isNested reports whether f is in a subfolder.
func (f *file) isNested() bool { return strings.Contains(f.name, "/") }

// isSQL reports whether f is named *.sql, in any case.
func (f *file) isSQL() bool { return strings.EqualFold(path.Ext(f.name), ".sql") }

// errorAt returns an error about a line of f. The first line is 1.
func (f *file) errorAt(line int, format string, args ...any) error {
	return fmt.Errorf("%s:%d: %s", f.name, line, fmt.Sprintf(format, args...))
}

// lineAt returns the number of the line of f that has the byte at the given index.
func (f *file) lineAt(index int) int { return 1 + strings.Count(f.text[:index], "\n") }

// Read returns the plan for the migrations at location, which is a folder, a single file, or a
// pattern for the files of one folder, such as db/0*.sql.
func Read(location string, dialect Dialect) (*Plan, error) {
	files, isFolder, err := find(location)
	if err != nil {
		return nil, err
	}
	t, err := toolOf(files)
	if err != nil {
		return nil, err
	}
	applied := files
	if isFolder || len(files) > 1 {
		applied, err = t.order(files, dialect)
	}
	if err == nil && len(applied) == 0 && t != noTool {
		// The files have a tool's annotations, but the tool would take none of their names.
		applied, err = noTool.order(files, dialect)
		isFolder = false
	}
	if err != nil {
		return nil, err
	}
	if len(applied) == 0 {
		return nil, errors.New("the folder has no file named *.sql that migrates up")
	}
	plan := &Plan{leftOut: describeLeftOut(t, files, applied)}
	for _, f := range applied {
		s, err := t.read(f, files, dialect)
		if err != nil {
			return nil, err
		}
		plan.scripts = append(plan.scripts, s)
	}
	if isFolder && t.history != nil && !hasOwnHistory(location, t) {
		plan.history = t.history(applied, dialect)
	}
	return plan, nil
}

// describeLeftOut returns the text for [Plan.leftOut].
func describeLeftOut(t *tool, files, applied []*file) string {
	isApplied := map[*file]bool{}
	for _, f := range applied {
		isApplied[f] = true
	}
	var names []string
	for _, f := range files {
		if f.isSQL() && !isApplied[f] && !downName.MatchString(f.base()) {
			names = append(names, f.name)
		}
	}
	const shown = 3
	switch {
	case names == nil:
		return ""
	case len(names) > shown:
		names = append(names[:shown], fmt.Sprintf("and %d more", len(names)-shown))
	}
	return fmt.Sprintf("the rules of %s leave out %s", t.name, strings.Join(names, ", "))
}

// find returns the files at a location that [Read] takes, sorted by name. isFolder is false if the
// location is a file or a pattern.
func find(location string) (files []*file, isFolder bool, err error) {
	info, err := os.Stat(location)
	dir, name := filepath.Split(location)
	switch {
	case err == nil && info.IsDir():
		files, err = walk(location, "", []fs.FileInfo{info})
		slices.SortFunc(files, func(a, b *file) int { return strings.Compare(a.name, b.name) })
		return files, true, err
	case err == nil:
		return []*file{load(location, name)}, false, nil
	case !strings.ContainsAny(name, "*?["):
		return nil, false, err
	}
	entries, err := os.ReadDir(dir)
	for _, e := range entries {
		isMatch, _ := path.Match(name, e.Name()) // a malformed pattern matches nothing
		if isMatch && !e.IsDir() && !isHidden(e.Name()) {
			files = append(files, load(dir+e.Name(), e.Name()))
		}
	}
	if err == nil && files == nil {
		err = errors.New("no file matches the pattern")
	}
	return files, false, err
}

// isHidden reports whether a name is that of a hidden file or folder, such as an editor's lock.
func isHidden(name string) bool { return strings.HasPrefix(name, ".") }

// walk returns the files in and below dir, with prefix before their names. It follows symbolic
// links, except to the folders in ancestors, which holds dir and the folders that led to it.
func walk(dir, prefix string, ancestors []fs.FileInfo) ([]*file, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	var files []*file
	for _, e := range entries {
		// filepath.Join would remove ".." from the path that go test's cache checks for changes.
		location, name := dir+string(filepath.Separator)+e.Name(), prefix+e.Name()
		info, err := os.Stat(location)
		switch {
		case isHidden(e.Name()):
		case err != nil:
			files = append(files, &file{name: name, err: err})
		case !info.IsDir() && hasRelevantContent.MatchString(name):
			files = append(files, load(location, name))
		case !info.IsDir():
			files = append(files, &file{name: name})
		case !slices.ContainsFunc(ancestors, func(a fs.FileInfo) bool { return os.SameFile(a, info) }):
			nested, err := walk(location, name+"/", append(slices.Clip(ancestors), info))
			// A folder that the test may not read, such as a container's volume, holds no migrations.
			if err != nil && !errors.Is(err, fs.ErrPermission) {
				return nil, err
			}
			files = append(files, nested...)
		}
	}
	return files, nil
}

// load reads the file at location, and gives it the name.
func load(location, name string) *file {
	data, err := os.ReadFile(location)
	return &file{name: name, text: normalized(string(data)), err: err}
}

// normalized returns text without a byte order mark, and with "\n" for its line ends. The first
// line end shows which kind the file has, so a carriage return inside a string of a Unix file stays.
func normalized(text string) string {
	text = strings.TrimPrefix(text, sqlscan.ByteOrderMark)
	first := strings.IndexAny(text, "\r\n")
	switch {
	case first < 0 || text[first] == '\n':
		return text
	case strings.HasPrefix(text[first:], "\r\n"):
		return strings.ReplaceAll(text, "\r\n", "\n")
	}
	return strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(text)
}
