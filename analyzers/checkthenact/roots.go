package checkthenact

import (
	"iter"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/query/guard"
)

// This file chooses the functions from which the walk behind a check starts. The record or the
// effect may be in a caller of the check, so these are its handlers where they are known.

// rootGroups yields the roots of g that can share a walk. A helper that takes the effect
// as a parameter is walked anew for each caller, of which one walk may have too many.
func (c *checker) rootGroups(g *guard.Check) iter.Seq[[]string] {
	roots := c.roots(g)
	if g.Func.Parent == "" && !returnsData(g.Func) && g.Func.Any(func(n *ir.Node) bool { return n.ErrResult && n.CallsParameter() }) {
		return slices.Chunk(roots, 1)
	}
	return slices.Chunk(roots, max(len(roots), 1))
}

// roots returns the functions from which g is walked: the handlers that reach it,
// or else its own function, and the callers that pass it the effect as a callback.
func (c *checker) roots(g *guard.Check) []string {
	own := g.Func.Symbol
	var out []string
	switch {
	case c.p.Handlers.Reaches(own):
		out = c.handlers(own)
	case c.handlesMessages(g):
		out = []string{c.runner(g.Func).Symbol}
	default:
		return nil
	}
	if c.handlesMessages(g) && g.Func.Any((*ir.Node).CallsFuncValue) {
		for _, up := range c.p.Calls.Callers(own) {
			if !c.p.Handlers.Reaches(up) && !c.pass.Limits.Exceeds(limit.CheckRoots, len(out)+1, own) {
				out = append(out, up)
			}
		}
	}
	return out
}

// handlers returns the handlers that reach a function. A function without known
// callers stands in for its handler.
func (c *checker) handlers(symbol string) []string {
	var out []string
	seen := map[string]bool{}
	for work := []string{symbol}; len(work) > 0; work = work[1:] {
		s := work[0]
		if seen[s] {
			continue
		}
		if c.pass.Limits.Exceeds(limit.CheckRoots, len(out)+1, symbol) {
			break
		}
		seen[s] = true
		if h, ok := c.p.Handlers.Root(s); ok && c.p.IR.Funcs[s] != nil {
			if h.OnError != ir.Drop || h.AcksFailures { // otherwise there is no redelivery
				out = append(out, s)
			}
			continue
		}
		up := slices.DeleteFunc(slices.Clone(c.p.Calls.Callers(s)), func(u string) bool { return !c.p.Handlers.Reaches(u) || u == s })
		if len(up) == 0 {
			out = append(out, s)
		}
		work = append(work, up...)
	}
	return out
}

// handlesMessages reports whether g is known or suggested to filter messages.
func (c *checker) handlesMessages(g *guard.Check) bool {
	return c.p.Handlers.Reaches(g.Func.Symbol) || g.Func.Message >= 0 || hasExternalClaim(g) || c.isDedupe(g)
}

// runner returns the function that runs the closure f in a transaction, or else f.
func (c *checker) runner(f *ir.Func) *ir.Func {
	parent := c.p.IR.Funcs[f.Parent]
	if parent != nil && parent.Any(func(n *ir.Node) bool {
		return n.UsesClosure(f.Symbol) && summary.CallReaches(c.p.Summary, n, ir.Transacts)
	}) {
		return parent
	}
	return f
}
