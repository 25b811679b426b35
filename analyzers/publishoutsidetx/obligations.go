package publishoutsidetx

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/program/worker"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file decides the obligations of an outbox: the row and the change share one transaction,
// it commits, and a failure to store the row aborts it.

// maybeApart is the category of a row and a change whose transactions have yet to be compared.
// A candidate keeps it if that fails, and is then unknown.
const maybeApart = "maybe-apart"

// besideRecord is the category of a row and an earlier change, if the transaction of the row only appends
// other rows. Such a candidate is unknown.
const besideRecord = "beside-record"

// isObligation reports whether s is about an outbox row rather than a publish.
func isObligation(s *paths.Candidate) bool {
	return slices.Contains([]string{outsideTx, maybeApart, besideRecord, uncommitted, errorIgnored}, s.Category)
}

// refine decides a suspicion. It reports false if the obligation holds, or no run has both events.
func (c *checker) refine(s paths.Candidate) (paths.Candidate, bool) {
	if s.MixesCallbacks() {
		return s, false
	}
	switch s.Category {
	case beforeWrite:
		if areConcurrent(s) { // the write may just as well come first, which is worse
			s.Category, s.First, s.Second, s.AtFirst = dualWrite, s.Second, s.First, atThis
		}
	case maybeInsideTx, maybeAfterCommit:
		return c.refineSecondEvent(s)
	case outsideTx, maybeApart:
		return c.compareTransactions(s)
	case besideRecord:
		_, mayBeApart := c.compareTransactions(s)
		return s, mayBeApart && !c.sharesTxWithChange(rowOf(&s))
	case errorIgnored:
		depth := c.droppingCall(s.First)
		s.First = s.First.ReportedAt(depth)
		return s, depth >= 0
	case uncommitted:
		for i, at := range s.First.Path {
			if c.isSite(at) && (i == 0 || at.Func.Parent != "") {
				s.First = s.First.ReportedAt(i)
			}
		}
		return s, c.txEnds.Missing(s.First.Path[0])
	}
	return s, true
}

// compareTransactions judges a row and a change by the callers of their function, which the walk
// that paired them may not have seen.
func (c *checker) compareTransactions(s paths.Candidate) (paths.Candidate, bool) {
	txs := paths.TransactionsOf(c.prog.Program)
	first, second := txs.Feasible(s.First.Path), txs.Feasible(s.Second.Path)
	isFeasible := len(first) == len(s.First.Path) && len(second) == len(s.Second.Path)
	switch sharing := txs.Share(first, second); {
	case sharing == paths.Together:
		return s, false
	case !isFeasible && (sharing != paths.Apart || slices.Equal(first, second)): // nor do other branches of the two calls part them
		return s, false
	case s.Category == outsideTx, s.Category == besideRecord:
	case isRow(s.First) && !announces(s.First, s.Second):
		return s, false
	case sharing == paths.Apart:
		s.Category = outsideTx
	default: // the unknown site is the row
		s.AtFirst = isRow(s.First)
	}
	return s, true
}

// sharesTxWithChange reports whether the transaction of row has a write that does more than append to a log.
func (c *checker) sharesTxWithChange(row paths.Witness) bool {
	f, txs := row.Path[0].Func, paths.TransactionsOf(c.prog.Program)
	for q := range c.prog.Recovery.EffectsUnder(f, slices.Collect(f.Calls())...) {
		isChange := q.Effect.Kind == catalog.Write && !q.Effect.IsAuxiliary() && q.Leaf().Node != row.Leaf()
		if isChange && txs.Share(row.Path, q.Path) == paths.Together && !c.mayAppendToLog(q) {
			return true
		}
	}
	return false
}

