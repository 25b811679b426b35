package ssax

import (
	"go/constant"
	"go/token"
	"go/types"
	"slices"

	"golang.org/x/tools/go/ssa"
)

// LoopBlocks are for each block the heads of the natural loops it is in.
func LoopBlocks(fn *ssa.Function) map[*ssa.BasicBlock][]int {
	out := map[*ssa.BasicBlock][]int{}
	for _, head := range fn.Blocks { // outer heads have smaller indices
		in := map[*ssa.BasicBlock]bool{}
		for _, p := range head.Preds {
			if head.Dominates(p) {
				markLoop(head, p, in)
			}
		}
		for _, b := range fn.Blocks {
			if in[b] {
				out[b] = append(out[b], head.Index)
			}
		}
	}
	return out
}

// markLoop marks the natural loop of the back edge from tail to head.
func markLoop(head, tail *ssa.BasicBlock, in map[*ssa.BasicBlock]bool) {
	in[head] = true
	work := []*ssa.BasicBlock{tail}
	for len(work) > 0 {
		n := work[len(work)-1]
		work = work[:len(work)-1]
		if in[n] {
			continue
		}
		in[n] = true
		work = append(work, n.Preds...)
	}
}

// Stops: a condition says which case of a select was taken, and that is the end of a
// context: what runs is about to stop.
func Stops(cond ssa.Value) bool {
	eq, ok := cond.(*ssa.BinOp)
	if !ok || eq.Op != token.EQL {
		return false
	}
	index, ok := eq.X.(*ssa.Extract)
	if !ok || index.Index != 0 {
		return false
	}
	sel, ok := index.Tuple.(*ssa.Select)
	which, isConst := eq.Y.(*ssa.Const)
	if !ok || !isConst || which.Value == nil {
		return false
	}
	at, exact := constant.Int64Val(which.Value)
	if !exact || at < 0 || int(at) >= len(sel.States) {
		return false
	}
	state := sel.States[at]
	call, ok := state.Chan.(*ssa.Call)
	return ok && state.Dir == types.RecvOnly && call.Call.IsInvoke() && call.Call.Method.FullName() == "(context.Context).Done"
}

// Paced: a block is reached only after so many rounds, or some time after the last one: what
// is done there is no answer to the one message at hand. A list that is full is none of
// these, for it holds messages.
func Paced(block *ssa.BasicBlock) bool {
	for from := block.Idom(); from != nil; from = from.Idom() {
		branch, ok := from.Instrs[len(from.Instrs)-1].(*ssa.If)
		if ok && asksPace(branch.Cond) && slices.ContainsFunc(from.Succs, func(s *ssa.BasicBlock) bool {
			return len(s.Preds) == 1 && s.Dominates(block)
		}) {
			return true
		}
	}
	return false
}

func asksPace(cond ssa.Value) bool {
	x, ok := cond.(*ssa.BinOp)
	return ok && (counter(x.X) || counter(x.Y) || sinceLast(x.X) || sinceLast(x.Y))
}

// counter: a value is that of a counter which the function itself moves on.
func counter(v ssa.Value) bool {
	if c, ok := v.(*ssa.Convert); ok {
		v = c.X
	}
	switch x := v.(type) {
	case *ssa.BinOp:
		if x.Op == token.REM {
			return counter(x.X) || ofRounds(x.X)
		}
		return AddsOne(x) && own(x.X) != ""
	case *ssa.UnOp:
		key := own(x)
		return key != "" && slices.ContainsFunc(x.Parent().Blocks, func(b *ssa.BasicBlock) bool {
			return slices.ContainsFunc(b.Instrs, func(i ssa.Instruction) bool { return movesOn(i, key) })
		})
	}
	return false
}

// ofRounds: a value is one more than in the round before.
func ofRounds(v ssa.Value) bool {
	if p, ok := v.(*ssa.Phi); ok {
		return slices.ContainsFunc(p.Edges, AddsOne)
	}
	return AddsOne(v)
}

func AddsOne(v ssa.Value) bool {
	sum, ok := v.(*ssa.BinOp)
	return ok && sum.Op == token.ADD && isOne(sum.Y)
}

// movesOn: one is added to what is at a place.
func movesOn(i ssa.Instruction, key string) bool {
	s, ok := i.(*ssa.Store)
	if !ok || PlaceKey(s.Addr) != key {
		return false
	}
	return AddsOne(s.Val) && own(s.Val.(*ssa.BinOp).X) == key
}

// sinceLast: time.Since(p.last) and time.Now().Sub(p.last), of a time that the code keeps for
// itself.
func sinceLast(v ssa.Value) bool {
	c, ok := v.(*ssa.Call)
	if !ok || c.Call.StaticCallee() == nil {
		return false
	}
	switch c.Call.StaticCallee().String() {
	case "time.Since":
		return own(c.Call.Args[0]) != ""
	case "(time.Time).Sub":
		return own(c.Call.Args[1]) != ""
	}
	return false
}

// own is the place in a variable of the package or a field of the receiver that a value is
// read from, "" for any other value.
func own(v ssa.Value) string {
	load, ok := v.(*ssa.UnOp)
	if !ok || load.Op != token.MUL {
		return ""
	}
	if f, ok := load.X.(*ssa.FieldAddr); ok {
		fn := f.Parent()
		if fn.Signature.Recv() == nil || f.X != ssa.Value(fn.Params[0]) {
			return ""
		}
	}
	return PlaceKey(load.X)
}
