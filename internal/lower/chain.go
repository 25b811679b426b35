package lower

import (
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/ssax"
)

// This file follows the chains of calls by which libraries build statements.

// linkBefore is the call of a chain that a value is the result of; of a chain that is only
// sometimes longer, the longer one.
func linkBefore(v ssa.Value) *ssa.Call {
	if p, ok := v.(*ssa.Phi); ok {
		for _, e := range p.Edges {
			if c, ok := e.(*ssa.Call); ok {
				if recv, _ := ssax.ReceiverAndArgs(c.Common()); recv != nil && slices.Contains(p.Edges, recv) {
					return c
				}
			}
		}
		v = p.Edges[0]
	}
	c, _ := v.(*ssa.Call)
	return c
}

// readsModel is the call that ends a chain by reading into the model that an earlier one of it
// was given: NewSelect().Model(p).Where(...).Scan(ctx). Nil where it has a destination itself.
func (b *builder) readsModel(i ssa.CallInstruction, e *catalog.Entry) ssa.CallInstruction {
	link, ok := i.(*ssa.Call)
	if !ok || e.Kind != catalog.Bind || e.Entity < 0 {
		return nil
	}
	for range 8 {
		next := linkBehind(link)
		if next == nil {
			return nil
		}
		switch x := b.entryOf(next.Common()); {
		case x == nil:
			return nil
		case x.Kind == catalog.Read:
			if _, args := ssax.ReceiverAndArgs(next.Common()); len(args) > 1 {
				if list, ok := ssax.ElementsOf(args[1]); !ok || len(list) > 0 {
					return nil
				}
			}
			return next
		case x.Kind != catalog.Bind:
			return nil
		}
		link = next
	}
	return nil
}

// linkBehind is the call of a chain that is made on the result of another.
func linkBehind(c *ssa.Call) *ssa.Call {
	for _, r := range *c.Referrers() {
		if next, ok := r.(*ssa.Call); ok {
			if recv, _ := ssax.ReceiverAndArgs(next.Common()); recv == c {
				return next
			}
		}
	}
	return nil
}
