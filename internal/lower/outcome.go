package lower

import (
	"go/constant"
	"go/token"
	"go/types"
	"slices"

	"golang.org/x/tools/go/ssa"
	"honnef.co/go/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/limit"
	"github.com/deliverylint/deliverylint/internal/ssax"
)

// An outcomeBuilder relates error and bool values to the calls that produced them,
// so that a path can track which calls failed.
type outcomeBuilder struct {
	*funcIndex
	values  *valueBuilder
	nilness ssax.Nilness
}

// key returns the key under which the outcome of v is tracked. An error extracted
// from a call's result, as in res.Error or row.Scan(&x), is the outcome of that
// call.
func (b *outcomeBuilder) key(v ssa.Value, depth int) ir.Key {
	if b.exhausted(limit.OutcomeDepth, depth) {
		return ir.Key{}
	}
	isBool := ssax.IsBool(v.Type())
	switch v := v.(type) {
	case *ssa.Extract:
		if c, ok := v.Tuple.(*ssa.Call); ok {
			return b.callKey(c, isBool, depth)
		}
	case *ssa.Call:
		return b.callKey(v, isBool, depth)
	case *ssa.Phi:
		return ir.Key{Kind: 'p', Index: b.phis[v], Bool: isBool}
	case *ssa.Parameter:
		return ir.Key{Kind: 'a', Index: b.paramIndex(v), Bool: isBool}
	case *ssa.MakeInterface, *ssa.ChangeInterface:
		return b.key(firstOperand(v.(ssa.Instruction)), depth-1)
	case *ssa.UnOp:
		if v.Op == token.MUL {
			return b.loadKey(v.X, isBool, depth)
		}
	case *ssa.Field:
		return b.resultKey(v.X, depth)
	}
	return ir.Key{}
}

func firstOperand(i ssa.Instruction) ssa.Value { return *i.Operands(nil)[0] }

func (b *outcomeBuilder) loadKey(x ssa.Value, isBool bool, depth int) ir.Key {
	if f, ok := x.(*ssa.FieldAddr); ok {
		return b.resultKey(f.X, depth)
	}
	return b.addressKey(x, isBool)
}

// addressKey returns the key of the variable at address x.
func (b *outcomeBuilder) addressKey(x ssa.Value, isBool bool) ir.Key {
	switch a := x.(type) {
	case *ssa.Alloc:
		if isBool && len(b.stores[a]) > 0 && addressPassed(a) {
			return ir.Key{} // a callee may change a bool; an error is usually only inspected
		}
		return ir.Key{Kind: 'm', Index: b.cellIndex(a), Bool: isBool}
	case *ssa.FreeVar:
		return ir.Key{Kind: 'f', Index: b.freeIndex(a), Bool: isBool}
	}
	return ir.Key{}
}

// addressPassed reports whether a call receives the address of a and may thus
// modify it.
func addressPassed(a *ssa.Alloc) bool {
	return slices.ContainsFunc(*a.Referrers(), func(r ssa.Instruction) bool {
		c, ok := r.(ssa.CallInstruction)
		return ok && slices.Contains(c.Common().Args, ssa.Value(a))
	})
}

// callKey returns the key for the outcome of c. A method on the result of a catalog
// call, or an error wrapper, shares the key of its operand. A bool result such as
// that of rows.Next has its own.
func (b *outcomeBuilder) callKey(c *ssa.Call, isBool bool, depth int) ir.Key {
	if isBool {
		return ir.Key{Kind: 'c', Index: b.nodeID(c), Bool: true}
	}
	if k := b.resultMethodKey(c, depth); k.Kind != 0 {
		k.Bool = isBool // cmd.Result() yields both a bool and an error
		return k
	}
	if !c.Call.IsInvoke() {
		if k := b.wrappedKey(c, depth); k.Kind != 0 {
			return k
		}
	}
	return ir.Key{Kind: 'c', Index: b.nodeID(c)}
}

