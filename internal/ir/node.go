package ir

import (
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// Call is one frame of a call chain: the call Node in Func.
type Call struct {
	Func *Func
	Node *Node
}

// Fork returns the index of the first call in which the paths a and b differ, or -1
// if these calls are not in one function.
func Fork(a, b []Call) int {
	if level, forks := CommonPrefix(a, b); forks {
		return level
	}
	return -1
}

// ConstantArgs returns the constant arguments of the calls, as they are written in Go.
func ConstantArgs(calls []Call) (list []string) {
	for _, at := range calls {
		for _, arg := range at.Node.Args {
			if arg != nil && arg.Kind == ValueConst {
				list = append(list, arg.Name)
			}
		}
	}
	return list
}

// CommonPrefix returns the number of calls with which both paths begin, and whether they
// continue with different calls of one function.
func CommonPrefix(a, b []Call) (level int, forks bool) {
	for level < min(len(a), len(b)) && a[level] == b[level] {
		level++
	}
	return level, level < min(len(a), len(b)) && a[level].Func == b[level].Func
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

// IsBuiltin reports whether n calls a built-in function of Go, or one that SSA adds, such as ssa:wrapnilchk.
func (n *Node) IsBuiltin() bool {
	if n.Static != "" || n.Iface != "" {
		return false
	}
	if strings.HasPrefix(n.Text, "ssa:") {
		return true
	}
	_, ok := types.Universe.Lookup(n.Text).(*types.Builtin)
	return ok && (n.Dynamic == nil || n.Dynamic.Kind == ValueUnknown)
}

// IsCalledOnResult reports whether n is a method call on the result of node id, as
// Scan is on QueryRow.
func (n *Node) IsCalledOnResult(id int) bool {
	return n != nil && n.Recv && len(n.Args) > 0 && n.Args[0].HoldsCall(id)
}

// ReceivesFromChannel reports whether n is a receive, or a select with one.
func (n *Node) ReceivesFromChannel() bool { return n.Kind == NodeReceive || len(n.Received()) > 0 }

// CallsFuncValue reports whether n calls a function held in a parameter, captured
// variable or field.
func (n *Node) CallsFuncValue() bool {
	v := n.Dynamic.Unwrap()
	if n.Static != "" || v == nil {
		return false
	}
	return v.Kind == ValueParam || v.Kind == ValueFree || v.Kind == ValueField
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

// An Argument holds what is known about the value of a parameter in one call. The zero
// value means unknown.
type Argument struct {
	// Type is the concrete type of an interface value.
	Type string
	// Const is the value, if IsConst is set.
	Const   string
	IsConst bool
}

// IsFlag reports whether a is the constant true or false.
func (a Argument) IsFlag() bool { return a.IsConst && (a.Const == "true" || a.Const == "false") }

// Arguments returns what is known about Args, or nil if nothing is. params describes the
// parameters of the function that contains n.
func (n *Node) Arguments(params []Argument) []Argument {
	var out []Argument
	for i, v := range n.Args {
		var arg Argument
		switch {
		case i < len(n.ArgTypes()) && n.ArgTypes()[i] != "":
			arg.Type = n.ArgTypes()[i]
		case v != nil && v.Kind == ValueConst:
			arg.Const, arg.IsConst = v.Name, true
		case v == nil || v.Kind != ValueParam || v.Index >= len(params):
		case params[v.Index].IsFlag():
			arg = params[v.Index]
		default:
			arg.Type = params[v.Index].Type // not the constant, since ValueParam also stands for a trimmed string
		}
		if arg != (Argument{}) {
			if out == nil {
				out = make([]Argument, len(n.Args))
			}
			out[i] = arg
		}
	}
	return out
}

// CallSites returns the calls that f makes. f may be nil.
func (f *Func) CallSites() (calls []Call) {
	if f != nil {
		for n := range f.Calls() {
			calls = append(calls, Call{f, n})
		}
	}
	return calls
}

// UsesClosure reports whether n calls the function with the given symbol or passes
// it as an argument.
func (n *Node) UsesClosure(symbol string) bool {
	is := func(v *Value) bool { return refersToFunc(v, symbol) }
	return is(n.Dynamic) || n.Static == symbol || slices.ContainsFunc(n.Args, is) ||
		slices.ContainsFunc(n.Effects, func(e Effect) bool { return is(e.Func) })
}

func refersToFunc(v *Value, symbol string) bool {
	if v == nil {
		return false
	}
	return v.IsFunc() && v.Name == symbol ||
		(v.Kind == ValueCell || v.Kind == ValueChoice) && slices.ContainsFunc(v.Of, func(x *Value) bool { return refersToFunc(x, symbol) })
}
