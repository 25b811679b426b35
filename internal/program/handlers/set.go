package handlers

import (
	"iter"
	"maps"
	"slices"
	"sync"

	"github.com/deliverylint/deliverylint/internal/base/crash"
	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/front/callgraph"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/program/worker"
)

// A Set holds the message handlers of a program, by function symbol.
// It is read-only.
type Set struct {
	prog     *ir.Program
	calls    *callgraph.Graph
	summary  *summary.Table
	outcomes *outcome.Evaluator
	values   *valueflow.Graph
	workers  *worker.Set

	roots      map[string]Handler
	dispatched map[string]Handler
	declared   map[string]Handler
	delegates  map[string]Handler
	viewers    map[string]Handler
	dead       map[string]Handler
	presumed   func() map[string]*ir.Func // see PresumedFor

	routes routeTable
	// endpointsBehind holds the endpoints of the routes that have each middleware.
	endpointsBehind map[string][]string
	// hasWebhookName holds the endpoints whose name or route suggests a webhook.
	hasWebhookName map[string]bool

	// startup holds the calls that run before the receive loop of their function.
	startup      map[*ir.Node]bool
	takeovers    memo.Search[string, bool] // see mayTakeOverWork
	reached      map[string]bool
	reach        *reachSearch
	feeding      map[string]bool // the envelopes whose feeders are being searched
	contexts     map[string]Context
	valueCallers func() map[string][]string // see indirectCallers
	channelEnds  func() []channelEnd
	sendsTo      func() map[*ir.Node][]ir.Call // see indexSends
	sources      func() map[string]*receiver
	unsent       func() map[string]UnsentJob // see findUnsent
	takers       func() *takerIndex
	// providers holds the consumer constructors whose results are returned, by library.
	providers memo.Map[string, []ir.Call]
	// shared holds the calls with a shared mode, and subscriptions those with a mode of their own, by broker.
	shared, subscriptions memo.Map[string, []ir.Call]
	// declarations holds the calls that configure a named consumer, by library.
	declarations memo.Map[string, []ir.Call]
	// individual caches AcksIndividually, which is called only once discovery has ended.
	individual memo.Map[*ir.Func, bool]
}

// Find discovers the handlers of prog. The types are the handler interfaces of
// the libraries that the program imports.
func Find(prog *ir.Program, calls *callgraph.Graph, effects *summary.Table, outcomes *outcome.Evaluator, types []catalog.HandlerType) *Set {
	p := &Set{
		prog:           prog,
		calls:          calls,
		summary:        effects,
		outcomes:       outcomes,
		roots:          map[string]Handler{},
		dispatched:     map[string]Handler{},
		declared:       map[string]Handler{},
		delegates:      map[string]Handler{},
		viewers:        map[string]Handler{},
		dead:           map[string]Handler{},
		hasWebhookName: map[string]bool{},
		startup:        map[*ir.Node]bool{},
		feeding:        map[string]bool{},
		reached:        map[string]bool{},
		contexts:       map[string]Context{},
	}
	p.values = valueflow.NewGraph(prog, calls, effects, p)
	p.workers = worker.Find(prog, calls, effects, p.values.Resolver)
	p.sendsTo = sync.OnceValue(p.indexSends)
	p.sources, p.presumed = sync.OnceValue(p.findSources), sync.OnceValue(p.findPresumed)
	p.valueCallers, p.channelEnds = sync.OnceValue(p.indirectCallers), sync.OnceValue(p.findChannelEnds)
	p.unsent, p.takers = sync.OnceValue(p.findUnsent), sync.OnceValue(p.indexTakers)
	p.markHandlers(types)
	p.reach = nil
	p.propagateContexts()
	return p
}

// Root returns the handler for fn if a library calls fn with deliveries, or
// fn receives them in a loop.
func (set *Set) Root(fn string) (Handler, bool) {
	h, ok := set.roots[fn]
	return h, ok
}

// Dispatched returns the handler for fn if another handler dispatches deliveries
// to it through a function value or an interface. It is acknowledged like its caller.
func (set *Set) Dispatched(fn string) (Handler, bool) {
	h, ok := set.dispatched[fn]
	return h, ok
}

// Declared returns the handler for fn if an annotation says that handlers in
// packages that were not read call it.
func (set *Set) Declared(fn string) (Handler, bool) {
	h, ok := set.declared[fn]
	return h, ok
}

// IsDelegate reports whether fn is among the functions of [Set.AllDelegates].
func (set *Set) IsDelegate(fn string) bool {
	_, ok := set.delegates[fn]
	return ok
}

// AllRoots yields the handlers of [Set.Root], sorted by symbol.
func (set *Set) AllRoots() iter.Seq2[string, Handler] { return sorted(set.roots) }

// AllDispatched yields the handlers of [Set.Dispatched], sorted by symbol.
func (set *Set) AllDispatched() iter.Seq2[string, Handler] { return sorted(set.dispatched) }

// AllDelegates yields the other functions that handlers call with a delivery,
// sorted by symbol. They are listed for users; rules treat them as ordinary callees.
func (set *Set) AllDelegates() iter.Seq2[string, Handler] { return sorted(set.delegates) }

// AllViewers yields the receive loops with no known durable effect, such as
// those that stream messages to a client, sorted by symbol.
func (set *Set) AllViewers() iter.Seq2[string, Handler] { return sorted(set.viewers) }

// AllDead yields the functions that would be handlers if a program ran them, sorted by symbol.
func (set *Set) AllDead() iter.Seq2[string, Handler] { return sorted(set.dead) }

func sorted(m map[string]Handler) iter.Seq2[string, Handler] {
	return func(yield func(string, Handler) bool) {
		var fn string
		defer crash.Blame(&fn)
		for _, fn = range slices.Sorted(maps.Keys(m)) {
			if !yield(fn, m[fn]) {
				return
			}
		}
	}
}

// Reaches reports whether fn may run while a delivery is being handled.
func (set *Set) Reaches(fn string) bool { return set.reached[fn] }

// Context returns the kinds of entry point from which fn is run.
func (set *Set) Context(fn string) Context { return set.contexts[fn] }

// IsStoredParam implements [valueflow.Handlers].
func (set *Set) IsStoredParam(f *ir.Func, index int) bool {
	return slices.Contains(set.declared[f.Symbol].Stored, index) || slices.Contains(set.roots[f.Symbol].Stored, index)
}

// Values returns the value-flow graph, in which deliveries enter at the handlers of set.
func (set *Set) Values() *valueflow.Graph { return set.values }

// WrapsReceive reports whether f receives a delivery or a batch and leaves it to its caller.
func (set *Set) WrapsReceive(f *ir.Func) bool {
	_, handles := set.roots[f.Symbol]
	return !handles && set.wrappedReceive(f).Node != nil
}
