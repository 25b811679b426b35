// Package edit reads and changes the source of a module. It knows syntax and types, but nothing
// of the analysis.
//
// A fixer collects [Edits] and returns them as a safe or an unsafe fix. A fix is offered only if
// the package type-checks with it and the file stays as well formatted as it was. A [Plan]
// combines the fixes of a run.
package edit

import (
	"bytes"
	"cmp"
	"errors"
	"go/ast"
	"go/format"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/front/generated"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// Package is a type-checked package without errors, as it is on disk.
type Package struct {
	Fset  *token.FileSet
	Files []*ast.File
	Types *types.Package
	Info  *types.Info
	// Read reads a file.
	Read func(name string) ([]byte, error)
	// Known returns a fully loaded package by its path, even if this one does not import it. It
	// is nil in drivers that know only the imports.
	Known func(path string) *types.Package
	// Beside returns the editable package that contains a file. It is nil in drivers that see
	// one package.
	Beside func(file string) *Package
	// Inbox are the functions that record that a message was handled.
	Inbox []*types.Func
	// Module holds this package and the others whose syntax is available.
	Module *Module

	editable map[string]*File // results of File
	created  map[string]*File // results of Create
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
	f, _ := p.Open(name)
	return f
}

// Open is like File but also says why a file may not be edited.
func (p *Package) Open(name string) (*File, error) {
	if f := cmp.Or(p.editable[name], p.created[name]); f != nil {
		return f, nil
	}
	i := slices.IndexFunc(p.Files, func(f *ast.File) bool { return p.Fset.File(f.FileStart).Name() == name })
	switch {
	case i < 0:
		return nil, errors.New("the file is preprocessed by cgo or has a //line directive")
	case strings.HasSuffix(filepath.ToSlash(filepath.Dir(name)), "/vendor/"+p.Types.Path()):
		return nil, errors.New("the file is vendored")
	case generated.ByOtherTool(p.Files[i]):
		return nil, errors.New("the file is generated")
	case slices.ContainsFunc(p.Files, ssax.ImportsC):
		return nil, errors.New("the package uses cgo")
	}
	f, err := p.withText(p.Files[i])
	if err != nil {
		return nil, err
	}
	if p.editable == nil {
		p.editable = map[string]*File{}
	}
	p.editable[name] = f
	return f, nil
}

// withText returns a file of the package, whether or not it may be edited.
func (p *Package) withText(syntax *ast.File) (f *File, err error) {
	tokens := p.Fset.File(syntax.FileStart)
	f = &File{Package: p, Name: tokens.Name(), Syntax: syntax, tokens: tokens}
	if f.disk, err = p.Read(f.Name); err != nil || len(f.disk) != tokens.Size() {
		return nil, errors.New("the file has changed since it was read")
	}
	f.Text, f.encoding = normalize(f.disk)
	return f, nil
}

// forReading returns a file that may not be edited. Its text is blank if it cannot be read.
func (p *Package) forReading(syntax *ast.File) *File {
	if f, err := p.withText(syntax); err == nil {
		return f
	}
	tokens := p.Fset.File(syntax.FileStart)
	return &File{Package: p, Name: tokens.Name(), Syntax: syntax, tokens: tokens, Text: bytes.Repeat([]byte(" "), tokens.Size())}
}

// validated returns edits of f.Text as a safe fix, or nil if they change nothing, overlap,
// are misformatted or do not type-check.
func (f *File) validated(message string, edits []finding.Edit) []finding.Fix {
	edits = slices.Clone(edits)
	SortEdits(edits)
	if !f.validInExcerpt(edits) {
		changed, ok := Apply(f.Text, edits)
		if !ok || bytes.Equal(changed, f.Text) || !staysFormatted(f.Text, changed) || f.Check(map[string][]byte{f.Name: changed}) != nil {
			return nil
		}
	}
	for i, e := range edits {
		edits[i] = f.encoding.diskEdit(e)
	}
	return []finding.Fix{{Message: message, Edits: edits, Applicability: finding.Safe}}
}

func SortEdits(edits []finding.Edit) {
	slices.SortStableFunc(edits, func(a, b finding.Edit) int { return cmp.Or(a.Start-b.Start, a.Order-b.Order) })
}

// holding returns the editable package that contains a file, or nil.
func (p *Package) holding(file string) *Package {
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

// ByFile returns a function that maps a file name to its package among pkgs.
func ByFile(pkgs []*Package) func(file string) *Package {
	files := map[string]*Package{}
	for _, p := range pkgs {
		for _, f := range p.Files {
			files[p.Fset.File(f.FileStart).Name()] = p
		}
	}
	return func(file string) *Package { return files[file] }
}

// formatted returns edits with the same result as the given ones and gofmt together. It returns
// nil if the file was not formatted before, or if gofmt changes nothing.
func (f *File) formatted(edits []finding.Edit) (tidy []finding.Edit) {
	edits = slices.Clone(edits)
	SortEdits(edits)
	changed, ok := Apply(f.Text, edits)
	if !ok {
		return nil
	}
	after, err := format.Source(changed)
	if err != nil || !f.IsFormatted() || bytes.Equal(after, changed) {
		return nil
	}
	// The imports get edits of their own, so that fixes of different functions do not overlap.
	header := f.header()
	imports := slices.DeleteFunc(edits, func(e finding.Edit) bool { return e.End > len(header) })
	newHeader, _ := Apply(header, imports)
	body, ok := bytes.CutPrefix(after, newHeader)
	if !ok {
		return nil
	}
	return append(imports, f.difference(f.Text, slices.Concat(header, body)))
}

// IsFormatted reports whether gofmt would leave the file as it is.
func (f *File) IsFormatted() bool {
	formatted, err := format.Source(f.Text)
	return err == nil && bytes.Equal(formatted, f.Text)
}

// staysFormatted reports whether gofmt would change no more lines in after than in before.
func staysFormatted(before, after []byte) bool {
	old, ok := unformattedLines(before)
	left, parses := unformattedLines(after)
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

// unformattedLines counts the lines that gofmt would change. It reports false if text does not
// parse.
func unformattedLines(text []byte) (map[string]int, bool) {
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

// Apply applies sorted edits, and reports false if two overlap. Insertions at one offset keep
// their order.
func Apply(text []byte, edits []finding.Edit) ([]byte, bool) {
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

// difference returns a single edit of whole lines that turns from into to.
func (f *File) difference(from, to []byte) finding.Edit {
	old, now := bytes.SplitAfter(from, []byte("\n")), bytes.SplitAfter(to, []byte("\n"))
	start, end := 0, len(from)
	for len(old) > 0 && len(now) > 0 && bytes.Equal(old[0], now[0]) {
		start += len(old[0])
		old, now = old[1:], now[1:]
	}
	for len(old) > 0 && len(now) > 0 && bytes.Equal(old[len(old)-1], now[len(now)-1]) {
		end -= len(old[len(old)-1])
		old, now = old[:len(old)-1], now[:len(now)-1]
	}
	return finding.Edit{File: f.Name, Start: start, End: end, NewText: string(bytes.Join(now, nil))}
}
