package lower

import (
	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// callTestFinder finds the calls that a branch condition tests.
type callTestFinder struct {
	*branchBuilder
	seen map[ssa.Value]bool
	out  []ir.CallTest
}

// callTests returns the calls and map lookups whose results p tests.
func (b *branchBuilder) callTests(p predicate) []ir.CallTest {
	a := &callTestFinder{branchBuilder: b, seen: map[ssa.Value]bool{}}
	a.test(p)
	return a.out
}

func (a *callTestFinder) test(p predicate) {
	switch x := p.x.(type) {
	case *ssa.Phi:
		if p.kind == ir.TestsBool && !a.seen[x] {
			a.seen[x] = true
			for _, edge := range x.Edges {
				a.test(parsePredicate(edge).holdsIf(p.onTrue))
			}
		}
	case *ssa.Call:
		recv, args := ssax.ReceiverAndArgs(&x.Call)
		if p.kind == ir.TestsState && p.isEquality() && catalog.ErrorCodeFuncs.Has(calleeSymbol(&x.Call).String()) {
			a.trace(args[0], ir.TestsErrorKind, p.onTrue) // status.Code(err) == codes.NotFound
		}
		testsGetter := p.kind == ir.TestsBool && recv != nil && len(args) == 0 // order.Paid()
		if testsGetter && !a.entries.has(x) && !a.types.mayBeStore(recv.Type()) {
			a.trace(recv, ir.TestsState, p.onTrue)
		}
	}
	a.trace(p.x, p.kind, p.onTrue)
	if p.kind == ir.TestsState {
		a.trace(p.y, p.kind, p.onTrue)
	}
}

// trace records the calls and map lookups that v is computed from.
func (a *callTestFinder) trace(v ssa.Value, kind ir.TestKind, onTrue bool) {
	defs.Slice(func(v ssa.Value) defs.Edges {
		if a.seen[v] || v.Parent() == nil || ssax.IsContext(v.Type()) {
			return 0
		}
		a.seen[v] = true
		switch v := v.(type) {
		case *ssa.Call, *ssa.Lookup:
			id, edges := a.testedNode(v.(ssa.Instruction))
			if id >= 0 {
				a.out = append(a.out, ir.CallTest{Node: id, Kind: kind, OnTrue: onTrue})
			}
			return edges
		case *ssa.Field, *ssa.FieldAddr:
			if kind == ir.TestsBool {
				a.trace(ssax.FirstOperand(v), ir.TestsState, onTrue)
			}
		case *ssa.BinOp:
			return defs.Operands
		case *ssa.Alloc:
			return defs.Assignments | defs.Writers
		case *ssa.Next:
			return 0
		}
		return defs.Copies | defs.Assignments | defs.Fields | defs.Elements
	}, v)
}

// testedNode returns the node behind a lookup in a shared map, or behind a call that is
// in the catalog or may run analyzed code. Otherwise it returns -1 and the edges to
// follow: any other call is assumed to pass its arguments through.
func (a *callTestFinder) testedNode(instr ssa.Instruction) (int, defs.Edges) {
	id, isNode := a.ids[instr]
	c, isCall := instr.(*ssa.Call)
	switch {
	case isCall && lenOperand(c) != nil:
		return -1, defs.Operands
	case !isNode, isCall && ssax.BuiltinName(&c.Call) != "":
		return -1, 0
	case !isCall:
		return id, 0
	}
	if write := a.resultFiller(c); write != nil {
		return a.nodeID(write), 0
	}
	if k := a.outcomes.resultMethodKey(c); k.Kind == ir.KeyCall { // row.Scan(&x), res.RowsAffected()
		return k.Index, 0
	}
	isDynamic := c.Call.StaticCallee() == nil && !(c.Call.IsInvoke() && ssax.IsStdInterface(c.Call.Value.Type()))
	e := a.entries.of(&c.Call)
	isDescribed := e != nil && e.Kind != catalog.Bind || a.annotations.ofCallee(&c.Call) != nil
	if isDescribed || a.keys.cacheAccess(&c.Call) != nil || hasBody(c) || isDynamic {
		return id, 0
	}
	if a.readsGateState(c) {
		return id, defs.Operands
	}
	return -1, defs.Operands
}

// readsGateState reports whether c only asks a limiter or circuit breaker if it would refuse work.
func (a *callTestFinder) readsGateState(c *ssa.Call) bool {
	fn := c.Call.StaticCallee()
	return fn != nil && fn.Signature.Results().Len() == 1 && catalog.GateStates.Has(a.symbolOf(fn))
}
