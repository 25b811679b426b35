package earlyack

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// KeepsMessage returns a function that reports whether the sender still has its message, or its request,
// after the last call of a path has failed. The function is not safe for concurrent use.
//
// A comparison needs this answer for a single step, whereas the verdict of an acknowledgement
// covers all the steps before it.
func KeepsMessage(prog *engine.Result) func(path []ir.Call) bool {
	c := &checker{rule: newRule(check.NewPass(Name, prog)), steps: map[ir.Call]int{}}
	return func(path []ir.Call) bool {
		level := slices.IndexFunc(path, func(at ir.Call) bool { return prog.IsHandler(at.Func) || at.Func.Any(acceptsRequest) })
		if level < 0 || slices.ContainsFunc(path[level:], func(at ir.Call) bool { return at.Node.Kind != ir.NodeCall }) {
			return false
		}
		clear(c.steps) // the answer must not depend on earlier questions
		return c.keepsMessage(path[level:])
	}
}

func acceptsRequest(n *ir.Node) bool { return n.Response == ir.ResponseAccepted }

// keepsMessage is the test of [KeepsMessage] for a path that starts in a handler or endpoint.
func (c *checker) keepsMessage(path []ir.Call) bool {
	f := path[0].Func
	h, isHandler := c.p.Handlers.HandlerFor(f.Symbol)
	acceptsFirst := func(n *ir.Node) bool { return acceptsRequest(n) && cfg.GraphOf(f).Precedes(n, path[0].Node) }
	switch s := c.settlementOf(paths.Witness{Path: path}); {
	case s.acked != outcome.Never, s.lost != outcome.Never, c.mayDiscard(f, s), f.Any(acceptsFirst):
		return false
	case !isHandler:
		return s.requeued || f.ErrResult >= 0
	case c.unresolvedOption(path[0]).IsValid(), neverRedelivered(implicitAck{c, f, h}).IsValid():
		return false
	}
	return c.canBeRedelivered(f, h)
}
