package ir

import "go/types"

// IsBuiltin reports whether a call is of a function of the language.
func (n *Node) IsBuiltin() bool {
	if n.Static != "" || n.Iface != "" {
		return false
	}
	_, ok := types.Universe.Lookup(n.Text).(*types.Builtin)
	return ok && (n.Dynamic == nil || n.Dynamic.Kind == ValueUnknown)
}