// wrappedKey returns the key of err for a call such as errors.Wrap(err, "..."),
// which is nil if err is.
func (b *outcomeBuilder) wrappedKey(c *ssa.Call, depth int) ir.Key {
	fn := c.Call.StaticCallee()
	if fn == nil || b.entries.has(c) {
		return ir.Key{}
	}
	if i, ok := b.nilness.WrappedParam(fn); ok {
		return b.key(c.Call.Args[i], depth-1)
	}
	if fn.Blocks != nil && !heuristic.ErrorWrapperFunc.Matches(fn.Name()) {
		return ir.Key{}
	}
	for _, a := range c.Call.Args {
		if ssax.IsError(a.Type()) {
			return b.key(a, depth-1)
		}
		if s, ok := a.(*ssa.Slice); ok { // errors.Join(err, err2)
			if al, ok := s.X.(*ssa.Alloc); ok && len(b.stores[al]) > 0 && ssax.IsError(b.stores[al][0].Type()) {
				return b.key(b.stores[al][0], depth-1)
			}
		}
	}
	return ir.Key{}
}

// resultMethodKey returns the key of the catalog call whose result c inspects, as
// cmd.Err() and future.Get(ctx) do.
func (b *outcomeBuilder) resultMethodKey(c *ssa.Call, depth int) ir.Key {
	recv, _ := ssax.ReceiverAndArgs(&c.Call)
	if recv == nil || b.entries.has(c) {
		return ir.Key{}
	}
	return b.resultKey(recv, depth)
}

// resultKey returns the key of the catalog call that produced v.
func (b *outcomeBuilder) resultKey(v ssa.Value, depth int) ir.Key {
	if b.exhausted(limit.OutcomeDepth, depth) { // x = x.Next() would recurse forever
		return ir.Key{}
	}
	for range limit.ResultDepth.Max() {
		switch x := v.(type) {
		case *ssa.Call:
			if b.entries.has(x) {
				return ir.Key{Kind: 'c', Index: b.nodeID(x)}
			}
			return b.resultMethodKey(x, depth-1)
		case *ssa.Extract:
			v = x.Tuple
			continue
		case *ssa.MakeInterface, *ssa.ChangeInterface, *ssa.ChangeType:
			v = firstOperand(x.(ssa.Instruction))
			continue
		case *ssa.FieldAddr: // a method of an embedded type: cmd.baseCmd.Err()
			if isEmbeddedField(x) {
				v = x.X
				continue
			}
		case *ssa.UnOp:
			if a, ok := x.X.(*ssa.Alloc); ok && len(b.stores[a]) == 1 {
				v = b.stores[a][0]
				continue
			}
		case *ssa.Alloc:
			if len(b.stores[x]) == 1 {
				v = b.stores[x][0]
				continue
			}
		}
		return ir.Key{}
	}
	b.limits.Record(limit.ResultDepth, b.symbol)
	return ir.Key{}
}

// isEmbeddedField reports whether x selects an embedded field.
func isEmbeddedField(x *ssa.FieldAddr) bool {
	st, ok := typeutil.Dereference(x.X.Type()).Underlying().(*types.Struct)
	return ok && st.Field(x.Field).Embedded()
}

// source returns the outcome of v as a constant or key.
func (b *outcomeBuilder) source(v ssa.Value, depth int) ir.OutcomeSource {
	if b.exhausted(limit.OutcomeDepth, depth) {
		return ir.OutcomeSource{}
	}
	switch x := v.(type) {
	case *ssa.Const:
		if x.Value == nil || x.Value.ExactString() == "false" {
			return ir.OutcomeSource{Const: ir.No}
		}
		return ir.OutcomeSource{Const: ir.Yes}
	case *ssa.MakeInterface, *ssa.Alloc:
		return ir.OutcomeSource{Const: ir.Yes} // a concrete value, such as &AppError{...}, is a non-nil error
	case *ssa.ChangeInterface:
		return b.source(x.X, depth-1)
	case *ssa.UnOp:
		if ssax.LoadedGlobal(x) != nil && ssax.IsError(x.Type()) {
			return ir.OutcomeSource{Const: ir.Yes} // a sentinel
		}
	case *ssa.Call:
		if b.nilness.NeverNil(x) {
			return ir.OutcomeSource{Const: ir.Yes}
		}
	case *ssa.BinOp:
		if c := b.cond(x, depth-1); c != nil && c.Value == nil && c.OnTrue == ir.Yes && c.OnFalse == ir.No {
			return ir.OutcomeSource{Key: c.Key}
		}
	}
	return ir.OutcomeSource{Key: b.key(v, depth)}
}

