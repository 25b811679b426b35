package checkthenact

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/guard"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/limit"
)

// roots are the functions from which a gate is walked: the handlers that reach it;
// without one, its own function where what it does is a dedupe all the same. Who hands
// the effect to it as a function is one too.
func (c *checker) roots(g *guard.Check) []string {
	own := g.Func.Symbol
	var out []string
	switch {
	case c.p.Handlers.Reaches(own):
		out = c.handlers(own)
	case c.alone(g):
		out = []string{own}
	default:
		return nil
	}
	if c.alone(g) && slices.ContainsFunc(g.Func.Nodes, func(n *ir.Node) bool { return n != nil && n.CallsFuncValue() }) {
		for _, up := range c.p.Calls.Callers(own) {
			if !c.p.Handlers.Reaches(up) && !c.p.IR.Funcs[up].Test && !c.pass.Limits.Exceeds(limit.CheckRoots, len(out)+1, own) {
				out = append(out, up)
			}
		}
	}
	return out
}

// handlers are those that reach a function; one that is called through a table stands
// for them.
func (c *checker) handlers(symbol string) []string {
	var out []string
	work, seen := []string{symbol}, map[string]bool{}
	for len(work) > 0 {
		s := work[0]
		work = work[1:]
		if seen[s] {
			continue
		}
		if c.pass.Limits.Exceeds(limit.CheckRoots, len(out)+1, symbol) {
			break
		}
		seen[s] = true
		if h, ok := c.p.Handlers.Root(s); ok && c.p.IR.Funcs[s] != nil && !c.p.IR.Funcs[s].Test {
			if h.OnError != ir.Drop { // nothing is delivered again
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

// alone: what a gate is for can be told without a handler.
func (c *checker) alone(g *guard.Check) bool {
	return c.p.Handlers.Reaches(g.Func.Symbol) || g.Func.Message >= 0 || claimsOutside(g) || named(g)
}

// flag: what the function sets where it is done is the very thing that it asks.
func (c *checker) flag(g *guard.Check) bool {
	return c.touches(g, func(t *guard.Access) bool {
		return t.Op == ir.KeySet && t.Effect != nil && t.Effect.SetsConstants && !t.Effect.Conditional
	})
}
