package ir

import (
	"go/types"
	"strings"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/heuristic"
)

// Call is one frame of a call chain: the call Node in Func.
type Call struct {
	Func *Func
	Node *Node
}

// Arg returns the argument at a catalog index, which does not count the receiver,
// or nil.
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

// IsBuiltin reports whether n calls a built-in function.
func (n *Node) IsBuiltin() bool {
	if n.Static != "" || n.Iface != "" {
		return false
	}
	_, ok := types.Universe.Lookup(n.Text).(*types.Builtin)
	return ok && (n.Dynamic == nil || n.Dynamic.Kind == ValueUnknown)
}

// IsCalledOnResult reports whether n is a method call on the result of node id, as
// Scan is on QueryRow.
func (n *Node) IsCalledOnResult(id int) bool {
	return n != nil && n.Recv && len(n.Args) > 0 && n.Args[0].HoldsCall(id)
}

// CallsFuncValue reports whether n calls a function held in a parameter, captured
// variable or field.
func (n *Node) CallsFuncValue() bool {
	v := n.Dynamic.Unwrap()
	return n.Static == "" && v != nil && (v.Kind == ValueParam || v.Kind == ValueFree || v.Kind == ValueField)
}

// CallsParameter reports whether n calls a parameter or captured variable.
func (n *Node) CallsParameter() bool {
	v := n.Dynamic
	for v != nil && v.Kind == ValueCell {
		v = v.Of[0]
	}
	return n.Static == "" && v != nil && (v.Kind == ValueParam || v.Kind == ValueFree)
}

// IsStoreMethod reports whether the receiver of f is named like a repository or
// store.
func (f *Func) IsStoreMethod() bool {
	return heuristic.RepositoryType.Matches(f.Receiver())
}

// Receiver returns the name of the receiver type of f, or "" if f is not a method.
func (f *Func) Receiver() string {
	t, _, _ := strings.Cut(strings.TrimLeft(f.Name, "(*"), ".")
	if !strings.Contains(f.Name, ".") {
		return ""
	}
	return strings.TrimRight(t, ")")
}

// ArgTypesGiven is like [Node.ArgTypes], but also knows the arguments that pass on a
// parameter. params holds the concrete types of the parameters of the function that
// contains n. An unknown type is "" or missing.
func (n *Node) ArgTypesGiven(params []string) []string {
	out := n.ArgTypes()
	for i, v := range n.Args {
		if v != nil && v.Kind == ValueParam && v.Index < len(params) && params[v.Index] != "" {
			known := make([]string, len(n.Args))
			copy(known, out)
			known[i], out = params[v.Index], known
		}
	}
	return out
}
