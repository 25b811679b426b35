package handlers

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/crash"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// findDispatchTargets finds the functions to which handlers dispatch a delivery
// through a table, field or interface. See [dispatchSearch.dispatchesTo] for the conditions.
func (set *Set) findDispatchTargets() {
	a := valueflow.NewTracer(set.values)
	roots := slices.Sorted(maps.Keys(set.roots))
	slices.SortStableFunc(roots, func(s, t string) int { // prefer a receive loop to its wrapper
		return cmp.Or(ir.Btoi(set.roots[s].isAssumed())-ir.Btoi(set.roots[t].isAssumed()),
			ir.Btoi(set.roots[t].Receive != nil)-ir.Btoi(set.roots[s].Receive != nil))
	})
	for _, s := range roots {
		if h := set.roots[s]; h.Discovery != ByWebhook && h.Symbol != "" {
			d := dispatchSearch{p: set, a: a, root: h, into: set.dispatched, seen: map[string]bool{}}
			d.follow(s, nil, nil)
		}
	}
	roots = slices.DeleteFunc(roots, func(s string) bool { return set.roots[s].Symbol == "" })
	for _, s := range roots {
		d := dispatchSearch{p: set, a: a, root: set.roots[s], into: set.delegates, seen: map[string]bool{}}
		d.followDelegates(s)
		if d.root.Discovery == ByWebhook {
			clear(d.seen)
			d.follow(s, nil, nil)
		}
	}

	for _, s := range slices.Sorted(maps.Keys(set.dispatched)) {
		d := dispatchSearch{p: set, a: a, root: set.dispatched[s], into: set.delegates, seen: map[string]bool{}}
		d.followDelegates(s)
	}
}

// dispatchSearch finds the dispatch targets of one handler.
type dispatchSearch struct {
	// into receives the targets found.
	into map[string]Handler

	p    *Set
	a    *valueflow.Tracer
	root Handler
	seen map[string]bool
}

// follow searches the function that path leads to. params describes its arguments.
func (d *dispatchSearch) follow(symbol string, path []ir.Call, params []ir.Argument) {
	defer crash.Blame(&symbol)
	f, key := d.p.prog.Funcs[symbol], symbol
	if len(params) > 0 {
		key += fmt.Sprint(params)
	}
	if f == nil || d.seen[symbol] || d.seen[key] {
		return
	}
	d.seen[key] = true
	for n := range f.Calls() {
		if n.Entry != nil || !cfg.MayRunWith(f, n, params) {
			continue
		}
		to, args := append(slices.Clip(path), ir.Call{Func: f, Node: n}), n.Arguments(params)
		for _, t := range d.libraryCallbacks(f, n) {
			d.follow(t, to, nil)
		}
		for _, t := range d.a.Callees(f, n) {
			switch {
			case !d.p.reached[t] && n.Static == "" && n.Iface == "": // the callback of another caller
			case d.p.rejects(t, args):
			case d.dispatchesTo(f, n, t):
				messages := d.messageArgs(to)
				for _, own := range d.p.UnwrapMethodValue(t) {
					switch {
					case d.p.isAdapter(own):
					case n.Reflective:
						d.markWithParams(own, to, messageParams(d.p.prog.Funcs[own], ByRegistration))
					default:
						d.markWithParams(own, to, shiftForReceiver(messages, own != t))
					}
					if own == t {
						d.follow(own, to, args)
					} else {
						d.follow(own, to, nil)
					}
				}
			case d.p.prog.Funcs[t].Synthetic, d.p.prog.Funcs[t].Parent == symbol,
				(n.Iface == "" || heuristic.HandlerMethod.Matches(n.Method)) && d.mayForward(to):
				d.follow(t, to, args)
			}
		}
	}
}

// rejects reports whether a function skips all of its work for the given arguments, as the
// handlers of a command bus do for other commands.
func (set *Set) rejects(symbol string, params []ir.Argument) bool {
	if len(params) == 0 {
		return false
	}
	f, excluded := set.prog.Funcs[symbol], false
	for n := range f.Calls() {
		switch {
		case f.Synthetic && set.prog.Funcs[n.Static] != nil:
			return set.rejects(n.Static, n.Arguments(params))
		case !cfg.MayRunWith(f, n, params):
			excluded = true
		case len(n.Effects) > 0, n.CallsFuncValue(), slices.ContainsFunc(n.Args, (*ir.Value).IsFunc),
			slices.ContainsFunc(set.calls.PossibleCallees(f, n), set.summary.IsRelevant):
			return false
		}
	}
	return excluded && !f.Any(func(n *ir.Node) bool { return len(n.Sent()) > 0 })
}

