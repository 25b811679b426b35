package valueflow

import (
	"sync"

	"github.com/deliverylint/deliverylint/internal/front/callgraph"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// A Graph is the interprocedural view of a program on which value queries run.
// It holds the summaries that all tracers share, and is safe for concurrent use.
type Graph struct {
	*Resolver
	summary  Effects
	handlers Handlers
	// These return the recursive calls that shorten the path of a field; see recursion.go.
	treeWalks, longCycles func() map[*ir.Node]bool

	mu        sync.Mutex // guards the following fields
	frames    map[frameKey]*frame
	lineages  map[uint64]*ir.Lineage // by hash; see internLineage
	summaries map[summaryKey]*flow
	reads     map[Read]*markedRead
	mark      int               // counts the traversals
	answers   map[bool]*answers // by Tracer.controlDeps; nil until Seal
	// unsolved holds the flows that may still grow, and stale those among them that
	// must be evaluated again.
	unsolved, stale []*flow
	collected       []*flow       // see collect
	idle            []*evaluation // see Tracer.newEvaluation
}

// Effects describes what the functions of the program do.
type Effects interface {
	// Reach returns the kinds of effect that fn may have, directly or through its callees.
	Reach(fn string) ir.Kinds
	// ApplyRole applies the declared role of its table to e.
	ApplyRole(e *ir.Effect)
}

// Handlers describes where deliveries enter the program.
//
// Handler discovery itself traces values, so the answers may grow while it runs.
type Handlers interface {
	// IsMessageParam reports whether parameter index of f holds a delivery.
	IsMessageParam(f *ir.Func, index int) bool
	// IsStoredParam reports whether parameter index of f is known to be read from a store.
	IsStoredParam(f *ir.Func, index int) bool
	// Handles reports whether the call n in f may run while a delivery is being handled.
	Handles(f *ir.Func, n *ir.Node) bool
}

// NewGraph returns the value-flow graph of prog.
func NewGraph(prog *ir.Program, calls *callgraph.Graph, effects Effects, handlers Handlers) *Graph {
	g := &Graph{Resolver: NewResolver(prog, calls), summary: effects, handlers: handlers}
	g.treeWalks, g.longCycles = sync.OnceValue(g.findTreeWalks), sync.OnceValue(g.findLongCycles)
	g.DropCaches()
	return g
}

// Seal declares that all handlers are known, so that the tracers created from now on
// can share all of their results.
func (g *Graph) Seal() { g.answers = map[bool]*answers{false: newAnswers(), true: newAnswers()} }

// DropCaches frees the results of all queries on a sealed graph. None may be in progress.
func (g *Graph) DropCaches() {
	g.reads, g.summaries = map[Read]*markedRead{}, map[summaryKey]*flow{}
	g.frames, g.lineages = map[frameKey]*frame{}, map[uint64]*ir.Lineage{}
	g.unsolved, g.stale, g.collected, g.idle = nil, nil, nil, nil
	for _, shared := range g.answers {
		*shared = *newAnswers()
	}
}

// Summary returns the effect summaries of the traced program.
func (tr *Tracer) Summary() Effects { return tr.graph.summary }

// Resolver returns the resolver of the traced program.
func (tr *Tracer) Resolver() *Resolver { return tr.graph.Resolver }
