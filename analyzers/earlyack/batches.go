package earlyack

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file relates a failure in one loop over a batch to the acknowledgement in the next,
// which the walk does not.

// ackOfFailedItem returns the call with which a later loop acknowledges a message for which
// the given call has failed:
//
//	for id, m := range batch { if save(m) != nil { retry[id] = false } }
//	for id, m := range batch { if !retry[id] { m.Ack() } }
//
// It returns nil unless every path does so, with nothing on the way that may answer the failure.
// failureInEarlierLoop leaves the other acknowledgements unknown.
func (c *checker) ackOfFailedItem(at paths.Frame) (ack *ir.Node) {
	f, route := at.Func, at.Node.FailedItem()
	if route == nil {
		return nil
	}
	isAck := func(n *ir.Node) bool { return c.plainAcks()[n] && cfg.InLoop(f, f.BlockOf(n), route.Loop) }
	next := func(block int) []int {
		if cfg.HasNode(f, block, isAck) {
			return nil
		}
		return route.Succs(f, block)
	}
	start := f.BlockOf(at.Node)
	for block := range cfg.Reachable(next, start) {
		if endsBatchItem(f, route, block, next(block)) {
			return nil
		}
		for _, id := range f.Blocks[block].Nodes {
			switch n := f.Nodes[id]; {
			case n == nil, block == start && id <= at.Node.ID:
			case isAck(n):
				ack = n
			case c.mayKeepItem(f, n):
				return nil
			}
		}
	}
	return ack
}

// endsBatchItem reports whether going from block to one of succs ends the work on the item or on
// its whole batch.
func endsBatchItem(f *ir.Func, route *ir.ItemRoute, block int, succs []int) bool {
	return len(f.Blocks[block].Succs) == 0 || slices.ContainsFunc(succs, func(to int) bool {
		if cfg.InLoop(f, block, route.Loop) {
			return to == route.Loop || !cfg.InLoop(f, to, route.Loop)
		}
		return to != route.Loop && cfg.InLoop(f, route.Loop, to)
	})
}

// mayKeepItem reports whether n may answer the failure of an item. The stores on an item's route
// only write the notes that the route accounts for.
func (c *checker) mayKeepItem(f *ir.Func, n *ir.Node) bool {
	callsValue := n.Dynamic != nil && n.Static == "" && !n.IsBuiltin() && n.Pos.Line > 0 // a range statement calls len
	return callsValue || n.Kind != ir.NodeStore && c.answersFailure(f, n)
}

// findPlainAcks returns the calls that acknowledge, directly or through wrappers without a condition.
func (c *checker) findPlainAcks() map[*ir.Node]bool {
	isConditional := func(at paths.Frame) bool { return len(cfg.GraphOf(at.Func).Decisions(at.Node)) > 0 }
	plain := map[*ir.Node]bool{}
	for _, o := range c.walker.Observations() {
		if o.Effect != nil && acks(o.Effect) && !slices.ContainsFunc(o.Path[1:], isConditional) {
			plain[o.Path[0].Node] = true
		}
	}
	return plain
}
