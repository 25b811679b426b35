package ir

// CalledOn: a method of what another call returns, as Scan is of QueryRow.
func (n *Node) CalledOn(id int) bool {
	return n != nil && n.Recv && len(n.Args) > 0 && n.Args[0].HoldsCall(id, 2)
}

// CallsGiven reports whether a node calls a function that it was given, or finds in a
// field.
func (n *Node) CallsGiven() bool {
	v, _ := n.Dynamic.Content(FuncDepth)
	return n.Static == "" && v != nil && (v.Kind == ValueParam || v.Kind == ValueFree || v.Kind == ValueField)
}
