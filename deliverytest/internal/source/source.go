// Package source finds the line of Go code that has sent an SQL statement or made another call that
// a trace lists, so that the trace can show the line next to it.
package source

import (
	"bytes"
	"cmp"
	"fmt"
	"go/scanner"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/deliverylint/deliverylint/deliverytest/internal/sqlscan"
	"github.com/deliverylint/deliverylint/deliverytest/internal/words"
)

// An Index maps the text of an SQL statement or another traced call to its position in the source
// code. It knows the calls that a test has wrapped, and the SQL strings in the Go files of the
// test's modules. It is safe for concurrent use.
type Index struct {
	// mu guards the fields below.
	mu sync.Mutex
	// lines maps the text of an SQL statement or another traced call to its position. The position
	// has no file if the text occurs on several lines.
	lines map[string]position
	// modules has a key for the root directory of each module. The value is true once the module
	// has been read.
	modules map[string]bool
	// binaries holds the paths of the test binary and of the programs under test.
	binaries []string
	// isInCode caches, for each text that was searched for, whether the text occurs in any of the
	// binaries.
	isInCode map[string]bool
}

// A position is a line in a Go file.
type position struct {
	// file is the file's path with slashes. It is absolute, or starts with the path of its module if
	// the test was built with -trimpath.
	file string
	// line is the number of the line, counted from 1.
	line int
	// isInTest is true if the file is a _test.go file.
	isInTest bool
}

// NewIndex returns an index of the running test binary, and of the Go module that contains the
// directory dir.
func NewIndex(dir string) *Index {
	x := &Index{lines: map[string]position{}, modules: map[string]bool{}, isInCode: map[string]bool{}}
	if test, err := os.Executable(); err == nil {
		x.binaries = []string{test}
	}
	x.AddModule(dir)
	return x
}

// AddModule adds the Go module that contains the directory dir, if there is such a module. The
// module's files are read only when [Index.Locate] is next called.
func (x *Index) AddModule(dir string) {
	for ; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			x.mu.Lock()
			defer x.mu.Unlock()
			if !x.modules[dir] {
				x.modules[dir] = false
			}
			return
		}
	}
}

