package lower

import (
	"cmp"
	"go/token"
	"go/types"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// An outcomeBuilder relates error and bool values to the calls that produced them,
// so that a path can track which calls failed.
//
// It gives each such value a key, which names a call, parameter, variable or phi. A value
// that only passes on the outcome of a call shares the key of that call, so that a test of
// either is a test of both:
//
//	row := db.QueryRow(query, id)  // a catalog call has its own key
//	err := row.Scan(&n)            // a method of its result shares it
//	err = errors.Wrap(err, "load") // so does a wrapper, which is nil if its operand is
//
// A value that is returned or assigned may instead have a constant outcome: nil, true, false,
// a sentinel or a newly made error.
//
// Any other value gets the zero key and is not tracked. Nor is a bool variable that is assigned
// and also passed by address, since the callee may change it.
type outcomeBuilder struct {
	*funcIndex
	values *valueBuilder
}

// key returns the key under which the outcome of v is tracked. An error extracted
// from a call's result, as in res.Error or row.Scan(&x), is the outcome of that
// call.
func (b *outcomeBuilder) key(v ssa.Value) ir.Key {
	isBool := ssax.IsBool(v.Type())
	if call, _ := ssax.CallOf(v); call != nil {
		return b.callKey(call, isBool)
	}
	switch v := v.(type) {
	case *ssa.Phi:
		return ir.Key{Kind: ir.KeyPhi, Index: b.phis[v], Bool: isBool}
	case *ssa.Parameter:
		return ir.Key{Kind: ir.KeyParam, Index: b.paramIndex(v), Bool: isBool}
	case *ssa.MakeInterface, *ssa.ChangeInterface:
		return b.key(ssax.FirstOperand(v))
	case *ssa.UnOp:
		if v.Op == token.MUL {
			if f, ok := v.X.(*ssa.FieldAddr); ok {
				return b.resultKey(f.X)
			}
			return b.addressKey(v.X, isBool)
		}
	case *ssa.Field:
		return b.resultKey(v.X)
	}
	return ir.Key{}
}

// addressKey returns the key of the variable at address x.
func (b *outcomeBuilder) addressKey(x ssa.Value, isBool bool) ir.Key {
	switch a := x.(type) {
	case *ssa.Alloc:
		if isBool && len(defs.Assigned(a)) > 0 && addressPassed(a) {
			return ir.Key{} // a callee may change a bool; an error is usually only inspected
		}
		return ir.Key{Kind: ir.KeyLocal, Index: b.cellIndex(a), Bool: isBool}
	case *ssa.FreeVar:
		return ir.Key{Kind: ir.KeyFree, Index: b.freeIndex(a), Bool: isBool}
	}
	return ir.Key{}
}

// addressPassed reports whether a call receives the address of a and may thus
// modify it.
func addressPassed(a *ssa.Alloc) bool {
	return ssax.HasUse(a, func(c ssa.CallInstruction) bool { return slices.Contains(c.Common().Args, ssa.Value(a)) })
}

// callKey returns the key for the outcome of c. A method on the result of a catalog
// call, or an error wrapper, shares the key of its operand. A bool result such as
// that of rows.Next has its own.
func (b *outcomeBuilder) callKey(c *ssa.Call, isBool bool) ir.Key {
	if isBool {
		return ir.Key{Kind: ir.KeyCall, Index: b.nodeID(c), Bool: true}
	}
	if k := b.resultMethodKey(c); k.IsTracked() {
		return k
	}
	if query := b.collectedQuery(c); query != nil {
		return b.callKey(query, false)
	}
	return cmp.Or(b.wrappedKey(c), ir.Key{Kind: ir.KeyCall, Index: b.nodeID(c)})
}

// wrappedKey returns the key of err for a call such as errors.Wrap(err, "..."),
// which is nil if err is.
func (b *outcomeBuilder) wrappedKey(c *ssa.Call) ir.Key {
	fn := c.Call.StaticCallee()
	if fn == nil || b.entries.has(c) {
		return ir.Key{}
	}
	if i, ok := b.nilness.WrappedParam(fn); ok {
		return b.key(c.Call.Args[i])
	}
	if fn.Blocks != nil {
		return ir.Key{}
	}
	for _, a := range c.Call.Args {
		if ssax.IsError(a.Type()) {
			return b.key(a)
		}
		if list, _ := sliceLiteral(a); len(list) > 0 && ssax.IsError(list[0].Type()) { // errors.Join(err, err2)
			return b.key(list[0])
		}
	}
	return ir.Key{}
}

// resultMethodKey returns the key of the catalog call whose result c inspects, as
// cmd.Err() and future.Get(ctx) do.
func (b *outcomeBuilder) resultMethodKey(c *ssa.Call) ir.Key {
	recv, _ := ssax.ReceiverAndArgs(&c.Call)
	if recv == nil || b.entries.has(c) {
		return ir.Key{}
	}
	return b.resultKey(recv)
}

// resultKey returns the key of the catalog call that produced v.
func (b *outcomeBuilder) resultKey(v ssa.Value) (key ir.Key) {
	defs.Slice(func(v ssa.Value) defs.Edges {
		switch v := v.(type) {
		case *ssa.Call:
			if !b.entries.has(v) {
				return defs.Receivers
			}
			key = ir.Key{Kind: ir.KeyCall, Index: b.nodeID(v)}
		case *ssa.FieldAddr: // a method of an embedded type: cmd.baseCmd.Err()
			if isEmbeddedField(v) {
				return defs.Fields
			}
		case *ssa.Alloc:
			if len(defs.Assigned(v)) == 1 {
				return defs.Assignments
			}
		case *ssa.TypeAssert, *ssa.Slice, *ssa.Convert:
			return 0
		}
		return defs.Copies
	}, v)
	return key
}

// isEmbeddedField reports whether x selects an embedded field.
func isEmbeddedField(x *ssa.FieldAddr) bool {
	s := ssax.StructOf(x.X.Type())
	return s != nil && s.Field(x.Field).Embedded()
}

// source returns the outcome of v as a constant or key.
func (b *outcomeBuilder) source(v ssa.Value) ir.OutcomeSource {
	switch x := v.(type) {
	case *ssa.Const:
		if x.Value == nil || x.Value.ExactString() == "false" {
			return ir.OutcomeSource{Const: ir.No}
		}
		return ir.OutcomeSource{Const: ir.Yes}
	case *ssa.MakeInterface, *ssa.Alloc:
		return ir.OutcomeSource{Const: ir.Yes} // a concrete value, such as &AppError{...}, is a non-nil error
	case *ssa.ChangeInterface:
		return b.source(x.X)
	case *ssa.UnOp:
		if ssax.LoadedGlobal(x) != nil && ssax.IsError(x.Type()) {
			return ir.OutcomeSource{Const: ir.Yes} // a sentinel
		}
	case *ssa.Call:
		if b.nilness.NeverNil(x) {
			return ir.OutcomeSource{Const: ir.Yes}
		}
	case *ssa.BinOp:
		var c ir.Predicate
		if b.setSubject(&c, parsePredicate(x)); c.Handle == nil && c.Outcome(1) == ir.No {
			return ir.OutcomeSource{Key: c.Key}
		}
	}
	return ir.OutcomeSource{Key: b.key(v)}
}

// boolResult is like source for a returned bool, which may also be err == nil.
func (b *outcomeBuilder) boolResult(v ssa.Value) ir.OutcomeSource {
	if test, ok := v.(*ssa.BinOp); ok {
		if p := parsePredicate(test); p.kind == ir.TestsSuccess && p.onTrue {
			return ir.OutcomeSource{Key: b.key(p.x), Negated: true}
		}
	}
	return b.source(v)
}

// setSubject sets the test of out, and the error, bool or handle that p applies it to.
func (b *outcomeBuilder) setSubject(out *ir.Predicate, p predicate) {
	out.Kind, out.OnTrue = p.kind, p.onTrue
	switch list := lenOperand(p.x); {
	case isErrorCollection(loopOperand(p)): // for _, err := range errs
		out.Kind, out.Key = ir.TestsNextError, b.key(loopOperand(p))
	case isErrorCollection(list) && p.testsZero(): // len(errs) > 0
		out.Key = b.key(list)
	case b.optionalTx(list) != nil && p.testsZero(): // len(txs) > 0
		out.Handle = b.optionalTx(list)
	case p.kind == ir.TestsSuccess, p.kind == ir.TestsErrorKind: // err != nil, errors.Is(err, target)
		out.Key = b.key(p.x)
	case p.kind == ir.TestsBool:
		b.setBoolSubject(out, p.x)
		b.setWired(out, p.x)
	case !p.isEquality() || p.k == nil: // the remaining cases test equality with a constant
	case p.k.Value != nil: // status.Code(err) == codes.NotFound
		if out.Key = b.kindKey(p.x); out.Key.IsTracked() {
			out.Kind, out.OnTrue = ir.TestsErrorCode, p.op == token.EQL
		}
	case b.assertedTx(p.x) != nil: // tx, _ := db.(*sql.Tx); tx != nil
		out.Handle = b.assertedTx(p.x)
	case b.types.MayHoldHandle(p.x.Type()): // tx != nil
		out.Handle = b.values.of(p.x)
		if _, isPointer := p.x.Type().Underlying().(*types.Pointer); isPointer || types.IsInterface(p.x.Type()) {
			b.setWired(out, p.x)
		}
	}
}

// optionalTx returns an element of v if that is a parameter such as txs ...*sql.Tx, and otherwise nil.
func (b *outcomeBuilder) optionalTx(v ssa.Value) *ir.Value {
	param, ok := v.(*ssa.Parameter)
	if !ok {
		return nil
	}
	list, ok := param.Type().Underlying().(*types.Slice)
	if !ok {
		return nil
	}
	element := &ir.Value{Kind: ir.ValueField, Name: "[]", Class: b.types.Of(list.Elem())}
	if !element.AdmitsTx() {
		return nil
	}
	element.Of = []*ir.Value{b.values.of(v)}
	return element
}

// setWired sets out.Wired for the bool, pointer or interface v. Exported fields are left out, since reflection
// can set them.
func (b *outcomeBuilder) setWired(out *ir.Predicate, v ssa.Value) {
	field, _ := ssax.LoadedField(v)
	if field == "" || token.IsExported(field) {
		return
	}
	traced := b.defs.NewTracer(func() {}).Trace(defs.InAnyCall(v))
	var states []ir.Outcome
	for _, def := range traced.Defs {
		state := ir.Unknown
		switch x := def.SSA.(type) {
		case *ssa.Const:
			if !types.IsInterface(v.Type()) || types.IsInterface(x.Type()) { // a zero value in an interface is not nil
				state = b.source(x).Const
			}
		case *ssa.Alloc:
			if defs.IsStruct(x) {
				state = ir.Yes
			}
		case *ssa.Extract: // a driver opens it, or returns an error
			call, _ := ssax.CallOf(x)
			if class := b.types.Of(v.Type()); call != nil && (class == catalog.Pool || class == catalog.Either) {
				state = ir.Yes
			}
		}
		states = append(states, state)
	}
	if types.IsInterface(v.Type()) && slices.Contains(states, ir.Yes) { // the call graph knows which interfaces are set
		return
	}
	if !traced.Incomplete && !traced.Zero && len(slices.Compact(states)) == 1 {
		out.Wired, out.Field = states[0], field
	}
}

// setBoolSubject sets the subject of a test of the bool v.
func (b *outcomeBuilder) setBoolSubject(out *ir.Predicate, v ssa.Value) {
	out.Key = b.key(v)
	if c, ok := v.(*ssa.Call); ok && len(c.Call.Args) > 0 && ssax.PackageOf(c.Call.StaticCallee()) == "strings" {
		if k := b.kindKey(c.Call.Args[0]); k.IsTracked() {
			out.Kind, out.Key = ir.TestsErrorText, k
		}
	}
	if t := assertionOf(v); t != nil && b.types.MayHoldHandle(t.AssertedType) { // tx, ok := ctx.Value(key).(*Tx)
		if x := b.values.of(t.X); x.Kind == ir.ValueCtxValue {
			out.Handle = x
		}
	}
	out.Handle = cmp.Or(out.Handle, b.assertedTx(v))
}

// assertedTx returns an [ir.ValueTxOf] if v is a result of an assertion that asks whether a handle is a
// transaction, and otherwise nil. GORM keeps the answer in a field of the handle:
//
//	tx, ok := db.(*sql.Tx)
//	_, ok := db.Statement.ConnPool.(gorm.TxCommitter)
func (b *outcomeBuilder) assertedTx(v ssa.Value) *ir.Value {
	result, ok := v.(*ssa.Extract)
	if !ok {
		return nil
	}
	assertion, ok := result.Tuple.(*ssa.TypeAssert)
	if !ok || !ssax.HasMember(assertion.AssertedType, "Commit") || !ssax.HasMember(assertion.AssertedType, "Rollback") {
		return nil
	}
	handle := assertion.X
	for {
		_, owner := ssax.LoadedField(handle)
		if owner == nil || b.types.isAnalyzedType(owner.Type()) {
			break
		}
		handle = owner
	}
	if x := b.values.of(handle); x.Class == catalog.Either && x.Kind != ir.ValueCtxValue {
		return &ir.Value{Kind: ir.ValueTxOf, Class: catalog.Tx, Of: []*ir.Value{x}}
	}
	return nil
}

// kindKey returns the key of err in an expression such as err.Error() or
// status.Code(err).
func (b *outcomeBuilder) kindKey(v ssa.Value) ir.Key {
	c, ok := v.(*ssa.Call)
	if !ok {
		return ir.Key{}
	}
	if c.Call.IsInvoke() {
		if c.Call.Method.Name() == "Error" && ssax.IsError(c.Call.Value.Type()) {
			return b.key(c.Call.Value)
		}
		return ir.Key{}
	}
	if fn := c.Call.StaticCallee(); fn != nil && len(c.Call.Args) == 1 && ssax.IsError(c.Call.Args[0].Type()) && !ssax.IsError(c.Type()) {
		return b.key(c.Call.Args[0])
	}
	return ir.Key{}
}

func (b *outcomeBuilder) phi(i *ssa.Phi) ir.Phi {
	out := ir.Phi{Key: b.key(i)}
	for _, e := range i.Edges {
		out.From = append(out.From, b.source(e))
	}
	return out
}

// isErrorCollection reports whether v is a slice or map of errors.
func isErrorCollection(v ssa.Value) bool {
	if v == nil || !ssax.IsSlice(v.Type()) && !ssax.IsMap(v.Type()) {
		return false
	}
	of := v.Type().Underlying().(interface{ Elem() types.Type }).Elem()
	n, ok := types.Unalias(of).(*types.Named)
	return ssax.IsError(of) || ok && (heuristic.ErrorType.Matches(n.Obj().Name()) || ssax.HasErrorMethod(n))
}

// loopOperand returns the map or slice over which p iterates, or nil.
func loopOperand(p predicate) ssa.Value {
	if ok, isExtract := p.x.(*ssa.Extract); isExtract && ok.Index == 0 {
		if next, isNext := ok.Tuple.(*ssa.Next); isNext {
			return next.Iter.(*ssa.Range).X
		}
	}
	if p.op == token.LSS {
		return lenOperand(p.y)
	}
	return nil
}
