package publishunconfirmed

import (
	"cmp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/producer"
	"github.com/deliverylint/deliverylint/internal/program/settle"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/query/settlement"
)

// This file follows the error of a publish through the functions that wrap it.

// checkError reports the call at which the error of r is lost. If it reports nothing, it
// returns the reason.
func (c *checker) checkError(r route) verdict.Reason {
	doubt := c.ignoredRejection(r)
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
		}
		switch fate := c.fateOf([]ir.Call{{Func: f, Node: n}}, outcome.Fails); {
		case fate == returned:
		case fate == handled:
			return cmp.Or(doubt, verdict.Confirmed.Reason())
		case f.ErrResult >= 0 && (n.ErrEscapes || c.prog.Outcomes.PropagatesError(f, n)): // a caller may still drop it
			if !c.isRelayed(r) {
				doubt = cmp.Or(doubt, unclear)
			}
		case !n.ErrEscapes && c.onlyLogs(f, n):
			return c.reportError(r, i, errorLogged)
		case n.ErrEscapes && c.isRelayed(r): // outboxrelay checks what becomes of the row
			return verdict.Relay.Reason()
		default:
			return unclear
		}
	}
	return cmp.Or(doubt, verdict.Confirmed.Reason())
}

// ignoredRejection returns a reason if the code waits for the broker's answer, but may not act on it.
func (c *checker) ignoredRejection(r route) verdict.Reason {
	if !r.IsAnsweredLater() || r.Confirmation() != producer.Confirmed {
		return verdict.Reason{}
	}
	for i := range slices.Backward(r.path) {
		// A publish below many wrappers has a thousand paths, and each evaluation covers a whole one.
		if _, isKnown := memo.Lookup(&c.fates, newFateKey(r.path[i:], outcome.Rejected)); !isKnown {
			if c.rejections[r.Publish]++; c.pass.Limits.Exceeds(limit.RejectionPaths, c.rejections[r.Publish], r.Func.Symbol) {
				break
			}
		}
		if c.fateOf(r.path[i:], outcome.Rejected) != mayBeLost {
			return verdict.Reason{}
		}
	}
	return verdict.ErrorUnfollowed.With("the broker's answer to " + r.Node.Text).At(r.Node.Pos.Start())
}

// A fate is what becomes of a failure in a function.
type fate uint8

const (
	mayBeLost fate = iota
	handled        // each path acts on it
	returned       // each path acts on it or returns an error, and some do the latter
)

type fateKey struct {
	path    string
	outcome outcome.Outcome
}

func newFateKey(path []ir.Call, o outcome.Outcome) fateKey {
	return fateKey{settlement.PathKey(path), o}
}

// fateOf returns what the first function of path does if the last call has the outcome o.
// The paths to one publish share their ends, so most questions come again.
func (c *checker) fateOf(path []ir.Call, o outcome.Outcome) fate {
	return memo.Get(&c.fates, newFateKey(path, o), func(fateKey) fate { return c.evaluateFate(path, o) })
}

func (c *checker) evaluateFate(path []ir.Call, o outcome.Outcome) fate {
	watch := func(e outcome.Event, _ outcome.Marks) (outcome.Marks, bool) { return 0, c.actsOnFailure(e) }
	after := c.prog.Outcomes.Ask(outcome.Question{Path: path, Outcome: o, Watch: watch})
	fails := func(e outcome.Ending) bool { return e.How == outcome.Returns && e.Err == ir.Yes }
	carriesOn := func(e outcome.Ending) bool {
		if e.How == outcome.Exits || fails(e) && e.HasMovedOn { // a success may end like that too
			return !after.IsReaction(e)
		}
		return e.How == outcome.Returns && !fails(e)
	}
	// A loop that never ends either retries the call, or goes on to other messages.
	at := path[0]
	movesOnForever := len(after.Endings()) == 0 && at.Node.InLoop && len(cfg.RetryBlocks(at.Func, at.Node)) == 0
	switch lost, _ := after.Ends(carriesOn); {
	case lost != outcome.Never, movesOnForever, after.MayEndOtherwise(carriesOn):
		if !c.keepsSource(path, o) {
			return mayBeLost
		}
	case slices.ContainsFunc(after.Endings(), fails):
		return returned
	}
	return handled
}

// actsOnFailure reports whether e answers a failure: it records it, or refuses the delivery or request.
func (c *checker) actsOnFailure(e outcome.Event) bool {
	switch settle.AnswerOf(e) {
	case settle.Accept, settle.Discard:
		return false
	case settle.NoAnswer, settle.UnknownAnswer:
		return c.effects(e.Node)&(ir.Writes|ir.WritesOutbox) != 0 && e.IsReaction()
	}
	return e.IsReaction()
}

// keepsSource reports whether the outcome prevents an acknowledgement, or the mark of a row that was
// loaded. The message or row is then left for another attempt.
func (c *checker) keepsSource(path []ir.Call, o outcome.Outcome) bool {
	settles := ir.Receives
	if f := path[0].Func; c.relayed()[path[0]] || c.prog.Recovery.IsPeriodic(f.Symbol) {
		settles |= ir.Writes
	}
	isSettlement := func(at ir.Call) bool { return c.effects(at.Node)&settles != 0 }
	after := c.prog.Outcomes.After(path, o)
	dropsSource := func(at ir.Call) bool { return at.Node.HasEffect((*ir.Effect).EndsRedelivery) }
	return after.IsComplete() && after.Prevents(isSettlement) && !after.Reacts(dropsSource)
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
	c.pass.ReportShared(check.PublishSite(r.path[i:]), f.finding(r.path[i:]), [][]ir.Call{r.path})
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
	case f == errorLogged && slices.ContainsFunc(r.path, func(at ir.Call) bool { return c.writesAround(at, precedes) }):
		return verdict.LoggedAfterWrite.Reason()
	}
	return cmp.Or(c.storedCopies.Before(r.path), guard.NotificationName(w).Reason(verdict.NotificationName))
}

