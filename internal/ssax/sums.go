package ssax

import (
	"go/token"

	"golang.org/x/tools/go/ssa"
)

// LoadedField is the field that a value is read from, and of what.
func LoadedField(v ssa.Value) (string, ssa.Value) {
	for range 3 {
		switch x := v.(type) {
		case *ssa.Convert:
			v = x.X
			continue
		case *ssa.ChangeType:
			v = x.X
			continue
		case *ssa.UnOp:
			if f, ok := x.X.(*ssa.FieldAddr); ok && x.Op == token.MUL {
				return FieldName(f.X.Type(), f.Field), f.X
			}
		case *ssa.Field:
			return FieldName(x.X.Type(), x.Field), x.X
		}
		return "", nil
	}
	return "", nil
}
