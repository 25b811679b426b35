package lower

import (
	"go/token"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/ssax"
)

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
