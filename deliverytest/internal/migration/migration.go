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

// A File is one migration. Its statements must run in order, on one connection. Each may be several, as in most files.
type File struct {
	Name       string
	Statements []string
}

var (
	// isDown matches the names of the files that undo another, in golang-migrate and Flyway.
	downName = regexp.MustCompile(`(?i:[._]down\.sql$)|^U\d[\d._]*__`)
	// version matches the number at the start of a name. One of Flyway has parts.
	version = regexp.MustCompile(`^(?:V(\d[\d._]*)__|(\d+))`)
	// These match the only names that those tools apply.
	gooseName         = regexp.MustCompile(`^\d+_`)
	golangMigrateName = regexp.MustCompile(`^\d+_.*\.up\.sql$`)
	// inGo matches the name of a migration that goose runs as code.
	goMigrationName = regexp.MustCompile(`^\d+_.*\.go$`)
)

// Read returns the migrations in a folder, in the order of their versions, or the one in a file.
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
	// A key in a file that the service's tool passes over is in none of its databases.
	applied := golangMigrateName
	if isGoose {
		applied = gooseName
	}
	if slices.ContainsFunc(files, func(f File) bool { return applied.MatchString(f.Name) }) {
		files = slices.DeleteFunc(files, func(f File) bool { return !applied.MatchString(f.Name) })
	}
	return files, nil
}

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
		return cmp.Or(min(1, len(y))-min(1, len(x)), slices.Compare(x, y)) // those without one come last
	})
	for _, e := range entries {
		switch name := e.Name(); {
		case goMigrationName.MatchString(name) && !strings.HasSuffix(name, "_test.go"):
			return nil, fmt.Errorf("%s is written in Go, so Setup must call the service's own code for its migrations", name)
		case strings.EqualFold(filepath.Ext(name), ".sql") && !downName.MatchString(name) && name[0] != '.' && !e.IsDir():
			paths = append(paths, path+string(filepath.Separator)+name) // Join would change how the cache of go test sees it
		}
	}
	if paths == nil {
		return nil, errors.New("the folder has no file named *.sql that migrates up")
	}
	return paths, nil
}

func versionOf(name string) (numbers []uint64) {
	m := version.FindStringSubmatch(name)
	if m == nil {
		return nil
	}
	for _, part := range strings.FieldsFunc(m[1]+m[2], func(c rune) bool { return c == '.' || c == '_' }) {
		n, _ := strconv.ParseUint(part, 10, 64) // too long a one is the greatest
		numbers = append(numbers, n)
	}
	return numbers
}
