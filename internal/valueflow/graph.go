package valueflow

import (
	"sync"

	"github.com/deliverylint/deliverylint/internal/callgraph"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/summary"
)

// A Graph is the interprocedural view of a program on which value queries run.
// It is read-only; each client keeps its own memoized answers.
type Graph struct {
	prog     *ir.Program
	calls    *callgraph.Graph
	summary  *summary.Table
	handlers Handlers
	// sites returns the call sites of each function.
	sites func() map[string][]callSite
}

// Handlers describes where deliveries enter the program.
//
// Handler discovery itself traces values, so the answers may grow while it runs.
type Handlers interface {
	// IsMessageParam reports whether parameter index of f holds a delivery.
	IsMessageParam(f *ir.Func, index int) bool
	// IsStoredParam reports whether an annotation declares that parameter index
	// of f was read from a store.
	IsStoredParam(f *ir.Func, index int) bool
	// Reaches reports whether fn may run while a delivery is being handled.
	Reaches(fn string) bool
}

// NewGraph returns the value-flow graph of prog.
func NewGraph(prog *ir.Program, calls *callgraph.Graph, effects *summary.Table, handlers Handlers) *Graph {
	g := &Graph{prog: prog, calls: calls, summary: effects, handlers: handlers}
	g.sites = sync.OnceValue(g.indexSites)
	return g
}

func (p *Graph) indexSites() map[string][]callSite {
	sites := map[string][]callSite{}
	for _, symbol := range p.prog.Order {
		f := p.prog.Funcs[symbol]
		for _, n := range f.Nodes {
			if n == nil || n.Kind > ir.NodeDefer {
				continue
			}
			for _, callee := range p.calls.PossibleCallees(f, n) {
				sites[callee] = append(sites[callee], callSite{f, n})
			}
		}
	}
	return sites
}

// Summary returns the effect summaries of the traced program.
func (a *Tracer) Summary() *summary.Table { return a.graph.summary }
