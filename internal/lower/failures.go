package lower

import (
	"go/constant"
	"go/token"
	"go/types"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ssax"
)

// areErrors: a list of what has failed ([]error, []AppError, map[string]error).
func areErrors(t types.Type) bool {
	var of types.Type
	switch u := t.Underlying().(type) {
	case *types.Slice:
		of = u.Elem()
	case *types.Map:
		of = u.Elem()
	default:
		return false
	}
	n, ok := types.Unalias(of).(*types.Named)
	return ssax.IsError(of) || ok && (heuristic.NamesError(n) || ssax.SaysError(n))
}

// failures: the branch asks whether there are errors in a list, or takes the next one out
// of it.
func (b *builder) failures(v ssa.Value, depth int) *ir.Cond {
	switch x := v.(type) {
	case *ssa.Extract:
		if next, ok := x.Tuple.(*ssa.Next); ok && x.Index == 0 {
			if r, ok := next.Iter.(*ssa.Range); ok && areErrors(r.X.Type()) {
				return each(b.key(r.X, depth-1))
			}
		}
	case *ssa.BinOp:
		if list := errorsCounted(x.Y); list != nil && x.Op == token.LSS { // i < len(errs)
			return each(b.key(list, depth-1))
		}
		list := errorsCounted(x.X)
		c, ok := x.Y.(*ssa.Const)
		if list == nil || !ok || c.Value == nil {
			return nil
		}
		if least, ok := constant.Int64Val(c.Value); ok {
			return someOf(b.key(list, depth-1), x.Op, least)
		}
	}
	return nil
}

// errorsCounted is the list of errors that a value is the length of.
func errorsCounted(v ssa.Value) ssa.Value {
	c, ok := v.(*ssa.Call)
	if !ok {
		return nil
	}
	if f, ok := c.Call.Value.(*ssa.Builtin); ok && f.Name() == "len" && areErrors(c.Call.Args[0].Type()) {
		return c.Call.Args[0]
	}
	return nil
}

// each: after the last error of a list the path goes on, whether there was one or not.
func each(k ir.Key) *ir.Cond {
	if k.Kind == 0 {
		return nil
	}
	return &ir.Cond{Key: k, OnTrue: ir.Yes, Each: true}
}

// someOf: a list of errors is compared with a length.
func someOf(k ir.Key, op token.Token, n int64) *ir.Cond {
	switch {
	case k.Kind == 0:
		return nil
	case n == 0 && (op == token.GTR || op == token.NEQ), n == 1 && op == token.GEQ:
		return &ir.Cond{Key: k, OnTrue: ir.Yes, OnFalse: ir.No}
	case n == 0 && (op == token.EQL || op == token.LEQ), n == 1 && op == token.LSS:
		return &ir.Cond{Key: k, OnTrue: ir.No, OnFalse: ir.Yes}
	}
	return nil
}
