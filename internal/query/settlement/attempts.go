package settlement

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/settle"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file recognizes a loop that repeats the work of a message until the work or its fallback succeeds:
//
//	for { if work(m) == nil || deadLetter(m) == nil { return nil } }
//	for !workOrDeadLetter(m) { time.Sleep(delay) }
//
// A failure of the fallback, deadLetter, does not lose the message there: it leads to another attempt.

// endlessAttempts takes the path to a possible fallback, and returns the calls of work that are repeated
// without a limit if the fallback fails. It descends the path, because the loop may be in a caller.
//
// The work may be in another loop than the fallback, such as an outer one with a limit. The fallback
// is then what is repeated, and an attempt counts only where the evaluation of its failure reaches it.
func (c *Evaluator) endlessAttempts(path []ir.Call) (attempts []ir.Call) {
	callerRepeats := false // whether a loop further up the path runs this function again after the failure
	for level, at := range path {
		repeats := at.Node.InLoop && !mayGiveUp(at) && !loopReceives(at)
		callerRepeats = callerRepeats && dependsOnlyOnErrors(at) && c.alwaysReportsFailure(path[level:])
		if !repeats && !callerRepeats {
			continue
		}
		for _, work := range at.Func.CallSites() {
			isRepeated := callerRepeats || work.Node.InLoop
			if work == at || !isRepeated || !c.DoesWork(work) {
				continue
			}
			isFallback := cfg.GraphOf(at.Func).OnErrorPath(at.Node) && cfg.HandlesErrorOf(work, at.Node)
			if isFallback || loopsWhileFailing(work, at.Node) {
				attempts = append(attempts, work)
			}
		}
		callerRepeats = true
	}
	return attempts
}

// undoneCalls computes [outcome.Question.Undone] for a transaction that a retry loop may repeat:
//
//	for range attempts { if err = inTx(db, claimAndPay); err == nil { break } }
//
// The next attempt does not take the message for a duplicate, provided that its claim was rolled back too.
func (c *Evaluator) undoneCalls(sc Scenario) int {
	loop := slices.IndexFunc(sc.Path, func(at ir.Call) bool { return at.Node.InLoop && !loopReceives(at) })
	txs := paths.TransactionsOf(c.p)
	if loop < 0 || sc.Outcome != outcome.Fails || !txs.MayBeOpen(sc.Path) || txs.Place(sc.Path) != paths.Inside {
		return 0
	}
	if c.mayLeaveChange(sc.Path[loop:]) {
		return 0
	}
	for level := range sc.Path {
		if txs.MayBeOpen(sc.Path[:level+1]) {
			return (len(sc.Path) - level) * ir.Btoi(level > loop) // a loop within the transaction undoes nothing
		}
	}
	return 0
}

// mayEndRetryEarly reports whether a further attempt may succeed without getting to the last of the calls,
// which are those in its transaction:
//
//	if slices.Contains(recent, id) { return nil }
func (c *Evaluator) mayEndRetryEarly(calls []ir.Call) bool {
	return slices.ContainsFunc(calls, func(at ir.Call) bool {
		f, graph := at.Func, cfg.GraphOf(at.Func)
		leadsOn := func(to int) bool { return graph.Follows(to, graph.BlockOf(at.Node)) }
		skipsWork := func(to int) bool {
			return !leadsOn(to) && f.Any(func(n *ir.Node) bool {
				return n.Kind == ir.NodeReturn && n.Err.Const == ir.No && graph.Follows(to, graph.BlockOf(n))
			})
		}
		return slices.ContainsFunc(f.Blocks, func(b ir.Block) bool {
			return b.If != nil && slices.ContainsFunc(b.Succs, leadsOn) && slices.ContainsFunc(b.Succs, skipsWork) && c.mayDecideAnew(f, b.If)
		})
	})
}

// mayDecideAnew reports whether a test in a transaction may depend on something that the rollback does not restore.
// The evaluator follows variables, but not the clock, nor what a call finds in memory or has left in a reader.
func (c *Evaluator) mayDecideAnew(f *ir.Func, test *ir.Predicate) bool {
	calls := cfg.Sources(f, test.Key)
	for _, t := range test.Calls {
		calls = append(calls, f.Node(t.Node))
	}
	runsStatement := func(n *ir.Node) bool {
		reaches := func(k ir.Kinds) bool { return n != nil && summary.CallReaches(c.p.Summary, n, k) }
		return reaches(ir.Reads) || reaches(ir.Writes) || reaches(ir.WritesOutbox)
	}
	readsClock := test.From != nil && test.From.Sources.Has(ir.FromNondeterministic)
	return readsClock || (test.Opaque || len(calls) > 0) && !slices.ContainsFunc(calls, runsStatement)
}

// mayLeaveChange reports whether an attempt, which starts in the loop around the first call of path, may
// make a change that outlasts the rollback before it gets to the last call, or after that has failed.
func (c *Evaluator) mayLeaveChange(path []ir.Call) bool {
	for level, at := range path {
		leavesChange := func(n *ir.Node) bool {
			other, graph := ir.Call{Func: at.Func, Node: n}, cfg.GraphOf(at.Func)
			isRepeated := level > 0 || n.InLoop && !loopReceives(other)
			switch {
			case n == at.Node, !isRepeated:
				return false
			case graph.Precedes(n, at.Node):
				return c.outlastsRollback(other)
			case graph.Precedes(at.Node, n): // it counts if it still runs after the failure
				return !needsSuccessOf(at.Node, other) && c.outlastsRollback(other)
			}
			return false
		}
		if at.Func.Any(leavesChange) {
			return true
		}
	}
	return false
}

