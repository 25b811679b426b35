package protection

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// This file relates large code that many entry points share only once.
//
// A product may have hundreds of endpoints that all record an event, which may run any automation:
//
//	func (h *Handler) AddTag(...) { h.tags.Add(...); h.events.Fire(...) }
//	func (e *Events) Fire(...)    { e.store(...); e.runAutomations(...) }
//
// Inlined in full, each of those flows would have the same hundreds of steps, with their guards and
// sequels. So Fire gets a flow of its own, which has them all. The flows of its callers keep its own
// steps and those of its small helpers, such as store, and have one step for the call of runAutomations.

// A footprint says what a function adds to the flows of a program if it is always inlined.
type footprint struct {
	// size is the most functions and steps that one call adds, and calls the number of call paths to it.
	size, calls int
}

// measure sets the footprints of the functions, given the possible entry points in order.
func (x *extractor) measure(entries []*ir.Func) {
	footprints := map[*ir.Func]footprint{}
	for _, f := range entries {
		if !x.startsFlow(f) {
			continue
		}
		b := x.newBuilder(f, limit.FlowSize)
		if b.inline(make([]ir.Call, 0, 32), f); b.isFull() {
			continue
		}
		for i, g := range b.entered {
			x.inlined[g] = true
			footprints[g] = footprint{max(footprints[g].size, b.sizes[i]), footprints[g].calls + 1}
		}
	}
	clear(x.inlined)
	x.footprints = footprints
}

// isShared reports whether f is large, and is reached on many call paths.
func (x *extractor) isShared(f *ir.Func) bool {
	fp := x.footprints[f]
	return fp.size > limit.SharedFlowSize.Max() && fp.calls > limit.SharedFlowCalls.Max()
}

// leavesToOwnFlow reports whether the steps of f, which is called through callers, belong to the flow
// of a shared function among those, and not to this one.
func (b *builder) leavesToOwnFlow(callers []ir.Call, f *ir.Func) bool {
	if len(callers) == 0 || b.isShared(callers[0].Func) || !b.isShared(f) {
		return false
	}
	outer := slices.IndexFunc(callers, func(c ir.Call) bool { return b.isShared(c.Func) })
	if outer < 0 {
		return false
	}
	b.ownFlows[callers[outer].Func] = true
	if at := b.place(f, ir.Position{}); !slices.Contains(b.flow.Omitted, at) {
		b.flow.Omitted = append(b.flow.Omitted, at)
	}
	if b.Summary.Reach(f.Symbol)&(ir.Writes|ir.WritesOutbox|ir.Publishes) != 0 {
		b.add(callers, work, "call of shared code")
	}
	return true
}

// omits reports whether f leaves out the function of one of the calls.
func (f *Flow) omits(calls []Call) bool {
	return slices.ContainsFunc(f.Omitted, func(omitted Call) bool {
		return slices.ContainsFunc(calls, func(c Call) bool { return c.Package == omitted.Package && c.Function == omitted.Function })
	})
}
