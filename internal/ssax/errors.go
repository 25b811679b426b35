package ssax

import (
	"go/token"
	"go/types"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/heuristic"
)

// IsError: nil says that a call has succeeded. Many modules hand back an error type of their
// own (*AppError, RestErr), with an Error method or told by its name.
func IsError(t types.Type) bool {
	t = types.Unalias(t)
	if p, ok := t.(*types.Pointer); ok {
		n, ok := types.Unalias(p.Elem()).(*types.Named)
		_, record := p.Elem().Underlying().(*types.Struct)
		return ok && record && (heuristic.NamesError(n) || SaysError(n))
	}
	n, ok := t.(*types.Named)
	if !ok {
		return false
	}
	if n.Obj().Pkg() == nil {
		return n.Obj().Name() == "error"
	}
	i, ok := n.Underlying().(*types.Interface)
	return ok && (heuristic.NamesError(n) || SaysError(i))
}

// SaysError: there is a method Error() string.
func SaysError(t interface {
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

// MakerDepth is how far the makers of errors are followed through each other.
const MakerDepth = 3

// maker says what a function makes of an error that it is given.
type maker byte

// The makers: of any result, of errors that are never nil, and of errors that are
// nil where the argument is.
const (
	anyError maker = iota
	neverNil
	NilForNil
)

// MakerOf tells from the body of a function which errors it returns, with the index
// of the argument for nilForNil. Bodies that aren't there tell nothing.
func MakerOf(fn *ssa.Function, depth int) (maker, int) {
	if fn == nil || depth == 0 || len(fn.Blocks) == 0 || fn.Signature.Results().Len() != 1 || !IsError(fn.Signature.Results().At(0).Type()) {
		return anyError, 0
	}
	param := slices.IndexFunc(fn.Params, func(p *ssa.Parameter) bool { return IsError(p.Type()) })
	passes, returns := false, false
	for _, block := range fn.Blocks {
		r, ok := block.Instrs[len(block.Instrs)-1].(*ssa.Return)
		if !ok {
			continue
		}
		returns = true
		switch v := r.Results[0]; {
		case MadeError(v, depth):
		case param >= 0 && (v == fn.Params[param] || IsNil(v) && onlyNil(block, fn.Params[param])):
			passes = true
		default:
			return anyError, 0
		}
	}
	switch {
	case !returns:
		return anyError, 0
	case passes:
		return NilForNil, param
	}
	return neverNil, 0
}

// MadeError: the value is an error that somebody has made, and no nil.
func MadeError(v ssa.Value, depth int) bool {
	switch x := v.(type) {
	case *ssa.MakeInterface, *ssa.Alloc:
		return true
	case *ssa.ChangeInterface:
		return MadeError(x.X, depth)
	case *ssa.UnOp:
		return VariableOf(x) != nil
	case *ssa.Call:
		if makesError(x.Common()) {
			return true
		}
		m, i := MakerOf(x.Call.StaticCallee(), depth-1)
		return m == neverNil || m == NilForNil && MadeError(x.Call.Args[i], depth-1)
	case *ssa.Phi:
		return depth > 0 && !slices.ContainsFunc(x.Edges, func(e ssa.Value) bool { return !MadeError(e, depth-1) })
	}
	return false
}

// TellsFailure: a call whose body isn't known, and that is given an error which is none
// of nil there, returns one too: logger.Errorf("pay: %v", err).Err(). What answers a request
// returns whether it could be answered.
func TellsFailure(c *ssa.Call, depth int) bool {
	if fn := c.Call.StaticCallee(); fn != nil && len(fn.Blocks) > 0 || !IsError(c.Type()) {
		return false
	}
	recv, _ := ReceiverAndArgs(&c.Call)
	return recv != nil && !answersRequest(recv.Type()) && givenFailure(c.Block(), c, depth)
}

func answersRequest(t types.Type) bool {
	return slices.Contains([]string{"Context", "Ctx"}, TypeName(t))
}

// givenFailure: an error that is none of nil in a block is among what a value is made of.
func givenFailure(block *ssa.BasicBlock, v ssa.Value, depth int) bool {
	if IsError(v.Type()) && Only(block, v, token.NEQ) {
		return true
	}
	if depth == 0 {
		return false
	}
	switch x := v.(type) {
	case *ssa.Call:
		return slices.ContainsFunc(OperandsOf(x.Common()), func(a ssa.Value) bool { return givenFailure(block, a, depth-1) })
	case *ssa.Slice:
		elements, _ := ElementsOf(x)
		return slices.ContainsFunc(elements, func(e ssa.Value) bool { return givenFailure(block, e, depth) })
	case *ssa.ChangeInterface:
		return givenFailure(block, x.X, depth)
	}
	return false
}

// makesError: the constructors of errors, which return no nil.
func makesError(c *ssa.CallCommon) bool {
	fn := c.StaticCallee()
	if fn == nil || fn.Pkg == nil || fn.Signature.Recv() != nil {
		return false
	}
	switch fn.Pkg.Pkg.Path() {
	case "errors":
		return fn.Name() == "New"
	case "fmt":
		return fn.Name() == "Errorf"
	case "github.com/pkg/errors":
		return fn.Name() == "New" || fn.Name() == "Errorf"
	case "google.golang.org/grpc/status":
		return fn.Name() == "Error" || fn.Name() == "Errorf"
	}
	return false
}

func IsNil(v ssa.Value) bool {
	c, ok := v.(*ssa.Const)
	return ok && c.Value == nil
}

// onlyNil: a block is reached only where an error is nil.
func onlyNil(block *ssa.BasicBlock, err ssa.Value) bool { return Only(block, err, token.EQL) }

// Only: a block is reached only where an error compares with nil in a way.
func Only(block *ssa.BasicBlock, err ssa.Value, way token.Token) bool {
	for _, from := range block.Parent().Blocks {
		branch, ok := from.Instrs[len(from.Instrs)-1].(*ssa.If)
		if !ok {
			continue
		}
		x, ok := branch.Cond.(*ssa.BinOp)
		if !ok || x.X != err || !IsNil(x.Y) || x.Op != token.EQL && x.Op != token.NEQ {
			continue
		}
		to := from.Succs[0]
		if x.Op != way {
			to = from.Succs[1]
		}
		if len(to.Preds) == 1 && to.Dominates(block) {
			return true
		}
	}
	return false
}