// mayAppendToLog reports whether write adds a row to a table that is named like a log, or that the program never updates.
func (c *checker) mayAppendToLog(write worker.Query) bool {
	if e := write.Effect; e.Op != catalog.Insert && !classify.IgnoresDuplicates(e) {
		return false
	}
	table := worker.TableOf(write)
	updates := func(s worker.Statement) bool { return s.Changes() && !s.Deletes() }
	return heuristic.EventLogTable.Matches(table.Name) || len(c.prog.Recovery.StatementsOn(table, updates)) == 0
}

// isUnusedFallback reports whether o stores a row on a branch that no caller takes.
func (c *checker) isUnusedFallback(o paths.Observation) bool {
	return isRow(o.Witness) && o.Reason.Code == verdict.NoPriorWrite && len(paths.TransactionsOf(c.prog.Program).Feasible(o.Path)) < len(o.Path)
}

// isRow reports whether w stores an outbox row.
func isRow(w paths.Witness) bool { return w.Effect != nil && w.Effect.Kind == catalog.OutboxWrite }

// rowOf returns the half of an obligation that stores the row.
func rowOf(s *paths.Candidate) paths.Witness {
	if isRow(s.First) {
		return s.First
	}
	return s.Second
}

// announces reports whether a row may describe a later change: they are passed common data, and
// the function waits for the change. A row that a helper stores only after a failure is a fallback.
func announces(row, change paths.Witness) bool {
	if change.Async() || cfg.OnErrorPath(row.Path[1:]) {
		return false
	}
	a, b := row.Node(), change.Node()
	return len(a.Origins) == 0 || len(b.Origins) == 0 || a.SharesOrigin(b)
}

// untracedHandle applies if the transactions of a row and a change could not be compared.
func untracedHandle(s candidate) verdict.Reason {
	if s.Category != maybeApart {
		return verdict.Reason{}
	}
	change := s.Other().ReportedFrame().Node
	return verdict.HandleUnresolved.With(change.Text).At(change.Pos.Start())
}

// appendedChange applies if the rows that are appended together with an event may be its change.
// Nothing shows whether the event is about them, or about the change that has committed before.
func appendedChange(s candidate) verdict.Reason {
	if s.Category != besideRecord {
		return verdict.Reason{}
	}
	change := s.Other().ReportedFrame().Node
	return verdict.UnrelatedWrite.With(change.Text + " commits before the transaction of the event").At(change.Pos.Start())
}

// repeatedJob applies if a redelivery repeats a change and the job that follows it. Nothing makes
// up for the other obligations.
func repeatedJob(s candidate) verdict.Reason {
	if s.Category != outsideTx {
		return verdict.Reason{}
	}
	return recovered(s)
}

// fallibleCalls returns the first calls on the way to row: those whose failure leaves the transaction usable.
func (c *checker) fallibleCalls(row paths.Witness) []ir.Call {
	switch {
	case row.Leaf().Intercept != nil: // a failure of the generated outbox fails its unit
		return nil
	case !c.prog.AbortsTxOnError(row.Leaf(), row.Effect):
		return row.Path
	}
	// In PostgreSQL a failed statement aborts the transaction by itself. Other steps of a helper do not.
	for i, at := range slices.Backward(row.Path) {
		if at.Func.Any(func(n *ir.Node) bool { return n.ID < at.Node.ID && n.ErrEscapes && len(n.Effects) == 0 }) {
			return row.Path[:i]
		}
	}
	return nil
}

// droppingCall returns the depth of the call on the way to row whose failure its function
// discards or only logs, or -1.
func (c *checker) droppingCall(row paths.Witness) int {
	for i, at := range slices.Backward(c.fallibleCalls(row)) {
		if c.dropsError(at) {
			return i
		}
	}
	return -1
}