// mayForward reports whether the last call of path may bring the delivery closer to its
// handler. Below the root, a call that is given stored data and no delivery is already
// a part of the work.
func (d *dispatchSearch) mayForward(path []ir.Call) bool {
	at := path[len(path)-1]
	if len(path) == 1 || len(at.Node.ArgLineage) == 0 || HasMessageArg(at.Node) {
		return true
	}
	return !slices.ContainsFunc(at.Node.ArgLineage[ir.Btoi(at.Node.Recv):], func(o *ir.Lineage) bool {
		return d.a.Local(at.Func, o).Has(ir.FromStored)
	})
}

// libraryCallbacks returns the closures of f that n passes to an unanalyzed
// function, such as a retry helper. They are assumed to run immediately.
func (d *dispatchSearch) libraryCallbacks(f *ir.Func, n *ir.Node) []string {
	if n.Static == "" || d.p.prog.Funcs[n.Static] != nil {
		return nil
	}
	var out []string
	for _, v := range n.Args {
		if v != nil && v.Kind == ir.ValueClosure && d.p.prog.Funcs[v.Name] != nil && d.p.prog.Funcs[v.Name].Parent == f.Symbol {
			out = append(out, v.Name)
		}
	}
	return out
}

// dispatchesTo reports whether the indirect call n passes the delivery to target
// for handling.
func (d *dispatchSearch) dispatchesTo(f *ir.Func, n *ir.Node, target string) bool {
	g := d.p.prog.Funcs[target]
	named := heuristic.IsHandlerFuncName(baseName(g))
	switch {
	case n.Static != "":
		return false
	case handlesFailure(g):
		return false
	case !named && len(g.Results) == 1 && g.BoolResult == 0 && d.p.summary.Reach(target)&(durable|ir.Receives|ir.CallsParam) == 0:
		return false // a filter
	case n.Reflective && d.root.Discovery == ByWebhook && len(d.a.NonHandlerCallers(f)) > 0:
		return false // a bus that other endpoints use too
	case n.Reflective:
		return returnsOnlyStatus(g) && d.p.summary.Reach(target)&durable != 0
	case d.root.Discovery == ByWebhook && d.p.summary.Reach(target)&durable == 0:
		return false
	case d.root.Discovery == ByWebhook && !named && (n.Iface != "" || len(d.a.Callees(f, n)) < 2):
		return false // a service or a callback, as opposed to an entry of a table
	case n.Iface == "" && !named && !returnsOnlyStatus(g) && !takesDeliveries(g):
		return false // a decoder or lookup
	case n.Iface != "" && !heuristic.HandlerMethod.Matches(n.Method) && !hasHandlerSignature(g, n.Method):
		return false
	case g.Parent == "" || takesDeliveries(g):
	case d.p.reached[g.Parent]:
		return false // a callback that is created during a delivery, such as that of a transaction
	case d.p.summary.Reach(target)&durable == 0:
		return false // a closure that only decodes the message and passes it on
	}
	return d.passesMessage(f, n)
}

// handlesFailure reports whether f is given an error or the response to an outgoing request,
// as a callback that logs, classifies or parses a failure is.
func handlesFailure(f *ir.Func) bool {
	return slices.ContainsFunc(f.Params[ir.Btoi(f.Method):], func(q ir.Param) bool {
		return q.Type == "error" || q.Type == "Response" && !q.Record && !q.Interface
	})
}

// returnsOnlyStatus reports whether f returns only errors or a bool, unlike a
// decoder or lookup.
func returnsOnlyStatus(f *ir.Func) bool {
	for i, t := range f.Results {
		if i != f.ErrResult && i != f.BoolResult && !heuristic.ErrorType.Matches(t) {
			return false
		}
	}
	return true
}

// isAdapter reports whether a function's only call is to a supplied function value.
func (set *Set) isAdapter(symbol string) bool {
	var calls int
	f := set.prog.Funcs[symbol]
	for n := range f.Calls() {
		if calls++; !n.CallsFuncValue() {
			return false
		}
	}
	return calls == 1
}

