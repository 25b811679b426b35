package callgraph

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
)

// Runs reports whether a call may run a function.
func (p *Graph) Runs(f *ir.Func, n *ir.Node, symbol string) bool {
	return slices.Contains(p.RunsAny(f, n), symbol)
}