// partialCommit applies to an outbox row if its transaction may commit with only the row or the change:
//
//	save(tx, o); if body, err := encode(o); err == nil { outbox.Add(tx, body) }; tx.Commit()
func partialCommit(o observation) verdict.Reason {
	if o.Reason.Code != verdict.OutboxInTx || !o.InTx && hasOtherChange(o.Leaf(), o.Effect) {
		return verdict.Reason{}
	}
	doubt := func(n *ir.Node) verdict.Reason {
		return verdict.ErrorUnfollowed.With("the transaction may commit without " + n.Text).At(n.Pos.Start())
	}
	if path := o.fallibleCalls(o.Witness); len(path) > 0 && o.commitsDespite(path) != outcome.Never {
		return doubt(o.Node())
	}
	for i, at := range o.Path {
		if o.hasOwnSavepoint(at) {
			return doubt(at.Node)
		}
		for _, n := range o.preparations(at) {
			path := append(slices.Clip(o.Path[:i]), ir.Call{Func: at.Func, Node: n})
			followsChange := o.writes.Before(path).IsValid()
			if followsChange && o.commitsDespite(path) == outcome.Always {
				return doubt(at.Node)
			}
		}
	}
	if change := o.onlyChange(o.Path[0]); change != nil && o.commitsDespite(change) == outcome.Always {
		return doubt(change[0].Node)
	}
	return verdict.Reason{}
}

// commitsDespite returns whether the transaction commits if the last call of path fails. A function
// that returns no error is taken to have its caller commit.
func (c *checker) commitsDespite(path []ir.Call) outcome.Answer {
	if last := path[len(path)-1]; check.HasEffect(catalog.RunInTx)(last) && !last.Node.Savepoint() {
		return outcome.Never // the library has rolled back
	}
	f := path[0].Func
	takesTx := slices.ContainsFunc(f.Params, func(p ir.Param) bool { return p.Class == catalog.Tx })
	ownsTx := !takesTx && c.txEnds.Begins.Within(f)
	answer, isLeftOpen := c.prog.Outcomes.Commits(path, outcome.Fails, !ownsTx)
	if answer != outcome.Never || ownsTx || !isLeftOpen {
		return answer
	}
	// The answer for the callers does not depend on why f has failed.
	if _, seen := c.callersCommit[f]; !seen {
		c.callersCommit[f] = outcome.Never
		for _, caller := range c.prog.Calls.Edges().Callers[f] {
			switch {
			case check.HasEffect(catalog.RunInTx)(caller) && !caller.Node.Savepoint(): // the library rolls back
			case caller.Node.UsesClosure(f.Symbol) && c.rollsBackCallback(caller): // so it does behind a helper
			case caller.Node.UsesClosure(f.Symbol):
				answer = max(answer, c.commitsDespite([]ir.Call{caller, path[0]}))
			case f.ErrResult >= 0:
				answer = max(answer, c.commitsDespite([]ir.Call{caller}))
			}
		}
		c.callersCommit[f] = answer
	}
	return c.callersCommit[f]
}

// rollsBackCallback reports whether a helper has a library run its callback in a transaction, and hands
// the callback's error to that library:
//
//	func atomically(db *gorm.DB, fn func(*gorm.DB) error) error {
//		if inTx(db) { return fn(db) }
//		return db.Transaction(fn)
//	}
//
// If the helper may join a transaction instead, the owner of that one decides.
func (c *checker) rollsBackCallback(call ir.Call) bool {
	callees := c.prog.IR.Lookup(c.prog.Calls.Resolve(call.Node).Symbols...)
	if len(callees) != 1 {
		return false
	}
	helper := callees[0]
	runsInTx := func(at ir.Call) bool { return check.HasEffect(catalog.RunInTx)(at) && !at.Node.Savepoint() }
	mayJoin := helper.Any((*ir.Node).CallsParameter) && paths.TransactionsOf(c.prog.Program).MayBeOpen([]ir.Call{call})
	if mayJoin || !slices.ContainsFunc(helper.CallSites(), runsInTx) {
		return false
	}
	for _, closure := range helper.Closures { // db.Transaction(func(tx *gorm.DB) error { return fn(wrap(tx)) })
		for _, at := range c.prog.IR.Funcs[closure.Symbol].CallSites() {
			if at.Node.CallsParameter() && at.Node.ErrResult && c.commitsDespite([]ir.Call{at}) != outcome.Never {
				return false
			}
		}
	}
	return true
}