// UnwrapMethodValue returns the methods behind a method value or method expression
// wrapper, or else symbol itself.
func (set *Set) UnwrapMethodValue(symbol string) []string {
	if !strings.HasSuffix(symbol, "$bound") && !strings.HasSuffix(symbol, "$thunk") {
		return []string{symbol}
	}
	var out []string
	for n := range set.prog.Funcs[symbol].Calls() {
		out = append(out, set.calls.Resolve(n).Symbols...)
	}
	return out
}

// passesMessage reports whether an argument of n depends on the message.
func (d *dispatchSearch) passesMessage(f *ir.Func, n *ir.Node) bool {
	return slices.ContainsFunc(n.ArgLineage, func(o *ir.Lineage) bool { return d.a.Of(f, o).Has(ir.FromMessage) })
}

// messageArgs returns the indices of the last call's arguments that depend on the
// message and not on stored state.
func (d *dispatchSearch) messageArgs(path []ir.Call) []int {
	var out []int
	for i, o := range path[len(path)-1].Node.ArgLineage {
		if from := d.a.At(path, o); from.Has(ir.FromMessage) && !from.Has(ir.FromStored) {
			out = append(out, i)
		}
	}
	return out
}

// shiftForReceiver returns a copy of the parameter indices in list, incremented if
// bound is set.
func shiftForReceiver(list []int, bound bool) []int {
	out := slices.Clone(list)
	for i := range out {
		out[i] += ir.Btoi(bound)
	}
	return out
}

// markWithParams records the target of path and the parameters that carry its delivery.
func (d *dispatchSearch) markWithParams(symbol string, path []ir.Call, messages []int) {
	_, before := d.into[symbol]
	d.mark(symbol)
	if h, ok := d.into[symbol]; ok && !before {
		h.Messages = messages
		d.into[symbol] = d.p.behind(h, path)
	}
}

func (d *dispatchSearch) mark(symbol string) {
	if h, ok := d.p.roots[symbol]; ok {
		if !h.isAssumed() || d.root.isAssumed() {
			return
		}
		if d.root.Ack == "" && h.Ack != "" {
			return // the annotation says more than the source
		}
		delete(d.p.roots, symbol) // the source takes precedence over the annotation
	}
	_, dispatched := d.p.dispatched[symbol]
	if earlier, ok := d.into[symbol]; ok && earlier.Ack == "" && d.root.Discovery == ByDirective {
		earlier.Ack, earlier.OnError = d.root.Ack, d.root.OnError
		d.into[symbol] = earlier
	} else if !ok && !dispatched {
		h := d.root
		h.Symbol, h.Receive, h.Loop = symbol, nil, nil
		d.into[symbol] = h
	}
}

// followDelegates records the functions that a handler or its closures call to
// handle the delivery.
func (d *dispatchSearch) followDelegates(symbol string) {
	defer crash.Blame(&symbol)
	f := d.p.prog.Funcs[symbol]
	if f == nil || d.seen[symbol] {
		return
	}
	d.seen[symbol] = true
	cases := d.switchCases(f)
	for n := range f.Calls() {
		if n.Entry != nil {
			continue
		}
		for _, t := range d.a.Callees(f, n) {
			switch {
			case d.delegatesTo(f, n, t), cases[n] == t:
				d.mark(t)
				d.followDelegates(t)
			case d.routesThrough(f, n, t):
				d.followDelegates(t)
			}
		}
		for _, v := range append([]*ir.Value{n.Dynamic}, n.Args...) {
			if v != nil && v.Kind == ir.ValueClosure && d.p.prog.Funcs[v.Name] != nil {
				d.followDelegates(v.Name)
			}
		}
	}
}

// delegatesTo reports whether target handles the delivery passed by n: it takes the
// delivery itself and has a durable effect, or is named like a handler.
func (d *dispatchSearch) delegatesTo(f *ir.Func, n *ir.Node, target string) bool {
	g := d.p.prog.Funcs[target]
	isDeclared := g != nil && !g.Synthetic && g.Parent == ""
	if !isDeclared || n.Kind == ir.NodeDefer || d.p.isAdapter(target) {
		return false
	}
	name := baseName(g)
	if heuristic.FailureHandlerFunc.Matches(name) || d.parses(g) {
		return false
	}
	whole := hasHandlerSignature(g, name) && d.p.summary.Reach(target)&(durable|ir.CallsParam) != 0
	return (whole || heuristic.IsHandlerFuncName(name) || d.isRegistered(f, n, g)) && d.passesMessage(f, n)
}

