package main

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"slices"
	"time"
)

// An editor inserts a statement at one place.
type editor struct {
	file     string
	original []byte
	offset   int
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
				return &editor{name, src, fset.Position(fn.Body.Lbrace).Offset + 1}, nil
			}
		}
	}
	return nil, errors.New("no function with a finding to edit")
}

// apply makes an edit that no cache has seen.
func (e *editor) apply() error {
	return os.WriteFile(e.file, slices.Concat(e.original[:e.offset], fmt.Appendf(nil, "\n\tprintln(%q);", time.Now()), e.original[e.offset:]), 0o666)
}

func (e *editor) restore() error {
	if e == nil {
		return nil
	}
	return os.WriteFile(e.file, e.original, 0o666)
}