// AddProgram adds the binary of a program under test. root is the directory of the program's
// module, which is added too, or "" if the module is not known.
func (x *Index) AddProgram(binary, root string) {
	if root != "" {
		x.AddModule(root)
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	if !slices.Contains(x.binaries, binary) {
		x.binaries = append(x.binaries, binary)
	}
}

// LooksLikeWord reports whether text, a part of a URL or of a key, has the form of a fixed word such
// as "orders", rather than of an ID that differs between entities.
func LooksLikeWord(text string) bool {
	return words.PathWord.MatchString(text) && !words.HexLetters.MatchString(text)
}

// IsInCode reports whether text, which must look like a word, occurs in the test binary or in a
// program under test. Repeated calls for the same text give the same result.
func (x *Index) IsInCode(text string) bool {
	x.mu.Lock()
	defer x.mu.Unlock()
	if _, isKnown := x.isInCode[text]; !isKnown {
		x.isInCode[text] = slices.ContainsFunc(x.binaries, func(name string) bool { return fileContains(name, text) })
	}
	return x.isInCode[text]
}

// chunkSize is the number of bytes that fileContains reads at once.
const chunkSize = 128 << 10

// fileContains reports whether text occurs in the named file. It is false if the file cannot be read.
// A client of the service waits for the result, and may time out. So the file passes through one
// small buffer: on a busy machine, allocating memory for a whole binary takes seconds.
func fileContains(name, text string) bool {
	file, err := os.Open(name)
	if err != nil {
		return false
	}
	defer file.Close()
	// Each chunk overlaps the next by the length of text, so that one chunk has the whole text.
	chunk := make([]byte, chunkSize+len(text))
	for offset := int64(0); ; offset += chunkSize {
		n, err := file.ReadAt(chunk, offset)
		if isFound := bytes.Contains(chunk[:n], []byte(text)); isFound || err != nil {
			return isFound
		}
	}
}

// AddCall records the source line that makes a traced call, such as a publish, under the call's
// text in the trace. That is the line that has called the caller of AddCall. If that line is in a
// _test.go file, such as a fake publisher, AddCall prefers a nearby caller on the stack that
// belongs to the code under test.
func (x *Index) AddCall(text string) {
	stack := make([]uintptr, 4)
	frames := runtime.CallersFrames(stack[:runtime.Callers(3, stack)])
	at, _ := frames.Next()
	for f := at; f.File != "" && !strings.Contains(f.Function, "/deliverytest") && !strings.HasPrefix(f.Function, "runtime."); f, _ = frames.Next() {
		if !strings.HasSuffix(f.File, "_test.go") {
			at = f
			break
		}
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	x.add(text, at.File, at.Line)
}

// add records a source position for the text of an SQL statement or another traced call. If the
// text already has another position, add marks the text as ambiguous, unless only one of the two
// positions is outside a test. The caller must hold x.mu.
func (x *Index) add(text, file string, line int) {
	at := position{filepath.ToSlash(file), line, strings.HasSuffix(file, "_test.go")}
	switch earlier, isKnown := x.lines[text]; {
	case !isKnown, earlier.isInTest && !at.isInTest:
		x.lines[text] = at
	case earlier != at && earlier.isInTest == at.isInTest:
		x.lines[text] = position{isInTest: at.isInTest}
	}
}

// Locate returns the position, such as "orders/store.go:12", of the code that makes the SQL
// statement or other traced call with the given text. The path is relative to the root of the
// file's module. Locate returns "" if the index has no position, or several positions, for the text.
func (x *Index) Locate(text string) string {
	x.mu.Lock()
	defer x.mu.Unlock()
	for dir, isRead := range x.modules {
		if !isRead {
			x.modules[dir] = true
			x.read(dir)
		}
	}
	at := x.lines[text]
	if at.file == "" {
		return ""
	}
	return fmt.Sprintf("%s:%d", x.inModule(at.file), at.line)
}

// inModule returns the longest end of the path file that names a file in one of the modules, or
// else the last element of the path. The caller must hold x.mu.
func (x *Index) inModule(file string) string {
	for {
		for root := range x.modules {
			if _, err := os.Stat(filepath.Join(root, file)); err == nil {
				return file
			}
		}
		_, rest, hasDir := strings.Cut(file, "/")
		if !hasDir {
			return file
		}
		file = rest
	}
}

// statement matches the start of the SQL statements that the index keeps.
var statement = regexp.MustCompile(`(?i)^(?:SELECT|INSERT|UPDATE|DELETE|WITH|CALL|MERGE) `)

// addStatement records the position of a Go string if the string is an SQL statement. The index
// does not know the service's dialect, so it keeps the text that a trace would show for each
// dialect.
func (x *Index) addStatement(sql, file string, line int) {
	for _, tokens := range []sqlscan.Tokens{sqlscan.Postgres(sql).WithBodies(), sqlscan.MySQL(sql, sqlscan.BackslashEscapes)} {
		if text := tokens.OneLine(); statement.MatchString(text) {
			x.add(text, file, line)
		}
	}
}

// read adds the SQL statements in all Go files below the directory root. It ignores a file that
// cannot be read, whose statements then have no position.
func (x *Index) read(root string) {
	filepath.WalkDir(root, func(name string, entry fs.DirEntry, err error) error {
		switch base := filepath.Base(name); {
		case err != nil, name == root:
		case entry.IsDir() && (base[0] == '.' || base == "vendor" || base == "testdata" || base == "node_modules"):
			return filepath.SkipDir
		case strings.HasSuffix(name, ".go"):
			code, _ := os.ReadFile(name)
			x.addFile(name, code)
		}
		return nil
	})
}

// addFile records the positions of the SQL statements among the string literals of a Go file.
// Literals that are joined by + count as one string.
func (x *Index) addFile(name string, code []byte) {
	file := token.NewFileSet().AddFile(name, -1, len(code))
	var s scanner.Scanner
	s.Init(file, code, nil, 0)
	text, line := "", 0
	for at, kind, literal := s.Scan(); kind != token.EOF; at, kind, literal = s.Scan() {
		switch {
		case kind == token.STRING:
			part, _ := strconv.Unquote(literal) // an invalid literal gives ""
			text += part
			line = cmp.Or(line, file.Line(at))
		case kind != token.ADD && line != 0:
			x.addStatement(text, name, line)
			text, line = "", 0
		}
	}
}