// cond returns the outcomes that each side of condition v implies, or nil.
func (b *outcomeBuilder) cond(v ssa.Value, depth int) *ir.Cond {
	if b.exhausted(limit.OutcomeDepth, depth) {
		return nil
	}
	switch x := v.(type) {
	case *ssa.BinOp:
		if c := b.errorCollectionCond(x, depth); c != nil {
			return c
		}
		return b.compare(x, depth)
	case *ssa.UnOp:
		if x.Op == token.NOT {
			c := b.cond(x.X, depth-1)
			if c == nil {
				return nil
			}
			return &ir.Cond{Key: c.Key, OnTrue: c.OnFalse, OnFalse: c.OnTrue, Value: c.Value, Kind: c.Kind, Text: c.Text}
		}
	case *ssa.Call:
		if k, kind := b.predicateKey(x, depth); k.Kind != 0 {
			return &ir.Cond{Key: k, OnTrue: ir.Yes, Kind: kind, Text: kind}
		}
	}
	if c := b.assertionCond(v); c != nil {
		return c
	}
	if c := b.errorCollectionCond(v, depth); c != nil {
		return c
	}
	if k := b.key(v, depth); k.Kind != 0 {
		return &ir.Cond{Key: k, OnTrue: ir.Yes, OnFalse: ir.No}
	}
	return nil
}

// assertionCond lowers a test of ok in tx, ok := ctx.Value(key).(*Tx).
func (b *outcomeBuilder) assertionCond(v ssa.Value) *ir.Cond {
	e, ok := v.(*ssa.Extract)
	if !ok || e.Index != 1 {
		return nil
	}
	a, ok := e.Tuple.(*ssa.TypeAssert)
	if !ok || !b.types.MayHoldHandle(a.AssertedType) {
		return nil
	}
	x := b.values.of(a.X)
	if x.Kind != ir.ValueCtxValue {
		return nil
	}
	return &ir.Cond{Value: x, OnTrue: ir.Yes, OnFalse: ir.No}
}

// predicateKey returns the key of the error that a predicate such as errors.Is(err,
// X) tests, and whether it tests the error's text.
func (b *outcomeBuilder) predicateKey(c *ssa.Call, depth int) (k ir.Key, kind bool) {
	if !ssax.IsBool(c.Type()) || c.Call.IsInvoke() || b.entries.has(c) {
		return ir.Key{}, false
	}
	fn := c.Call.StaticCallee()
	if fn == nil || len(c.Call.Args) == 0 {
		return ir.Key{}, false
	}
	if x := c.Call.Args[0]; ssax.IsError(x.Type()) {
		return b.key(x, depth-1), false
	} else if fn.Pkg != nil && fn.Pkg.Pkg.Path() == "strings" {
		return b.kindKey(x, depth-1), true
	}
	return ir.Key{}, false
}

// kindKey returns the key of err in an expression such as err.Error() or
// status.Code(err).
func (b *outcomeBuilder) kindKey(v ssa.Value, depth int) ir.Key {
	c, ok := v.(*ssa.Call)
	if !ok {
		return ir.Key{}
	}
	if c.Call.IsInvoke() {
		if c.Call.Method.Name() == "Error" && ssax.IsError(c.Call.Value.Type()) {
			return b.key(c.Call.Value, depth-1)
		}
		return ir.Key{}
	}
	if fn := c.Call.StaticCallee(); fn != nil && len(c.Call.Args) == 1 && ssax.IsError(c.Call.Args[0].Type()) && !ssax.IsError(c.Type()) {
		return b.key(c.Call.Args[0], depth-1)
	}
	return ir.Key{}
}

