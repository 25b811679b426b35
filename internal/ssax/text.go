package ssax

import "golang.org/x/tools/go/ssa"

// StoredIn are the values that a function stores at an address.
func StoredIn(addr ssa.Value) []ssa.Value {
	var out []ssa.Value
	for _, r := range *addr.Referrers() {
		if s, ok := r.(*ssa.Store); ok && s.Addr == addr {
			out = append(out, s.Val)
		}
	}
	return out
}
