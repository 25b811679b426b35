package publishoutsidetx

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file decides whether a function can report success although it has rolled back a change:
//
//	defer tx.Rollback()
//	if err := save(tx, o); err != nil || !notify { return err }
//	outbox.Add(tx, o)
//	return tx.Commit()
//
// The walk supplies the first and the last change of each transaction that can hold an outbox or
// inbox row. The evaluator follows the success of each to the ends of its function.

// heldChange is the category of a candidate that pairs such a change with an end of its transaction.
const heldChange = "held-change"

// holdChanges yields the changes of a transaction that ends at ev.
func holdChanges(p *paths.Path, ev paths.Event) {
	endsByItself := ev.Effect.Kind == catalog.RunInTx // the library commits unless there is an error
	if !endsByItself && p.Txs[ev.Tx].Has(txRow|txRecord) {
		p.SuspectAlways(heldChange, ev.Tx, txTouched)
		p.SuspectAlways(heldChange, ev.Tx, txWrote)
	}
}

// findInboxInserts returns the library calls that record a message in an inbox.
func (c *checker) findInboxInserts() map[*ir.Node]bool {
	inserts := map[*ir.Node]bool{}
	for _, m := range c.prog.Recovery.Mailboxes() {
		for _, s := range m.Inserts {
			inserts[s.Library] = !m.Table.IsOutbox
		}
	}
	return inserts
}

// A held is a change in a transaction that can hold an outbox or inbox row.
type held struct {
	*checker
	change paths.Witness
	// inUnit reports whether the transaction is a unit of the generated dbtx. A fix has put that
	// around statements that used to commit by themselves, so no rollback of it is on purpose.
	inUnit bool
}

// What a path has done since the change.
const (
	rolledBack outcome.Marks = 1 << iota
	// mayHaveLostClaim means that it has asked a store whether the work is already done.
	mayHaveLostClaim
	// answered means that it has sent a response or a message, which may tell of the rollback.
	answered
)

// reportSkippedCommits reports each function that can lose a held change, and records the doubts
// about the outbox rows beside it.
func (c *checker) reportSkippedCommits() {
	reported := map[*ir.Func]bool{}
	for _, s := range c.held {
		end := s.Second.Leaf().Entry
		h := held{c, s.First, end != nil && end.Library == ir.UnitLibrary}
		if reported[s.Func] || !h.needsCommit() {
			continue
		}
		exit, isCertain := h.successWithoutCommit()
		if exit == nil {
			continue
		}
		at := h.change.ReportedFrame()
		c.skippedCommits[c.prog.IR.Outermost(s.Func)] = verdict.HandleUnresolved.With(at.Node.Text + " may not be committed").At(exit.Pos.Start())
		if isCertain && c.prog.IR.Own[at.Func.Package] {
			reported[s.Func] = true
			c.pass.Warn(check.Site{Kind: verdict.Publish, At: at, Calls: h.change.Path}, uncommitted,
				fmt.Sprintf("%s is rolled back if the function returns at %s: the change is lost, and the caller gets no error", at.Node.Text, check.Place(at.Func, exit.Pos)),
				check.Step(at.Node, "writes in the transaction"), check.Crash(exit.Pos, "the function returns here without an error, and without a commit"))
		}
	}
}

// needsCommit reports whether h is a change of state that must not be lost in silence.
func (h held) needsCommit() bool {
	switch root := h.change.Path[0]; {
	case h.change.Effect == nil, h.change.Effect.ByName: // it is not known to be a write
	case h.change.Effect.IsAuxiliary(): // a log or counter is no state
	case h.change.Async(): // the function does not wait for it
	case h.inboxInserts()[h.change.Leaf()]: // without a change, a record of the message is of no use
	case h.txEnds.Missing(root): // that is another finding
	default:
		return true
	}
	return false
}

