package ir

import "slices"

// Origin identifies a value that the arguments of a call derive from: a parameter
// ('a'), captured variable ('f'), call result ('c') or local variable ('m').
type Origin struct {
	Kind  byte
	Index int
}

// SharesOrigin reports whether the arguments of n and o, two nodes of one function,
// may derive from a common value.
func (n *Node) SharesOrigin(o *Node) bool {
	return slices.ContainsFunc(n.Origins, func(x Origin) bool { return slices.Contains(o.Origins, x) })
}

// UsesResultOf reports whether the arguments of n may derive from the result of o.
func (n *Node) UsesResultOf(o *Node) bool { return slices.Contains(n.Origins, Origin{'c', o.ID}) }

// UsesArgOf reports whether the arguments of n may derive from a value passed to o.
// Unlike in SharesOrigin, a common ancestor is not enough.
func (n *Node) UsesArgOf(o *Node) bool {
	return slices.ContainsFunc(o.DirectOrigins, func(x Origin) bool { return slices.Contains(n.Origins, x) })
}
