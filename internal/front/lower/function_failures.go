package lower

import (
	"go/token"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
)

// addsElement reports whether i appends to a slice or updates a map outside its
// literal.
func addsElement(i ssa.Instruction) bool {
	switch i := i.(type) {
	case *ssa.MapUpdate:
		made, ok := i.Map.(*ssa.MakeMap)
		return !ok || made.Block() != i.Block()
	case *ssa.Call:
		return ssax.BuiltinName(&i.Call) == "append"
	}
	return false
}

// accumulates reports whether the collection that i adds to outlives the loop
// iteration.
func (ix *funcIndex) accumulates(i ssa.Instruction) bool {
	loops := ix.loops[i.Block()]
	c, ok := i.(*ssa.Call)
	return !ok || len(loops) == 0 || ix.outlives(c.Call.Args[0], loops[len(loops)-1], map[ssa.Value]bool{})
}

// addsToTotal reports whether i adds to a variable that its loop carries, other than the counter that ends the loop.
func (ix *funcIndex) addsToTotal(i ssa.Instruction) bool {
	sum, ok := i.(*ssa.BinOp)
	if !ok || sum.Op != token.ADD {
		return false
	}
	total, ok := sum.X.(*ssa.Phi)
	if !ok || !slices.Contains(ix.loops[i.Block()], total.Block().Index) {
		return false
	}
	isLoopTest := func(use ssa.Instruction) bool {
		test, ok := use.(*ssa.BinOp)
		return ok && ssax.IsBool(test.Type()) && (test.Block() == total.Block() || test.Block() == sum.Block())
	}
	return !slices.ContainsFunc(slices.Concat(*total.Referrers(), *sum.Referrers()), isLoopTest)
}

// outlives reports whether the slice v, or the struct that holds it, predates the
// current iteration of the loop at head.
func (ix *funcIndex) outlives(v ssa.Value, head int, seen map[ssa.Value]bool) bool {
	if seen[v] {
		return false
	}
	seen[v] = true
	switch x := v.(type) {
	case *ssa.Phi:
		return x.Block().Index == head || slices.ContainsFunc(x.Edges, func(e ssa.Value) bool { return ix.outlives(e, head, seen) })
	case *ssa.Alloc:
		return !slices.Contains(ix.loops[x.Block()], head)
	case *ssa.Call:
		return ssax.BuiltinName(&x.Call) == "append" && ix.outlives(x.Call.Args[0], head, seen)
	case *ssa.Const, *ssa.MakeSlice, *ssa.Extract:
		return false
	case *ssa.Slice, *ssa.ChangeType, *ssa.Convert, *ssa.UnOp, *ssa.Field, *ssa.FieldAddr, *ssa.IndexAddr:
		return ix.outlives(ssax.FirstOperand(x), head, seen)
	}
	return true
}

// sameAddresses returns the values by which a function refers to the local variable or field at addr.
func sameAddresses(addr ssa.Value) (same []ssa.Value) {
	switch addr := addr.(type) {
	case *ssa.Alloc:
		return []ssa.Value{addr}
	case *ssa.FieldAddr:
		for other := range ssax.Uses[*ssa.FieldAddr](addr.X) {
			if other.Field == addr.Field {
				same = append(same, other)
			}
		}
	}
	return same
}

// returnedValue returns the value that the block last stored in the result v.
// Results are spilled to variables in functions that defer calls.
func returnedValue(at *ssa.BasicBlock, v ssa.Value) ssa.Value {
	result := ssax.LoadedAddr[ssa.Value](v)
	for _, i := range at.Instrs {
		if s, ok := i.(*ssa.Store); ok && s.Addr == result {
			v = s.Val
		}
	}
	return v
}
