package recovery

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
)

// This file finds the timer loops, which wait for the time and then run again for as long as the
// program does. A loop that ends by itself is none, although it may sleep too:
//
//	for _, id := range ids { place(id); time.Sleep(pause) }
//	for place(id) != nil { time.Sleep(pause) }

// HasTimerLoop reports whether f has a timer loop.
func (ix *Index) HasTimerLoop(f *ir.Func) bool { return len(ix.timerLoops(f)) > 0 }

// InTimerLoop reports whether a timer loop is around n. Another loop of f does not repeat n:
//
//	for _, id := range ids { place(id) }
//	for { relay(); time.Sleep(pause) }
func (ix *Index) InTimerLoop(f *ir.Func, n *ir.Node) bool {
	return n.InLoop && slices.ContainsFunc(ix.timerLoops(f), func(head int) bool { return cfg.InLoop(f, f.BlockOf(n), head) })
}

// timerLoops returns the heads of the timer loops of f.
func (ix *Index) timerLoops(f *ir.Func) (heads []int) {
	for n := range f.All() {
		if n.WaitsOnTimer && n.InLoop {
			heads = append(heads, f.Blocks[f.BlockOf(n)].Loops...)
		}
	}
	slices.Sort(heads)
	return slices.DeleteFunc(slices.Compact(heads), func(head int) bool { return ix.endsByItself(f, head) })
}

// inLastingLoop reports whether a loop around c may go on for as long as the program does, whatever it waits for.
func (ix *Index) inLastingLoop(c ir.Call) bool {
	lasts := func(head int) bool { return !ix.endsByItself(c.Func, head) }
	return c.Node.InLoop && slices.ContainsFunc(c.Func.Blocks[c.Func.BlockOf(c.Node)].Loops, lasts)
}

// endsByItself reports whether the loop with the given head runs out of items, or ends at its first success.
func (ix *Index) endsByItself(f *ir.Func, head int) bool {
	return onlyRetries(f, head) || ix.prog.Outcomes.CountsRounds(f, head)
}

// onlyRetries reports whether a loop has another round only after an error.
func onlyRetries(f *ir.Func, head int) bool {
	return !cfg.Repeats(f, head, func(block, side int) bool { return side != cfg.ErrorSide(f, block) })
}
