package lower

import (
	"go/token"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/limit"
	"github.com/deliverylint/deliverylint/internal/ssax"
)

// callTestFinder finds the calls that a branch condition tests.
type callTestFinder struct {
	b      *branchBuilder
	seen   map[ssa.Value]bool
	budget int
	out    []ir.CallTest
}

// callTests returns the calls and map lookups whose results cond tests.
func (b *branchBuilder) callTests(cond ssa.Value) []ir.CallTest {
	a := &callTestFinder{b: b, seen: map[ssa.Value]bool{}, budget: limit.CallTestSteps.Max()}
	a.cond(cond, true, limit.CallTestDepth.Max())
	return a.out
}

func (a *callTestFinder) cond(v ssa.Value, onTrue bool, depth int) {
	if !a.b.spend(limit.CallTestSteps, &a.budget) || a.b.exhausted(limit.CallTestDepth, depth) {
		return
	}
	switch x := v.(type) {
	case *ssa.UnOp:
		if x.Op == token.NOT {
			a.cond(x.X, !onTrue, depth-1)
			return
		}
	case *ssa.BinOp:
		a.compare(x, onTrue, depth)
		return
	case *ssa.Phi:
		if a.seen[v] { // a loop-carried variable
			return
		}
		a.seen[v] = true
		for _, e := range x.Edges {
			a.cond(e, onTrue, depth-1)
		}
		return
	case *ssa.Call:
		if a.predicate(x, onTrue, depth) {
			return
		}
	}
	a.trace(v, ir.TestsBool, onTrue, depth)
}

// predicate handles conditions such as errors.Is(err, X), t.IsZero() and
// order.Paid(). It reports whether the condition needs no further tracing.
func (a *callTestFinder) predicate(c *ssa.Call, onTrue bool, depth int) bool {
	if !ssax.IsBool(c.Type()) || a.b.entries.has(c) {
		return false
	}
	recv, args := ssax.ReceiverAndArgs(&c.Call)
	name := ssax.CalleeName(&c.Call)
	switch {
	case recv == nil && len(args) > 0 && ssax.IsError(args[0].Type()):
		a.trace(args[0], ir.TestsErrorKind, onTrue, depth-1)
		return true
	case recv != nil && heuristic.EmptinessMethod.Matches(name):
		a.trace(recv, ir.TestsPresence, !onTrue, depth-1)
		return true
	case recv != nil && len(args) == 0 && !a.b.types.mayBeStore(recv.Type()):
		a.trace(recv, ir.TestsState, onTrue, depth-1)
	}
	return false
}

// compare handles a comparison with nil, a sentinel error, a constant or another
// value.
func (a *callTestFinder) compare(x *ssa.BinOp, onTrue bool, depth int) {
	v, k := x.X, x.Y
	op := x.Op
	if _, ok := v.(*ssa.Const); ok {
		v, k = k, v
		op = swapComparison(op)
	}
	c, constant := k.(*ssa.Const)
	if op == token.NEQ {
		onTrue, op = !onTrue, token.EQL
	}
	switch {
	case ssax.IsError(v.Type()) && constant && c.Value == nil:
		a.trace(v, ir.TestsSuccess, onTrue, depth-1)
	case ssax.IsError(v.Type()):
		a.trace(v, ir.TestsErrorKind, onTrue, depth-1)
	case !constant:
		a.trace(v, ir.TestsState, onTrue, depth-1)
		a.trace(k, ir.TestsState, onTrue, depth-1)
	case c.Value == nil && op == token.EQL:
		a.trace(v, ir.TestsPresence, !onTrue, depth-1)
	case ssax.IsBool(v.Type()):
		a.cond(v, onTrue == (c.Value.ExactString() == "true"), depth-1)
	default:
		a.compareConst(v, ssax.ConstValue(c).Name, op, onTrue, depth)
	}
}

func swapComparison(op token.Token) token.Token {
	switch op {
	case token.LSS:
		return token.GTR
	case token.GTR:
		return token.LSS
	case token.LEQ:
		return token.GEQ
	case token.GEQ:
		return token.LEQ
	}
	return op
}

// compareConst handles a comparison with the constant k. Forms such as n > 0 and s
// == "" test for presence.
func (a *callTestFinder) compareConst(v ssa.Value, k string, op token.Token, onTrue bool, depth int) {
	switch {
	case op == token.EQL && (k == "0" || k == ""), op == token.LSS && k == "1", op == token.LEQ && k == "0":
		a.trace(v, ir.TestsPresence, !onTrue, depth-1)
	case op == token.GTR && k == "0", op == token.GEQ && k == "1", op == token.EQL && k == "1":
		a.trace(v, ir.TestsPresence, onTrue, depth-1)
	default:
		a.trace(v, ir.TestsState, onTrue, depth-1)
	}
}

