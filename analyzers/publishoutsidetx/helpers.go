package publishoutsidetx

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/cfg"
	"github.com/deliverylint/deliverylint/internal/finding"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/limit"
	"github.com/deliverylint/deliverylint/internal/paths"
	"github.com/deliverylint/deliverylint/internal/summary"
)

// A call has one candidate, however many messages its callees publish. This file
// finds the others.

// otherPublishes returns the further calls that publish in the helpers of s,
// down to the given depth. It omits those that may follow an outbox write in
// their function, and those whose loss the settings accept.
func (c *checker) otherPublishes(s *paths.Candidate, depth int) []paths.Frame {
	if !mayLoseMessage(s) {
		return nil
	}
	var out []paths.Frame
	path := s.Site().Path
	for i := depth; i > s.Depth(); i-- {
		at := path[i]
		graph := cfg.NewGraph(at.Func)
		for _, n := range at.Func.Nodes {
			if n == nil || n.Kind > ir.NodeDefer || n == at.Node || !graph.OnSamePath(at.Node, n) {
				continue
			}
			if n.Kind == ir.NodeCall && summary.CallReaches(c.prog.Summary, n, ir.WritesOutbox) {
				break
			}
			other, budget := append(slices.Clip(path[:i]), paths.Frame{Func: at.Func, Node: n}), limit.TraceSteps.Max()
			if c.publishes(n) && !c.allDeclared(other, &budget) {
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
