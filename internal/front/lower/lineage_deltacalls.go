package lower

import (
	"go/token"
	"go/types"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file decides which calls may update a stored value. See lineage_deltas.go.

// callDelta returns a reference to the delta that v computes, or nil:
//
//	append(x.Items, item)
//	x.Expires.AddDate(0, 1, 0)
//	x.Balance.Add(amount)
func (lb *lineageBuilder) callDelta(v *ssa.Call) *ir.Lineage {
	c := v.Common()
	if builtin, ok := c.Value.(*ssa.Builtin); ok {
		if builtin.Name() == "append" && len(c.Args) == 2 {
			return lb.appendDelta(v)
		}
		return nil
	}
	if extendsTime(v) {
		return lb.delta(v, c.Args...)
	}
	if delta := lb.libraryDelta(v); delta != nil {
		return delta
	}
	switch {
	case isBigSum(c):
		return lb.delta(v, c.Args[1:]...) // the receiver only takes the result
	case isMethodSum(c):
		return lb.delta(v, c.Args...)
	}
	return nil
}

// isBigSum reports whether c is z.Add(x, y) or z.Sub(x, y) of package math/big.
func isBigSum(c *ssa.CallCommon) bool {
	fn := c.StaticCallee()
	isBigOperation := fn != nil && len(c.Args) == 3 && ssax.PackageOf(fn) == "math/big"
	return isBigOperation && (fn.Name() == "Add" || fn.Name() == "Sub")
}

// isMethodSum reports whether c is a call such as x.Add(y), on a library's number type or a value object.
func isMethodSum(c *ssa.CallCommon) bool {
	fn := c.StaticCallee()
	isBinaryMethod := fn != nil && fn.Signature.Recv() != nil && len(c.Args) == 2
	if !isBinaryMethod {
		return false
	}
	if len(fn.Blocks) > 0 && !combinesValues(fn.Signature) { // cart.Add(item) is no sum
		return false
	}
	return isSumMethod(fn) && !isTime(c.Args[0]) // extendsTime decides for times
}

// libraryDelta recognizes the sums and products that the catalog lists:
//
//	decimal.Sum(balance, amount)
//	balance.Mul(rate)
//	lo.Reduce(items, func(sum, n, _ int) int { return sum + n }, balance)
func (lb *lineageBuilder) libraryDelta(v *ssa.Call) *ir.Lineage {
	c := v.Common()
	if !isLibraryCall(c) {
		return nil
	}
	switch symbol := ir.WithoutTypeArgs(lb.symbolOf(c.StaticCallee())); {
	case catalog.SumFuncs.Has(symbol):
		if terms, _ := sliceLiteral(c.Args[0]); len(terms) > 0 { // lo.Sum([]int{balance, amount})
			return lb.delta(v, terms...)
		}
		return lb.delta(v, flatArgs(c)...)
	case catalog.ProductFuncs.Has(symbol):
		return lb.productDelta(v, c.Args...)
	case catalog.FoldFuncs.Has(symbol) && len(c.Args) == 3 && accumulates(ssax.FuncOf(c.Args[1])):
		items, initial := c.Args[0], c.Args[2]
		return lb.delta(v, initial, items)
	}
	return nil
}

// accumulates reports whether fn, which may be nil, returns a sum or difference of its first parameter.
func accumulates(fn *ssa.Function) bool {
	if fn == nil || len(fn.Params) == 0 {
		return false
	}
	isReturned := func(v ssa.Value) bool { return ssax.HasUse(v, func(*ssa.Return) bool { return true }) }
	byOperator := func(op *ssa.BinOp) bool { return (op.Op == token.ADD || op.Op == token.SUB) && isReturned(op) }
	byMethod := func(call *ssa.Call) bool {
		method := call.Call.StaticCallee()
		return method != nil && isSumMethod(method) && isReturned(call)
	}
	return ssax.HasUse(fn.Params[0], byOperator) || ssax.HasUse(fn.Params[0], byMethod)
}

// isSumMethod reports whether fn is named like a sum or difference, or computes one of two fields with the same name.
func isSumMethod(fn *ssa.Function) bool {
	for instr := range ssax.AllInstrs(fn) {
		if op, ok := instr.(*ssa.BinOp); ok && (op.Op == token.ADD || op.Op == token.SUB) {
			x, _ := ssax.LoadedField(op.X)
			if y, _ := ssax.LoadedField(op.Y); x != "" && x == y { // m.Cents + other.Cents
				return true
			}
		}
	}
	return fn.Name() == "Add" || fn.Name() == "Sub" || fn.Name() == "Subtract"
}

// isTime reports whether the type of v is named Time, in any package.
func isTime(v ssa.Value) bool { return ssax.TypeName(v.Type()) == "Time" }

// extendsTime reports whether v adds to a time that may be stored, as x.Expires.Add(d) does.
// The direct result of a library call, as in time.Now().Add(d), does not count.
func extendsTime(v *ssa.Call) bool {
	fn := v.Common().StaticCallee()
	returnsTime := fn != nil && fn.Signature.Recv() != nil && isTime(v)
	adds := returnsTime && (fn.Name() == "Add" || fn.Name() == "AddDate")
	if !adds {
		return false
	}
	from, isCall := v.Common().Args[0].(*ssa.Call)
	return !isCall || !isLibraryCall(from.Common())
}

// combinesValues reports whether a method takes and returns the type of its receiver.
func combinesValues(method *types.Signature) bool {
	t := method.Recv().Type()
	return method.Results().Len() > 0 &&
		types.Identical(method.Params().At(0).Type(), t) &&
		types.Identical(method.Results().At(0).Type(), t)
}