// hasHandlerSignature reports whether g takes deliveries and returns only a status. Utilities
// for messages have that signature too, and are recognized by name.
func hasHandlerSignature(g *ir.Func, name string) bool {
	return takesDeliveries(g) && returnsOnlyStatus(g) && !heuristic.MessageUtilityMethod.Matches(name)
}

// parses reports whether g only turns a part of a webhook's request into data.
func (d *dispatchSearch) parses(g *ir.Func) bool {
	return d.root.Discovery == ByWebhook && !returnsOnlyStatus(g) && d.p.summary.Reach(g.Symbol)&(durable|ir.CallsParam) == 0
}

// isRegistered reports whether g is one of several methods among which the message selects,
// through a registry or by its own type:
//
//	d.appliers[e.Type].Apply(ctx, e)
//	decode(m).Run(ctx)
func (d *dispatchSearch) isRegistered(f *ir.Func, n *ir.Node, g *ir.Func) bool {
	if n.Iface == "" || len(d.a.Callees(f, n)) < 2 || heuristic.MessageUtilityMethod.Matches(n.Method) || !d.p.mayHandleCase(g) {
		return false
	}
	return n.Args[0].IsElement() || len(n.ArgLineage) > 0 && d.a.Of(f, n.ArgLineage[0]).Has(ir.FromMessage)
}

// routesThrough reports whether target, which n passes the message to, may select a handler
// for it. Such a function switches on the message, or is in the package of its caller and calls
// one that is named like a handler.
func (d *dispatchSearch) routesThrough(f *ir.Func, n *ir.Node, target string) bool {
	g := d.p.prog.Funcs[target]
	callsHandler := func(call *ir.Node) bool {
		return d.p.prog.Funcs[call.Static] != nil && heuristic.IsHandlerFuncName(calleeName(call))
	}
	if g == nil || !returnsOnlyStatus(g) {
		return false
	}
	return (g.Package == f.Package && g.Any(callsHandler) || len(d.switchCases(g)) > 0) && d.passesMessage(f, n)
}

// switchCases returns the calls to which a switch on the message hands it, with their callees.
// A case with several steps does the work itself.
//
//	switch e.Type {
//	case "paid":     return s.credit(e)
//	case "refunded": return s.debit(e)
//	}
func (d *dispatchSearch) switchCases(f *ir.Func) map[*ir.Node]string {
	cases, callees := map[*ir.Node]string{}, map[string]bool{}
	for i := range f.Blocks {
		test := f.Blocks[i].If
		if test == nil || len(test.Excludes) == 0 || test.TestsError() {
			continue
		}
		if test.From != nil && !d.a.Of(f, test.From).Has(ir.FromMessage) {
			continue // a switch on something other than the message
		}
		graph := cfg.GraphOf(f)
		var steps []*ir.Node
		for n := range f.Calls() {
			if d.p.doesWork(f, n) && graph.Dominates(f.Blocks[i].Succs[test.CaseSide], graph.BlockOf(n)) {
				steps = append(steps, n)
			}
		}
		if len(steps) != 1 || !d.passesMessage(f, steps[0]) {
			continue
		}
		if targets := d.a.Callees(f, steps[0]); len(targets) == 1 && d.p.mayHandleCase(d.p.prog.Funcs[targets[0]]) {
			cases[steps[0]], callees[targets[0]] = targets[0], true
		}
	}
	if len(callees) < 2 {
		return nil
	}
	return cases
}

// mayHandleCase reports whether f is business logic that writes, and not a store or a helper
// for failures.
func (set *Set) mayHandleCase(f *ir.Func) bool {
	switch {
	case f.Synthetic, f.Parent != "":
		return false // not a declared function
	case f.IsStoreMethod(), takesTx(f):
		return false // one step of the work
	case !returnsOnlyStatus(f), handlesFailure(f):
		return false
	}
	return set.summary.Reach(f.Symbol).Has(ir.Writes) && !heuristic.FailureHandlerFunc.Matches(baseName(f))
}

// baseName returns the name of f without its receiver.
func baseName(f *ir.Func) string { return f.Name[strings.LastIndexByte(f.Name, '.')+1:] }
