package ir

import "slices"

// Origin is a value of a function that the data of a call derives from: a
// parameter ('a'), a captured variable ('f'), the result of a node ('c') or a
// variable made here ('m').
type Origin struct {
	Kind byte
	A    int
}

// Shares reports whether the data of two calls of one function has an origin in
// common. It is a may: memory is read flow-insensitively, and what comes out of
// an unknown call derives from all that went in.
func (n *Node) Shares(o *Node) bool {
	return slices.ContainsFunc(n.Origins, func(x Origin) bool { return slices.Contains(o.Origins, x) })
}

// Uses reports whether the data of a call derives from what another call of the function
// has returned.
func (n *Node) Uses(o *Node) bool { return slices.Contains(n.Origins, Origin{'c', o.ID}) }

// Knows reports whether the data of a call derives from a thing that another one
// is given, and not only from what that thing is made of.
func (n *Node) Knows(o *Node) bool {
	return slices.ContainsFunc(o.Subjects, func(x Origin) bool { return slices.Contains(n.Origins, x) })
}
