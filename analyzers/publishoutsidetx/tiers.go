package publishoutsidetx

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/finding"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file holds the violations that are warnings, because about half of them were harmless
// in real services.

// tier returns the tier of the finding for s, which is otherwise the given one.
func (c *checker) tier(s *paths.Candidate, otherwise finding.Tier) finding.Tier {
	switch {
	case s.Category == dualWrite && callerLearnsOfFailure(s.Site()): // it can try again
		return finding.Warning
	case s.Category == insideTx && c.onlyCommitFollows(s): // a rollback is then rare
		return finding.Warning
	}
	return otherwise
}

// callerLearnsOfFailure reports whether a failed publish makes the outermost function of its
// path return an error, or answer its request with one.
func callerLearnsOfFailure(publish paths.Witness) bool {
	at := publish.Path[0]
	refuses := func(n *ir.Node) bool {
		mayRefuse := n.Response == ir.ResponseError || n.Response == ir.ResponseUnknown
		return mayRefuse && slices.ContainsFunc(cfg.NewGraph(at.Func).Decisions(n), func(d cfg.Decision) bool {
			return d.RequiresError() && d.If.TestsErrorOf(at.Node)
		})
	}
	return publish.PropagatesError() || cfg.MayFollowError(at.Func, at.Node, refuses)
}

// onlyCommitFollows reports whether the publish of s is the last effect of its transaction.
func (c *checker) onlyCommitFollows(s *paths.Candidate) bool {
	if s.AtFirst {
		return false // a write follows
	}
	for _, at := range s.Site().Path[:s.Depth()+1] {
		graph := cfg.NewGraph(at.Func)
		for n := range at.Func.Calls() {
			canFail := n.Kind == ir.NodeCall && n.ErrResult && !n.ErrIgnored
			follows := graph.Before(at.Node, n) || n == at.Node && n.InLoop
			if canFail && follows && (summary.CallReaches(c.prog.Summary, n, ir.Writes) || c.publishes(n)) {
				return false
			}
		}
	}
	return true
}
