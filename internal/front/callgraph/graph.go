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
		soleFuncs:       map[*ir.Value]string{},
		products:        map[*ir.Value][]string{},
		receiverMethods: map[*ir.Node][]string{},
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
func (p *Graph) Implementations(method string) []string { return p.impls[method] }

// AllImplementations yields each interface method with its implementations, in
// no particular order.
func (p *Graph) AllImplementations() iter.Seq2[string, []string] { return maps.All(p.impls) }

// LibraryMethod returns the catalog entry of a library method that implements
// the interface method, or nil.
func (p *Graph) LibraryMethod(method string) *catalog.Entry { return p.implEntries[method] }

// UnreadImplementations returns the library methods without a body that implement the
// interface method.
func (p *Graph) UnreadImplementations(method string) []string { return p.unread[method] }

// IsOpen reports whether the interface method may have implementations other
// than those returned by [Graph.Implementations].
func (p *Graph) IsOpen(method string) bool { return p.open[method] }

// FuncsIn returns the functions assigned directly to a field, variable or parameter.
func (p *Graph) FuncsIn(location string) []string { return p.funcsIn[location] }

// AllFuncsIn yields each location with the result of [Graph.FuncsIn], in no
// particular order.
func (p *Graph) AllFuncsIn() iter.Seq2[string, []string] { return maps.All(p.funcsIn) }

// IndirectFuncsIn is like [Graph.FuncsIn] but also follows captured variables,
// maps, interface calls and call results.
func (p *Graph) IndirectFuncsIn(location string) []string { return p.indirectFuncs[location] }

// HandlerMethods returns the methods that implement a handler type of the catalog.
func (p *Graph) HandlerMethods(handlerType string) []string { return p.handlerMethods[handlerType] }

// HandlerLikeFuncs returns the functions that have the signature of the handler
// type's method and take a delivery.
func (p *Graph) HandlerLikeFuncs(handlerType string) []string { return p.handlerLike[handlerType] }

// MediatorHandlers returns the methods to which a mediator dispatches requests
// of the given type.
func (p *Graph) MediatorHandlers(requestType string) []string { return p.mediated[requestType] }

// Callers returns the functions that call fn or pass it as an argument, sorted,
// with one element for each such call.
func (p *Graph) Callers(fn string) []string { return p.callers[fn] }

// AllCallers yields each function with the result of [Graph.Callers], in no
// particular order.
func (p *Graph) AllCallers() iter.Seq2[string, []string] { return maps.All(p.callers) }

// DirectCallers returns the functions that call fn, in program order.
func (p *Graph) DirectCallers(fn string) []string { return p.directCallers[fn] }

// ResolveIn is like [Graph.Resolve] for a call in f. It also resolves calls of
// f's parameters.
func (p *Graph) ResolveIn(f *ir.Func, n *ir.Node) Callees {
	t := p.Resolve(n)
	if n.Dynamic != nil && n.Static == "" {
		t.Symbols = p.DirectFuncs(n.Dynamic, f.Symbol)
	}
	return t
}

// MayCall reports whether n may call the function with the given symbol.
func (p *Graph) MayCall(f *ir.Func, n *ir.Node, symbol string) bool {
	return slices.Contains(p.PossibleCallees(f, n), symbol)
}

// PossibleCallees returns the functions that n may call, including those reached
// through mediators, remote calls and indirect function values.
func (p *Graph) PossibleCallees(f *ir.Func, n *ir.Node) []string {
	if n.MediatorRequest() != "" {
		return p.mediated[n.MediatorRequest()]
	}
	if servers := p.servers[n]; servers != nil {
		return servers
	}
	if n.Dynamic != nil && n.Static == "" {
		return p.PossibleFuncs(n.Dynamic, f.Symbol)
	}
	return p.Resolve(n).Symbols
}

// Omitted returns the possible callees of the call n in f that are not in the
// graph because there are more than [limit.Implementations].
func (p *Graph) Omitted(f *ir.Func, n *ir.Node) []string {
	if n.Iface != "" {
		return p.omitted[n.Iface+"."+n.Method]
	}
	v := n.Dynamic.Unwrap()
	return p.omitted[v.LocationKey(f.Symbol)]
}
