package load

import (
	"go/ast"
	"go/token"
	"strconv"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
)

// cNumericTypes maps the numeric types of C to those of Go, for 64-bit systems.
func cNumericTypes() map[string]string {
	return map[string]string{
		"char": "int8", "schar": "int8", "uchar": "uint8", "short": "int16", "ushort": "uint16", "int": "int32", "uint": "uint32",
		"long": "int64", "ulong": "uint64", "longlong": "int64", "ulonglong": "uint64", "float": "float32", "double": "float64",
		"int8_t": "int8", "uint8_t": "uint8", "int16_t": "int16", "uint16_t": "uint16", "int32_t": "int32", "uint32_t": "uint32",
		"int64_t": "int64", "uint64_t": "uint64", "size_t": "uint64", "ssize_t": "int64", "uintptr_t": "uint64",
	}
}

// replaceCNames makes declarations that depend on C well-typed without running cgo. It
// replaces C constants in constant declarations and array lengths by distinct literals,
// and numeric C types in type declarations by Go types.
func replaceCNames(f *ast.File) {
	if !ssax.ImportsC(f) {
		return
	}
	c := &cReplacer{}
	for _, decl := range f.Decls {
		decl, ok := decl.(*ast.GenDecl)
		if !ok {
			continue
		}
		for _, spec := range decl.Specs {
			switch spec := spec.(type) {
			case *ast.ValueSpec:
				for i := range spec.Values {
					if decl.Tok == token.CONST {
						c.replace(&spec.Values[i])
					}
				}
			case *ast.TypeSpec:
				if number := cNumericTypes()[cName(spec.Type)]; number != "" {
					spec.Type = &ast.Ident{NamePos: spec.Type.Pos(), Name: number}
				}
			}
		}
		ast.Inspect(decl, func(n ast.Node) bool {
			if array, ok := n.(*ast.ArrayType); ok && array.Len != nil {
				c.replace(&array.Len)
			}
			return true
		})
	}
}

// cReplacer counts the literals made for one file.
type cReplacer struct {
	made int
}

// replace substitutes literals for the C names in a constant expression.
func (c *cReplacer) replace(e *ast.Expr) {
	switch x := (*e).(type) {
	case *ast.SelectorExpr:
		if cName(x) != "" {
			c.made++
			*e = &ast.BasicLit{ValuePos: x.Pos(), Kind: token.INT, Value: strconv.Itoa(c.made)}
		}
	case *ast.ParenExpr:
		c.replace(&x.X)
	case *ast.UnaryExpr:
		c.replace(&x.X)
	case *ast.BinaryExpr:
		c.replace(&x.X)
		c.replace(&x.Y)
	case *ast.CallExpr:
		for i := range x.Args {
			c.replace(&x.Args[i])
		}
	}
}

// refersToC reports whether the code of n that was kept has a name of C, whose type is unknown.
func (n *node) refersToC() bool {
	for _, f := range n.files {
		if !ssax.ImportsC(f.syntax) {
			continue
		}
		for x := range ast.Preorder(f.syntax) {
			if x, ok := x.(ast.Expr); ok && cName(x) != "" {
				return true
			}
		}
	}
	return false
}

// cName returns x if e is C.x, and otherwise "".
func cName(e ast.Expr) string {
	if x, ok := e.(*ast.SelectorExpr); ok {
		if id, ok := x.X.(*ast.Ident); ok && id.Name == "C" {
			return x.Sel.Name
		}
	}
	return ""
}
