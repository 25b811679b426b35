package callgraph

import "github.com/deliverylint/deliverylint/internal/ir"

// RunsAny are the functions that a call may run, found on any way.
func (p *Graph) RunsAny(f *ir.Func, n *ir.Node) []string {
	if n.Mediated != "" {
		return p.mediated[n.Mediated]
	}
	if n.Dynamic != nil && n.Static == "" {
		return p.Wide(n.Dynamic, f.Symbol)
	}
	return p.Resolve(n).Symbols
}
