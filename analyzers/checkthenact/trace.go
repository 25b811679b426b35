package checkthenact

import (
	"github.com/deliverylint/deliverylint/internal/engine"
	"github.com/deliverylint/deliverylint/internal/guard"
	"github.com/deliverylint/deliverylint/internal/paths"
)

// Trace says of each gate at the places that t picks why it is reported or not.
func Trace(p *engine.Result, t *paths.Trace) {
	c := newChecker(p)
	for _, symbol := range p.IR.Order {
		f := p.IR.Funcs[symbol]
		for _, g := range c.d.In(f) {
			if !t.At(g.Node.Pos) {
				continue
			}
			step := paths.Step{Witness: paths.Witness{Path: []paths.Frame{{Func: f, Node: g.Node}}}, Kind: "check for a duplicate", Where: paths.InPool}
			if why := c.silent(&g); why != "" {
				step.Why = []string{why}
			}
			t.Steps = append(t.Steps, step)
		}
	}
}

// silent says why a gate makes no finding, "" if it makes one.
func (c *checker) silent(g *guard.Check) string {
	switch {
	case g.Func.Test || g.Func.Synthetic || !c.p.IR.Own[g.Func.Package]:
		return "test code and other modules are not linted"
	case !g.Keyed:
		return "what it asks for is not known to come from the message"
	case !single(c.rule(g).stores):
		return "it asks more than one store"
	case !c.records(g):
		return "nothing is seen that tells the store of the delivery"
	}
	roots := c.roots(g)
	if len(roots) == 0 {
		return "no handler whose deliveries come again is known to reach it"
	}
	for _, root := range roots {
		if len(c.from(g, root)) > 0 {
			return ""
		}
	}
	return "on every path it is in the transaction of what follows, or that can be repeated"
}
