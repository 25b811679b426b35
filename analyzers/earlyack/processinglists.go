package earlyack

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
)

// This file recognizes the reliable queue of the Redis manual. A message waits on a processing list
// until its work is done, and only the program itself can return it to the queue:
//
//	for rdb.LMove(ctx, "busy", "jobs", "LEFT", "RIGHT").Err() == nil {}
//	for {
//		id, err := rdb.BLMove(ctx, "jobs", "busy", "RIGHT", "LEFT", 0).Result()
//		...
//		rdb.LRem(ctx, "busy", 1, id)
//	}

// recoversList reports whether ack settles a message on a processing list that a started loop moves back to its queue,
// and that nothing deletes.
func (c *checker) recoversList(ack ir.Call) bool {
	take := c.receiveOf(ack)
	if take == nil || len(take.Lists()) != 2 {
		return false
	}
	queue, busy := take.Lists()[0], take.Lists()[1]
	names := func(at ir.Call, lists ...ir.Text) bool {
		// A loop of moves looks like a handler, so Handlers.IsStarted would not ask for a caller.
		isStarted := !c.p.Calls.IsUnreachable(at.Func, false) && !c.p.Calls.IsNeverCalled(at.Func)
		return isStarted && slices.EqualFunc(at.Node.Lists(), lists, slices.Equal)
	}
	removes := func(at ir.Call) bool { return names(at, busy) }
	movesBack := func(at ir.Call) bool { return at.Node != take && at.Node.InLoop && names(at, busy, queue) }
	deletes := func(at ir.Call) bool {
		return slices.ContainsFunc(at.Node.Lists(), func(key ir.Text) bool { return slices.Equal(key, busy) })
	}
	return outlastsProcess(busy, queue) && !slices.ContainsFunc(c.callsOf(catalog.Forget), deletes) &&
		slices.ContainsFunc(c.callsOf(catalog.Ack), removes) && slices.ContainsFunc(c.callsOf(catalog.Receive), movesBack)
}

// receiveOf returns the move in the loop around ack, or else the receive of its handler, which may be nil.
func (c *checker) receiveOf(ack ir.Call) *ir.Node {
	f := ack.Func
	for n := range f.Calls() {
		if len(n.Lists()) == 2 && n.Entry.Kind == catalog.Receive && cfg.InLoop(f, f.BlockOf(ack.Node), cfg.InnermostLoop(f, f.BlockOf(n))) {
			return n
		}
	}
	h, _ := c.p.Handlers.HandlerFor(f.Symbol)
	return h.Receive
}

// takesFromList reports whether f, or its handler h, takes its messages from a list rather than a stream.
func takesFromList(f *ir.Func, h handlers.Handler) bool {
	takes := func(n *ir.Node) bool {
		return n != nil && n.Entry != nil && catalog.ListTakers.Has(n.Entry.Symbol.Name)
	}
	return takes(h.Receive) || f.Any(takes)
}

// outlastsProcess reports whether the next process gives the list busy the same name. A variable part
// may be the ID of a worker, unless the name of the queue has it too.
func outlastsProcess(busy, queue ir.Text) bool {
	return !slices.ContainsFunc(busy, func(part ir.TextPart) bool {
		isTraced := part.Location != "" || part.Func != ""
		return part.Unknown && !(isTraced && slices.Contains(queue, part))
	})
}
