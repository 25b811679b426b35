package publishoutsidetx

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// A call has one candidate, however many messages its callees publish. This file
// finds the others.

// otherPublishes returns the further calls that publish in the helpers of s,
// down to the given depth. It omits those that may follow an outbox write in
// their function, and those whose loss the settings accept.
func (c *checker) otherPublishes(s *paths.Candidate, depth int) []ir.Call {
	if !mayLoseMessage(s) {
		return nil
	}
	var out []ir.Call
	path := s.Site().Path
	for i := depth; i > s.Depth(); i-- {
		at := path[i]
		graph := cfg.GraphOf(at.Func)
		// Unlike graph, this leaves a loop through its back edge.
		ahead := slices.Collect(cfg.Reachable(func(b int) []int { return at.Func.Blocks[b].Succs }, max(at.Func.BlockOf(at.Node), 0)))
		for n := range at.Func.All() {
			if n == at.Node || !c.publishes(n) || !graph.Before(n, at.Node) && !slices.Contains(ahead, graph.BlockOf(n)) {
				continue
			}
			outboxed := at.Func.Any(func(w *ir.Node) bool {
				return w.Kind == ir.NodeCall && summary.CallReaches(c.prog.Summary, w, ir.WritesOutbox) && (w == n || graph.Before(w, n))
			})
			other := append(slices.Clip(path[:i]), ir.Call{Func: at.Func, Node: n})
			if !outboxed && !(c.prog.IR.Catalog.HasIntents() && c.allSends(other, ir.Publishes, c.isDeclared)) {
				out = append(out, other[i])
			}
		}
	}
	return out
}

// otherSteps returns a step for each further publish of an asynchronous helper.
func (c *checker) otherSteps(s *paths.Candidate) []finding.Step {
	var out []finding.Step
	for _, at := range c.otherPublishes(s, s.Site().GoroutineDepth()) {
		out = append(out, finding.Step{Pos: at.Node.Pos.Start(), Message: at.Node.Text + " also publishes"})
	}
	return out
}