// successWithoutCommit returns a return statement at which the change may have been rolled back
// without an error, or nil. It is certain if nothing suggests that the code means to do so.
func (h held) successWithoutCommit() (exit *ir.Node, isCertain bool) {
	after := h.prog.Outcomes.Ask(outcome.Question{Path: h.change.Path, Outcome: outcome.OneRow, WatchesTx: true, Watch: h.watch})
	for _, e := range after.Endings() {
		switch {
		case e.How != outcome.Stops, e.At.Node.Kind != ir.NodeReturn: // watch has not ended the path at a return
		case e.Marks&rolledBack == 0 && !alwaysBegins(h.change.Path[0]): // the transaction may be a caller's
		case e.Marks&mayHaveLostClaim != 0: // a duplicate rightly undoes what came before its claim
		case e.At.ReturnedError() != ir.No: // the caller may learn of the loss
		case e.Marks&rolledBack == 0, e.At.Func.ErrResult < 0: // other code may commit, or the return may mean a failure
			if h.followsRow(e.At.Call) {
				exit = e.At.Node
			}
		case !after.IsComplete(), e.IsDoubtful(): // the evaluator is not sure of the path
			exit = e.At.Node
		case h.followsCommitHelper(e.At.Call): // the helper may leave the commit to an outer caller
			exit = e.At.Node
		case !h.inUnit && h.mayBeOnPurpose(e): // the author may want the rollback
			exit = e.At.Node
		case paths.TransactionsOf(h.prog.Program).Place(h.change.Path) == paths.Inside:
			return e.At.Node, true
		}
	}
	return exit, false
}

// followsRow reports whether a function may have stored an outbox row before it returns at exit.
func (h held) followsRow(exit ir.Call) bool {
	return exit.Func.Any(func(n *ir.Node) bool {
		mayStoreRow := n.IsCall() && (n.CallsParameter() || summary.CallReaches(h.prog.Summary, n, ir.WritesOutbox))
		return mayStoreRow && cfg.GraphOf(exit.Func).Before(n, exit.Node)
	})
}

// followsCommitHelper reports whether each path to exit calls a function that may commit, and stores nothing itself:
//
//	func commit(ctx context.Context) error { if !isOutermost(ctx) { return nil }; return txOf(ctx).Commit() }
func (h held) followsCommitHelper(exit ir.Call) bool {
	f, graph := exit.Func, cfg.GraphOf(exit.Func)
	return f.Any(func(n *ir.Node) bool {
		if n.Kind != ir.NodeCall || !graph.Dominates(f.BlockOf(n), f.BlockOf(exit.Node)) {
			return false
		}
		commits := false
		for q := range h.prog.Recovery.EffectsUnder(f, n) {
			if paths.IsWrite(q.Effect) {
				return false
			}
			commits = commits || q.Effect.Kind == catalog.Commit
		}
		return commits
	})
}

// watch ends a path at a commit, and at the return of the function that ends the transaction.
func (h held) watch(e outcome.Event, marks outcome.Marks) (outcome.Marks, bool) {
	n := e.Node
	isOfUnit := n.Entry != nil && n.Entry.Library == ir.UnitLibrary
	isDeferred := func(c ir.Call) bool { return c.Node.Kind == ir.NodeDefer }
	switch {
	case n.Kind == ir.NodeReturn:
		return marks, len(e.Path()) == 1
	case !n.IsCall():
	case h.inUnit && !isOfUnit && (e.Does(catalog.Commit) || e.Does(catalog.Rollback)): // it ends a nested transaction
	case e.Does(catalog.Rollback):
		isOnPurpose := !h.inUnit && !slices.ContainsFunc(e.Path(), isDeferred)
		return marks | rolledBack, isOnPurpose
	case e.Does(catalog.Commit), h.txEnds.MayCommit(e.Func, n):
		return marks, true
	case h.mayClaim(e.Call):
		return marks | mayHaveLostClaim, false
	case n.Response != ir.NoResponse, summary.CallReaches(h.prog.Summary, n, ir.Publishes|ir.Receives):
		return marks | answered, false
	}
	return marks, false
}

