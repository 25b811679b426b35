package lower

import (
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// This file reads the variable through which the body of a range over a function tells
// how it has ended; see [ir.Jump].

// jumpPrefix starts the name that package ssa gives the variable. No identifier can have it.
const jumpPrefix = "jump$"

// storedJump returns the last jump that a block of a loop body stores.
func storedJump(block *ssa.BasicBlock) ir.Jump {
	jump := ir.NoJump
	for _, instr := range block.Instrs {
		store, ok := instr.(*ssa.Store)
		if !ok {
			continue
		}
		if v, ok := store.Addr.(*ssa.FreeVar); ok && strings.HasPrefix(v.Name(), jumpPrefix) {
			jump = jumpOf(store.Val)
		}
	}
	return jump
}

// testedJump returns the jump for which cond tests, if it is one of the branches after a loop.
func testedJump(cond ssa.Value) ir.Jump {
	test, ok := cond.(*ssa.BinOp)
	if !ok {
		return ir.NoJump
	}
	if v := ssax.LoadedAddr[*ssa.Alloc](test.X); v != nil && strings.HasPrefix(v.Comment, jumpPrefix) {
		return jumpOf(test.Y)
	}
	return ir.NoJump
}

// jumpOf converts a value of the variable: -1 while the body runs, 0 between rounds, or the number of a statement.
func jumpOf(v ssa.Value) ir.Jump {
	if number, ok := v.(*ssa.Const); ok {
		return ir.NextRound + ir.Jump(number.Int64())
	}
	return ir.NoJump
}
