package callgraph

import "github.com/deliverylint/deliverylint/internal/catalog"

// HandlerKey names a handler type of the catalog.
func HandlerKey(t catalog.HandlerType) string {
	return t.Package + "." + t.Interface + "#" + t.Method + "#" + t.Param
}
