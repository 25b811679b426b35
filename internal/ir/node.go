package ir

import (
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/catalog"
)

// Call is one call on the way down to a value: Node of Func. The last one is
// the call that the value belongs to.
type Call struct {
	Func *Func
	Node *Node
}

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

// IsBuiltin reports whether a call is of a function of the language.
func (n *Node) IsBuiltin() bool {
	if n.Static != "" || n.Iface != "" {
		return false
	}
	_, ok := types.Universe.Lookup(n.Text).(*types.Builtin)
	return ok && (n.Dynamic == nil || n.Dynamic.Kind == ValueUnknown)
}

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

// Stores tells by the name of its type what keeps things.
func (f *Func) Stores() bool {
	l := strings.ToLower(f.Receiver())
	return slices.ContainsFunc([]string{"repository", "repo", "store", "storage", "dao", "queries"}, func(w string) bool { return strings.HasSuffix(l, w) })
}

// Receiver is the name of the type that a function is a method of, "" for none.
func (f *Func) Receiver() string {
	t, _, _ := strings.Cut(strings.TrimLeft(f.Name, "(*"), ".")
	if !strings.Contains(f.Name, ".") {
		return ""
	}
	return strings.TrimRight(t, ")")
}