// needsSuccessOf reports whether later runs only if call, in the same function, has returned no error.
func needsSuccessOf(call *ir.Node, later ir.Call) bool {
	return slices.ContainsFunc(cfg.GraphOf(later.Func).Decisions(later.Node), func(d cfg.Decision) bool {
		return d.If.TestsErrorOf(call) && d.If.Outcome(d.Side) == ir.No
	})
}

// outlastsRollback reports whether at or its callees may change anything outside the open transaction.
func (c *Evaluator) outlastsRollback(at ir.Call) bool {
	reaches := func(k ir.Kinds) bool { return summary.CallReaches(c.p.Summary, at.Node, k) }
	changesKey := func(n *ir.Node) bool { return n.KeyAccess != nil && n.KeyAccess.Op != ir.KeyGet }
	switch {
	case changesKey(at.Node), reaches(ir.Publishes), reaches(ir.CallsExternal):
		return true
	case (reaches(ir.Writes) || reaches(ir.WritesOutbox)) && !paths.TransactionsOf(c.p).UsesOpen(at):
		return true
	}
	callees := func(f *ir.Func) (funcs []*ir.Func) {
		if c.p.Summary.Reach(f.Symbol).Has(ir.AccessesKeys) {
			for n := range f.Calls() {
				funcs = append(funcs, c.chains.Callees(f, n)...)
			}
		}
		return funcs
	}
	return cfg.Reaches(func(f *ir.Func) bool { return f.Any(changesKey) }, callees, c.chains.Callees(at.Func, at.Node)...)
}

// loopReceives reports whether the innermost loop around a call takes new messages, and so is no retry
// loop. It also returns true if the loop is not found.
func loopReceives(at ir.Call) bool {
	f := at.Func
	head := cfg.InnermostLoop(f, f.BlockOf(at.Node))
	return head < 0 || f.Any(func(n *ir.Node) bool { return settle.Receives(n) && cfg.InLoop(f, f.BlockOf(n), head) })
}

// dependsOnlyOnErrors reports whether a call is outside any loop, and only tests of errors decide
// whether it runs. Any other test may be a count of attempts.
func dependsOnlyOnErrors(at ir.Call) bool {
	isOther := func(d cfg.Decision) bool { return !d.If.TestsError() }
	return !at.Node.InLoop && !slices.ContainsFunc(cfg.GraphOf(at.Func).Decisions(at.Node), isOther)
}

// alwaysReportsFailure reports whether the first function of path returns an error or false whenever
// the last call fails.
func (c *Evaluator) alwaysReportsFailure(path []ir.Call) bool {
	hasBool := path[0].Func.BoolResult >= 0
	hides, _ := c.p.Outcomes.After(path, outcome.Fails).Ends(func(e outcome.Ending) bool {
		reports := e.Err == ir.Yes || (hasBool && e.Answer == ir.No)
		return !reports
	})
	return hides == outcome.Never
}

// loopsWhileFailing reports whether n is in the body of a loop that ends once work succeeds:
//
//	for work(m) != nil { n() }
//
// cfg.HandlesErrorOf misses this form, since a loop's condition is not among the decisions for its body.
func loopsWhileFailing(work ir.Call, n *ir.Node) bool {
	f := work.Func
	head := cfg.InnermostLoop(f, f.BlockOf(n))
	if head < 0 || head == f.BlockOf(n) || !cfg.MayTestErrorOf(f.Blocks[head].If, work) {
		return false
	}
	success := f.Blocks[head].If.SideWith(ir.No)
	return success >= 0 && !cfg.InLoop(f, f.Blocks[head].Succs[success], head)
}

// mayGiveUp reports whether the innermost loop around a call can end other than by a test of an error,
// the answer of that call or a shutdown.
//
// The error may be that of any call, since sleep(ctx) tells of a shutdown in the same way as
// budget.Take() does of a limit. The evaluation still follows such an exit. If it loses the message,
// the verdict is unknown, whereas a count of attempts gives a finding.
func mayGiveUp(at ir.Call) bool {
	f := at.Func
	head := cfg.InnermostLoop(f, f.BlockOf(at.Node))
	leaves := func(to int) bool {
		// A select without a default ends in an empty block that panics, and that no run reaches.
		isDeadEnd := len(f.Blocks[to].Nodes) == 0 && len(f.Blocks[to].Succs) == 0
		return !cfg.InLoop(f, to, head) && !isDeadEnd
	}
	return slices.ContainsFunc(f.Blocks, func(b ir.Block) bool {
		if !slices.Contains(b.Loops, head) || !slices.ContainsFunc(b.Succs, leaves) {
			return false
		}
		testsAnswer := b.If.Is(ir.TestsBool) && f.CallOf(b.If.Key) == at.Node
		return !b.If.TestsError() && !testsAnswer && !b.If.Is(ir.TestsContextDone)
	})
}
