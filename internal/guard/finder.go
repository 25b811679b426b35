package guard

import (
	"slices"
	"sync"

	"github.com/deliverylint/deliverylint/internal/cfg"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/model"
	"github.com/deliverylint/deliverylint/internal/paths"
	"github.com/deliverylint/deliverylint/internal/valueflow"
	"github.com/deliverylint/deliverylint/internal/verdict"
)

// A Finder finds the checks on a call chain that make a duplicate or late
// delivery harmless. It memoizes its answers and is not safe for concurrent use.
type Finder struct {
	*paths.Chains
	prog *model.Program
	// from traces data dependence; deciding also traces the branches that decide
	// a boolean result.
	from, deciding *valueflow.Tracer
	stores         *Checks

	// Memoized answers, by function.
	graphs            map[*ir.Func]*cfg.Graph
	refusing, locking map[string]bool
	claims            map[string]verdict.Reason
	changing          map[string]*footprint
	asking            map[string][][]valueflow.Read
	ignoresPayload    map[string]bool

	// stored returns the values that the program writes to existing rows, by column.
	stored func() map[string][]ColumnWrite

	// safeOnly makes DuplicateGuard skip guards that are only suspected.
	// confirming is such a Finder, created on demand.
	safeOnly   bool
	confirming *Finder
}

// NewFinder returns a Finder for p.
func NewFinder(p *model.Program) *Finder {
	chains := paths.NewChains(p)
	w := &Finder{
		Chains:         chains,
		prog:           p,
		from:           chains.From,
		deciding:       valueflow.NewConditionTracer(p.Values),
		stores:         NewChecks(p),
		graphs:         map[*ir.Func]*cfg.Graph{},
		refusing:       map[string]bool{},
		claims:         map[string]verdict.Reason{},
		locking:        map[string]bool{},
		changing:       map[string]*footprint{},
		asking:         map[string][][]valueflow.Read{},
		ignoresPayload: map[string]bool{},
	}
	w.stored = sync.OnceValue(w.collectColumnWrites)
	return w
}

func (w *Finder) graph(f *ir.Func) *cfg.Graph {
	if w.graphs[f] == nil {
		w.graphs[f] = cfg.NewGraph(f)
	}
	return w.graphs[f]
}

// IgnoresPayload reports whether no argument or branch in the chain's handler
// depends on the message. Such a handler is only a trigger, so delivery order is
// irrelevant.
func (w *Finder) IgnoresPayload(way *paths.Chain) bool {
	return w.HandlerIgnoresPayload(way.Path[0].Func)
}

// HandlerIgnoresPayload reports whether no argument or branch in handler f depends
// on the message.
func (w *Finder) HandlerIgnoresPayload(f *ir.Func) bool {
	if _, ok := w.prog.Handlers.Declared(f.Symbol); ok {
		return false // the comment tells of what is made of a message
	}
	if got, ok := w.ignoresPayload[f.Symbol]; ok {
		return got
	}
	w.ignoresPayload[f.Symbol] = !slices.ContainsFunc(f.Nodes, func(n *ir.Node) bool {
		return n != nil && w.from.OfArgs(f, n).Has(ir.FromMessage)
	}) && !slices.ContainsFunc(f.Blocks, func(b ir.Block) bool {
		return b.Branch != nil && w.from.Of(f, b.Branch.From).Has(ir.FromMessage)
	})
	return w.ignoresPayload[f.Symbol]
}
