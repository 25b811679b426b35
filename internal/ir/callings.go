package ir

// Call is one call on the way down to a value: Node of Func. The last one is
// the call that the value belongs to.
type Call struct {
	Func *Func
	Node *Node
}