func (b *outcomeBuilder) compare(x *ssa.BinOp, depth int) *ir.Cond {
	if x.Op != token.EQL && x.Op != token.NEQ {
		return nil
	}
	v, c := x.X, x.Y
	if _, ok := v.(*ssa.Const); ok {
		v, c = c, v
	}
	k, ok := c.(*ssa.Const)
	out := &ir.Cond{OnTrue: ir.No, OnFalse: ir.Yes}
	switch {
	case ssax.IsError(v.Type()) && ok && k.Value == nil:
		out.Key = b.key(v, depth-1)
	case ssax.IsError(v.Type()): // err == sql.ErrNoRows
		out.Key, out.OnTrue, out.OnFalse = b.key(v, depth-1), ir.Yes, ir.Unknown
	case ok && k.Value != nil && !ssax.IsBool(v.Type()): // status.Code(err) == codes.NotFound
		out.Key, out.OnTrue, out.OnFalse, out.Kind = b.kindKey(v, depth-1), ir.Yes, ir.Unknown, true
	case ok && k.Value == nil && b.types.MayHoldHandle(v.Type()):
		out.Value = b.values.of(v)
	case ok && k.Value != nil && ssax.IsBool(v.Type()):
		out.Key = b.key(v, depth-1)
		if k.Value.ExactString() == "true" {
			out.OnTrue, out.OnFalse = ir.Yes, ir.No
		}
	}
	if out.Key.Kind == 0 && out.Value == nil {
		return nil
	}
	if x.Op == token.NEQ {
		out.OnTrue, out.OnFalse = out.OnFalse, out.OnTrue
	}
	return out
}

func (b *outcomeBuilder) phi(i *ssa.Phi) ir.Phi {
	out := ir.Phi{Key: ir.Key{Kind: 'p', Index: b.phis[i], Bool: ssax.IsBool(i.Type())}}
	for _, e := range i.Edges {
		out.From = append(out.From, b.source(e, limit.OutcomeDepth.Max()))
	}
	return out
}

// isErrorCollection reports whether t is a slice or map of errors.
func isErrorCollection(t types.Type) bool {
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
	return ssax.IsError(of) || ok && (heuristic.ErrorType.Matches(n.Obj().Name()) || ssax.HasErrorMethod(n))
}

// errorCollectionCond lowers a condition that tests the length of a collection of
// errors or iterates over it. It returns nil for other conditions.
func (b *outcomeBuilder) errorCollectionCond(v ssa.Value, depth int) *ir.Cond {
	switch x := v.(type) {
	case *ssa.Extract:
		if next, ok := x.Tuple.(*ssa.Next); ok && x.Index == 0 {
			if r, ok := next.Iter.(*ssa.Range); ok && isErrorCollection(r.X.Type()) {
				return errorLoopCond(b.key(r.X, depth-1))
			}
		}
	case *ssa.BinOp:
		if list := errorCollectionOfLen(x.Y); list != nil && x.Op == token.LSS { // i < len(errs)
			return errorLoopCond(b.key(list, depth-1))
		}
		list := errorCollectionOfLen(x.X)
		c, ok := x.Y.(*ssa.Const)
		if list == nil || !ok || c.Value == nil {
			return nil
		}
		if least, ok := constant.Int64Val(c.Value); ok {
			return errorCountCond(b.key(list, depth-1), x.Op, least)
		}
	}
	return nil
}

// errorCollectionOfLen returns errs if v is len(errs) for a collection of errors,
// or nil.
func errorCollectionOfLen(v ssa.Value) ssa.Value {
	c, ok := v.(*ssa.Call)
	if !ok {
		return nil
	}
	if f, ok := c.Call.Value.(*ssa.Builtin); ok && f.Name() == "len" && isErrorCollection(c.Call.Args[0].Type()) {
		return c.Call.Args[0]
	}
	return nil
}

// errorLoopCond returns the condition of a loop over errors. Leaving the loop
// implies no outcome.
func errorLoopCond(k ir.Key) *ir.Cond {
	if k.Kind == 0 {
		return nil
	}
	return &ir.Cond{Key: k, OnTrue: ir.Yes, Each: true}
}

// errorCountCond returns the condition for comparing the number of errors with n,
// or nil unless that tests for emptiness.
func errorCountCond(k ir.Key, op token.Token, n int64) *ir.Cond {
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
