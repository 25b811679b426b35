package heuristic

import "go/ast"

// CallsAny reports whether a method or function of one of the names is called.
// Names that any type may have say nothing.
func CallsAny(files []*ast.File, names map[string]bool) bool {
	for _, common := range []string{"Close", "Get", "Set", "Value", "Error", "Err", "String", "Do", "Scan", "Next", "Delete", "With"} {
		delete(names, common)
	}
	found := false
	for _, f := range files {
		ast.Inspect(f, func(n ast.Node) bool {
			if c, ok := n.(*ast.CallExpr); ok && !found {
				if s, ok := c.Fun.(*ast.SelectorExpr); ok && names[s.Sel.Name] {
					found = true
				}
			}
			return !found
		})
	}
	return found
}
