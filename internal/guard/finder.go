package guard

import (
	"sync"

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
