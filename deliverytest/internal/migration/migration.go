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
	"unicode/utf8"
)

// A File is one migration. Its statements must run in order, on one connection. Each may be several, as in most files.
type File struct {
	Name       string
	Statements []string
}

var (
	// isDown matches the names of the files that undo another, in golang-migrate and Flyway.
	isDown = regexp.MustCompile(`(?i:[._]down\.sql$)|^U\d[\d._]*__`)
	// version matches the number at the start of a name. One of Flyway has parts.
	version = regexp.MustCompile(`^(?:V(\d[\d._]*)__|(\d+))`)
	// These match the only names that those tools apply.
	ofGoose, ofGolangMigrate = regexp.MustCompile(`^\d+_`), regexp.MustCompile(`^\d+_.*\.up\.sql$`)
	// inGo matches the name of a migration that goose runs as code.
	inGo = regexp.MustCompile(`^\d+_.*\.go$`)
	// marker matches the comments of goose, sql-migrate, dbmate and tern.
	marker = regexp.MustCompile(`(?i)^\s*--\s*(?:\+goose\s+|\+migrate\s+|migrate:)(\w.*?)\s*$|^---- create above / drop (below)`)
)

// Read returns the migrations in a folder, in the order of their versions, or the one in a file.
func Read(path string) ([]File, error) {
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
		statements, err := up(data)
		if err != nil {
			return nil, fmt.Errorf("%s %w", filepath.Base(path), err)
		}
		files = append(files, File{filepath.Base(path), statements})
		isGoose = isGoose || bytes.Contains(data, []byte("+goose "))
	}
	// A key in a file that the service's tool passes over is in none of its databases.
	applied := map[bool]*regexp.Regexp{true: ofGoose, false: ofGolangMigrate}[isGoose]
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
		case inGo.MatchString(name) && !strings.HasSuffix(name, "_test.go"):
			return nil, fmt.Errorf("%s is written in Go, so Setup must call the service's own code for its migrations", name)
		case strings.EqualFold(filepath.Ext(name), ".sql") && !isDown.MatchString(name) && name[0] != '.' && !e.IsDir():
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

// up returns the part of a file that migrates up. That stays whole, and so is one transaction in PostgreSQL, unless the file asks
// for none. It is then divided as goose does: after each line that ends in a semicolon, outside the blocks that it marks.
func up(data []byte) (statements []string, err error) {
	if !utf8.Valid(data) || bytes.IndexByte(data, 0) >= 0 {
		return nil, errors.New("is not saved as UTF-8")
	}
	current, delimiter := "", ";"
	isUp, isInBlock, hasTransaction := true, false, true
	for _, line := range strings.SplitAfter(strings.TrimPrefix(string(data), "\ufeff"), "\n") {
		if m := setsDelimiter.FindStringSubmatch(line); m != nil {
			delimiter = m[1]
			continue
		} else if rest, ok := strings.CutSuffix(strings.TrimRight(line, " \t\r\n"), delimiter); ok && delimiter != ";" {
			line = rest + ";\n"
		}
		m := marker.FindStringSubmatch(line)
		if m == nil {
			if isUp {
				current += line
			}
			if !isInBlock && endsStatement.MatchString(line) {
				statements, current = append(statements, current), ""
			}
			continue
		}
		words := strings.ToLower(m[1] + m[2])
		switch first, _, _ := strings.Cut(words, " "); first {
		case "up", "down", "below":
			isUp = first == "up"
		case "statementbegin", "statementend":
			if isInBlock = first == "statementbegin"; !isInBlock {
				statements, current = append(statements, current), ""
			}
		case "envsub":
			return nil, errors.New("takes values from the environment, so Setup must call goose itself")
		}
		hasTransaction = hasTransaction && !(isUp && noTransaction.MatchString(words))
	}
	if statements = append(statements, current); hasTransaction {
		statements = []string{strings.Join(statements, "")}
	}
	return slices.DeleteFunc(statements, isEmpty.MatchString), nil
}

var (
	// setsDelimiter matches a command of the program mysql. Its server needs none to find the end of a routine.
	setsDelimiter = regexp.MustCompile(`(?i)^DELIMITER +([^\s\w']+)\s*$`)
	endsStatement = regexp.MustCompile(`^(?:[^-]|-[^-])*;\s*(?:--.*)?\s*$`)
	noTransaction = regexp.MustCompile(`no ?transaction|transaction:false`)
	isEmpty       = regexp.MustCompile(`^(?:\s|--.*)*$`)
)
