package ssax

import (
	"go/token"

	"golang.org/x/tools/go/ssa"
)

// VariableOf is the variable of a package that a value is read from, nil for any
// other value.
func VariableOf(v ssa.Value) *ssa.Global {
	if load, ok := v.(*ssa.UnOp); ok && load.Op == token.MUL {
		g, _ := load.X.(*ssa.Global)
		return g
	}
	return nil
}
