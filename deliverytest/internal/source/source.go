// Package source finds the line of code that has made a step.
package source

import (
	"bytes"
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

// An Index knows the calls that a test has wrapped, and the strings in the sources of its modules. It is safe for concurrent use.
type Index struct {
	mu sync.Mutex
	// lines holds the position for each text, or "" if there are several. modules reports whether each has been read.
	lines   map[string]string
	modules map[string]bool
	// binaries holds the paths of the test and its programs, and isInCode what was found in them.
	binaries []string
	isInCode map[string]bool
}

// NewIndex returns an index of the module that dir belongs to.
func NewIndex(dir string) *Index {
	x := &Index{lines: map[string]string{}, modules: map[string]bool{}, isInCode: map[string]bool{}}
	if test, err := os.Executable(); err == nil {
		x.binaries = []string{test}
	}
	x.AddModule(dir)
	return x
}

// AddModule adds the module that dir belongs to, if any. It is read when a line is first asked for.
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

// AddProgram adds a binary, and the module in root unless that is empty.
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

// IsWord reports whether text is the same for each entity. Each later call for it has the same result.
// A random ID can have the shape of a long word, but is in none of the binaries.
func (x *Index) IsWord(text string) bool {
	const short = 6
	return words.PathWord.MatchString(text) && !words.HexLetters.MatchString(text) && (len(text) <= short || x.inCode(text))
}

func (x *Index) inCode(text string) bool {
	x.mu.Lock()
	defer x.mu.Unlock()
	if _, isKnown := x.isInCode[text]; !isKnown {
		x.isInCode[text] = slices.ContainsFunc(x.binaries, func(name string) bool {
			code, _ := os.ReadFile(name)
			return bytes.Contains(code, []byte(text))
		})
	}
	return x.isInCode[text]
}

// AddCall records that the caller of its caller makes the step with the given text. It prefers the code under test to a fake that it calls.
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

func (x *Index) add(text, file string, line int) {
	at := fmt.Sprintf("%s:%d", filepath.Base(file), line)
	if earlier, isKnown := x.lines[text]; isKnown && earlier != at {
		at = ""
	}
	x.lines[text] = at
}

// Locate returns the file and line of the step with the given text, or "" unless there is just one.
func (x *Index) Locate(text string) string {
	x.mu.Lock()
	defer x.mu.Unlock()
	for dir, isRead := range x.modules {
		if !isRead {
			x.modules[dir] = true
			x.read(dir)
		}
	}
	return x.lines[text]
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

// read adds the statements in the Go files below root. A file that cannot be read only leaves its lines unknown.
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
func (x *Index) addFile(name string, code []byte) {
	file := token.NewFileSet().AddFile(name, -1, len(code))
	var s scanner.Scanner
	s.Init(file, code, nil, 0)
	for at, kind, literal := s.Scan(); kind != token.EOF; at, kind, literal = s.Scan() {
		if kind == token.STRING {
			text, _ := strconv.Unquote(literal) // an invalid literal gives ""
			x.addStatement(text, name, file.Line(at))
		}
	}
}
