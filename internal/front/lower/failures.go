package lower

import (
	"go/token"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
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

// recordsFailure reports whether the error branch at head records the failure for
// later code to act on, as in errs = append(errs, err) or s.broken = true. A
// counter qualifies only if it decides the result.
func (ix *funcIndex) recordsFailure(head *ssa.BasicBlock) bool {
	if len(head.Preds) != 1 {
		return false
	}
	for _, x := range head.Parent().Blocks {
		if !head.Dominates(x) {
			continue
		}
		for _, i := range x.Instrs {
			if addsElement(i) || storesNonLocal(i) || setsTestedField(i) || collectsError(i) || ix.countsFailure(i) {
				return true
			}
		}
		if setsStatus(x) {
			return true
		}
	}
	return false
}

// collectsError reports whether i hands an error to a channel or struct that its own
// function has created.
func collectsError(i ssa.Instruction) bool {
	isError := func(v ssa.Value) bool { return ssax.IsError(v.Type()) }
	switch i := i.(type) {
	case *ssa.Send:
		_, local := i.Chan.(*ssa.MakeChan)
		return local && isError(i.X)
	case *ssa.Call:
		recv, args := ssax.ReceiverAndArgs(&i.Call)
		return allocOf(recv) != nil && hasBody(i) && slices.ContainsFunc(args, isError)
	}
	return false
}

// countsSuccess reports whether the branch at head increments a counter that is compared
// with the length of a list, as in if done < len(items) { return err }.
func countsSuccess(head *ssa.BasicBlock) bool {
	comparesWithLength := func(use ssa.Instruction) bool {
		test, ok := use.(*ssa.BinOp)
		return ok && ssax.IsBool(test.Type()) && !test.Block().Dominates(head) && (lenOperand(test.X) != nil || lenOperand(test.Y) != nil)
	}
	return len(head.Preds) == 1 && slices.ContainsFunc(head.Instrs, func(i ssa.Instruction) bool {
		sum, ok := i.(*ssa.BinOp)
		return ok && ssax.IsIncrement(sum) && slices.ContainsFunc(counterValues(sum), func(count ssa.Value) bool {
			return slices.ContainsFunc(*count.Referrers(), comparesWithLength)
		})
	})
}

// setsStatus reports whether a block assigns a non-zero constant or a text to a variable on
// which the code then branches, as in result = retry. The walk itself tracks bools.
func setsStatus(from *ssa.BasicBlock) bool {
	if len(from.Succs) != 1 {
		return false
	}
	join := from.Succs[0]
	return !join.Dominates(from) && slices.ContainsFunc(join.Instrs, func(i ssa.Instruction) bool {
		phi, ok := i.(*ssa.Phi)
		if !ok || isOutcomeType(phi.Type()) {
			return false
		}
		switch status := phi.Edges[slices.Index(join.Preds, from)].(type) {
		case *ssa.Const:
			ok = !ssax.IsZero(status)
		case *ssa.Call:
			ok = status.Block() == from && ssax.IsString(status.Type())
		default:
			return false
		}
		return ok && ssax.HasUse(phi, func(test *ssa.BinOp) bool { return parsePredicate(test).isEquality() })
	})
}

// setsTestedField reports whether i assigns a field that code after its branch compares, as in
// res.Error = err.Error() and if res.Error != "" { ... }.
func setsTestedField(i ssa.Instruction) bool {
	store, ok := i.(*ssa.Store)
	if !ok {
		return false
	}
	set, ok := store.Addr.(*ssa.FieldAddr)
	return ok && cfg.Reaches(func(b *ssa.BasicBlock) bool {
		name, record := ssax.LoadedField(parsePredicate(ssax.Cond(b)).x)
		return record == set.X && name == ssax.FieldName(set.X.Type(), set.Field)
	}, func(b *ssa.BasicBlock) []*ssa.BasicBlock { return b.Succs }, i.Block())
}

// storesNonLocal reports whether i stores a value other than a sum in memory that
// outlives the call.
func storesNonLocal(i ssa.Instruction) bool {
	s, ok := i.(*ssa.Store)
	if !ok {
		return false
	}
	if sum, ok := s.Val.(*ssa.BinOp); ok && (sum.Op == token.ADD || sum.Op == token.SUB) {
		return false
	}
	switch baseOf(s.Addr).(type) {
	case *ssa.Global, *ssa.FreeVar, *ssa.Parameter, *ssa.UnOp:
		return true
	}
	return false
}

// countsFailure reports whether i increments a counter that every path tests
// against zero before it acknowledges or returns success, as in if failed > 0 {
// return err }. Any other threshold lets some failures through.
func (ix *funcIndex) countsFailure(i ssa.Instruction) bool {
	sum, ok := i.(*ssa.BinOp)
	if !ok || !ssax.IsIncrement(sum) {
		return false
	}
	counts := counterValues(sum)
	acks := slices.ContainsFunc(ix.fn.Blocks, ix.entries.acksIn)
	succeeds := func(at *ssa.BasicBlock) bool {
		if acks {
			return ix.entries.acksIn(at)
		}
		return returnsSuccess(at, counts)
	}
	next := func(at *ssa.BasicBlock) []*ssa.BasicBlock {
		if p := parsePredicate(ssax.Cond(at)); p.testsCounter(counts) {
			return []*ssa.BasicBlock{at.Succs[ir.Btoi(!p.onTrue)]} // it is not zero
		}
		return at.Succs
	}
	return !ix.entries.acksIn(sum.Block()) && !cfg.Reaches(succeeds, next, sum.Block().Succs...)
}

// counterValues returns the values that hold a counter after the given increment.
func counterValues(sum *ssa.BinOp) []ssa.Value {
	return slices.Collect(cfg.Reachable(func(count ssa.Value) (copies []ssa.Value) {
		for phi := range ssax.Uses[*ssa.Phi](count) {
			copies = append(copies, phi)
		}
		for store := range ssax.Uses[*ssa.Store](count) {
			for _, addr := range sameAddresses(store.Addr) {
				for load := range ssax.Uses[*ssa.UnOp](addr) {
					copies = append(copies, load)
				}
			}
		}
		return copies
	}, ssa.Value(sum)))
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

// testsCounter reports whether p compares a counter, which has the given values, with zero.
func (p predicate) testsCounter(counts []ssa.Value) bool {
	return p.testsZero() && slices.Contains(counts, p.x)
}

// returnsSuccess reports whether the block returns success regardless of the
// counter.
func returnsSuccess(at *ssa.BasicBlock, counts []ssa.Value) bool {
	r, ok := at.Instrs[len(at.Instrs)-1].(*ssa.Return)
	if !ok {
		return false
	}
	for _, v := range r.Results {
		v = returnedValue(at, v)
		if parsePredicate(v).testsCounter(counts) {
			return false
		}
		if c, ok := v.(*ssa.Const); ssax.IsError(v.Type()) && !ssax.IsNil(v) || ok && ssax.IsBool(v.Type()) && c.Value.ExactString() == "false" {
			return false
		}
	}
	return true
}

func (r *entryResolver) acksIn(at *ssa.BasicBlock) bool {
	return slices.ContainsFunc(at.Instrs, func(i ssa.Instruction) bool {
		c, ok := i.(*ssa.Call)
		if !ok {
			return false
		}
		e := r.of(&c.Call)
		return e != nil && e.Kind == catalog.Ack
	})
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
