package lower

import (
	"bytes"
	"go/ast"
	"go/parser"
	"go/token"
	"slices"
	"unicode"

	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// NeedsBodies returns a predicate that reports whether the function bodies of a
// dependency must be loaded. That is so if it calls functions in the catalog, as a
// shared in-house library does.
func NeedsBodies(cat *catalog.Catalog) func(importPath string, imports []string, sources [][]byte) bool {
	return func(importPath string, imports []string, sources [][]byte) bool {
		if isKnown(cat, importPath) {
			return false
		}
		names := map[string]bool{}
		for _, imp := range imports {
			if !cat.HasPackage(imp) {
				continue
			}
			for _, n := range cat.MethodNames(imp) {
				if !heuristic.CommonMethod.Matches(n) {
					names[n] = true
				}
			}
		}
		return len(names) > 0 && slices.ContainsFunc(sources, func(src []byte) bool { return mayCallAny(src, names) && callsAny(src, names) })
	}
}

// MayNeedBodies returns a predicate that over-approximates NeedsBodies from imports
// alone.
func MayNeedBodies(cat *catalog.Catalog) func(importPath string, imports []string) bool {
	return func(importPath string, imports []string) bool {
		return !isKnown(cat, importPath) && slices.ContainsFunc(imports, cat.HasPackage)
	}
}

// isKnown reports whether the bodies of a package would add nothing to what the catalog says.
// An embedded broker is often larger than the program, and sends no message on its behalf.
func isKnown(cat *catalog.Catalog, importPath string) bool {
	return cat.HasPackage(importPath) || catalog.EmbeddedBrokers.Has(importPath)
}

// callsAny reports whether a file calls a method or an imported function with one of the names.
func callsAny(src []byte, names map[string]bool) bool {
	f, _ := parser.ParseFile(token.NewFileSet(), "", src, parser.SkipObjectResolution) // the loader reports errors
	for n := range ast.Preorder(f) {
		if c, ok := n.(*ast.CallExpr); ok {
			if s, ok := c.Fun.(*ast.SelectorExpr); ok && names[s.Sel.Name] {
				return true
			}
		}
	}
	return false
}

// mayCallAny over-approximates callsAny from the word before each parenthesis. Most candidates
// merely import net/http, and this spares parsing their bodies.
func mayCallAny(src []byte, names map[string]bool) bool {
	inName := func(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) || r == '_' }
	for before := range bytes.SplitSeq(src, []byte("(")) {
		before = bytes.TrimRight(before, " \t\r")
		word := before[len(bytes.TrimRightFunc(before, inName)):]
		if names[string(word)] || bytes.HasSuffix(before, []byte("*/")) { // a comment may follow the name
			return true
		}
	}
	return false
}
