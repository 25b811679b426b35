package ssax

import (
	"go/types"

	"golang.org/x/tools/go/ssa"
)

// PlaceKey names the field or variable of a package at an address, "" for none.
func PlaceKey(addr ssa.Value) string {
	switch a := addr.(type) {
	case *ssa.FieldAddr:
		return OwnerOf(a.X.Type()) + "." + FieldName(a.X.Type(), a.Field)
	case *ssa.Global:
		return a.String()
	}
	return ""
}

func PointedTo(t types.Type) types.Type {
	if q, ok := t.Underlying().(*types.Pointer); ok {
		return q.Elem()
	}
	return t
}
