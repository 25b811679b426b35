// Package migration reads the SQL that a folder of migrations applies to an empty database.
package migration

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// A File is the part of one migration file that migrates up.
type File struct {
	// Name is the file's name, without its directory.
	Name string
	// Statements holds the SQL texts to execute, in order and on one connection. For most files it
	// has a single element with all of the file's SQL statements.
	Statements []string
}

var (
	// downName matches the name of a file that undoes a migration, such as 1_a.down.sql for
	// golang-migrate or U1__a.sql for Flyway.
	downName = regexp.MustCompile(`(?i:[._]down\.sql$)|^U\d[\d._]*__`)
	// version matches the version at the start of a migration's file name: a number, or Flyway's
	// form with several numbers, such as V1.2__.
	version = regexp.MustCompile(`^(?:V(\d[\d._]*)__|(\d+))`)
	// gooseName matches the names of the files that goose applies.
	gooseName = regexp.MustCompile(`^\d+_`)
	// golangMigrateName matches the names of the files that golang-migrate applies.
	golangMigrateName = regexp.MustCompile(`^\d+_.*\.up\.sql$`)
	// goMigrationName matches the file name of a goose migration that is written in Go.
	goMigrationName = regexp.MustCompile(`^\d+_.*\.go$`)
)

// Read returns the migrations in the folder path, in the order of their versions. If path names a
// file, Read returns that one migration.
func Read(path string, dialect Dialect) ([]File, error) {
	paths, err := list(path)
	if err != nil {
		return nil, err
	}
	var files []File
	isGoose := false
	for _, path := range paths {
		data, err := os.ReadFile(path)
		if err != nil {
			return nil, err
		}
		statements, err := up(string(data), dialect)
		if err != nil {
			return nil, fmt.Errorf("%s %w", filepath.Base(path), err)
		}
		files = append(files, File{filepath.Base(path), statements})
		isGoose = isGoose || bytes.Contains(data, []byte("+goose "))
	}
	// Skip the files that the service's migration tool, goose or golang-migrate, skips because of
	// their names. Otherwise the test's database could get a unique constraint that production
	// lacks, and that would hide duplicate rows.
	applied := golangMigrateName
	if isGoose {
		applied = gooseName
	}
	if slices.ContainsFunc(files, func(f File) bool { return applied.MatchString(f.Name) }) {
		files = slices.DeleteFunc(files, func(f File) bool { return !applied.MatchString(f.Name) })
	}
	return files, nil
}

// list returns the paths of the SQL files in the folder path that migrate up, in the order of their
// versions. If path names a file, list returns only path.
func list(path string) (paths []string, err error) {
	if info, err := os.Stat(path); err != nil || !info.IsDir() {
		return []string{path}, err
	}
	entries, err := os.ReadDir(path)
	if err != nil {
		return nil, err
	}
	slices.SortStableFunc(entries, func(a, b os.DirEntry) int {
		x, y := versionOf(a.Name()), versionOf(b.Name())
		return cmp.Or(min(1, len(y))-min(1, len(x)), slices.Compare(x, y)) // files without a version come last
	})
	for _, e := range entries {
		switch name := e.Name(); {
		case goMigrationName.MatchString(name) && !strings.HasSuffix(name, "_test.go"):
			return nil, fmt.Errorf("%s is written in Go, so Setup must call the service's own code for its migrations", name)
		case strings.EqualFold(filepath.Ext(name), ".sql") && !downName.MatchString(name) && name[0] != '.' && !e.IsDir():
			paths = append(paths, path+string(filepath.Separator)+name) // not filepath.Join, which removes ".." from the path that go test's cache checks for changes
		}
	}
	if paths == nil {
		return nil, errors.New("the folder has no file named *.sql that migrates up")
	}
	return paths, nil
}

// versionOf returns the numbers in the version at the start of a file name, such as 1 and 10 for
// V1.10__a.sql. It returns nil if the name has no version.
func versionOf(name string) (numbers []uint64) {
	m := version.FindStringSubmatch(name)
	if m == nil {
		return nil
	}
	for _, part := range strings.FieldsFunc(m[1]+m[2], func(c rune) bool { return c == '.' || c == '_' }) {
		n, _ := strconv.ParseUint(part, 10, 64) // a number that overflows gives the maximum, and sorts last
		numbers = append(numbers, n)
	}
	return numbers
}
