package ssax

import (
	"go/token"

	"golang.org/x/tools/go/ssa"
)

// contextOf returns ctx if v is a call of the named method of context.Context on it, and otherwise nil.
func contextOf(v ssa.Value, method string) ssa.Value {
	call, ok := v.(*ssa.Call)
	if !ok || !call.Call.IsInvoke() || call.Call.Method.Name() != method || call.Call.Method.FullName() != "(context.Context)."+method {
		return nil
	}
	return call.Call.Value
}

// isErrOfEndedContext reports whether c is ctx.Err() for a context that was seen to have ended. That is final.
//
//	for ctx.Err() == nil { ... }; return ctx.Err()
//	select { case <-ctx.Done(): return ctx.Err(); ... }
func isErrOfEndedContext(c *ssa.Call) bool {
	ctx := contextOf(c, "Err")
	if ctx == nil {
		return false
	}
	for block := c.Block().Idom(); block != nil; block = block.Idom() {
		test, ok := Cond(block).(*ssa.BinOp)
		switch {
		case !ok:
		case sameVariable(ctx, contextOf(test.X, "Err")) && dominatedByNilTest(c.Block(), test.X, token.NEQ):
			return true
		case sameVariable(ctx, contextOfDoneCase(test)) && len(block.Succs[0].Preds) == 1 && block.Succs[0].Dominates(c.Block()):
			return true
		}
	}
	return false
}

// sameVariable reports whether a and b are one value, or are read from one variable or field.
func sameVariable(a, b ssa.Value) bool {
	switch x := a.(type) {
	case *ssa.UnOp:
		if y, ok := b.(*ssa.UnOp); ok && x.Op == token.MUL && y.Op == token.MUL {
			return sameVariable(x.X, y.X)
		}
	case *ssa.FieldAddr:
		y, ok := b.(*ssa.FieldAddr)
		return ok && x.Field == y.Field && sameVariable(x.X, y.X)
	}
	return a == b
}