// repeatsOnTimer reports whether at is in a loop that a timer drives, rather than messages.
func (c *checker) repeatsOnTimer(at ir.Call) bool {
	return c.prog.Recovery.InTimerLoop(at.Func, at.Node) && !c.prog.Summary.Reach(at.Func.Symbol).Has(ir.Receives)
}

// storedCopy returns a reason if a call writes a row that a relay or poller publishes.
func (c *checker) storedCopy(at ir.Call) verdict.Reason {
	if at.Node.HasEffect(func(e *ir.Effect) bool {
		return e.Kind == catalog.OutboxWrite || e.Kind == catalog.Write && c.isPolled(at, e)
	}) {
		return verdict.StoredCopy.With(at.Node.Text)
	}
	return verdict.Reason{}
}

// isPolled reports whether a poller may find the row of a write. If none of its columns is
// known, there is no evidence for that.
func (c *checker) isPolled(at ir.Call, write *ir.Effect) bool {
	path := []ir.Call{at}
	return c.prog.Recovery.Polling(paths.Witness{Path: path, Effect: write}, nil).IsValid() &&
		(write.Statement != nil || len(store.AssignedColumns(write, &paths.Chain{Path: path, Tracer: c.tracer})) > 0)
}

// writesAround reports whether a call in the given relation to at may write.
func (c *checker) writesAround(at ir.Call, related func(ir.Call, *ir.Node) bool) bool {
	return at.Func.Any(func(n *ir.Node) bool { return c.effects(n).Has(ir.Writes) && related(at, n) })
}

func follows(at ir.Call, n *ir.Node) bool {
	return n != nil && cfg.GraphOf(at.Func).Before(at.Node, n)
}
func precedes(at ir.Call, n *ir.Node) bool { return cfg.GraphOf(at.Func).Before(n, at.Node) }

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

// onlyLogs reports whether a failure of n makes no difference to f, apart from output.
func (c *checker) onlyLogs(f *ir.Func, n *ir.Node) bool {
	mayCountFailures := n.InLoop && len(f.Results) > ir.Btoi(f.ErrResult >= 0)
	if mayCountFailures || len(cfg.RetryBlocks(f, n)) > 0 {
		return false
	}
	g, logged := cfg.GraphOf(f), false
	for test, block := range f.Blocks {
		errorSide := cfg.ErrorSide(f, test)
		if errorSide < 0 || !block.If.TestsErrorOf(n) && !slices.ContainsFunc(block.CallTests(), func(t ir.CallTest) bool { return t.Node == n.ID }) {
			continue
		}
		for b := range f.Blocks {
			side := g.RequiredSide(test, b)
			if side >= 0 && c.makesDifference(f, b, side == errorSide) {
				return false
			}
			logged = logged || side == errorSide && cfg.HasNode(f, b, isOutput)
		}
	}
	return logged
}

// makesDifference reports whether a block that runs only after a failure, or only after a success,
// may do more than output.
func (c *checker) makesDifference(f *ir.Func, block int, failed bool) bool {
	exits := len(f.Blocks[block].Succs) == 0 && !cfg.HasNode(f, block, isReturn)
	return failed && exits || cfg.HasNode(f, block, func(n *ir.Node) bool {
		switch {
		case c.effects(n)&(ir.Writes|ir.WritesOutbox|ir.Receives) != 0, n.Response != ir.NoResponse:
			return true
		case n.Kind == ir.NodeStore, n.Kind == ir.NodeSend, n.Kind == ir.NodeBuffer, n.KeyAccess != nil:
			return true
		case !failed && (len(c.pass.Callees(n)) == 0 || c.effects(n) != 0): // any other call may note the success
			return false
		case n.Kind == ir.NodeReturn:
			return len(n.Results) > ir.Btoi(f.ErrResult >= 0) || f.ErrResult >= 0 && n.Err.Const != ir.No
		}
		return n.IsCall() && !isOutput(n)
	})
}

// dropsWhenFull reports whether the function of a non-blocking send has no way to pass
// the message, or the news of its loss, to other code.
func (c *checker) dropsWhenFull(send ir.Call) bool {
	f := send.Func
	return f.BoolResult < 0 && !f.Any(func(n *ir.Node) bool {
		if !follows(send, n) {
			return false
		}
		returnsError := isReturn(n) && n.Err.Const == ir.Yes
		return returnsError || n.Kind == ir.NodeBuffer || n.WaitsOnTimer || c.effects(n) != 0
	})
}

// isOutput reports whether the call n only formats, logs or counts.
func isOutput(n *ir.Node) bool {
	return n.IsBuiltin() && n.Text != "append" || heuristic.OutputCall.Find(n.Static, n.Iface+"."+n.Method).OK()
}

func isReturn(n *ir.Node) bool { return n != nil && n.Kind == ir.NodeReturn }
