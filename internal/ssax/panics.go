package ssax

import (
	"go/token"

	"golang.org/x/tools/go/ssa"
)

// WithoutPanic are the blocks that follow one as long as nothing panics: what stands behind
// if r := recover(); r != nil is no part of how a function usually ends.
func WithoutPanic(block *ssa.BasicBlock) []*ssa.BasicBlock {
	if len(block.Succs) != 2 {
		return block.Succs
	}
	branch, ok := block.Instrs[len(block.Instrs)-1].(*ssa.If)
	if !ok {
		return block.Succs
	}
	x, ok := branch.Cond.(*ssa.BinOp)
	if !ok || !IsNil(x.Y) {
		return block.Succs
	}
	if c, ok := x.X.(*ssa.Call); !ok || Builtin(&c.Call) != "recover" {
		return block.Succs
	}
	if x.Op == token.NEQ {
		return block.Succs[1:]
	}
	return block.Succs[:1]
}