// mayClaim reports whether the result of a call may say that a message is a duplicate, or that a
// statement has changed no row.
func (h held) mayClaim(c ir.Call) bool {
	if c.Node.ResultsIgnored || !c.Node.DataResult && !c.Node.BoolResult {
		return false
	}
	for q := range h.prog.Recovery.EffectsUnder(c.Func, c.Node) {
		if e := q.Effect; e.Kind == catalog.Write || e.Kind == catalog.Dedupe || slices.ContainsFunc(e.TableNames(), heuristic.InboxTable.Matches) {
			return true
		}
	}
	return c.Node.KeyAccess != nil
}

// mayBeOnPurpose reports whether the author of an explicit transaction may have meant to leave it
// to the deferred rollback at the ending e.
func (h held) mayBeOnPurpose(e outcome.Ending) bool {
	f, exit := e.At.Func, e.At.Node
	switch {
	case e.Marks&answered != 0:
	case guard.IsClaimingInsert(h.change.Effect): // it may only make sure that a row exists
	case len(f.Results) > 1 && !h.returnsUsualResults(f, exit): // another result may say that nothing was done
	case h.returnsOtherCall(f, exit): // the evaluator assumes that the call succeeds, but it may build an error
	case testsDryRun(f):
	default:
		return false
	}
	return true
}

// returnsUsualResults reports whether exit returns the same variables as a return after a commit.
func (h held) returnsUsualResults(f *ir.Func, exit *ir.Node) bool {
	isSame := func(a, b *ir.Value) bool {
		isTraced := a != nil && b != nil && (a.Kind == ir.ValueCall || a.Kind == ir.ValueParam)
		return isTraced && a.Kind == b.Kind && a.Index == b.Index && a.Result == b.Result
	}
	return f.Any(func(usual *ir.Node) bool {
		isAfterCommit := func(n *ir.Node) bool { return h.txEnds.MayCommit(f, n) && cfg.GraphOf(f).Before(n, usual) }
		return usual.Kind == ir.NodeReturn && isSame(usual.Results[0], exit.Results[0]) && f.Any(isAfterCommit)
	})
}

// returnsOtherCall reports whether exit returns the error of a call in its own block that stores nothing.
func (h held) returnsOtherCall(f *ir.Func, exit *ir.Node) bool {
	return cfg.HasNode(f, f.BlockOf(exit), func(n *ir.Node) bool {
		return n.Kind == ir.NodeCall && n.ErrEscapes && !summary.CallReaches(h.prog.Summary, n, ir.Writes|ir.WritesOutbox)
	})
}

// testsDryRun reports whether f has a parameter, or branches on a field, that asks for a trial.
func testsDryRun(f *ir.Func) bool {
	isField := func(r ir.LineageRef) bool { return heuristic.DryRunFlag.Matches(r.Field) }
	return slices.ContainsFunc(f.Params, func(p ir.Param) bool { return heuristic.DryRunFlag.Matches(p.Name) }) ||
		slices.ContainsFunc(f.Blocks, func(b ir.Block) bool {
			return b.If != nil && b.If.From != nil && slices.ContainsFunc(b.If.From.Refs, isField)
		})
}

// skippedCommit applies to an outbox row if the function of its transaction may succeed without a commit.
func skippedCommit(o observation) verdict.Reason {
	if o.Reason.Code != verdict.OutboxInTx {
		return verdict.Reason{}
	}
	var why verdict.Reason
	for _, at := range slices.Concat(o.Path, o.prog.Calls.Edges().Callers[o.Path[0].Func]) { // a helper may run it as a callback
		why = cmp.Or(why, o.skippedCommits[o.prog.IR.Outermost(at.Func)])
	}
	return why
}
