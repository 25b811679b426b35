package ir

import "slices"

func (v *Value) HoldsCall(id, depth int) bool {
	if v == nil || depth == 0 {
		return false
	}
	if v.Kind == ValueCall && v.Index == id {
		return true
	}
	return slices.ContainsFunc(v.Of, func(x *Value) bool { return x.HoldsCall(id, depth-1) })
}
