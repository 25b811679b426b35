package lower

import (
	"go/ast"
	"slices"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/heuristic"
)

// Bodies says of which dependencies the function bodies are needed: those that
// call catalogued functions themselves, such as a company's shared library. A
// package that only implements Scan or Value is not one of them.
func Bodies(cat *catalog.Catalog) func(importPath string, imports []string, files []*ast.File) bool {
	return func(importPath string, imports []string, files []*ast.File) bool {
		if cat.HasPackage(importPath) {
			return false
		}
		names := map[string]bool{}
		for _, imp := range imports {
			if !cat.HasPackage(imp) {
				continue
			}
			for _, n := range cat.MethodNames(imp) {
				names[n] = true
			}
		}
		return len(names) > 0 && heuristic.CallsAny(files, names)
	}
}

// Candidate tells from imports alone which dependencies may be such.
func Candidate(cat *catalog.Catalog) func(importPath string, imports []string) bool {
	return func(importPath string, imports []string) bool {
		return !cat.HasPackage(importPath) && slices.ContainsFunc(imports, cat.HasPackage)
	}
}
