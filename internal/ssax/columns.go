package ssax

import "golang.org/x/tools/go/ssa"

// ElementsOf are the elements of a variadic argument that a call lists.
func ElementsOf(v ssa.Value) ([]ssa.Value, bool) {
	if c, ok := v.(*ssa.Const); ok {
		return nil, c.Value == nil // none
	}
	s, ok := v.(*ssa.Slice)
	if !ok {
		return nil, false
	}
	a, ok := s.X.(*ssa.Alloc)
	if !ok || a.Comment != "varargs" {
		return nil, false
	}
	return ElementsIn(a), true
}

// ElementsIn are the values that an array is made with.
func ElementsIn(a *ssa.Alloc) []ssa.Value {
	var out []ssa.Value
	for _, r := range *a.Referrers() {
		if x, ok := r.(*ssa.IndexAddr); ok {
			out = append(out, StoredIn(x)...)
		}
	}
	return out
}
