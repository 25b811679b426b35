package ssax

import (
	"go/token"
	"go/types"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// IsError reports whether a nil value of type t indicates success. Besides error,
// this covers interfaces and struct pointers that have an Error method or an
// error-like name.
func IsError(t types.Type) bool {
	t = types.Unalias(t)
	if p, ok := t.(*types.Pointer); ok {
		n, ok := types.Unalias(p.Elem()).(*types.Named)
		_, record := p.Elem().Underlying().(*types.Struct)
		return ok && record && (heuristic.ErrorType.Matches(n.Obj().Name()) || HasErrorMethod(n))
	}
	n, ok := t.(*types.Named)
	if !ok {
		return false
	}
	if n.Obj().Pkg() == nil {
		return n.Obj().Name() == "error"
	}
	i, ok := n.Underlying().(*types.Interface)
	return ok && (heuristic.ErrorType.Matches(n.Obj().Name()) || HasErrorMethod(i))
}

// HasErrorMethod reports whether t has the method Error() string.
func HasErrorMethod(t interface {
	NumMethods() int
	Method(int) *types.Func
}) bool {
	for i := range t.NumMethods() {
		if m := t.Method(i); m.Name() == "Error" {
			s := m.Signature()
			return s.Params().Len() == 0 && s.Results().Len() == 1 && types.Identical(s.Results().At(0).Type(), types.Typ[types.String])
		}
	}
	return false
}

// Nilness determines whether the errors that calls return can be nil. It caches its
// results and is not safe for concurrent use.
type Nilness struct {
	results map[*ssa.Function]errorNilness
	phis    map[*ssa.Phi]bool // whether each is constructed
}

// NewNilness returns a Nilness with an empty cache.
func NewNilness() *Nilness { return &Nilness{map[*ssa.Function]errorNilness{}, map[*ssa.Phi]bool{}} }

// NeverNil reports whether c is known to return a non-nil error.
func (a *Nilness) NeverNil(c *ssa.Call) bool {
	return a.isConstructed(c) || a.joinsNonNilError(c) || a.propagatesError(c)
}

// WrappedParam reports whether fn returns a nil error only if one of its
// parameters is nil, and returns the index of that parameter.
func (a *Nilness) WrappedParam(fn *ssa.Function) (index int, ok bool) {
	nilness, index := a.resultNilness(fn)
	return index, nilness == nilIfArgNil
}

// errorNilness describes when a function returns a nil error.
type errorNilness byte

const (
	maybeNil errorNilness = iota
	neverNil
	nilIfArgNil
)

// resultNilness determines from the body of fn when its error result is nil. For a
// wrapper it also returns the index of the wrapped argument.
func (a *Nilness) resultNilness(fn *ssa.Function) (errorNilness, int) {
	if fn == nil || len(fn.Blocks) == 0 || fn.Signature.Results().Len() != 1 || !IsError(fn.Signature.Results().At(0).Type()) {
		return maybeNil, 0
	}
	param := slices.IndexFunc(fn.Params, func(p *ssa.Parameter) bool { return IsError(p.Type()) })
	if _, ok := a.results[fn]; !ok {
		a.results[fn] = maybeNil // in a recursive call
		a.results[fn] = a.joinReturns(fn, param)
	}
	return a.results[fn], param
}

func (a *Nilness) joinReturns(fn *ssa.Function, param int) errorNilness {
	passes, returns := false, false
	for r := range Returns(fn) {
		returns = true
		switch v := r.Results[0]; {
		case a.isConstructed(v):
		case param >= 0 && (v == fn.Params[param] || IsNil(v) && dominatedByNilTest(r.Block(), fn.Params[param], token.EQL)):
			passes = true
		default:
			return maybeNil
		}
	}
	switch {
	case !returns:
		return maybeNil
	case passes:
		return nilIfArgNil
	}
	return neverNil
}

// isConstructed reports whether v is a newly constructed error or a sentinel.
func (a *Nilness) isConstructed(v ssa.Value) bool {
	switch x := v.(type) {
	case *ssa.MakeInterface, *ssa.Alloc:
		return true
	case *ssa.ChangeInterface:
		return a.isConstructed(x.X)
	case *ssa.UnOp:
		return LoadedGlobal(x) != nil
	case *ssa.Call:
		if isErrorConstructor(x.Common()) || isErrOfEndedContext(x) {
			return true
		}
		m, i := a.resultNilness(x.Call.StaticCallee())
		return m == neverNil || m == nilIfArgNil && a.isConstructed(x.Call.Args[i])
	case *ssa.Phi:
		if _, ok := a.phis[x]; !ok {
			a.phis[x] = false // in a loop
			a.phis[x] = !slices.ContainsFunc(x.Edges, func(e ssa.Value) bool { return !a.isConstructed(e) })
		}
		return a.phis[x]
	}
	return false
}

// propagatesError reports whether c calls a method without a body on a non-nil
// error, and so presumably returns one, as in logger.Errorf("pay: %v", err).Err().
// Methods of a request context are excluded: their result reports whether the
// response was written.
func (a *Nilness) propagatesError(c *ssa.Call) bool {
	if fn := c.Call.StaticCallee(); fn != nil && len(fn.Blocks) > 0 || !IsError(c.Type()) {
		return false
	}
	recv, _ := ReceiverAndArgs(&c.Call)
	return recv != nil && !IsRequest(recv.Type()) && derivesFromNonNil(c.Block(), c)
}

// derivesFromNonNil reports whether v is computed from an error that is
// non-nil in block.
func derivesFromNonNil(block *ssa.BasicBlock, v ssa.Value) bool {
	isNonNil := func(v ssa.Value) bool { return IsError(v.Type()) && dominatedByNilTest(block, v, token.NEQ) }
	return cfg.Reaches(isNonNil, func(v ssa.Value) []ssa.Value {
		switch x := v.(type) {
		case *ssa.Call:
			return OperandsOf(x.Common())
		case *ssa.ChangeInterface:
			return []ssa.Value{x.X}
		}
		elements, _ := VariadicArgs(v)
		return elements
	}, v)
}

// isErrorConstructor reports whether c calls a well-known function that creates an
// error.
func isErrorConstructor(c *ssa.CallCommon) bool {
	fn := CalledFunc(c)
	return fn != nil && catalog.ErrorConstructors.Has(fn.FullName())
}

// IsNil reports whether v is the constant nil or the zero value of an aggregate
// type.
func IsNil(v ssa.Value) bool {
	c, ok := v.(*ssa.Const)
	return ok && c.Value == nil
}

// dominatedByNilTest reports whether block is reachable only if the given
// comparison of err with nil holds.
func dominatedByNilTest(block *ssa.BasicBlock, err ssa.Value, op token.Token) bool {
	for _, from := range block.Parent().Blocks {
		x, ok := Cond(from).(*ssa.BinOp)
		comparesWithNil := ok && x.X == err && IsNil(x.Y)
		if !comparesWithNil || x.Op != token.EQL && x.Op != token.NEQ {
			continue
		}
		to := from.Succs[0]
		if x.Op != op {
			to = from.Succs[1]
		}
		if len(to.Preds) == 1 && to.Dominates(block) {
			return true
		}
	}
	return false
}

// joinsNonNilError reports whether c calls a function such as errors.Join with a sentinel, a new
// error or one known to be non-nil.
func (a *Nilness) joinsNonNilError(c *ssa.Call) bool {
	fn := CalledFunc(&c.Call)
	if fn == nil || !catalog.ErrorJoiners.Has(fn.FullName()) {
		return false
	}
	listed, _ := VariadicArgs(c.Call.Args[len(c.Call.Args)-1])
	return slices.ContainsFunc(slices.Concat(c.Call.Args, listed), func(v ssa.Value) bool {
		return a.isConstructed(v) || dominatedByNilTest(c.Block(), v, token.NEQ)
	})
}
