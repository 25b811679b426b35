package publishunconfirmed

import (
	"cmp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/producer"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file follows the error of a publish through the functions that wrap it.

// checkError reports the call at which the error of r is lost. If it reports nothing, it
// returns the reason.
func (c *checker) checkError(r route) verdict.Reason {
	var doubt verdict.Reason
	for i, at := range slices.Backward(r.path) {
		f, n := at.Func, at.Node
		if n == r.Node && !n.ErrResult {
			n = errorMethod(f, n)
		}
		unclear := verdict.ErrorUnfollowed.With(at.Node.Text).At(at.Node.Pos.Start())
		switch {
		case n == nil || !n.ErrResult, i+1 < len(r.path) && !c.prog.Calls.MayCall(f, n, r.path[i+1].Func.Symbol) && n.ErrIgnored:
			return unclear
		case n.ErrIgnored:
			return c.reportError(r, i, errorDropped)
		case f.ErrResult < 0:
		case c.prog.Outcomes.After([]ir.Call{{Func: f, Node: n}}, outcome.Fails).Succeeds() == outcome.Never:
			continue
		case cfg.PropagatesError(f, n), n.ErrEscapes: // it may be returned, and a caller may still drop it
			if c.reactionTo(f, n) != handles && !c.isRelayed(r) {
				doubt = cmp.Or(doubt, unclear)
			}
			continue
		}
		switch reaction := c.reactionTo(f, n); {
		case reaction == handles:
			return cmp.Or(doubt, verdict.Confirmed.Reason())
		case c.isRelayed(r) && leavesRowPending(f, n):
			return verdict.Relay.Reason()
		case reaction == logs && !n.ErrEscapes:
			return c.reportError(r, i, errorLogged)
		case n.ErrEscapes && c.isRelayed(r): // outboxrelay checks what becomes of the row
			return verdict.Relay.Reason()
		}
		return unclear
	}
	return cmp.Or(doubt, verdict.Confirmed.Reason())
}

// errorMethod returns the call that takes the error from the result of n, as Get does
// from a future, or nil.
func errorMethod(f *ir.Func, n *ir.Node) *ir.Node {
	var found *ir.Node
	for m := range f.All() {
		if m.IsCalledOnResult(n.ID) && m.ErrResult && (found == nil || m.ErrEscapes) {
			found = m
		}
	}
	return found
}

// reportError reports the loss of the error at r.path[i], or returns the reason not to.
func (c *checker) reportError(r route, i int, f fault) verdict.Reason {
	if why := c.acceptsLoss(r, i, f); why.IsValid() {
		return why
	}
	c.pass.ReportShared(check.PublishSite(r.path[i:]), f.finding(r.path[i:]), [][]paths.Frame{r.path})
	return verdict.Reason{}
}

// acceptsLoss returns a reason if the program may not depend on the message whose error
// is lost at r.path[i].
func (c *checker) acceptsLoss(r route, i int, f fault) verdict.Reason {
	w := paths.Witness{Path: r.path}
	switch {
	case r.required:
		return verdict.Reason{}
	case r.Confirmation() == producer.Unsupported:
		return verdict.NoConfirmation.Reason()
	case guard.DeadLetterName(w).OK() && c.writesAround(r.path[i], follows):
		return verdict.StoredCopy.With("the failure is also written to the database")
	case c.repeatsOnTimer(r.path[i]):
		return verdict.ErrorUnfollowed.With("a timer repeats the call")
	case f == errorLogged && slices.ContainsFunc(r.path, func(at paths.Frame) bool { return c.writesAround(at, precedes) }):
		return verdict.LoggedAfterWrite.Reason()
	}
	return cmp.Or(c.storedCopies.Before(r.path), guard.NotificationName(w).Reason(verdict.NotificationName))
}

// repeatsOnTimer reports whether at is in a loop that a timer drives, rather than messages.
func (c *checker) repeatsOnTimer(at paths.Frame) bool {
	return at.Node.InLoop && !c.prog.Summary.Reach(at.Func.Symbol).Has(ir.Receives) &&
		at.Func.Any(func(n *ir.Node) bool { return n.InLoop && n.WaitsOnTimer })
}

// storedCopy returns a reason if a call writes a row that a relay or poller publishes.
func (c *checker) storedCopy(at paths.Frame) verdict.Reason {
	if at.Node.HasEffect(func(e *ir.Effect) bool {
		return e.Kind == catalog.OutboxWrite || e.Kind == catalog.Write && c.isPolled(at, e)
	}) {
		return verdict.StoredCopy.With(at.Node.Text)
	}
	return verdict.Reason{}
}

// isPolled reports whether a poller may find the row of a write. If none of its columns is
// known, there is no evidence for that.
func (c *checker) isPolled(at paths.Frame, write *ir.Effect) bool {
	path := []paths.Frame{at}
	return c.prog.Recovery.Polling(paths.Witness{Path: path, Effect: write}).IsValid() &&
		(write.Statement != nil || len(store.AssignedColumns(write, &paths.Chain{Path: path, Tracer: c.tracer})) > 0)
}

// writesAround reports whether a call in the given relation to at may write.
func (c *checker) writesAround(at paths.Frame, related func(paths.Frame, *ir.Node) bool) bool {
	return at.Func.Any(func(n *ir.Node) bool { return c.effects(n).Has(ir.Writes) && related(at, n) })
}

func follows(at paths.Frame, n *ir.Node) bool {
	return n != nil && cfg.GraphOf(at.Func).Before(at.Node, n)
}
func precedes(at paths.Frame, n *ir.Node) bool { return cfg.GraphOf(at.Func).Before(n, at.Node) }

// effects returns the kinds of effect of n and its callees.
func (c *checker) effects(n *ir.Node) ir.Kinds {
	var kinds ir.Kinds
	for i := range n.Effects {
		kinds |= ir.KindOf(&n.Effects[i])
	}
	for _, f := range c.pass.Callees(n) {
		kinds |= c.prog.Summary.Reach(f.Symbol)
	}
	return kinds
}

// A reaction is the difference that a failure makes to a function.
type reaction uint8

// The reactions, from weakest to strongest.
const (
	logs    reaction = iota // none, apart from output
	differs                 // one that is not understood
	handles                 // the function fails, retries, or has other effects
)

// reactionTo compares the code that runs only if n fails with the code that runs only if
// it succeeds.
func (c *checker) reactionTo(f *ir.Func, n *ir.Node) reaction {
	if len(cfg.RetryBlocks(f, n)) > 0 {
		return handles
	}
	g, result, logged := cfg.GraphOf(f), logs, false
	for test, block := range f.Blocks {
		errorSide := cfg.ErrorSide(f, test)
		if errorSide < 0 || !block.If.TestsErrorOf(n) && !slices.ContainsFunc(block.CallTests(), func(t ir.CallTest) bool { return t.Node == n.ID }) {
			continue
		}
		if block.If.RecordsFailure {
			result = max(result, differs)
		}
		for b := range f.Blocks {
			if side := g.RequiredSide(test, b); side >= 0 {
				result = max(result, c.reactionIn(f, b, side == errorSide))
				logged = logged || side == errorSide && cfg.HasNode(f, b, isOutput)
			}
		}
	}
	if !logged || len(f.Results) > ir.Btoi(f.ErrResult >= 0) && n.InLoop { // a result may count the failures
		return max(result, differs)
	}
	return result
}

// reactionIn classifies a block that runs only after a failure, or only after a success.
func (c *checker) reactionIn(f *ir.Func, block int, failed bool) reaction {
	result := logs
	for _, id := range f.Blocks[block].Nodes {
		switch n := f.Nodes[id]; {
		case c.effects(n)&(ir.Writes|ir.WritesOutbox|ir.Receives) != 0, n.Response != ir.NoResponse:
			return handles
		case n.Kind == ir.NodeStore, n.Kind == ir.NodeSend, n.Kind == ir.NodeBuffer, n.KeyAccess != nil:
			result = differs
		case !failed && (len(c.pass.Callees(n)) == 0 || c.effects(n) != 0): // any other call may note the success
		case n.Kind == ir.NodeReturn && (len(n.Results) > ir.Btoi(f.ErrResult >= 0) || f.ErrResult >= 0 && n.Err.Const != ir.No):
			result = differs
		case n.IsCall() && !isOutput(n):
			result = differs
		}
	}
	if failed && len(f.Blocks[block].Succs) == 0 && !cfg.HasNode(f, block, isReturn) {
		return handles // it panics or exits
	}
	return result
}

// dropsWhenFull reports whether the function of a non-blocking send has no way to pass
// the message, or the news of its loss, to other code.
func (c *checker) dropsWhenFull(send ir.Call) bool {
	f := send.Func
	return f.BoolResult < 0 && !f.Any(func(n *ir.Node) bool {
		return follows(send, n) &&
			(isReturn(n) && n.Err.Const == ir.Yes || n.Kind == ir.NodeBuffer || n.WaitsOnTimer || c.effects(n) != 0)
	})
}

// isOutput reports whether the call n only formats, logs or counts.
func isOutput(n *ir.Node) bool {
	return n.IsBuiltin() && n.Text != "append" || heuristic.OutputCall.Find(n.Static, n.Iface+"."+n.Method).OK()
}

func isReturn(n *ir.Node) bool { return n != nil && n.Kind == ir.NodeReturn }
