package ir

import "github.com/deliverylint/deliverylint/internal/catalog"

// Arg is the argument at a catalog index, the receiver not counted.
func (n *Node) Arg(i int) *Value {
	if i == catalog.ReceiverArg {
		if n.Recv && len(n.Args) > 0 {
			return n.Args[0]
		}
		return nil
	}
	if i < 0 {
		return nil
	}
	if n.Recv {
		i++
	}
	if i < len(n.Args) {
		return n.Args[i]
	}
	return nil
}
