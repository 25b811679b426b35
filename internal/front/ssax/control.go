package ssax

import (
	"go/ast"
	"go/token"
	"go/types"
	"iter"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/ir/cfg"
)

// AllInstrs yields the instructions of fn.
func AllInstrs(fn *ssa.Function) iter.Seq[ssa.Instruction] {
	return func(yield func(ssa.Instruction) bool) {
		for _, block := range fn.Blocks {
			for _, instr := range block.Instrs {
				if !yield(instr) {
					return
				}
			}
		}
	}
}

// Calls yields the call, go and defer instructions of fn.
func Calls(fn *ssa.Function) iter.Seq[ssa.CallInstruction] {
	return func(yield func(ssa.CallInstruction) bool) {
		for instr := range AllInstrs(fn) {
			if call, ok := instr.(ssa.CallInstruction); ok && !yield(call) {
				return
			}
		}
	}
}

// Instrs yields the instructions of fn that have type T. It is slow if T is an interface.
func Instrs[T ssa.Instruction](fn *ssa.Function) iter.Seq[T] {
	return func(yield func(T) bool) {
		for _, block := range fn.Blocks {
			for _, instr := range block.Instrs {
				if instr, ok := instr.(T); ok && !yield(instr) {
					return
				}
			}
		}
	}
}

// Uses yields the instructions of type T that have v as an operand.
func Uses[T ssa.Instruction](v ssa.Value) iter.Seq[T] {
	return func(yield func(T) bool) {
		if v.Referrers() == nil { // a constant, global or function
			return
		}
		for _, use := range *v.Referrers() {
			if use, ok := use.(T); ok && !yield(use) {
				return
			}
		}
	}
}

// HasUse reports whether one of the [Uses] of v satisfies match.
func HasUse[T ssa.Instruction](v ssa.Value, match func(T) bool) bool {
	for use := range Uses[T](v) {
		if match(use) {
			return true
		}
	}
	return false
}

// Cond returns the condition of the branch that ends block, or nil if there is none.
func Cond(block *ssa.BasicBlock) ssa.Value {
	if branch, ok := block.Instrs[len(block.Instrs)-1].(*ssa.If); ok {
		return branch.Cond
	}
	return nil
}

// Returns yields the return statements of fn.
func Returns(fn *ssa.Function) iter.Seq[*ssa.Return] {
	return func(yield func(*ssa.Return) bool) {
		for _, block := range fn.Blocks {
			if ret, ok := block.Instrs[len(block.Instrs)-1].(*ssa.Return); ok && !yield(ret) {
				return
			}
		}
	}
}

// ChanOps returns the sends and receives of instr, as the cases of a select statement.
func ChanOps(instr ssa.Instruction) []*ssa.SelectState {
	switch i := instr.(type) {
	case *ssa.Select:
		return i.States
	case *ssa.Send:
		return []*ssa.SelectState{{Dir: types.SendOnly, Chan: i.Chan, Send: i.X, Pos: i.Pos()}}
	case *ssa.UnOp:
		if i.Op == token.ARROW {
			return []*ssa.SelectState{{Dir: types.RecvOnly, Chan: i.X, Pos: i.Pos()}}
		}
	}
	return nil
}

// Outermost returns the declared function that encloses fn, or fn itself.
func Outermost(fn *ssa.Function) *ssa.Function {
	for fn.Parent() != nil {
		fn = fn.Parent()
	}
	return fn
}

// LoopHeaders maps each block to the headers of the natural loops that contain it,
// outermost first.
func LoopHeaders(fn *ssa.Function) map[*ssa.BasicBlock][]int {
	out := map[*ssa.BasicBlock][]int{}
	for _, head := range fn.Blocks { // outer heads have smaller indices
		tails := slices.DeleteFunc(slices.Clone(head.Preds), func(p *ssa.BasicBlock) bool { return !head.Dominates(p) })
		if len(tails) == 0 {
			continue
		}
		preds := func(b *ssa.BasicBlock) []*ssa.BasicBlock {
			if b == head {
				return nil
			}
			return b.Preds
		}
		for b := range cfg.Reachable(preds, append(tails, head)...) {
			out[b] = append(out[b], head.Index)
		}
	}
	return out
}

// IsContextDoneCase reports whether cond chooses the case of a select statement
// that receives from ctx.Done().
func IsContextDoneCase(cond ssa.Value) bool { return contextOfDoneCase(cond) != nil }

// contextOfDoneCase returns the context of such a case, or nil.
func contextOfDoneCase(cond ssa.Value) ssa.Value {
	eq, ok := cond.(*ssa.BinOp)
	if !ok || eq.Op != token.EQL {
		return nil
	}
	index, ok := eq.X.(*ssa.Extract)
	if !ok || index.Index != 0 {
		return nil
	}
	sel, ok := index.Tuple.(*ssa.Select)
	which, isConst := eq.Y.(*ssa.Const)
	if !ok || !isConst || which.Value == nil {
		return nil
	}
	return contextOf(sel.States[which.Int64()].Chan, "Done")
}

// IsIncrement reports whether v has the form x + 1.
func IsIncrement(v ssa.Value) bool {
	sum, ok := v.(*ssa.BinOp)
	return ok && sum.Op == token.ADD && isOne(sum.Y)
}

// IsLoopBody reports whether fn, which may be nil, is the body of a range over a function.
func IsLoopBody(fn *ssa.Function) bool {
	if fn == nil {
		return false
	}
	_, ok := fn.Syntax().(*ast.RangeStmt)
	return ok
}
