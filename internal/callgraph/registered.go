package callgraph

import "github.com/deliverylint/deliverylint/internal/ir"

// InTable are the functions that a call registers with a table or with options.
func (p *Graph) InTable(f *ir.Func, n *ir.Node) []string {
	return p.indirectFuncs[ir.RegisteredKey(f.Symbol, n.ID)]
}
