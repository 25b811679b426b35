package ssax

import (
	"go/ast"
	"slices"
)

// ImportsC reports whether f uses cgo.
func ImportsC(f *ast.File) bool {
	return slices.ContainsFunc(f.Imports, func(spec *ast.ImportSpec) bool { return spec.Path.Value == `"C"` })
}
