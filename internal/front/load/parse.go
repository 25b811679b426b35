package load

import (
	"bytes"
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/scanner"
	"go/token"
	"maps"
	"os"
	"slices"
	"sort"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/crash"
	"github.com/deliverylint/deliverylint/internal/front/generated"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
)

// file is a parsed file.
type file struct {
	syntax *ast.File
	tokens *token.File
	errors scanner.ErrorList
	src    []byte // of a file that is read without bodies, until its declarations are selected
	// trimmed reports whether generated function bodies were removed.
	trimmed bool
}

// reservePositions gives each package a range of positions of its own, so that
// positions don't depend on the order in which packages are parsed.
func (l *loader) reservePositions() {
	base := 1
	for _, n := range l.nodes {
		n.base = base
		isReleased := l.isReleased(n)
		for i, name := range n.sources {
			switch text, isOverlaid := l.cfg.Overlay[name]; {
			case isOverlaid:
				base += len(text) + 1
			case isReleased:
				base += n.releasedSizes()[i] + 1
			default:
				base += sizeOnDisk(name) + 1
			}
		}
		n.limit = base
	}
}

// parse reads the files of a package and decides whether its bodies are needed.
func (l *loader) parse(n *node) {
	if n.bodies {
		l.readSources(n, func(name string, src []byte) { n.addFile(name, src, parser.ParseComments) })
	} else {
		l.parseDependency(n)
	}
}

// readSources calls use with the contents of each file of n, which are valid
// until use returns.
func (l *loader) readSources(n *node, use func(name string, src []byte)) {
	buf := l.buffers.Get().(*bytes.Buffer)
	defer l.buffers.Put(buf)
	room := n.limit - n.base // the positions that are left for its files
	isReleased := l.isReleased(n)
	for i, name := range n.sources {
		err := l.readFile(buf, name, room-1)
		if err != nil || isReleased && buf.Len() != n.releasedSizes()[i] {
			l.cfg.journal.spoil()
		}
		if err != nil {
			n.errors = append(n.errors, Error{Pos: token.Position{Filename: name}, Package: n.meta.PkgPath, Message: err.Error()})
			continue
		}
		room -= buf.Len() + 1
		use(name, buf.Bytes())
	}
}

// nextBase returns the first position after the files of n.
func (n *node) nextBase() int {
	if len(n.files) == 0 {
		return n.base
	}
	last := n.files[len(n.files)-1].tokens
	return last.Base() + last.Size() + 1
}

func (n *node) addFile(name string, src []byte, mode parser.Mode) {
	f := parseAt(n.nextBase(), name, src, mode|parser.SkipObjectResolution)
	if trimmed := generated.Trim(f.syntax); trimmed != f.syntax {
		f.syntax, f.trimmed = trimmed, true
		trimmed.Comments = slices.DeleteFunc(trimmed.Comments, func(c *ast.CommentGroup) bool { return c.Pos() > trimmed.Package })
	}
	replaceCNames(f.syntax)
	shortenTables(f.syntax)
	n.files = append(n.files, f)
}

// mayHaveBodies reports whether a dependency's bodies have to be parsed.
func (l *loader) mayHaveBodies(n *node) bool {
	if l.cfg.Bodies == nil || n.std || n.main || n.shared {
		return false
	}
	return l.cfg.Candidate == nil || l.cfg.Candidate(n.meta.PkgPath, n.metaImports())
}

// metaImports returns the direct imports that the go command listed, sorted.
func (n *node) metaImports() []string {
	paths := make([]string, 0, len(n.meta.Imports))
	for _, p := range n.meta.Imports {
		paths = append(paths, p.PkgPath)
	}
	sort.Strings(paths)
	return paths
}

// readFile reads a file of at most max bytes.
func (l *loader) readFile(buf *bytes.Buffer, name string, max int) error {
	if text, ok := l.cfg.Overlay[name]; ok {
		buf.Reset()
		buf.Write(text)
		return nil
	}
	f, err := os.Open(name)
	if err != nil {
		return err
	}
	defer f.Close()
	buf.Reset()
	if _, err := buf.ReadFrom(f); err != nil {
		return err
	}
	if buf.Len() > max {
		return errors.New("the file changed while it was read")
	}
	l.cfg.journal.confirm(name, buf.Bytes())
	return nil
}

// parseAt parses a file whose positions begin at base. It ignores //line comments, because
// ignore comments and edits refer to the file itself.
func parseAt(base int, name string, src []byte, mode parser.Mode) *file {
	fset := token.NewFileSet()
	if base > 1 {
		fset.AddFile("", 1, base-2)
	}
	syntax, err := parser.ParseFile(fset, name, src, mode)
	f := &file{syntax: syntax, tokens: token.NewFileSet().AddFile(name, base, len(src))}
	f.tokens.SetLines(slices.Clone(fset.File(token.Pos(base)).Lines())) // without spare capacity
	if err != nil && !errors.As(err, &f.errors) {
		f.errors = scanner.ErrorList{{Pos: token.Position{Filename: name}, Msg: err.Error()}}
	}
	for _, e := range f.errors {
		if e.Pos.Line > 0 {
			e.Pos = f.tokens.Position(f.tokens.Pos(min(e.Pos.Offset, len(src))))
		}
	}
	return f
}

func (n *node) importsC() bool {
	return slices.ContainsFunc(n.files, func(f *file) bool { return ssax.ImportsC(f.syntax) })
}

// nameOf returns the package name behind an import path, "" if unknown.
func (n *node) nameOf(path string) string {
	if dep := n.imports[path]; dep != nil {
		return dep.meta.Name
	}
	return ""
}

func sortedImports(n *node) []string {
	var paths []string
	for _, dep := range n.allImports() {
		paths = append(paths, dep.meta.PkgPath)
	}
	sort.Strings(paths)
	return paths
}

// order sorts the parsed packages, dependencies first, and registers their files.
func (l *loader) order() {
	visited := map[*node]bool{}
	var visit func(n *node)
	visit = func(n *node) {
		if visited[n] {
			return
		}
		visited[n] = true
		for _, dep := range n.sortedDeps() {
			visit(dep)
		}
		l.needed = append(l.needed, n)
	}
	var files []*token.File
	for _, n := range l.nodes {
		if !n.parsed {
			continue
		}
		visit(n)
		for _, f := range n.files {
			files = append(files, f.tokens)
		}
	}
	l.res = &Result{Fset: token.NewFileSet()}
	l.res.Fset.AddExistingFiles(files...)
}

// sortedDeps returns what n needs of other packages, by ID.
func (n *node) sortedDeps() []*node {
	deps := slices.Collect(maps.Keys(n.deps))
	slices.SortFunc(deps, func(a, b *node) int { return strings.Compare(a.meta.ID, b.meta.ID) })
	return deps
}

// recoverTo turns a panic into an error of the package.
func (n *node) recoverTo(doing string) {
	if r := recover(); r != nil {
		err := fmt.Errorf("%s %s failed: %w", doing, n.meta.PkgPath, crash.New(r))
		n.recordError(err)
		n.files, n.decls, n.pkg, n.crashed = nil, nil, nil, true
		n.errors = append(n.errors, Error{Package: n.meta.PkgPath, Message: err.Error()})
	}
}
