package edit

import (
	"go/ast"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file inserts the imports that a fix has added, each in sorted order among the most similar ones.
//
// It does not rewrite the import declaration, as astutil.AddImport would, because several fixes may edit
// one file. Each line is an insertion of its own, so that those of different fixes combine, and equal
// ones are made once.

// The order of insertions at the same offset, whichever fixes they come from:
//
//	import (
//		"fmt"
//		"time"            // orderInGroup
//		                  // orderBlankLine
//		"example.com/lib" // orderInNewGroup
//	)                     // orderClosingParen
const (
	orderInGroup = iota
	orderBlankLine
	orderInNewGroup
	orderClosingParen
)

// importLines returns the insertions for the added imports.
func (e *Edits) importLines() (edits []finding.Edit) {
	for _, importPath := range slices.Sorted(maps.Keys(e.imports)) {
		for _, insertion := range e.insertionsFor(importPath) {
			if !slices.Contains(edits, insertion) {
				edits = append(edits, insertion)
			}
		}
	}
	SortEdits(edits)
	return edits
}

// insertionsFor returns the insertions for one import, with the parentheses and the blank line that it needs.
func (e *Edits) insertionsFor(importPath string) (edits []finding.Edit) {
	f := e.file
	insert := func(order, offset int, text string) {
		edits = append(edits, finding.Edit{File: f.Name, Start: offset, End: offset, NewText: text, Order: order})
	}
	spec := strings.TrimSpace(e.imports[importPath] + " " + strconv.Quote(importPath))
	if len(f.Syntax.Imports) == 0 {
		insert(orderInGroup, e.lineEnd(f.Syntax.Name), "\n\nimport "+spec)
		return edits
	}

	neighbor, isAbove := f.neighborOf(importPath)
	needsGroup := !f.isStandard(importPath) && f.importsOnlyStandard()
	if needsGroup {
		neighbor = Final(f.Syntax.Imports)
	}
	decl, start := f.Enclosing(neighbor).Around[1].(*ast.GenDecl), f.Offset(neighbor.Pos())
	hasParens := decl.Lparen.IsValid()
	if !hasParens {
		insert(orderInGroup, start, "(\n\t")
		insert(orderClosingParen, e.lineEnd(decl)+1, ")\n")
	}

	switch above, below, hasOwnLine := e.lines(neighbor); {
	case needsGroup && (hasOwnLine || !hasParens): // the next line is inside the parentheses
		insert(orderBlankLine, e.lineEnd(neighbor)+1, "\n")
		insert(orderInNewGroup, e.lineEnd(neighbor)+1, "\t"+spec+"\n")
	case hasOwnLine && isAbove:
		insert(orderInGroup, above, "\t"+spec+"\n")
	case hasOwnLine:
		insert(orderInGroup, below, "\t"+spec+"\n")
	case isAbove, hasParens: // before the "fmt" of import "fmt", or of import ("fmt")
		insert(orderInGroup, start, spec+"\n\t")
	default: // after import "fmt"
		insert(orderInGroup, e.lineEnd(decl), "\n\t"+spec)
	}
	return edits
}

// lineEnd returns the offset of the end of the last line of n, before its newline.
func (e *Edits) lineEnd(n ast.Node) int {
	end := e.file.Offset(n.End())
	rest, _ := e.beside(end)
	return end + rest
}

// neighborOf returns the import next to which a new one belongs, and whether the new one goes above it.
// The file must have an import.
func (f *File) neighborOf(importPath string) (neighbor *ast.ImportSpec, isAbove bool) {
	list, quoted := f.Syntax.Imports, strconv.Quote(importPath)
	mostSimilar := slices.MaxFunc(list, func(a, b *ast.ImportSpec) int {
		return f.similarity(a, importPath) - f.similarity(b, importPath)
	})
	// A group is a run of imports on consecutive lines. Go up to the start of the most similar
	// import's group, and then down to the place of the new path in it.
	adjoinsNext := func(i int) bool { return f.tokens.Line(list[i].Pos())+1 == f.tokens.Line(list[i+1].Pos()) }
	i := slices.Index(list, mostSimilar)
	for i > 0 && adjoinsNext(i-1) {
		i--
	}
	for i+1 < len(list) && adjoinsNext(i) && list[i].Path.Value < quoted {
		i++
	}
	return list[i], quoted < list[i].Path.Value
}

// similarity returns the number of leading directories that the path of spec shares with importPath,
// or -1 if only one of the two is in the standard library.
func (f *File) similarity(spec *ast.ImportSpec, importPath string) int {
	if f.isStandard(pathOfImport(spec)) != f.isStandard(importPath) {
		return -1
	}
	quoted, shared := strconv.Quote(importPath), 0
	for shared < len(quoted) && strings.HasPrefix(spec.Path.Value, quoted[:shared+1]) {
		shared++
	}
	return strings.Count(quoted[:shared], "/")
}

// isStandard reports whether an import path is in the standard library: its first element has no dot,
// and is not that of the file's own module, which may have a name such as "shop".
func (f *File) isStandard(importPath string) bool {
	root, _, _ := strings.Cut(importPath, "/")
	ownRoot, _, _ := strings.Cut(f.Types.Path(), "/")
	return !strings.Contains(root, ".") && root != ownRoot
}

func (f *File) importsOnlyStandard() bool {
	return !slices.ContainsFunc(f.Syntax.Imports, func(spec *ast.ImportSpec) bool {
		return !f.isStandard(pathOfImport(spec))
	})
}

func pathOfImport(spec *ast.ImportSpec) string {
	importPath, _ := strconv.Unquote(spec.Path.Value) // the parser has checked it
	return importPath
}