// preparations returns the calls that must succeed for row to run, and whose error is not returned.
func (c *checker) preparations(row ir.Call) (calls []*ir.Node) {
	for _, d := range cfg.GraphOf(row.Func).Decisions(row.Node) {
		if d.If.TestsError() && !d.RequiresError() {
			calls = append(calls, cfg.Sources(row.Func, d.If.Key)...)
		}
	}
	return slices.DeleteFunc(calls, func(n *ir.Node) bool {
		return !row.Node.UsesResultOf(n) || c.prog.Outcomes.PropagatesOutage(row.Func, n)
	})
}

// hasOwnSavepoint reports whether a return to a savepoint may undo row, but not the change before it.
func (c *checker) hasOwnSavepoint(row ir.Call) bool {
	f, g := row.Func, cfg.GraphOf(row.Func)
	return f.Any(func(set *ir.Node) bool {
		return set.Savepoint() && len(set.Effects) == 0 && g.Before(set, row.Node) && !f.Any(func(n *ir.Node) bool {
			return g.Before(set, n) && g.Before(n, row.Node) && summary.CallReaches(c.prog.Summary, n, ir.Writes)
		})
	})
}

// onlyChange returns the path to the one write beside row, unless its failure aborts the transaction.
func (c *checker) onlyChange(row ir.Call) (path []ir.Call) {
	if c.failsWithStatements(row.Func) {
		return nil
	}
	for _, n := range c.siblingWrites([]ir.Call{row}) {
		for q := range c.prog.Recovery.EffectsUnder(row.Func, n) {
			switch {
			case q.Effect.Kind != catalog.Write, q.Effect.IsAuxiliary():
			case path != nil, c.writes.Before(q.Path).IsValid(), c.prog.AbortsTxOnError(q.Leaf().Node, q.Effect):
				return nil
			default:
				path = q.Path
			}
		}
	}
	return path
}

// failsWithStatements reports whether f is the callback of outbox.Do, which rolls back after any
// failed statement unless f asks for savepoints.
func (c *checker) failsWithStatements(f *ir.Func) bool {
	callsUnit := func(g *ir.Func, name string) bool {
		return g != nil && g.Any(func(n *ir.Node) bool { return guard.IsUnitCall(n) && n.Entry.Symbol.Name == name })
	}
	parent := c.prog.IR.Funcs[f.Parent]
	return parent != nil && !callsUnit(f, "UseSavepoints") && parent.Any(func(n *ir.Node) bool {
		return callsUnit(c.prog.IR.Funcs[n.Static], "End") && n.UsesClosure(f.Symbol)
	})
}

// dropsError reports whether a function carries on after any failure of the call.
func (c *checker) dropsError(at ir.Call) bool {
	switch f, n := at.Func, at.Node; {
	case n.Kind != ir.NodeCall:
		return false
	case n.ErrIgnored:
		return true
	case n.ErrEscapes: // other code gets the error
		return false
	case len(cfg.RetryBlocks(f, n)) > 0: // the call is tried again
		return false
	case c.prog.Outcomes.PropagatesOutage(f, n): // at most an expected error is tolerated
		return false
	default:
		return cfg.ContinuesAfterError(f, n) || c.pass.SucceedsWithout(f, n)
	}
}

// areConcurrent reports whether the first event of s is in a goroutine that may still run at the second.
func areConcurrent(s paths.Candidate) bool {
	start, g := s.First.Node(), cfg.GraphOf(s.Func)
	return start.StartsGoroutine() && !s.Func.Any(func(n *ir.Node) bool {
		return n.MayWait() && g.Precedes(start, n) && g.Precedes(n, s.Second.Node())
	})
}
