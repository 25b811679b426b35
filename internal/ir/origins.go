package ir

import "slices"

// Origin identifies a value that the arguments of a call derive from.
type Origin struct {
	Kind  OriginKind
	Index int
}

// An OriginKind says what the index of an [Origin] refers to.
type OriginKind byte

// The kinds of origin.
const (
	OriginParam OriginKind = 'a' // a parameter
	OriginFree  OriginKind = 'f' // a captured variable
	OriginCall  OriginKind = 'c' // the result of a call
	OriginLocal OriginKind = 'm' // a local variable
)

// SharesOrigin reports whether the arguments of n and o, two nodes of one function,
// may derive from a common value.
func (n *Node) SharesOrigin(o *Node) bool {
	return slices.ContainsFunc(n.Origins, func(x Origin) bool { return slices.Contains(o.Origins, x) })
}

// UsesResultOf reports whether the arguments of n may derive from the result of o.
func (n *Node) UsesResultOf(o *Node) bool {
	return slices.Contains(n.Origins, Origin{OriginCall, o.ID})
}

// UsesArgOf reports whether the arguments of n may derive from a value passed to o.
// Unlike in SharesOrigin, a common ancestor is not enough.
func (n *Node) UsesArgOf(o *Node) bool {
	return slices.ContainsFunc(o.DirectOrigins, func(x Origin) bool { return slices.Contains(n.Origins, x) })
}
