package protection

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/settle"
)

// This file finds the ways in which a consumer loses messages although it settles each one correctly.

// hasTemporaryQueue computes [Hazards.HasTemporaryQueue].
func (x *extractor) hasTemporaryQueue(o *occurrence) bool {
	i := slices.IndexFunc(o.path, func(at ir.Call) bool { return x.IsHandler(at.Func) })
	return i >= 0 && memo.Get(&x.temporary, o.path[i].Func, x.Recovery.HasTemporaryQueue)
}

// skipsBatch computes [Hazards.SkipsBatch]. The next poll starts after the batch, and its commit covers all of that:
//
//	for _, r := range client.PollFetches(ctx).Records() {
//		if save(r) != nil { deadLetter(r); break }
//	}
func (x *extractor) skipsBatch(o *occurrence) bool {
	path := x.pathFromOffsetConsumer(o.path)
	inLoop, ok := x.recordLoop(path)
	if !ok || cfg.OnErrorPath(path) {
		return false
	}
	const setAside outcome.Marks = 1 // without it, the code may rewind, which earlyack judges
	watch := func(e outcome.Event, marks outcome.Marks) (outcome.Marks, bool) {
		if e.Does(catalog.Publish) || e.Does(catalog.OutboxWrite) {
			marks |= setAside
		}
		return marks, settle.TakesMessage(e) || settle.CommitsPoll(e.Node)
	}
	after := func(given outcome.Outcome) *outcome.Result {
		return x.Outcomes.Ask(outcome.Question{Path: path, Outcome: given, Watch: watch})
	}
	readsOn := func(e outcome.Ending) bool { return e.How == outcome.Stops && e.Marks == setAside }
	failure := after(outcome.Fails)
	return !failure.MovesOn(inLoop) && slices.ContainsFunc(failure.Endings(), readsOn) && after(outcome.Succeeds).MovesOn(inLoop)
}

// recordLoop returns a node directly in the loop over the records of a batch, if path, which starts in a
// consumer, passes one. Any other loop may be over the parts of one message.
func (x *extractor) recordLoop(path []ir.Call) (_ ir.Call, ok bool) {
	level := slices.IndexFunc(path, func(at ir.Call) bool { return loopWithinDelivery(at) >= 0 })
	if level < 0 {
		return ir.Call{}, false
	}
	f, head := path[level].Func, loopWithinDelivery(path[level])
	h, _ := x.Handlers.Root(path[0].Func.Symbol)
	pollsBatch := h.Receive != nil && h.Receive.Entry.IsIn(catalog.BatchPolls) && h.Receive.Mode().Covers != catalog.CoversMessage
	hasOneRecord := slices.ContainsFunc(path[:level+1], func(at ir.Call) bool { return at.Func.Message >= 0 })
	for n := range f.Calls() {
		commitsEach := n.Entry != nil && n.Entry.Kind == catalog.Ack
		if cfg.InnermostLoop(f, f.BlockOf(n)) == head && (commitsEach || pollsBatch && !hasOneRecord) {
			return ir.Call{Func: f, Node: n}, true
		}
	}
	return ir.Call{}, false
}

// loopWithinDelivery returns the header of the outermost loop around c that receives no messages, or -1.
func loopWithinDelivery(c ir.Call) int {
	f := c.Func
	if !c.Node.InLoop {
		return -1
	}
	for _, head := range f.Blocks[f.BlockOf(c.Node)].Loops {
		if !f.Any(func(n *ir.Node) bool { return settle.Receives(n) && cfg.InLoop(f, f.BlockOf(n), head) }) {
			return head
		}
	}
	return -1
}
