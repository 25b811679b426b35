package recovery

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file finds the call that commits a send: the end of the broker's transaction, or the Exec of a pipeline.

// brokerCommitAfter returns the call that commits the broker's transaction after a successful send.
func (s *Steps) brokerCommitAfter(send Query) (commit Query, ok bool) {
	commits := memo.Get(&s.index.brokerCommits, isPipelined(send), s.index.findBrokerCommits)
	for level, at := range slices.Backward(send.Path) {
		for _, n := range commits[at.Func] {
			if n == at.Node || n.StartsGoroutine() || n.Kind != ir.NodeDefer && !cfg.GraphOf(at.Func).Precedes(at.Node, n) {
				continue
			}
			below := s.index.pathToBrokerCommit(commits, isPipelined(send), ir.Call{Func: at.Func, Node: n}, map[*ir.Func]bool{})
			return Query{Path: slices.Concat(send.Path[:level], below), Library: below[len(below)-1].Node}, true
		}
	}
	return Query{}, false
}

func isPipelined(send Query) bool { return catalog.Pipelines.Has(send.Library.Iface) }

func commitsSend(n *ir.Node, isPipelined bool) bool {
	return n.Mode().Commits || isPipelined && catalog.PipelineRunners.Has(n.Iface+"."+n.Method)
}

// commitsOwnSends reports whether a commit in f belongs to a transaction of f, rather than to its caller's.
func (ix *Index) commitsOwnSends(f *ir.Func) bool {
	return ix.prog.Summary.Reach(f.Symbol).Has(ir.Publishes)
}

// leadingCalls holds the calls of each function that are a commit or lead to one, in source order.
type leadingCalls map[*ir.Func][]*ir.Node

// findBrokerCommits climbs once from all commits. A search from each call after each send would
// visit much of the program every time, mostly to find nothing.
func (ix *Index) findBrokerCommits(isPipelined bool) leadingCalls {
	var commits []ir.Call
	for f, n := range ix.prog.IR.Calls() {
		if commitsSend(n, isPipelined) {
			commits = append(commits, ir.Call{Func: f, Node: n})
		}
	}
	leading := leadingCalls{}
	callers := func(c ir.Call) []ir.Call {
		if len(leading[c.Func]) > 1 || ix.commitsOwnSends(c.Func) { // the first call of a function adds its callers
			return nil
		}
		return ix.prog.Calls.Edges().Callers[c.Func]
	}
	for c := range cfg.Reachable(callers, commits...) {
		leading[c.Func] = append(leading[c.Func], c.Node)
	}
	for _, calls := range leading {
		slices.SortFunc(calls, func(a, b *ir.Node) int { return a.ID - b.ID })
	}
	return leading
}

// pathToBrokerCommit returns the calls from at, which is one of commits, to a commit. It returns
// nil if they all pass through a function in seen.
func (ix *Index) pathToBrokerCommit(commits leadingCalls, isPipelined bool, at ir.Call, seen map[*ir.Func]bool) []ir.Call {
	if commitsSend(at.Node, isPipelined) {
		return []ir.Call{at}
	}
	for _, f := range ix.prog.Calls.Edges().Callees[at.Node] {
		if seen[f] || ix.commitsOwnSends(f) {
			continue
		}
		seen[f] = true
		for _, n := range commits[f] {
			if below := ix.pathToBrokerCommit(commits, isPipelined, ir.Call{Func: f, Node: n}, seen); below != nil {
				return slices.Concat([]ir.Call{at}, below)
			}
		}
	}
	return nil
}
