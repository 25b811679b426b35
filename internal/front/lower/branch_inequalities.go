package lower

import (
	"go/token"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// order returns the inequality that holds on the true side of p, or nil.
func (b *branchBuilder) order(p predicate) *ir.Order {
	if phi, ok := p.x.(*ssa.Phi); ok && p.kind == ir.TestsBool { // found && a < b
		operands := slices.DeleteFunc(slices.Clone(phi.Edges), func(v ssa.Value) bool { _, ok := v.(*ssa.Const); return ok })
		if len(operands) != 1 {
			return nil
		}
		p = parsePredicate(operands[0]).holdsIf(p.onTrue)
	}
	call, isCall := p.x.(*ssa.Call)
	isLess := p.op == token.LSS || p.op == token.LEQ
	strict := p.op == token.LSS || p.op == token.GTR
	var out *ir.Order
	switch {
	case isCall && comparesTimes(call):
		strict = p.onTrue
		out = b.ascending(call.Call.Args...).HoldsIf(p.onTrue == (calleeSymbol(&call.Call).Name == "Before"))
	case p.op == token.ILLEGAL, p.isEquality():
		return nil
	case p.k == nil:
		out = b.ascending(p.x, p.y).HoldsIf(isLess)
	case isCall && ssax.IsZero(p.k) && isThreeWayComparison(call):
		out = b.ascending(call.Call.Args...).HoldsIf(isLess)
	}
	if out != nil {
		out.Strict = strict
	}
	return out
}

func isThreeWayComparison(c *ssa.Call) bool {
	s := calleeSymbol(&c.Call)
	return s.Name == "Compare" && (s.Package == "time" || s.Package == "cmp")
}

// ascending returns the inequality between two operands. It returns nil if one is computed, since
// a test such as next > stored+1 looks for a gap.
func (b *branchBuilder) ascending(operands ...ssa.Value) *ir.Order {
	var sides []*ir.Lineage
	for _, v := range operands {
		if _, computed := v.(*ssa.BinOp); computed {
			return nil
		}
		if side := b.newBranch(ir.SideEither, false, v); side != nil {
			sides = append(sides, side.From)
		}
	}
	if len(sides) != 2 {
		return nil
	}
	return &ir.Order{Less: sides[0], Greater: sides[1]}
}
