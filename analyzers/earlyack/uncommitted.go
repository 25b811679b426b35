package earlyack

import (
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file checks that the work before an acknowledgement is committed at all.

// reportUncommittedSteps reports the calls on the way to the subjects that satisfy isUncommitted.
func (c *checker) reportUncommittedSteps(subjects []paths.Witness) {
	seen, searched := map[*ir.Node]bool{}, map[*ir.Func]bool{}
	assess := func(path []ir.Call) {
		s := step{checker: c, Call: path[len(path)-1], path: path}
		switch {
		case seen[s.Node], c.judged[s.Node]: // it is assessed already
		case c.reported[s.Func]: // one finding is enough for a function
		case !c.p.IR.Own[s.Func.Package]: // the user cannot edit it
		case c.acceptedLoss(path, s.Call, []ir.Call{s.Call}).IsValid():
		case s.isUncommitted():
			s.reportUncommitted()
		}
		seen[s.Node] = true
	}
	for _, w := range subjects {
		for i, at := range w.Path {
			assess(w.Path[:i+1])
			if searched[at.Func] {
				continue
			}
			searched[at.Func] = true
			for _, callback := range at.Func.CallSites() { // a helper may run the work in its transaction
				if callback.Node.CallsParameter() {
					assess(append(w.Path[:i:i], callback))
				}
			}
		}
	}
}

// isUncommitted reports whether s writes in a transaction that nothing commits, and the message is
// still acknowledged.
func (s step) isUncommitted() bool {
	mayEndIt := func(caller ir.Call) bool { // through a unit of work that both share
		return caller.Func.Any(func(n *ir.Node) bool { return s.onlyDoes(ir.Call{Func: caller.Func, Node: n}, catalog.Commit) })
	}
	switch callers := s.callers(); {
	case !s.mayWrite(s.Call), !s.commits.Missing(s.Call), slices.ContainsFunc(callers, mayEndIt):
		return false
	case s.Node.CallsParameter() && slices.ContainsFunc(callers, func(at ir.Call) bool { return s.commits.MayCommit(at.Func, at.Node) }):
		return false // the callback may commit
	}
	return s.succeedsUncommitted(s.Call, func(*ir.Block) bool { return true }) && paths.TransactionsOf(s.p.Program).Place(s.path) == paths.Inside
}

func (s step) reportUncommitted() {
	begin := s.commits.Pending(s.Call)
	text := fmt.Sprintf("%s runs in the transaction of %s (line %d), and no commit follows: the message is acked and lost", s.Node.Text, begin.Text, begin.Pos.Line)
	f := check.NewFinding(s.Call, Name, beforeEffect, text,
		check.Step(begin, "begins a transaction"),
		check.Step(s.Node, "writes in that transaction"),
		check.Crash(s.handler().Pos, "the handler ends without a commit"))
	s.pass.Report(s.site(), f)
	s.hasCandidate[s.handler()], s.reported[s.Func] = true, true
}

// skipsCommitOnFailure reports whether the function of s commits its transaction only if s succeeds.
func (s step) skipsCommitOnFailure() bool {
	commits := func(n *ir.Node) bool { return s.commits.MayCommit(s.Func, n) }
	return s.commits.Pending(s.Call) != nil && !s.commits.Missing(s.Call) && !s.p.Outcomes.FailureOf(s.Func, s.Node).MayLeadTo(commits)
}

// skippedCommit applies if a function can succeed without committing a write:
//
//	save(tx, o); if o.Draft { return nil }; return tx.Commit()
//
// A branch on the result of a call does not count, since it may show that there was nothing to change.
func skippedCommit(c call) verdict.Reason {
	begin := c.commits.Pending(c.Call)
	if begin == nil || !c.mayWrite(c.Call) || cfg.HandlesErrorOf(ir.Call{Func: c.Func, Node: begin}, c.Node) {
		return verdict.Reason{}
	}
	testsInput := func(b *ir.Block) bool {
		return b.DataTest() != nil && len(b.If.Calls) == 0 && !c.tracer.Of(c.Func, b.If.From).Has(ir.FromStored)
	}
	if c.commits.Missing(c.Call) || c.succeedsUncommitted(c.Call, testsInput) {
		return optionalStep(c.Node, c.Node.Text+" may not be committed").Observed()
	}
	return verdict.Reason{}
}

// mayWrite reports whether a call may store the work of a message.
func (c *checker) mayWrite(at ir.Call) bool {
	if at.Node.CallsParameter() {
		return c.pass.CallbackMayWrite(at.Func, at.Node)
	}
	return summary.CallReaches(c.p.Summary, at.Node, ir.Writes) && c.messages.DoesWork(at)
}

// succeedsUncommitted reports whether a path without a failure or a commit leads from the call to an
// ack or a normal return. It passes only the branches that follows accepts.
func (c *checker) succeedsUncommitted(at ir.Call, follows func(*ir.Block) bool) bool {
	f := at.Func
	settles := func(block int) bool {
		return cfg.HasNode(f, block, func(n *ir.Node) bool { return c.commits.MayCommit(f, n) || n.HasEffect(rejects) })
	}
	succeeds := func(n *ir.Node) bool {
		return n.HasEffect(acks) || n.Kind == ir.NodeReturn && cfg.ReturnedError(f, n).Const != ir.Yes
	}
	return cfg.Reaches(func(i int) bool { return !settles(i) && cfg.HasNode(f, i, succeeds) }, func(i int) []int {
		switch b := &f.Blocks[i]; {
		case settles(i):
		case b.If.TestsError() && b.If.Is(ir.TestsSuccess):
			return []int{b.Succs[b.If.SideWith(ir.No)]}
		case len(b.Succs) == 1, follows(b):
			return b.Succs
		}
		return nil
	}, f.BlockOf(at.Node))
}
