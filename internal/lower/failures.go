package lower

import (
	"go/constant"
	"go/token"
	"go/types"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/heuristic"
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

// counted: one is added to a count that is zero if nothing failed, and whatever way the code
// goes from there, it asks the count before it says that all went well: if failed > 0 {
// return err }. One that is compared with another number, or that matters only if nothing
// has succeeded, lets some failures pass.
func (b *builder) counted(i ssa.Instruction) bool {
	sum, ok := i.(*ssa.BinOp)
	if !ok || !ssax.AddsOne(sum) {
		return false
	}
	counts := countsOf(sum)
	acks := slices.ContainsFunc(b.fn.Blocks, b.acksIn)
	work, seen := slices.Clone(sum.Block().Succs), map[*ssa.BasicBlock]bool{}
	for len(work) > 0 {
		at := work[len(work)-1]
		work = work[:len(work)-1]
		if seen[at] {
			continue
		}
		seen[at] = true
		if acks && b.acksIn(at) || !acks && saysWell(at, counts) {
			return false
		}
		if some := ifAny(at, counts); some != nil {
			work = append(work, some)
		} else {
			work = append(work, at.Succs...)
		}
	}
	return true
}

// countsOf are the values that a variable has after one was added to it.
func countsOf(sum *ssa.BinOp) []ssa.Value {
	out := []ssa.Value{sum}
	for i := 0; i < len(out); i++ {
		for _, r := range *out[i].Referrers() {
			switch r := r.(type) {
			case *ssa.Phi:
				if !slices.Contains(out, ssa.Value(r)) {
					out = append(out, r)
				}
			case *ssa.Store:
				if cell, ok := r.Addr.(*ssa.Alloc); ok && r.Val == out[i] {
					out = append(out, readsOf(cell, out)...)
				}
			}
		}
	}
	return out
}

// readsOf are the values that are read from a variable, but for those that are known.
func readsOf(cell *ssa.Alloc, known []ssa.Value) []ssa.Value {
	var out []ssa.Value
	for _, r := range *cell.Referrers() {
		if load, ok := r.(*ssa.UnOp); ok && load.Op == token.MUL && !slices.Contains(known, ssa.Value(load)) {
			out = append(out, load)
		}
	}
	return out
}

// ifAny is where a block leads to if a count is not zero, nil where it doesn't ask for that.
func ifAny(at *ssa.BasicBlock, counts []ssa.Value) *ssa.BasicBlock {
	branch, ok := at.Instrs[len(at.Instrs)-1].(*ssa.If)
	if !ok {
		return nil
	}
	switch any, none := asksForAny(branch.Cond, counts); {
	case any:
		return at.Succs[0]
	case none:
		return at.Succs[1]
	}
	return nil
}

// asksForAny: a comparison tells a count of none from any other: n > 0, n != 0, n >= 1, or
// the other way round.
func asksForAny(v ssa.Value, counts []ssa.Value) (any, none bool) {
	x, ok := v.(*ssa.BinOp)
	if !ok || !slices.Contains(counts, x.X) {
		return false, false
	}
	k, ok := x.Y.(*ssa.Const)
	if !ok || k.Value == nil {
		return false, false
	}
	switch k.Value.ExactString() {
	case "0":
		return x.Op == token.GTR || x.Op == token.NEQ, x.Op == token.EQL || x.Op == token.LEQ
	case "1":
		return x.Op == token.GEQ, x.Op == token.LSS
	}
	return false, false
}

// saysWell: a block returns no error, and no answer that hangs on the count.
func saysWell(at *ssa.BasicBlock, counts []ssa.Value) bool {
	r, ok := at.Instrs[len(at.Instrs)-1].(*ssa.Return)
	if !ok {
		return false
	}
	for _, v := range r.Results {
		v = returned(at, v)
		if any, none := asksForAny(v, counts); any || none {
			return false
		}
		if c, ok := v.(*ssa.Const); ssax.IsError(v.Type()) && !ssax.IsNil(v) || ok && ssax.IsBool(v.Type()) && c.Value.ExactString() == "false" {
			return false
		}
	}
	return true
}

func (b *builder) acksIn(at *ssa.BasicBlock) bool {
	return slices.ContainsFunc(at.Instrs, func(i ssa.Instruction) bool {
		c, ok := i.(*ssa.Call)
		if !ok {
			return false
		}
		e := b.entryOf(&c.Call)
		return e != nil && e.Kind == catalog.Ack
	})
}

// returned is what a result was set to in the block that returns it: where a function defers
// calls, its results are variables.
func returned(at *ssa.BasicBlock, v ssa.Value) ssa.Value {
	load, ok := v.(*ssa.UnOp)
	if !ok || load.Op != token.MUL {
		return v
	}
	for _, i := range at.Instrs {
		if s, ok := i.(*ssa.Store); ok && s.Addr == load.X {
			v = s.Val
		}
	}
	return v
}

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
