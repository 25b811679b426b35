package lower

import (
	"go/token"
	"go/types"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// A predicate is a branch condition in normal form: a test of the value x. Every part
// of an [ir.Predicate] is derived from it, so equivalent spellings of a condition,
// such as n > 0, 0 != n and !(n < 1), have one meaning.
type predicate struct {
	kind ir.TestKind
	x    ssa.Value
	// onTrue reports whether the property that kind names holds on the true side.
	onTrue bool
	// If the condition is a comparison, then x op y holds on the true side, and k is y
	// if that is a constant. For errors.Is(x, y) and the like, call is set instead of op.
	op   token.Token
	y    ssa.Value
	k    *ssa.Const
	call *ssa.Call
}

// comparisons maps each comparison operator to its negation, and to its form with
// swapped operands.
var comparisons = map[token.Token]struct{ negated, swapped token.Token }{
	token.EQL: {token.NEQ, token.EQL}, token.NEQ: {token.EQL, token.NEQ},
	token.LSS: {token.GEQ, token.GTR}, token.GEQ: {token.LSS, token.LEQ},
	token.GTR: {token.LEQ, token.LSS}, token.LEQ: {token.GTR, token.GEQ},
}

func parsePredicate(cond ssa.Value) predicate {
	switch v := cond.(type) {
	case *ssa.UnOp:
		if v.Op == token.NOT {
			return parsePredicate(v.X).holdsIf(false)
		}
	case *ssa.BinOp:
		if _, ok := comparisons[v.Op]; ok {
			return parseComparison(v)
		}
	case *ssa.Call:
		if fn := ssax.CalledFunc(&v.Call); fn != nil && catalog.PresenceTests.Has(fn.FullName()) {
			missing := ssa.NewConst(nil, v.Call.Args[0].Type()) // snapshot.Exists() says what row != nil does
			return predicate{kind: ir.TestsPresence, x: v.Call.Args[0], onTrue: true, op: token.NEQ, y: missing, k: missing}
		}
		if args := v.Call.Args; len(args) > 0 && ssax.IsError(args[0].Type()) && !v.Call.IsInvoke() {
			p := predicate{kind: ir.TestsErrorKind, x: args[0], onTrue: true, call: v}
			if len(args) > 1 {
				p.y = args[1]
			}
			return p
		}
	}
	return predicate{kind: ir.TestsBool, x: cond, onTrue: true}
}

func parseComparison(v *ssa.BinOp) predicate {
	p := predicate{kind: ir.TestsState, x: v.X, op: v.Op, y: v.Y, onTrue: v.Op != token.NEQ}
	if _, ok := p.x.(*ssa.Const); ok || ssax.IsError(p.x.Type()) && ssax.LoadedGlobal(p.x) != nil && !ssax.IsNil(p.y) {
		p.x, p.op, p.y = p.y, comparisons[p.op].swapped, p.x
	}
	p.k, _ = p.y.(*ssa.Const)
	switch {
	case ssax.IsError(p.x.Type()) && ssax.IsNil(p.y):
		p.kind = ir.TestsSuccess
	case ssax.IsError(p.x.Type()):
		p.kind = ir.TestsErrorKind
	case p.k == nil:
	case isDifference(p.x): // limit-used <= 0 compares two amounts
	case ssax.IsBool(p.x.Type()):
		return parsePredicate(p.x).holdsIf(p.onTrue != ssax.IsZero(p.k))
	case ssax.IsZero(p.k) && p.op != token.LSS && p.op != token.GEQ:
		p.kind, p.onTrue = ir.TestsPresence, p.op == token.NEQ || p.op == token.GTR
	case ssax.ConstValue(p.k).Name == "1" && p.op != token.GTR && p.op != token.LEQ:
		p.kind, p.onTrue = ir.TestsPresence, p.op == token.EQL || p.op == token.GEQ
	}
	return p
}

func isDifference(v ssa.Value) bool {
	op, ok := v.(*ssa.BinOp)
	return ok && op.Op == token.SUB
}

// holdsIf returns p for true and its negation for false.
func (p predicate) holdsIf(same bool) predicate {
	if !same {
		p.onTrue, p.op = !p.onTrue, comparisons[p.op].negated
	}
	return p
}

func (p predicate) isEquality() bool { return p.op == token.EQL || p.op == token.NEQ }

// testsZero reports whether p separates the zero value from all others. A test for
// exactly one row is also a test of presence, but does not.
func (p predicate) testsZero() bool {
	return p.kind == ir.TestsPresence && (ssax.IsZero(p.k) || !p.isEquality())
}

// conditionPos returns the position of cond or, if it has none, as for one of several results
// of a call, that of its first operand.
func conditionPos(cond ssa.Value) token.Pos {
	switch v := cond.(type) {
	case *ssa.Extract:
		return v.Tuple.Pos()
	case *ssa.UnOp:
		if !v.Pos().IsValid() {
			return conditionPos(v.X)
		}
	}
	return cond.Pos()
}

// predicate lowers the condition that ends block.
func (b *branchBuilder) predicate(block *ssa.BasicBlock, cond ssa.Value) *ir.Predicate {
	p := parsePredicate(cond)
	out := b.branch(p)
	if out == nil {
		out = new(ir.Predicate)
	} else {
		out.Pos, out.Order, out.LookupKey = b.syntax.position(conditionPos(cond)), b.order(p), b.firstKey(p)
	}
	b.outcomes.setSubject(out, p)
	b.setCase(out, p)
	out.Calls, out.Jump = b.callTests(p), testedJump(cond)
	if out.TestsError() {
		out.Selects = selectedConsts(block)
	}
	if ssax.IsContextDoneCase(cond) {
		out.Kind, out.OnTrue = ir.TestsContextDone, true
	}
	return out
}

// answer describes the result of ret if that is one bool or count, besides any error. A bool
// may also accompany other values.
func (b *branchBuilder) answer(ret *ssa.Return) ir.Answer {
	results := slices.DeleteFunc(slices.Clone(ret.Results), func(v ssa.Value) bool { return ssax.IsError(v.Type()) })
	if len(results) > 1 {
		results = slices.DeleteFunc(results, func(v ssa.Value) bool { return !ssax.IsBool(v.Type()) })
	}
	if len(results) != 1 || !ssax.IsBool(results[0].Type()) && !isCount(results[0].Type()) {
		return ir.Answer{}
	}
	v := returnedValue(ret.Block(), results[0])
	switch k, isConst := v.(*ssa.Const); {
	case isConst && ssax.IsZero(k):
		return ir.Answer{Const: ir.No}
	case isConst:
		return ir.Answer{Const: ir.Yes}
	case ssax.IsBool(v.Type()):
		p := parsePredicate(v)
		out := ir.Answer{Calls: b.callTests(p), Present: b.outcomes.presentHandle(v), Test: b.branch(p)}
		if t := out.Test; t != nil {
			t.Kind, t.OnTrue, t.Calls = p.kind, p.onTrue, out.Calls
			t.Pos, t.Order, t.LookupKey = b.syntax.position(ret.Pos()), b.order(p), b.firstKey(p)
		}
		return out
	}
	return ir.Answer{Calls: b.callTests(predicate{kind: ir.TestsPresence, x: v, onTrue: true})}
}

func isCount(t types.Type) bool { return t == types.Typ[types.Int] || t == types.Typ[types.Int64] }

// selectedConsts returns the constants of the variables that hold one or another, depending
// only on the branch that ends block.
func selectedConsts(block *ssa.BasicBlock) (consts []string) {
	for _, join := range block.Dominees() {
		for _, instr := range join.Instrs {
			phi, ok := instr.(*ssa.Phi)
			if !ok || len(phi.Edges) != 2 {
				break
			}
			x, _ := phi.Edges[0].(*ssa.Const)
			y, _ := phi.Edges[1].(*ssa.Const)
			if x != nil && y != nil {
				consts = slices.Concat(consts, constLineage(x).Consts, constLineage(y).Consts)
			}
		}
	}
	return consts
}
