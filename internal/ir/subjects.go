package ir

import "slices"

// Knows reports whether the data of a call derives from a thing that another one
// is given, and not only from what that thing is made of.
func (n *Node) Knows(o *Node) bool {
	return slices.ContainsFunc(o.Subjects, func(x Origin) bool { return slices.Contains(n.Origins, x) })
}
