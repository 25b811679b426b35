package outcome

import (
	"math/big"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/code"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// This file prepares a function as a compiler would: it removes dead code and allocates registers.
// A frame is copied at each branch, so its size decides the cost of a run.

// removeOutput empties the instructions that only serve logs and metrics.
func (e *Evaluator) removeOutput(fn *function) {
	needed := make([]bool, len(fn.instrs))
	stores := map[int][]int{} // by the variable that they change
	var work []int
	for at, in := range fn.instrs[:fn.size] {
		switch in.Op {
		case code.Block:
			needed[at] = true
		case code.Alloc, code.Box, code.Copy, code.Slice, code.Field, code.FieldAddr, code.IndexAddr, code.Load, code.Other:
		case code.Store:
			if variable := fn.baseOf(in.Args[0]); fn.instrs[variable].Op == code.Alloc && fn.Node(in.Node) == nil {
				stores[variable] = append(stores[variable], at)
			} else {
				work = append(work, at)
			}
		default:
			if !e.onlyPrints(fn, &in) {
				work = append(work, at)
			}
		}
	}
	for len(work) > 0 {
		at := work[len(work)-1]
		if work = work[:len(work)-1]; !needed[at] {
			needed[at] = true
			work = append(append(work, fn.instrs[at].Args...), stores[at]...)
		}
	}
	for at := range fn.size {
		if !needed[at] {
			fn.instrs[at] = code.Instr{Op: code.Nothing, Node: -1}
		}
	}
}

// baseOf returns the variable or pointer that an address is a part of.
func (fn *function) baseOf(address int) int {
	for fn.instrs[address].Op == code.FieldAddr || fn.instrs[address].Op == code.IndexAddr {
		address = fn.instrs[address].Args[0]
	}
	return address
}

// onlyPrints reports whether in is a call that formats, logs or counts, and then returns.
func (e *Evaluator) onlyPrints(fn *function, in *code.Instr) bool {
	n, method := fn.Node(in.Node), in.Name[strings.LastIndexByte(in.Name, '.')+1:]
	isCallback := func(arg int) bool { return fn.instrs[arg].Class() == code.Func }
	switch {
	case in.Op != code.Call && in.Op != code.Defer, !e.isPure(in.Name), !heuristic.OutputCall.Matches(in.Name):
		return false
	case heuristic.FatalFunc.Matches(method), slices.ContainsFunc(in.Args[1:], isCallback):
		return false
	case method == "New": // see call.wrappedVariable
		return false
	case n == nil:
		return true
	case len(n.Effects) > 0, e.entryOf(n) != nil, n.Response != ir.NoResponse:
		return false
	}
	// The user's own function may do more than its package suggests.
	return !slices.ContainsFunc(e.calls.PossibleCallees(fn.Func, n), func(symbol string) bool {
		return e.prog.Funcs[symbol] != nil && !e.onlyLogs(e.prog.Funcs[symbol])
	})
}

// onlyLogs reports whether f is named like a log level, and keeps nothing that other code could act on.
func (e *Evaluator) onlyLogs(f *ir.Func) bool {
	name := f.Name[strings.LastIndexByte(f.Name, '.')+1:]
	if len(f.Results) > 0 || !heuristic.LogLevel.Matches(name) || e.effects.Reach(f.Symbol) != 0 {
		return false
	}
	return f.Code.Packed == "" || memo.Get(&e.loggers, f, func(f *ir.Func) bool {
		fn := function{instrs: f.Code.Unpack()}
		return !slices.ContainsFunc(fn.instrs, func(in code.Instr) bool {
			return in.Op == code.Store && fn.instrs[fn.baseOf(in.Args[0])].Op != code.Alloc
		})
	})
}

// findLiveValues solves the usual backward data-flow problem. Paths that differ only in dead
// values can then be joined without a loss.
func (fn *function) findLiveValues(postorder []int) {
	for changed := true; changed; {
		changed = false
		for _, index := range postorder {
			b, live := &fn.blocks[index], new(big.Int)
			for _, at := range fn.defers { // the register holds the operands of the call
				live.SetBit(live, at, 1)
			}
			if fn.Code.Recover != 0 {
				live.Or(live, &fn.blocks[fn.Code.Recover].live)
			}
			for _, succ := range b.succs {
				onEdge := new(big.Int).Set(&fn.blocks[succ].live)
				for i, operand := range fn.phiOperands(index, succ) {
					onEdge.SetBit(onEdge, fn.blocks[succ].start+i, 0)
					live.SetBit(live, operand, 1)
				}
				live.Or(live, onEdge)
			}
			for at := b.end - 1; at >= b.start && fn.instrs[at].Op != code.Phi; at-- {
				live.SetBit(live, at, uint(ir.Btoi(fn.instrs[at].Op == code.Defer)))
				for _, operand := range fn.instrs[at].Args {
					live.SetBit(live, operand, 1)
				}
			}
			if live.Cmp(&b.live) != 0 {
				b.live.Set(live)
				changed = true
			}
		}
	}
}

// allocateRegisters gives the same register to values that share no block. In reverse postorder,
// the values that are live at the start of a block already have theirs, as they are in SSA form.
func (fn *function) allocateRegisters(postorder []int) {
	fn.register = slices.Repeat([]int{-1}, fn.size)
	// The inputs come first. Deferred calls and named results are live before they are defined.
	for at := range fn.size {
		if at < len(fn.Params)+len(fn.Free) || fn.isNeededAtExit(at) || fn.blocks[0].live.Bit(at) == 1 {
			fn.register[at] = fn.registers
			fn.registers++
		}
	}
	reserved := fn.registers
	for _, index := range slices.Backward(postorder) {
		b := &fn.blocks[index]
		for at := range min(fn.size, b.live.BitLen()) {
			if b.live.Bit(at) == 1 && fn.register[at] >= 0 {
				b.kept.SetBit(&b.kept, fn.register[at], 1)
			}
		}
		next := reserved
		for at := b.start; at < b.end; at++ {
			if fn.register[at] >= 0 || fn.instrs[at].Op == code.Nothing {
				continue
			}
			for b.kept.Bit(next) == 1 {
				next++
			}
			fn.register[at] = next
			b.kept.SetBit(&b.kept, next, b.live.Bit(at)) // a phi
			next++
		}
		fn.registers = max(fn.registers, next)
	}
}

func (fn *function) isNeededAtExit(at int) bool {
	return fn.instrs[at].Op == code.Defer || fn.Code.Recover != 0 && fn.blocks[fn.Code.Recover].live.Bit(at) == 1
}

// isAvailable reports whether a value is still in its register at the end of a block.
func (fn *function) isAvailable(at, index int) bool {
	b := &fn.blocks[index]
	return at >= fn.size || b.start <= at && at < b.end || b.live.Bit(at) == 1
}
