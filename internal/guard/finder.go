package guard

import (
	"slices"
	"sync"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/model"
	"github.com/deliverylint/deliverylint/internal/paths"
	"github.com/deliverylint/deliverylint/internal/valueflow"
)

// A Finder finds the checks on a call chain that make a duplicate or late
// delivery harmless. It memoizes its answers and is not safe for concurrent use.
type Finder struct {
	*paths.Chains
	prog *model.Program
	// from traces data dependence; deciding also traces the branches that decide
	// a boolean result.
	from, deciding *valueflow.Provenance
	stores         *Dedupe

	// Memoized answers, by function.
	refusing, deduping, locking map[string]bool
	changing                    map[string]*tables
	asking                      map[string][][]valueflow.Read
	ignoresPayload              map[string]bool

	// stored returns the values that the program writes to existing rows, by column.
	stored func() map[string][]Stored
}

// NewFinder returns a Finder for p.
func NewFinder(p *model.Program) *Finder {
	chains := paths.NewChains(p)
	w := &Finder{
		Chains:         chains,
		prog:           p,
		from:           chains.From,
		deciding:       valueflow.NewDeciding(p.Values),
		stores:         NewDedupe(p),
		refusing:       map[string]bool{},
		deduping:       map[string]bool{},
		locking:        map[string]bool{},
		changing:       map[string]*tables{},
		asking:         map[string][][]valueflow.Read{},
		ignoresPayload: map[string]bool{},
	}
	w.stored = sync.OnceValue(w.collectStored)
	return w
}

// Blind: the handler of a way hands nothing of the message on and asks it nothing. It is a
// job that looks for itself what is to do, and has no message that could be late.
func (w *Finder) Blind(way *paths.Way) bool { return w.AsksNothing(way.Path[0].Func) }

// AsksNothing is the same of a handler.
func (w *Finder) AsksNothing(f *ir.Func) bool {
	if _, ok := w.prog.Handlers.Declared(f.Symbol); ok {
		return false // the comment tells of what is made of a message
	}
	if got, ok := w.ignoresPayload[f.Symbol]; ok {
		return got
	}
	w.ignoresPayload[f.Symbol] = !slices.ContainsFunc(f.Nodes, func(n *ir.Node) bool {
		return n != nil && w.from.Given(f, n).Has(ir.FromMessage)
	}) && !slices.ContainsFunc(f.Blocks, func(b ir.Block) bool {
		return b.Fork != nil && w.from.Of(f, b.Fork.From).Has(ir.FromMessage)
	})
	return w.ignoresPayload[f.Symbol]
}
