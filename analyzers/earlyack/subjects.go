package earlyack

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file lists the calls whose failure must keep a message from being acknowledged.

// A subjectSearch collects the paths to those calls from one function.
type subjectSearch struct {
	*checker
	found []paths.Witness
	// below holds the paths from each visited function.
	below map[*ir.Func][]paths.Witness
}

// subjectsOf returns the paths from f to the calls that do or decide the work of a message.
func (c *checker) subjectsOf(f *ir.Func) []paths.Witness {
	return c.subjects.Get(f, func(f *ir.Func) []paths.Witness {
		search := subjectSearch{checker: c, below: map[*ir.Func][]paths.Witness{}}
		search.visit(f, nil)
		return search.found
	})
}

func (c *subjectSearch) visit(f *ir.Func, callers []ir.Call) {
	if below, seen := c.below[f]; seen {
		if len(below) > 0 && len(c.found) > limit.OutcomeSubjects.Max() { // one stands for all, so the search stays linear
			below = below[max(slices.IndexFunc(below, isWrite), 0):][:1]
		}
		for _, w := range below {
			c.found = append(c.found, paths.Witness{Path: slices.Concat(callers, w.Path), Effect: w.Effect})
		}
		return
	}
	c.below[f] = nil
	start := len(c.found)
	for n := range f.Calls() {
		if at := (ir.Call{Func: f, Node: n}); len(callers) > 0 || !isSetup(at) {
			c.visitCall(at, callers)
		}
	}
	for _, w := range c.found[start:] {
		c.below[f] = append(c.below[f], paths.Witness{Path: w.Path[len(callers):], Effect: w.Effect})
	}
}

func (c *subjectSearch) visitCall(at ir.Call, callers []ir.Call) {
	n, path := at.Node, append(slices.Clip(callers), at)
	if c.onlyCleansUp(at) {
		return
	}
	if e := c.effectThatMayFail(at); e != nil || writesKey(at) || testsShutdown(at) {
		c.found = append(c.found, paths.Witness{Path: path, Effect: e})
		return
	}
	if isPrecondition(at) {
		c.found = append(c.found, paths.Witness{Path: path, Effect: precondition})
	}
	callees := c.pass.Callees(n)
	runsHandler := c.callsGivenHandler(at)
	if n.CallsParameter() && !runsHandler && c.isSuppliedBy(at, callers) {
		return // the callback is visited from the call that passes it
	}
	if len(callees) == 0 && (runsHandler || c.doesWork(at) && c.isWorkCallback(at.Func, n)) { // a handler that was not found
		c.found = append(c.found, paths.Witness{Path: path})
		for _, g := range c.p.IR.Lookup(c.p.Calls.PossibleCallees(at.Func, n)...) {
			if c.isMiddleware(g) {
				c.visit(g, path)
			}
		}
	}
	for _, g := range callees {
		_, isRoot := c.p.Handlers.Root(g.Symbol)
		switch {
		case !isRoot && n.Static == "" && c.isMiddleware(g):
			c.visit(g, path)
		case c.p.Summary.Reach(g.Symbol)&(durableKinds|ir.Reads|ir.Transacts|ir.CallsParam|ir.AccessesDurableKeys) == 0 && !c.givenHandlers.Within(g) && !c.preconditions.Within(g):
		case isRoot && g.Any(receivesMessage): // it has messages of its own
		case isRoot && n.Static == "" && n.ErrResult: // it is assessed on its own, up to its result
			c.found = append(c.found, paths.Witness{Path: path})
		case !paths.SameService(at.Func.Package, g.Package):
		case guard.IsInboxDo(g): // it discards only the errors of a duplicate
		default:
			c.visit(g, path)
		}
	}
}

// isMiddleware reports whether f passes a message on to a function that it wraps, and is not assessed
// as a handler. It may still drop the error of that function.
func (c *checker) isMiddleware(f *ir.Func) bool {
	wraps := func(at ir.Call) bool {
		return guard.CallsWrappedHandler(at.Node) && c.doesWork(at) || c.givenHandlers.At(at)
	}
	return slices.ContainsFunc(c.p.IR.Lookup(c.p.Handlers.UnwrapMethodValue(f.Symbol)...), func(g *ir.Func) bool {
		return !c.p.IsHandler(g) && c.p.IR.Own[g.Package] && slices.ContainsFunc(g.CallSites(), wraps)
	})
}

// callsGivenHandler reports whether a call runs a handler that its function was given, and which may fail.
func (r rule) callsGivenHandler(at ir.Call) bool {
	n := at.Node
	isHandler := func(symbol string) bool {
		return slices.ContainsFunc(r.p.IR.Lookup(r.p.Handlers.UnwrapMethodValue(symbol)...), r.p.IsHandler)
	}
	takesInput := n.ErrResult && n.CallsParameter() && len(n.Args) > 0
	return r.callsDecorated(at) || takesInput && slices.ContainsFunc(r.p.Calls.PossibleCallees(at.Func, n), isHandler)
}

