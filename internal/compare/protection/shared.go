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

func (x *extractor) isLarge(f *ir.Func) bool {
	return x.footprints[f].size > limit.SharedFlowSize.Max()
}

// isShared reports whether f is large, and is reached on many call paths.
func (x *extractor) isShared(f *ir.Func) bool {
	return x.isLarge(f) && x.footprints[f].calls > limit.SharedFlowCalls.Max()
}

// leavesToOtherFlow reports whether the steps of f, which is called through callers, belong to another flow than this one.
func (b *builder) leavesToOtherFlow(callers []ir.Call, f *ir.Func) bool {
	if len(callers) == 0 || !b.isLarge(f) {
		return false
	}
	outer := slices.IndexFunc(callers, func(c ir.Call) bool { return b.isShared(c.Func) })
	switch {
	case outer > 0 && b.isShared(f): // the flow of that caller has them
		b.ownFlows[callers[outer].Func] = true
	case b.bound == limit.SmallFlowSize: // the budget is spent; an earlier flow has them, or f starts one
	default:
		return false
	}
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
	return slices.ContainsFunc(f.Omitted, func(omitted Call) bool { return slices.ContainsFunc(calls, omitted.sharesFunc) })
}

// compareOmitted compares a step that the new flow has come to leave out with its counterpart in another one.
// As for [compareWithCaller], only its conditions mean the same in both.
func (c *comparison) compareOmitted(step int, flows []Flow) {
	was := &c.old.Steps[step]
	calls := c.old.callsOf(was)
	isLeaf := calls[len(calls)-1].sharesFunc
	if j := slices.IndexFunc(flows, func(f Flow) bool { return slices.ContainsFunc(f.Calls, isLeaf) }); j >= 0 {
		other := c.withOthers[j]
		if other == nil {
			other = &comparison{old: c.old, now: &flows[j], matching: matchSteps(c.old, &flows[j])}
			c.withOthers[j] = other
		}
		if is := other.successor(step); is != nil && slices.ContainsFunc(other.now.callsOf(is), isLeaf) {
			other.compareConditions(was, is)
			c.losses, other.losses = append(c.losses, other.losses...), nil
			return
		}
	}
	if was.Role.writes() {
		c.losses = append(c.losses, Loss{IsUnread: true, Subject: was.String(), Former: calls})
	}
}