// trace records the calls that v is computed from.
func (a *callTestFinder) trace(v ssa.Value, f ir.TestKind, onTrue bool, depth int) {
	if !a.b.spend(limit.CallTestSteps, &a.budget) || v == nil || a.seen[v] || a.b.exhausted(limit.CallTestDepth, depth) {
		return
	}
	a.seen[v] = true
	switch x := v.(type) {
	case *ssa.Call:
		a.call(x, f, onTrue, depth)
	case *ssa.Extract:
		if f == ir.TestsBool && x.Index > 0 {
			if l, ok := x.Tuple.(*ssa.Lookup); ok {
				a.lookup(l, f, onTrue)
				return
			}
		}
		a.trace(x.Tuple, f, onTrue, depth)
	case *ssa.Lookup:
		a.lookup(x, f, onTrue)
	case *ssa.Phi:
		for _, e := range x.Edges {
			a.trace(e, f, onTrue, depth-1)
		}
	case *ssa.Field, *ssa.FieldAddr:
		if f == ir.TestsBool {
			f = ir.TestsState
		}
		a.trace(firstOperand(x.(ssa.Instruction)), f, onTrue, depth-1)
	case *ssa.UnOp:
		a.trace(x.X, f, onTrue, depth-1)
	case *ssa.BinOp:
		a.trace(x.X, f, onTrue, depth-1)
		a.trace(x.Y, f, onTrue, depth-1)
	case *ssa.Alloc:
		a.variable(x, f, onTrue, depth)
	case *ssa.FreeVar: // a closure assigns the captured variable
		for _, s := range ssax.StoredValues(x) {
			a.trace(s, f, onTrue, depth-1)
		}
	case *ssa.MakeInterface, *ssa.ChangeInterface, *ssa.ChangeType, *ssa.Convert, *ssa.TypeAssert, *ssa.Index, *ssa.IndexAddr, *ssa.Slice:
		a.trace(firstOperand(x.(ssa.Instruction)), f, onTrue, depth-1)
	}
}

func (a *callTestFinder) lookup(l *ssa.Lookup, f ir.TestKind, onTrue bool) {
	if id, ok := a.b.ids[l]; ok {
		a.out = append(a.out, ir.CallTest{Node: id, Kind: f, OnTrue: onTrue})
	}
}

// variable traces the values stored in v and the calls that receive its address.
func (a *callTestFinder) variable(v *ssa.Alloc, f ir.TestKind, onTrue bool, depth int) {
	for _, x := range a.b.stores[v] {
		a.trace(x, f, onTrue, depth-1)
	}
	a.outParam(v, f, onTrue, depth)
}

func (a *callTestFinder) outParam(v ssa.Value, f ir.TestKind, onTrue bool, depth int) {
	for _, r := range *v.Referrers() {
		switch r := r.(type) {
		case *ssa.Call:
			if r.Call.Value != v {
				a.call(r, f, onTrue, depth-1)
			}
		case *ssa.MakeInterface:
			a.outParam(r, f, onTrue, depth-1)
		case *ssa.Slice:
			a.outParam(r, f, onTrue, depth-1)
		case *ssa.FieldAddr:
			if !a.b.exhausted(limit.CallTestDepth, depth-1) {
				a.outParam(r, f, onTrue, depth-1)
			}
		case *ssa.Store: // a variadic argument
			if x, ok := r.Addr.(*ssa.IndexAddr); ok && r.Val == v {
				a.outParam(x.X, f, onTrue, depth-1)
			}
		}
	}
}

// call records c if it is in the catalog or may run analyzed code. Any other call
// is assumed to pass its arguments through.
func (a *callTestFinder) call(c *ssa.Call, f ir.TestKind, onTrue bool, depth int) {
	if b, ok := c.Call.Value.(*ssa.Builtin); ok {
		if b.Name() == "len" {
			a.trace(c.Call.Args[0], f, onTrue, depth-1)
		}
		return
	}
	fn := c.Call.StaticCallee()
	entry := a.b.entries.of(&c.Call)
	if entry != nil && entry.Kind == catalog.Bind { // rows := db.Find(&x): a link of a chain
		entry = nil
	}
	if k := a.b.outcomes.resultMethodKey(c, limit.ResultDepth.Max()); k.Kind == 'c' { // row.Scan(&x), res.RowsAffected()
		a.out = append(a.out, ir.CallTest{Node: k.Index, Kind: f, OnTrue: onTrue})
		return
	}
	if entry != nil || a.b.keys.syncMap(&c.Call) != nil || fn != nil && len(fn.Blocks) > 0 || fn == nil && !callsStdInterface(c) {
		a.out = append(a.out, ir.CallTest{Node: a.b.nodeID(c), Kind: f, OnTrue: onTrue})
		return
	}
	recv, args := ssax.ReceiverAndArgs(&c.Call)
	if recv != nil {
		a.trace(recv, f, onTrue, depth-1)
	}
	for _, x := range args {
		if !IsContext(x.Type()) {
			a.trace(x, f, onTrue, depth-1)
		}
	}
}

// callsStdInterface reports whether c calls a method of a standard interface.
func callsStdInterface(c *ssa.Call) bool {
	if !c.Call.IsInvoke() {
		return false
	}
	return ssax.IsStdInterface(c.Call.Value.Type())
}
