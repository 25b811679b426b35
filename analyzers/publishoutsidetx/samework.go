package publishoutsidetx

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/query/recovery"
)

// This file holds the cases in which control flow shows that a write and a publish are not parts of one
// piece of work. Such a site is unknown.

// laterRound applies if the write precedes a polling loop that publishes, and that is given no data:
//
//	tidy(ctx); for range ticker.C { sweep(ctx) }
//
// Each round finds its own subject. A write in the same round is another candidate.
func laterRound(s candidate) verdict.Reason {
	write, publish := s.Other().Node(), s.Site().Node()
	if s.AtFirst || s.Category == insideTx || write == publish || write.InLoop {
		return verdict.Reason{}
	}
	if !slices.ContainsFunc(s.Site().Path, s.isInPollingLoop) || s.isGivenData(write) || s.isGivenData(publish) || publish.UsesResultOf(write) {
		return verdict.Reason{}
	}
	return s.unlessRequired(verdict.UnrelatedWrite.With("the write runs once, before the loop that publishes").At(write.Pos.Start()))
}

// isInPollingLoop reports whether a loop around a call is neither over a batch nor a retry of that call.
func (c *checker) isInPollingLoop(at ir.Call) bool {
	f := at.Func
	if !at.Node.InLoop || len(cfg.RetryBlocks(f, at.Node)) > 0 {
		return false
	}
	isEndless := func(head int) bool { return !c.prog.Outcomes.CountsRounds(f, head) }
	return c.prog.Recovery.InTimerLoop(f, at.Node) || slices.ContainsFunc(f.Blocks[f.BlockOf(at.Node)].Loops, isEndless)
}

// isGivenData reports whether the call n may get more than constants, contexts and handles.
func (s candidate) isGivenData(n *ir.Node) bool {
	d := memo.Get(&s.inputs, n, s.dataOf)
	return runsClosure(n) || len(d.params) > 0 || d.from&^ir.FromConst != 0
}

// excludedBranch applies if the evaluator shows that no write of the function is followed by the publish:
//
//	if verdict == "refused" { save(id) }; if verdict == "referred" { publish(id) }
//
// The walk takes the two tests as independent.
func excludedBranch(s candidate) verdict.Reason {
	site, graph := s.Site().Path[:1], cfg.GraphOf(s.Func)
	publish := site[0].Node
	if s.Category != dualWrite || publish.Kind != ir.NodeCall || publish.InLoop || cfg.OnErrorPath(site) {
		return verdict.Reason{}
	}
	mayLeadThere := func(write recovery.Query) bool {
		// The evaluator lets later calls succeed, so it would miss a publish that follows their failure.
		failsBetween := func(n *ir.Node) bool {
			return n.ErrResult && n != write.Path[0].Node && n != publish && graph.Precedes(write.Path[0].Node, n) && graph.Precedes(n, publish)
		}
		return s.Func.Any(failsBetween) || s.prog.Outcomes.After(write.Path[:1], outcome.Succeeds).Runs(site) != outcome.Never
	}
	if writes := s.earlierWrites(); len(writes) == 0 || !s.publishesWithout(writes) || slices.ContainsFunc(writes, mayLeadThere) {
		return verdict.Reason{}
	}
	return verdict.FailureUnproven.With("the conditions of the write and the publish exclude each other")
}
