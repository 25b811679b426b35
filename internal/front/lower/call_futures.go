package lower

import (
	"go/token"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file checks the futures whose error is nil until the broker has answered.

// awaitedUse classifies a future that its function reads. timedWait is the method that
// returns false on a timeout.
func (b *funcBuilder) awaitedUse(future *ssa.Call, timedWait string) ir.ResultUse {
	use := ir.ResultEarly
	for _, instr := range *future.Referrers() {
		call, ok := instr.(*ssa.Call)
		if !ok {
			return ir.ResultRead // it is in a variable, whose uses resultUse has seen
		}
		switch e := b.entries.of(&call.Call); {
		case e == nil || e.Kind != catalog.Flush:
		case e.Symbol.Name == timedWait:
			use = max(use, timeoutUse(future, call))
		default:
			return ir.ResultRead
		}
	}
	return use
}

// timeoutUse returns ResultRead if the function treats a false result of wait as a failure,
// ResultEarly if it treats it as a success, and otherwise ResultPassed.
func timeoutUse(future, wait *ssa.Call) ir.ResultUse {
	if len(*wait.Referrers()) == 0 {
		return ir.ResultEarly
	}
	block := sideOf(wait, false)
	for seen := map[*ssa.BasicBlock]bool{}; block != nil && !seen[block]; block = block.Succs[0] {
		seen[block] = true
		switch {
		case block == wait.Block(), followsErrorTest(future, block, true): // it waits again, or fails
			return ir.ResultRead
		case slices.ContainsFunc(*future.Referrers(), func(use ssa.Instruction) bool { return use.Block() == block }):
			return ir.ResultEarly
		case len(seen) == 1 && followsErrorTest(future, block, false):
			return ir.ResultEarly
		case len(block.Succs) == 0:
			return exitUse(block)
		case len(block.Succs) > 1:
			return ir.ResultPassed
		}
	}
	return ir.ResultPassed
}

// exitUse classifies the block in which a function ends after a timeout.
func exitUse(block *ssa.BasicBlock) ir.ResultUse {
	ret, ok := block.Instrs[len(block.Instrs)-1].(*ssa.Return)
	if !ok {
		return ir.ResultRead // a panic
	}
	i := slices.IndexFunc(ret.Results, func(v ssa.Value) bool { return ssax.IsError(v.Type()) })
	switch {
	case i < 0:
		return ir.ResultPassed
	case ssax.IsNil(returnedValue(block, ret.Results[i])):
		return ir.ResultEarly
	}
	return ir.ResultRead
}

// followsErrorTest reports whether a test of the future's error leads to block if the
// publish has failed, or if it has not.
func followsErrorTest(future *ssa.Call, block *ssa.BasicBlock, failed bool) bool {
	return slices.ContainsFunc(*future.Referrers(), func(use ssa.Instruction) bool {
		err, ok := use.(*ssa.Call)
		return ok && ssax.IsError(err.Type()) && ssax.HasUse(err, func(test *ssa.BinOp) bool {
			return sideOf(test, (test.Op == token.NEQ) == failed) == block
		})
	})
}

// sideOf returns the block to which a branch on cond leads if it has the given value, or nil.
func sideOf(cond ssa.Value, value bool) *ssa.BasicBlock {
	for branch := range ssax.Uses[*ssa.If](cond) {
		return branch.Block().Succs[ir.Btoi(!value)]
	}
	return nil
}
