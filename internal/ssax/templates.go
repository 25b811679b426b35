package ssax

import (
	"strings"

	"golang.org/x/tools/go/ssa"
)

// IsTemplate reports whether a function, or the one that a literal stands in, has type
// parameters that nothing is put in for, or passes such on.
func IsTemplate(fn *ssa.Function) bool {
	for fn.Parent() != nil {
		fn = fn.Parent()
	}
	return fn.TypeParams().Len() > 0 && len(fn.TypeArgs()) == 0 || strings.HasPrefix(fn.Synthetic, "instantiation wrapper")
}
