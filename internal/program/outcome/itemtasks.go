package outcome

import (
	"github.com/deliverylint/deliverylint/internal/ir/code"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file evaluates a task (see tasks.go) that a library runs for each item of a collection:
//
//	lo.ForEach(orders, func(o Order, _ int) { save(o) })
//
// If the task calls the subject, here save, it is treated like the body of a loop over a batch, and is
// evaluated at most twice. For the first item, the "own item", the subject has the assumed outcome.
// For the second, the "other item", it succeeds. The second round shows whether the work goes on after
// a failure, and whether a later success overwrites the error.

// runForItems evaluates t for the items over which c iterates, and returns the states after it.
// ok is false if t was not evaluated, because there are no items or the budget is exceeded.
func (c *call) runForItems(t task) (out []*state, ok bool) {
	items := c.receiver()
	if t.LoopBody { // "for x := range seq { body }" is the call seq(body)
		items = c.callee
	}
	if !t.mayReachSubject() {
		if items == zero {
			return nil, false
		}
		// Derive the item from the collection, which may depend on the outcome, as a list of failures does.
		return c.runTask(t, c.state.digest(c.fresh(), items))
	}
	if c.state.isAtOtherItem() { // an enclosing loop is already past its own item
		return c.runTask(t, newSymbol(c.fresh(), otherItem))
	}
	hasOneItem := items.kind == slice && c.state.length(items, code.Ref) == one
	afterOwnItem, ok := c.runTask(t, newSymbol(c.fresh(), ownItem))
	for _, s := range afterOwnItem {
		if !hasOneItem && c.by(s).mayTakeOtherItem(t) {
			out = append(out, c.by(s.clone()).runForOtherItem(t)...)
		}
		out = append(out, s) // the own item may have been the last
	}
	return out, ok
}

// mayTakeOtherItem reports whether to evaluate t for the other item, now that it has ended for the own item.
func (c *call) mayTakeOtherItem(t task) bool {
	s, callback := c.state, c.node.Callback()
	switch {
	case !s.struck: // t did not call the subject
		return false
	case s.unwinding: // t has panicked
		return false
	case callback.Result == catalog.ToCaller && s.errorIn(s.result, t.Func) != zero: // an error ends the iteration
		return false
	case callback.Until == catalog.UntilAccepted: // true ends it, as in slices.ContainsFunc
		return s.resultAt(s.result, t.Func, t.BoolResult).isSet() != yes
	case callback.Until == catalog.UntilRefused: // false ends it, as in sync.Map.Range
		return s.resultAt(s.result, t.Func, t.BoolResult).isSet() != no
	}
	return true
}

// runForOtherItem evaluates t for the other item, and returns the states after it.
func (c *call) runForOtherItem(t task) []*state {
	const noHead = -1 // the loop is in the library, so no block is its head
	s := c.state
	ownSeed, ownResult := s.frame.seed, s.result

	// A new seed keeps the symbols of this round apart from those of the first.
	s.frame.seed = ownSeed.named("other item")
	s.batch, s.items = loop{site: c.site, head: noHead}, 1
	out, ok := c.runTask(t, newSymbol(c.fresh(), otherItem))
	if !ok {
		c.run.lost = true
	}

	// If the catalog does not say where the results of t go, c may collect them, as a Map function does.
	// Its results must then still depend on the result for the own item.
	mayCollectResults := c.node.Callback().Result == ""
	for _, after := range out {
		after.frame.seed, after.batch = ownSeed, loop{}
		if mayCollectResults {
			after.result = ownResult
		}
	}
	return out
}
