package earlyack

import (
	"cmp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/settle"
	"github.com/deliverylint/deliverylint/internal/query/guard"
)

// This file doubts a handler that sheds load at a gate whose refusal is neither an error nor a bool result:
//
//	select { case slots <- struct{}{}: default: return nil }
//	if breaker.State() == gobreaker.StateOpen { return nil }
//	tx.QueryRow("SELECT pg_try_advisory_xact_lock($1)", id).Scan(&locked); if !locked { return nil }
//	if rdb.Incr(ctx, tenant).Val() > limit { return nil }
//
// The evaluator cannot assume that such a gate is closed, as it does for those of skipped.go. So only
// the control flow of one function is read, and the result is never a finding.

// loadSheddingDoubt returns a reason if f may report a success without its work, depending on such a gate.
func (c *checker) loadSheddingDoubt(f *ir.Func) verdict.Reason {
	for gate := range f.All() {
		isGate, mayBeLimiter := c.isSilentGate(gate), c.asksCounter(ir.Call{Func: f, Node: gate})
		if !isGate && !mayBeLimiter {
			continue
		}
		for branch := range f.Blocks {
			decides := testsGate(f, branch, gate) || mayBeLimiter && cfg.MayTestErrorOf(f.Blocks[branch].If, ir.Call{Func: f, Node: gate})
			if !decides || !c.bypassesWork(f, branch) {
				continue
			}
			why := verdict.OptionalStep.With("the work depends on " + gate.Text).At(gate.Pos.Start())
			if !isGate { // it may as well filter duplicates
				return why
			}
			return why.Observed()
		}
	}
	return verdict.Reason{}
}

// asksCounter reports whether a call does no work, but changes a counter or runs a script in a key-value store.
func (c *checker) asksCounter(at ir.Call) bool {
	return at.Node.Kind == ir.NodeCall && c.counters.At(at) && !c.messages.DoesWork(at)
}

// mayCount reports whether a call may change a counter in a key-value store.
func mayCount(at ir.Call) bool { return at.Node.Entry.IsIn(catalog.Counters) || runsScript(at) }

// isSilentGate reports whether n tries to take a lock or a slot of a channel, or asks for the state of a gate.
func (c *checker) isSilentGate(n *ir.Node) bool {
	if n.TriesSend() {
		return !c.feedsWork(n) // that would be a handoff
	}
	triesLock := func(e *ir.Effect) bool { return e.Statement != nil && e.Statement.TriesLock() }
	if n.HasEffect(triesLock) {
		return true
	}
	return n.DataResult && !n.ErrResult && catalog.GateStates.Has(n.Static)
}

// testsGate reports whether a block of f branches on the answer of gate.
func testsGate(f *ir.Func, block int, gate *ir.Node) bool {
	b := &f.Blocks[block]
	switch {
	case b.If == nil, b.If.TestsError():
		return false
	case guard.TestsResult(b, gate):
		return true
	case gate.TriesSend(): // a select picks its case at the end of its block
		return block == f.BlockOf(gate)
	}
	// A later call may be given the answer, as in isOpen(breaker.State()).
	return slices.ContainsFunc(b.CallTests(), func(t ir.CallTest) bool {
		n := f.Node(t.Node)
		return n != nil && n.UsesResultOf(gate)
	})
}

// bypassesWork reports whether only one side of a branch leads to work, and the other may succeed.
func (c *checker) bypassesWork(f *ir.Func, branch int) bool {
	g := cfg.GraphOf(f)
	leadsTo := func(side int, match func(ir.Call) bool) bool {
		return f.Any(func(n *ir.Node) bool {
			return g.LeadsTo(branch, side, g.BlockOf(n)) && match(ir.Call{Func: f, Node: n})
		})
	}
	works := func(at ir.Call) bool { return at.Node.IsCall() && c.messages.DoesWork(at) }
	for closed := range 2 {
		if leadsTo(1-closed, works) && !leadsTo(closed, works) {
			return leadsTo(closed, c.reportsSuccess) || c.readsPast(f, branch, closed)
		}
	}
	return false
}

// readsPast reports whether a side of a branch abandons a message and goes on to receive the next
// one, whose acknowledgement covers both:
//
//	if breaker.State() == gobreaker.StateOpen { continue }
func (c *checker) readsPast(f *ir.Func, branch, side int) bool {
	h, _ := c.p.Handlers.Root(f.Symbol)
	coversEarlier := func(n *ir.Node) bool {
		return settle.Receives(n) && (h.Mode().OnReceipt || h.Mode().IsCumulative(cmp.Or(h.Broker, settle.BrokerOf(n))))
	}
	receivesNext := func(block int) bool {
		// A gate that comes before the receive has no message to abandon.
		return cfg.HasNode(f, block, coversEarlier) && cfg.GraphOf(f).Follows(block, branch)
	}
	next := func(block int) []int {
		triesAgain := block == branch
		if triesAgain || cfg.HasNode(f, block, func(n *ir.Node) bool { return n.HasEffect(rejects) }) {
			return nil
		}
		return f.Blocks[block].Succs
	}
	return cfg.Reaches(receivesNext, next, f.Blocks[branch].Succs[side])
}

// reportsSuccess reports whether a node acknowledges a message, or returns a nil error so that its caller does.
func (c *checker) reportsSuccess(at ir.Call) bool {
	if at.Node.Kind != ir.NodeReturn {
		return at.Node.HasEffect(acks)
	}
	if at.Func.Any(settle.Receives) { // the consumer stops, and leaves its message with the broker
		return false
	}
	return at.Func.ErrResult >= 0 && !cfg.MayReturnError(at.Func, at.Node)
}
