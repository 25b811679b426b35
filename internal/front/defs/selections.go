package defs

import (
	"go/token"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
)

// Selection describes how v is selected by fields and getters from a value of its function to
// which rootName gives a name, as in "item.ID" or "item.Key()". It returns "" if there is none.
func Selection(v ssa.Value, rootName func(ssa.Value) string) string {
	path := ""
	for seen := map[ssa.Value]bool{}; !seen[v]; {
		seen[v] = true
		if root := rootName(v); root != "" {
			return root + path
		}
		switch x := v.(type) {
		case *ssa.FieldAddr, *ssa.Field:
			field, owner := ssax.SelectedField(x)
			v, path = owner, "."+field+path
		case *ssa.Call: // a getter
			if operands := ssax.OperandsOf(&x.Call); len(operands) == 1 {
				v, path = operands[0], "."+ssax.CalleeName(&x.Call)+"()"+path
			}
		case *ssa.Alloc:
			if stored := ssax.StoredValues(x); len(stored) == 1 {
				v = stored[0]
			}
		case *ssa.UnOp:
			if x.Op == token.MUL {
				v = x.X
			}
		}
	}
	return ""
}
