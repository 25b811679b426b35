package callgraph

import (
	"iter"
	"maps"
	"slices"
	"sync"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// A Graph resolves the calls of a program. Functions are identified by symbol.
// Only a [Linker] modifies a Graph; callers must not modify returned slices.
type Graph struct {
	prog *ir.Program

	// Keyed by interface method, as "interface.Method".
	impls       map[string][]string
	implEntries map[string]*catalog.Entry
	open        map[string]bool
	unread      map[string][]string

	// Keyed by location: a field, variable, parameter or captured variable.
	funcsIn       map[string][]string
	indirectFuncs map[string][]string
	rewrapped     map[string]bool // only if packages are analyzed apart

	// soleFuncs holds the callee of each called value that has one definition and no
	// entry in funcsIn.
	soleFuncs map[*ir.Value]string
	// soleAdapters holds the location keys of the receivers that can be only one function.
	soleAdapters []string
	// products holds the callees of each other called value that a call returns.
	products map[*ir.Value][]string

	// receiverMethods holds the callees of the interface calls whose receiver
	// types are all known.
	receiverMethods map[*ir.Node][]string

	// candidates and heldCandidates are like impls and receiverMethods, but leave nothing out; see standins.go.
	candidates     map[string][]string
	heldCandidates map[*ir.Node][]string

	// servers holds the results of Servers.
	servers map[*ir.Node][]string
	// omitted holds the callees of the interface methods and locations that
	// exceed limit.Implementations.
	omitted map[string][]string

	// Keyed by handler type of the catalog.
	handlerMethods map[string][]string
	handlerLike    map[string][]string

	mediated      map[string][]string  // by request type
	callers       map[string][]string  // by callee
	directCallers map[string][]string  // by callee
	binaries      map[string]BinarySet // by package

	// setters holds the functions that may assign each unexported pointer or interface field.
	setters map[string][]string
	// alwaysSet holds the interface fields that are never nil.
	alwaysSet map[string]bool
	unwired   memo.Map[*ir.Func, []cfg.Edge]

	edges     Edges
	edgesOnce sync.Once

	handovers     map[string][]ir.Call // by function
	handoversOnce sync.Once

	// live returns the functions and types reachable from an entry point.
	live func() map[string]usage
	// exposedGenerics returns the result of findExposedGenerics.
	exposedGenerics func() map[string]bool
}

func newGraph(prog *ir.Program) *Graph {
	return &Graph{
		prog:            prog,
		impls:           map[string][]string{},
		implEntries:     map[string]*catalog.Entry{},
		omitted:         map[string][]string{},
		open:            map[string]bool{},
		unread:          map[string][]string{},
		funcsIn:         map[string][]string{},
		indirectFuncs:   map[string][]string{},
		rewrapped:       map[string]bool{},
		soleFuncs:       map[*ir.Value]string{},
		products:        map[*ir.Value][]string{},
		receiverMethods: map[*ir.Node][]string{},
		candidates:      map[string][]string{},
		heldCandidates:  map[*ir.Node][]string{},
		servers:         map[*ir.Node][]string{},
		handlerMethods:  map[string][]string{},
		handlerLike:     map[string][]string{},
		mediated:        map[string][]string{},
		callers:         map[string][]string{},
		directCallers:   map[string][]string{},
		binaries:        map[string]BinarySet{},
		setters:         map[string][]string{},
		alwaysSet:       map[string]bool{},
	}
}

// Implementations returns the methods that a call of the interface method may run.
func (g *Graph) Implementations(method string) []string { return g.impls[method] }

// AllImplementations yields each interface method with its implementations, in
// no particular order.
func (g *Graph) AllImplementations() iter.Seq2[string, []string] { return maps.All(g.impls) }

// LibraryMethod returns the catalog entry of a library method that implements
// the interface method, or nil.
func (g *Graph) LibraryMethod(method string) *catalog.Entry { return g.implEntries[method] }

// UnreadImplementations returns the library methods without a body that implement the
// interface method.
func (g *Graph) UnreadImplementations(method string) []string { return g.unread[method] }

// IsOpen reports whether the interface method may have implementations other
// than those returned by [Graph.Implementations].
func (g *Graph) IsOpen(method string) bool { return g.open[method] }

// FuncsIn returns the functions assigned directly to a field, variable or parameter.
func (g *Graph) FuncsIn(location string) []string { return g.funcsIn[location] }

// IndirectFuncsIn is like [Graph.FuncsIn] but also follows captured variables,
// maps, interface calls and call results.
func (g *Graph) IndirectFuncsIn(location string) []string { return g.indirectFuncs[location] }

// HandlerMethods returns the methods that implement a handler type of the catalog.
func (g *Graph) HandlerMethods(handlerType string) []string { return g.handlerMethods[handlerType] }

// HandlerLikeFuncs returns the functions that have the signature of the handler
// type's method and take a delivery.
func (g *Graph) HandlerLikeFuncs(handlerType string) []string { return g.handlerLike[handlerType] }

// MediatorHandlers returns the methods to which a mediator dispatches requests
// of the given type.
func (g *Graph) MediatorHandlers(requestType string) []string { return g.mediated[requestType] }

// Callers returns the functions that call fn or pass it as an argument, sorted,
// with one element for each such call.
func (g *Graph) Callers(fn string) []string { return g.callers[fn] }

// AllCallers yields each function with the result of [Graph.Callers], in no
// particular order.
func (g *Graph) AllCallers() iter.Seq2[string, []string] { return maps.All(g.callers) }

// DirectCallers returns the functions that call fn, in program order.
func (g *Graph) DirectCallers(fn string) []string { return g.directCallers[fn] }

// ResolveIn is like [Graph.Resolve] for a call in f. It also resolves calls of
// f's parameters.
func (g *Graph) ResolveIn(f *ir.Func, n *ir.Node) Callees {
	t := g.Resolve(n)
	if n.Dynamic != nil && n.Static == "" {
		t.Symbols = g.DirectFuncs(n.Dynamic, f.Symbol)
	}
	return t
}

// MayCall reports whether n may call the function with the given symbol.
func (g *Graph) MayCall(f *ir.Func, n *ir.Node, symbol string) bool {
	return slices.Contains(g.PossibleCallees(f, n), symbol)
}

// PossibleCallees returns the functions that n may call, including those reached
// through mediators, remote calls and indirect function values.
func (g *Graph) PossibleCallees(f *ir.Func, n *ir.Node) []string {
	if n.MediatorRequest() != "" {
		return g.mediated[n.MediatorRequest()]
	}
	if servers := g.servers[n]; servers != nil {
		return servers
	}
	if n.Dynamic != nil && n.Static == "" {
		return g.PossibleFuncs(n.Dynamic, f.Symbol)
	}
	return g.Resolve(n).Symbols
}

// Omitted returns the possible callees of the call n in f that are not in the
// graph because there are more than [limit.Implementations].
func (g *Graph) Omitted(f *ir.Func, n *ir.Node) []string {
	if n.Iface != "" {
		return g.omitted[n.Iface+"."+n.Method]
	}
	v := n.Dynamic.Unwrap()
	return g.omitted[v.LocationKey(f.Symbol)]
}
