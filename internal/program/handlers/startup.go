package handlers

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
)

// This file separates the work that a function does once, above its receive loop, from
// the handling of deliveries:
//
//	seed(db)                    // startup
//	go work(jobs)               // may get deliveries through the channel
//	for d := range deliveries {

// findStartup records the startup calls of the handlers that have a receive loop.
func (set *Set) findStartup() {
	for symbol, h := range set.AllRoots() {
		f := set.prog.Funcs[symbol]
		if f == nil || h.Loop == nil || !h.Loop.InLoop || len(h.Messages) > 0 {
			continue
		}
		head := cfg.InnermostLoop(f, f.BlockOf(h.Loop))
		later := blocksFrom(f, head)
		next := func(block int) []int {
			return slices.DeleteFunc(slices.Clone(f.Blocks[block].Succs), func(to int) bool { return later[to] })
		}
		for block := range cfg.Reachable(next, 0) {
			for _, id := range f.Blocks[block].Nodes {
				if n := f.Nodes[id]; !later[block] && n != nil && n.Kind < ir.NodeDefer && !set.mayTakeOverWork(f, n) {
					set.startup[n] = true
				}
			}
		}
	}
}

// blocksFrom returns the loop with the given head and the code below it, up to the next round of an
// outer loop. That code may handle what the loop has collected, even if some path skips the loop, as
// one does for a count of zero:
//
//	for range size { batch = append(batch, fetch()) }; save(batch)
func blocksFrom(f *ir.Func, head int) map[int]bool {
	onward := func(block int) []int {
		return slices.DeleteFunc(slices.Clone(f.Blocks[block].Succs), func(to int) bool { return cfg.InLoop(f, block, to) })
	}
	blocks := map[int]bool{}
	for block := range cfg.Reachable(onward, head) {
		blocks[block] = true
	}
	return blocks
}

// mayTakeOverWork reports whether n starts code to which the loop can pass deliveries: a
// closure, which may share the loop's variables, or the reader of a channel or buffer.
func (set *Set) mayTakeOverWork(f *ir.Func, n *ir.Node) bool {
	mayGetDeliveries := func(v *ir.Value) bool { // an endpoint gets requests instead
		return v.IsFunc() && !slices.ContainsFunc(set.prog.Lookup(v.Name), takesRequest)
	}
	if n.Dynamic.IsFunc() || slices.ContainsFunc(n.Args, mayGetDeliveries) {
		return true
	}
	return slices.ContainsFunc(set.runBy(f, n), set.leadsToQueuedWork)
}

// leadsToQueuedWork reports whether a function, or one that it runs, reads queued work.
func (set *Set) leadsToQueuedWork(symbol string) bool {
	leads := func(c ir.Call) bool { return slices.ContainsFunc(set.runBy(c.Func, c.Node), set.leadsToQueuedWork) }
	return memo.Visit(&set.takeovers, symbol, func() bool {
		return set.readsQueuedWork(symbol) || slices.ContainsFunc(set.prog.Funcs[symbol].CallSites(), leads)
	})
}

// readsQueuedWork reports whether a function receives data from a channel in a loop, or
// reads a buffer on a timer.
func (set *Set) readsQueuedWork(symbol string) bool {
	f := set.prog.Funcs[symbol]
	return f != nil && f.Any(func(n *ir.Node) bool {
		return n.InLoop && (len(n.Consumed()) > 0 || n.WaitsOnTimer && len(f.BuffersRead) > 0)
	})
}

// runBy returns the functions that n calls or passes on.
func (set *Set) runBy(f *ir.Func, n *ir.Node) []string {
	out := slices.Clip(set.calls.PossibleCallees(f, n))
	for _, arg := range n.Args {
		out = append(out, set.calls.DirectFuncs(arg, f.Symbol)...)
	}
	return out
}

// startupCallees returns the functions that f runs only at startup.
func (set *Set) startupCallees(symbol string) (only []string) {
	f := set.prog.Funcs[symbol]
	if h, ok := set.roots[symbol]; !ok || f == nil || h.Loop == nil {
		return nil
	}
	var later []string
	for n := range f.Calls() {
		if set.startup[n] {
			only = append(only, set.runBy(f, n)...)
		} else {
			later = append(later, set.runBy(f, n)...)
		}
	}
	return slices.DeleteFunc(only, func(callee string) bool { return slices.Contains(later, callee) })
}

// Handles reports whether the call n in f may run while a delivery is being handled.
func (set *Set) Handles(f *ir.Func, n *ir.Node) bool { return set.reached[f.Symbol] && !set.startup[n] }
