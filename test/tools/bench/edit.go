package main

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// An editor inserts code at one place.
type editor struct {
	file     string
	original []byte
	offset   int
	format   string // of the code, with a verb for a unique string
}

// newEditor adds a statement to the first function with a finding, which a user would edit next.
func newEditor(dir string, r report) (*editor, error) {
	for _, finding := range r.Findings {
		name := filepath.Join(dir, finding.File)
		src, err := os.ReadFile(name)
		if err != nil {
			return nil, err
		}
		fset := token.NewFileSet()
		file, err := parser.ParseFile(fset, name, src, parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		for _, decl := range file.Decls {
			if fn, ok := decl.(*ast.FuncDecl); ok && fn.Body != nil && fset.Position(fn.End()).Line >= finding.Line {
				return &editor{name, src, fset.Position(fn.Body.Lbrace).Offset + 1, "\n\tprintln(%q);"}, nil
			}
		}
	}
	return nil, errors.New("no function with a finding to edit")
}

// newAdder adds a function to the first executable without a finding. No package imports that,
// so staticcheck has the least to do.
func newAdder(dir string, r report) (*editor, error) {
	list := exec.Command("go", "list", "-e", "-f", `{{if and (eq .Name "main") .GoFiles (not .DepsErrors)}}{{.Dir}}/{{index .GoFiles 0}}{{end}}`, "./...")
	list.Dir = dir
	out, err := list.Output()
	if err != nil {
		return nil, err
	}
	reported := map[string]bool{}
	for _, finding := range r.Findings {
		reported[filepath.Dir(filepath.Join(dir, finding.File))] = true
	}
	for line := range strings.Lines(string(out)) {
		if name := filepath.Clean(strings.TrimSpace(line)); !reported[filepath.Dir(name)] {
			src, err := os.ReadFile(name)
			return &editor{name, src, len(src), "\nfunc addedByBench() { println(%q) }\n"}, err
		}
	}
	return nil, errors.New("no executable without a finding to add to")
}

// apply makes an edit that no cache has seen.
func (e *editor) apply() error {
	return os.WriteFile(e.file, slices.Concat(e.original[:e.offset], fmt.Appendf(nil, e.format, time.Now()), e.original[e.offset:]), 0o666)
}

func (e *editor) restore() error {
	if e == nil {
		return nil
	}
	return os.WriteFile(e.file, e.original, 0o666)
}
