// Package fix builds, validates and applies the changes that rules suggest.
//
// A [Fixer] collects [Edits] and returns them as a safe or an unsafe fix, or declines
// with a reason. A fix is offered only if the package type-checks with it and the file
// stays as well formatted as it was. A [Plan] combines the fixes of a run.
package fix

import (
	"bytes"
	"errors"
	"go/ast"
	"go/format"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/know/finding"
	"github.com/deliverylint/deliverylint/internal/query/outboxes"
)

// Package is a type-checked package without errors, as it is on disk.
type Package struct {
	Fset  *token.FileSet
	Files []*ast.File
	Types *types.Package
	Info  *types.Info
	// Read reads a file.
	Read func(name string) ([]byte, error)
	// Known finds a package by its path that was loaded whole, whether this one
	// needs it or not; nil where only what this one needs is known.
	Known func(path string) *types.Package
	// Beside finds the package of the program that a file is in; nil where only this one is
	// known.
	Beside func(file string) *Package
	// Inbox are the functions that record that a message was handled.
	Inbox []*types.Func
	// Module holds this package and the others whose syntax is available.
	Module *Module
	Facts

	editable map[string]*File // results of File
}

// Facts are what the analysis of a program tells of it; none of them is known where the
// program is not.
type Facts struct {
	Program Program
	Calls   Calls
	// Outbox describes the outboxes of the program; Quiet reports whether a
	// function of the program does nothing that anybody else could see.
	Outbox func() outboxes.Outbox
	Quiet  func(fn *types.Func) bool
	// Locks reports whether a function, or what it calls, reads rows that it locks.
	Locks func(fn *types.Func) bool
}

// File is a file of a package with its bytes.
type File struct {
	*Package
	Name   string
	Syntax *ast.File
	// Text has LF line endings and no byte order mark, whatever is on disk.
	Text []byte

	disk       []byte
	encoding   encoding
	tokens     *token.File
	importUses map[string]int // by import name; computed on demand
}

// File returns the named file of the package, or nil if it may not be edited.
func (p *Package) File(name string) *File {
	f, _ := p.open(name)
	return f
}

// open is like File but also says why a file may not be edited.
func (p *Package) open(name string) (*File, error) {
	if f := p.editable[name]; f != nil {
		return f, nil
	}
	i := slices.IndexFunc(p.Files, func(f *ast.File) bool { return p.Fset.File(f.FileStart).Name() == name })
	switch {
	case i < 0:
		return nil, errors.New("the file is preprocessed by cgo or has a //line directive")
	case strings.Contains(filepath.ToSlash(name), "/vendor/"):
		return nil, errors.New("the file is vendored")
	case ast.IsGenerated(p.Files[i]):
		return nil, errors.New("the file is generated")
	case slices.ContainsFunc(p.Files, importsC):
		return nil, errors.New("the package uses cgo")
	}
	f := &File{Package: p, Name: name, Syntax: p.Files[i], tokens: p.Fset.File(p.Files[i].FileStart)}
	var err error
	if f.disk, err = p.Read(name); err != nil || len(f.disk) != f.tokens.Size() {
		return nil, errors.New("the file has changed since it was read")
	}
	f.Text, f.encoding = normalize(f.disk)
	if p.editable == nil {
		p.editable = map[string]*File{}
	}
	p.editable[name] = f
	return f, nil
}

func importsC(f *ast.File) bool {
	return slices.ContainsFunc(f.Imports, func(spec *ast.ImportSpec) bool { return spec.Path.Value == `"C"` })
}

// validated returns edits of f.Text as a fix, or nil if they change nothing, overlap,
// are misformatted or do not type-check.
func (f *File) validated(message string, edits []finding.Edit) []finding.Fix {
	edits = slices.Clone(edits)
	sortEdits(edits)
	if !f.validInExcerpt(edits) {
		changed, ok := apply(f.Text, edits)
		if !ok || bytes.Equal(changed, f.Text) || !asTidy(f.Text, changed) || f.Check(map[string][]byte{f.Name: changed}) != nil {
			return nil
		}
	}
	for i, e := range edits {
		edits[i] = f.encoding.diskEdit(e)
	}
	return []finding.Fix{{Message: message, Edits: edits}}
}

func sortEdits(edits []finding.Edit) {
	slices.SortStableFunc(edits, func(a, b finding.Edit) int { return a.Start - b.Start })
}

// Holding is the package that a file is in, this one or one beside it; nil if there is none.
func (p *Package) Holding(file string) *Package {
	for _, f := range p.Files {
		if p.Fset.File(f.FileStart).Name() == file {
			return p
		}
	}
	if p.Beside == nil {
		return nil
	}
	return p.Beside(file)
}

// ByFile finds the package of a list that a file is in.
func ByFile(pkgs []*Package) func(file string) *Package {
	files := map[string]*Package{}
	for _, p := range pkgs {
		for _, f := range p.Files {
			files[p.Fset.File(f.FileStart).Name()] = p
		}
	}
	return func(file string) *Package { return files[file] }
}

// asTidy reports whether a change leaves gofmt nothing to do that it didn't have before.
func asTidy(before, after []byte) bool {
	old, ok := untidy(before)
	left, parses := untidy(after)
	if !ok || !parses {
		return false
	}
	for line, n := range left {
		if n > max(old[line], 0) {
			return false
		}
	}
	return true
}

// untidy counts the lines that gofmt would change; false where it can't read the file.
func untidy(text []byte) (map[string]int, bool) {
	clean, err := format.Source(text)
	if err != nil {
		return nil, false
	}
	lines := map[string]int{}
	if bytes.Equal(clean, text) {
		return lines, true
	}
	for line := range bytes.Lines(text) {
		lines[string(line)]++
	}
	for line := range bytes.Lines(clean) {
		lines[string(line)]--
	}
	return lines, true
}

// apply applies edits in order of their starts; false if two overlap. What is
// inserted at one place stands in the order of the edits.
func apply(text []byte, edits []finding.Edit) ([]byte, bool) {
	var out []byte
	at := 0
	for _, e := range edits {
		if e.Start < at || e.End < e.Start || e.End > len(text) {
			return nil, false
		}
		out = append(out, text[at:e.Start]...)
		out = append(out, e.NewText...)
		at = e.End
	}
	return append(out, text[at:]...), true
}
