package lower

import (
	"go/token"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ssax"
)

// appends: something is added to a list, or to a map that isn't a literal.
func appends(i ssa.Instruction) bool {
	switch i := i.(type) {
	case *ssa.MapUpdate:
		made, ok := i.Map.(*ssa.MakeMap)
		return !ok || made.Block() != i.Block()
	case *ssa.Call:
		return ssax.Builtin(&i.Call) == "append"
	}
	return false
}

// collects: what is added to outlives the round of the loop that adds.
func (b *builder) collects(i ssa.Instruction) bool {
	loops := b.loops[i.Block()]
	c, ok := i.(*ssa.Call)
	return !ok || len(loops) == 0 || b.outlives(c.Call.Args[0], loops[len(loops)-1], map[ssa.Value]bool{})
}

// outlives: a list, or what it is a field of, was there before the round of a loop.
func (b *builder) outlives(v ssa.Value, head int, seen map[ssa.Value]bool) bool {
	if seen[v] {
		return false
	}
	seen[v] = true
	switch x := v.(type) {
	case *ssa.Phi:
		return x.Block().Index == head || slices.ContainsFunc(x.Edges, func(e ssa.Value) bool { return b.outlives(e, head, seen) })
	case *ssa.Alloc:
		return !slices.Contains(b.loops[x.Block()], head)
	case *ssa.Call:
		return ssax.Builtin(&x.Call) == "append" && b.outlives(x.Call.Args[0], head, seen)
	case *ssa.Const, *ssa.MakeSlice, *ssa.Extract:
		return false
	case *ssa.Slice, *ssa.ChangeType, *ssa.Convert, *ssa.UnOp, *ssa.Field, *ssa.FieldAddr, *ssa.IndexAddr:
		return b.outlives(operand(x.(ssa.Instruction)), head, seen)
	}
	return true
}

// notes reports whether the blocks that only the failure leads to write it down:
// fails[id] = true, errs = append(errs, err), s.broken = true. Whoever looks at
// that decides what becomes of it. A count is a note where the code decides by it.
func (b *builder) notes(block *ssa.BasicBlock, c *ir.Cond) bool {
	failed := -1
	switch {
	case c.Key.Bool || c.Value != nil:
	case c.OnTrue == ir.Yes:
		failed = 0
	case c.OnFalse == ir.Yes:
		failed = 1
	}
	if failed < 0 || failed >= len(block.Succs) || len(block.Succs[failed].Preds) != 1 {
		return false
	}
	head := block.Succs[failed]
	for _, x := range block.Parent().Blocks {
		if !head.Dominates(x) {
			continue
		}
		for _, i := range x.Instrs {
			if appends(i) || keeps(i) || b.counted(i) {
				return true
			}
		}
	}
	return false
}

// keeps: something other than a count is stored in what outlives the call.
func keeps(i ssa.Instruction) bool {
	s, ok := i.(*ssa.Store)
	if !ok {
		return false
	}
	if sum, ok := s.Val.(*ssa.BinOp); ok && (sum.Op == token.ADD || sum.Op == token.SUB) {
		return false
	}
	for addr := s.Addr; ; {
		switch x := addr.(type) {
		case *ssa.FieldAddr:
			addr = x.X
		case *ssa.IndexAddr:
			addr = x.X
		case *ssa.Alloc:
			return false
		case *ssa.Global, *ssa.FreeVar, *ssa.Parameter, *ssa.UnOp:
			return true
		default:
			return false
		}
	}
}
