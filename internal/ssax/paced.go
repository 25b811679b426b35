package ssax

import (
	"go/token"
	"slices"

	"golang.org/x/tools/go/ssa"
)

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
