package publishoutsidetx

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file holds the cases for the transactions that the walk cannot follow.

// categorize puts a dual write inside the transaction if its function is the callback of a helper
// that commits, for example through a wrapped driver.
func (c *checker) categorize(s paths.Candidate) string {
	passesToHelper := func(n *ir.Node) bool {
		callees := c.pass.Callees(n) // only the helper and this callback
		return len(callees) == 2 && callees[1] == s.Func && c.commits.Within(callees[0])
	}
	parent := c.prog.IR.Funcs[s.Func.Parent]
	if s.Category == dualWrite && s.Bits&wroteViaPool == 0 && parent != nil && parent.Any(passesToHelper) {
		return insideTx
	}
	return s.Category
}

// calleeTransaction applies if a transaction seems to outlast the call that began it, although
// its function neither has a transaction nor ends one:
//
//	store(order); publish(order) // store runs its statements through a helper that begins and commits
//
// The walk has likely lost sight of the commit. If the write is committed, that is another candidate.
func calleeTransaction(s candidate) verdict.Reason {
	write := s.Other().Node()
	if s.Category != insideTx || s.AtFirst || s.Func.Parent != "" || s.mayHoldTransaction(s.Func) {
		return verdict.Reason{}
	}
	if s.txEnds.Begins.Below(write) {
		return verdict.UnrelatedWrite.With(write.Text + " has transactions of its own")
	}
	return verdict.Reason{}
}

// jobInCallerTransaction applies if a function writes and adds a row to a job table through a
// handle that may be a transaction, and each of its callers uses one:
//
//	importRepos(queries.WithTx(tx)) // calls q.SaveRepo and q.EnqueueSync
//
// The callers likely pass it, and the job then describes that write rather than an earlier one
// of theirs. If one lets the job bypass its transaction, that is another candidate.
func jobInCallerTransaction(s candidate) verdict.Reason {
	job := s.Site()
	if s.Category != dualWrite || job.Effect == nil || job.Effect.Broker != summary.JobTableBroker {
		return verdict.Reason{}
	}
	lacksTx := func(c ir.Call) bool { return !passesHandle(c.Func, catalog.Tx) }
	for at := range s.siblingWrites(job.Path) {
		usesPool := at.Func == s.Func && s.Bits&wroteViaPool != 0
		if callers := s.prog.Calls.Edges().Callers[at.Func]; !usesPool && len(callers) > 0 && !slices.ContainsFunc(callers, lacksTx) {
			return verdict.CallerTransaction.With(callers[0].Func.Name).At(callers[0].Node.Pos.Start())
		}
	}
	return verdict.Reason{}
}

// mayHoldTransaction reports whether f passes what may be a transaction to a call, or has a call
// that only begins or ends one.
func (c *checker) mayHoldTransaction(f *ir.Func) bool {
	return passesHandle(f, catalog.Tx, catalog.Either) || f.Any(func(n *ir.Node) bool {
		reaches := func(kind ir.Kinds) bool { return summary.CallReaches(c.prog.Summary, n, kind) }
		return n.IsCall() && reaches(ir.Transacts) && !reaches(ir.Writes) && !reaches(ir.Reads)
	})
}

// passesHandle reports whether a call in f has an argument of one of the classes.
func passesHandle(f *ir.Func, classes ...catalog.Class) bool {
	isHandle := func(v *ir.Value) bool { return v != nil && slices.Contains(classes, v.Class) }
	return f.Any(func(n *ir.Node) bool { return n.IsCall() && slices.ContainsFunc(n.Args, isHandle) })
}