// callsDecorated reports whether a call runs the handler for which an enclosing function returns a replacement:
//
//	func logged(next Handler) Handler { return func(m Message) error { return next(m) } }
func (r rule) callsDecorated(at ir.Call) bool {
	n, callee := at.Node, at.Node.Dynamic
	if n.Iface != "" && n.Recv {
		callee = n.Args[0]
	}
	for callee != nil && callee.Kind == ir.ValueCell {
		callee = callee.Of[0]
	}
	if !n.ErrResult || n.DataResult || callee == nil || callee.Kind != ir.ValueFree {
		return false
	}
	for f := r.p.IR.Funcs[at.Func.Parent]; f != nil; f = r.p.IR.Funcs[f.Parent] {
		for _, param := range f.Params {
			if param.Name == at.Func.Free[callee.Index].Name {
				return slices.Contains(f.Results, param.Type)
			}
		}
	}
	return false
}

// testsShutdown reports whether a call asks if a context has ended, while a message is being handled.
func testsShutdown(at ir.Call) bool {
	n := at.Node
	receivesLater := func(m *ir.Node) bool { return receivesMessage(m) && !cfg.GraphOf(at.Func).AlwaysPrecedes(m, n) }
	return n.Iface == "context.Context" && (n.Method == "Err" || n.Method == "Done") && !at.Func.Any(receivesLater)
}

// onlyCleansUp reports whether a call is deferred and neither does work nor ends a transaction, as the
// release of a lock.
func (c *checker) onlyCleansUp(at ir.Call) bool {
	n := at.Node
	return n.Kind == ir.NodeDefer && len(n.Effects) == 0 && !c.doesWork(at) &&
		!c.p.Summary.AnyReaches(c.p.Calls.PossibleCallees(at.Func, n), durableKinds|ir.Transacts|ir.CallsParam)
}

func passesClosure(at ir.Call) bool { return slices.ContainsFunc(at.Node.Args, (*ir.Value).IsFunc) }

// isSuppliedBy reports whether one of callers has passed the function that the call at runs.
func (c *checker) isSuppliedBy(at ir.Call, callers []ir.Call) bool {
	possible := c.p.Calls.PossibleCallees(at.Func, at.Node)
	return slices.ContainsFunc(callers, func(caller ir.Call) bool {
		if len(possible) == 0 { // there are too many to list
			return passesClosure(caller)
		}
		return slices.ContainsFunc(c.pass.Callees(caller.Node), func(f *ir.Func) bool { return slices.Contains(possible, f.Symbol) })
	})
}

// effectThatMayFail returns an effect of the call that changes or reads durable state, or nil.
func (c *checker) effectThatMayFail(at ir.Call) *ir.Effect {
	n := at.Node
	if cannotFail(n) && !n.HasEffect(func(e *ir.Effect) bool { return e.Confirm == "async" }) { // the broker may still refuse that
		return nil
	}
	effects := c.p.Recovery.EffectsOf(at)
	for i := range effects {
		switch e := &effects[i]; {
		case e.Kind == catalog.Begin && !n.ErrIgnored: // an untested begin ends in a panic
			return e
		case e.Kind == catalog.Bind && n.ErrResult && !n.ErrIgnored && !passesClosure(at): // it connects, or prepares a statement
			return e
		case e.Kind == catalog.Commit, e.Kind == catalog.Read:
			return e
		case ir.KindOf(e)&durableKinds != 0 && !store.AuxiliaryReason(e).IsSafe() && !isQueued(n):
			return e
		}
	}
	return nil
}

// cannotFail reports whether the call n has no result that could tell of a failure.
func cannotFail(n *ir.Node) bool { return !n.ErrResult && !n.DataResult && !n.BoolResult }

// isOnlyQueued reports whether w is a publish that only its broker can make fail; see outputs.go.
func isOnlyQueued(w paths.Witness) bool {
	return w.Effect != nil && (w.Effect.Kind == catalog.PublishChannel || cannotFail(w.Leaf()))
}

// isQueued reports whether n only adds a statement to a batch, which reports its failure later.
func isQueued(n *ir.Node) bool { return n.Entry != nil && n.Entry.Symbol.Name == "Queue" }

// isWrite reports whether w is a write to the database that may be the work of a message.
func isWrite(w paths.Witness) bool {
	e := w.Effect
	if !hasKind(w, catalog.Write) || e.ByName { // only a name suggests a write
		return false
	}
	return !e.IsAuxiliary() && !recordsMessageID(e)
}

func hasKind(w paths.Witness, kind catalog.Kind) bool {
	return w.Effect != nil && w.Effect.Kind == kind
}

// isSetup reports whether a call runs before the receive loop of its function.
func isSetup(at ir.Call) bool {
	receivesLater := func(n *ir.Node) bool {
		return n.InLoop && receivesMessage(n) && cfg.GraphOf(at.Func).Before(at.Node, n)
	}
	return !at.Node.InLoop && at.Func.Message < 0 && at.Func.Any(receivesLater)
}
