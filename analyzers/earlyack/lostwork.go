package earlyack

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/query/settlement"
)

// This file recognizes the steps that are never optional: the main work of a handler, and the begin
// and commit of its transactions.

// sideStep applies if the write is beside the main work, unless the settings require the delivery:
//
//	if err := save(o); err != nil { return err }; if err := touch(o); err != nil { log.Print(err) }
//
// A redelivery would repeat the other work, so only the user can say whether the loss is intended.
func sideStep(s step) verdict.Reason {
	switch log := s.loggingName(paths.Witness{Path: s.site().Calls}); {
	case s.mustDeliver(s.handler()):
		return verdict.Reason{}
	case log.OK():
		return log.Reason(verdict.TelemetryName)
	case s.cacheFills.In(s.Func): // the next lookup reads the database again
	case s.isMainWork():
		return verdict.Reason{}
	}
	return verdict.ErrorIgnored.With(s.Node.Text)
}

// isMainWork reports whether the handler relies on the function of s, and a failure of s leaves that
// function with no work whose success it has checked.
func (s step) isMainWork() bool {
	// An earlier publish stores nothing. Still, a write that sets only constants may be its mark.
	isMark := s.write.Effect.SetsConstants || s.write.Effect.Op == classify.OutboxMark
	isDone := func(g *cfg.Graph, work, _ *ir.Node) bool {
		publishes := work.HasEffect(func(e *ir.Effect) bool { return e.Kind == catalog.Publish })
		return g.Precedes(work, s.Node) && (!publishes || isMark) && !addsToBatch(work)
	}
	switch {
	case slices.ContainsFunc(s.callers(), s.isSideCall):
		return false
	case s.skipsCommitOnFailure():
		return true // the earlier work is rolled back too
	case s.hasCheckedWork(s.Call, isDone):
		return false
	}
	takenForDuplicate := s.Node.ErrIgnored && slices.ContainsFunc(s.Func.Blocks, func(b ir.Block) bool { return guard.TestsResult(&b, s.Node) })
	survives := func(g *cfg.Graph, work, _ *ir.Node) bool {
		return readsOutcome(work) && g.Precedes(s.Node, work) && s.goesOnTo(work) && !s.dropsItemFrom(work)
	}
	return takenForDuplicate || !s.hasCheckedWork(s.Call, survives)
}

// goesOnTo reports whether the function of s may choose to make the call n although s has failed.
func (s step) goesOnTo(n *ir.Node) bool {
	if !s.p.Outcomes.FailureOf(s.Func, s.Node).MayLeadTo(func(next *ir.Node) bool { return next == n }) { // it has yet to test the error
		return false
	}
	after := s.p.Outcomes.After(s.failure.Path[len(s.callers()):], failureOf(s.failure))
	return after.Runs([]ir.Call{{Func: s.Func, Node: n}}) != outcome.Never
}

// dropsItemFrom reports whether the call n gets a list, to which an item is added only if s succeeds for it.
func (s step) dropsItemFrom(n *ir.Node) bool {
	tests := slices.DeleteFunc(cfg.Selections(s.Func, s.Node, n), func(d cfg.Decision) bool { return !cfg.MayTestErrorOf(d.If, s.Call) })
	return len(tests) > 0 && !slices.ContainsFunc(tests, cfg.Decision.RequiresError)
}

// isSideCall reports whether a function has other work, and succeeds whatever the outcome of the call.
func (c *checker) isSideCall(at ir.Call) bool {
	isHeeded := readsOutcome(at.Node) && (!at.Node.ErrResult || !c.settlementOf(paths.Witness{Path: []ir.Call{at}}).IsLoss())
	return !isHeeded && (c.hasCheckedWork(at, (*cfg.Graph).Precedes) || c.hasCheckedWork(at, after))
}

// readsOutcome reports whether the code uses a result that tells whether n has succeeded.
func readsOutcome(n *ir.Node) bool {
	if n.ErrResult || n.ErrField {
		return !n.ErrIgnored
	}
	return n.BoolResult && !n.ResultsIgnored
}

// lostWork says what is lost because the error of s is dropped, other than a single write, or returns "".
func (s step) lostWork() string {
	const transaction, work = "the transaction's writes are lost", "its work is lost"
	at, callers := s.Call, s.callers()
	commits := hasKind(s.failure, catalog.Commit) && s.onlyDoes(at, catalog.Commit) && slices.ContainsFunc(s.path, s.commitsWork)
	begins := hasKind(s.failure, catalog.Begin) && s.onlyDoes(at, catalog.Begin) && s.hasWork(at, after)
	switch {
	case commits && !isTested(at):
		return transaction
	case s.reported[at.Func]: // one finding is enough for a function that returns no errors
		return ""
	case s.isAckedFirst() && isTested(at), s.followsAck(): // it can do no more, and the early ack is the finding
		return ""
	case commits, begins:
		return transaction
	case len(callers) == 0 && s.isSoleScript(at):
		return work
	case !at.Node.ErrResult, at.Node.ErrIgnored, s.loggingName(s.failure).OK():
		return ""
	case isTested(at) && !slices.ContainsFunc(s.failure.Path[len(callers):], s.concernsMessage): // the next message is likely to do the same
		return ""
	case s.messages.DoesWork(s.failure.Path[len(s.failure.Path)-1]) && s.isOnlyWork(paths.Witness{Path: s.path}):
		return work
	}
	return ""
}

// isTested reports whether the function of a call branches on its error.
func isTested(at ir.Call) bool {
	return slices.ContainsFunc(at.Func.Blocks, func(b ir.Block) bool { return cfg.MayTestErrorOf(b.If, at) })
}

// onlyDoes reports whether a call has an effect of the given kind, directly or through a wrapper without work of its own.
func (c *checker) onlyDoes(at ir.Call, kind catalog.Kind) bool {
	isKind := func(e *ir.Effect) bool { return e.Kind == kind }
	wraps := func(g *ir.Func) bool {
		return hasEffect(g, isKind) && c.p.Summary.Reach(g.Symbol)&(settlement.DurableKinds|ir.Reads|ir.CallsParam) == 0
	}
	return at.Node.HasEffect(isKind) || slices.ContainsFunc(c.pass.Callees(at.Node), wraps)
}

// commitsWork reports whether a call commits the work of its function.
func (c *checker) commitsWork(at ir.Call) bool {
	if !c.onlyDoes(at, catalog.Commit) || onErrorPath(at) || c.guards.OnlyFollowsRefusedClaim(at) {
		return false
	}
	if at.Node.Kind == ir.NodeDefer {
		return c.hasWork(at, after)
	}
	return c.hasWork(at, (*cfg.Graph).Precedes)
}

// hasWork is like hasCheckedWork, but also counts the callback of a helper that runs a transaction.
func (c *checker) hasWork(at ir.Call, related func(g *cfg.Graph, other, at *ir.Node) bool) bool {
	return c.hasCheckedWork(at, related) || at.Func.Any(func(n *ir.Node) bool {
		return n.CallsParameter() && n.ErrResult && related(cfg.GraphOf(at.Func), n, at.Node)
	})
}
