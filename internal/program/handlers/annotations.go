package handlers

import (
	"cmp"
	"iter"
	"maps"
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/directive"
	"github.com/deliverylint/deliverylint/internal/program/summary"
)

// addAnnotatedHandlers adds the functions annotated as handlers. An annotation with
// an ack mode is ignored if a discovered handler already reaches the function.
func (set *Set) addAnnotatedHandlers() {
	var declared []string
	for f := range set.prog.All() {
		if summary.Annotation(f, directive.Handler) != nil {
			declared = append(declared, f.Symbol)
		}
	}
	if len(declared) == 0 {
		return
	}
	// A comment gives way only to a handler whose mode the source shows.
	resolved := slices.DeleteFunc(slices.Collect(maps.Keys(set.roots)), func(s string) bool { return set.roots[s].Ack == "" })
	read := set.calleePositions(resolved)
	for _, s := range declared {
		f := set.prog.Funcs[s]
		d := summary.Annotation(f, directive.Handler)
		if _, ok := set.roots[s]; !ok && read[f.Pos] && d.Ack != "" {
			continue
		}
		if endpoints := set.endpointsOf(f); len(endpoints) > 0 {
			for _, endpoint := range endpoints {
				set.declareWebhook(endpoint, d)
			}
			continue
		}
		h := Handler{Discovery: ByDirective, Broker: d.Broker, Ack: d.Ack, OnError: d.OnError}
		switch acks := set.findAcks(f); {
		case d.Ack != "":
		case acks.found:
			h.Broker, h.Ack, h.OnError = acks.broker, ir.AckExplicit, ir.Redeliver
			if catalog.OffsetBrokers.Has(acks.broker) {
				h.Ack = ir.AckOffset
			}
		case f.ErrResult >= 0:
			h.Ack, h.OnError = ir.AckReturn, ir.Redeliver
		}
		h.Messages = shiftForReceiver(d.Message, f.Method)
		set.addHandler(s, h)
		if d.Ack != "" {
			set.declareMode(s, h)
		}
	}
}

// endpointsOf returns the functions that serve HTTP requests for f: f itself, or the literals
// that it returns as an http.Handler or the like.
func (set *Set) endpointsOf(f *ir.Func) (endpoints []*ir.Func) {
	if set.isEndpoint(f) || isControllerMethod(f) {
		return []*ir.Func{f}
	}
	for _, result := range f.Returns {
		endpoints = append(endpoints, set.prog.Lookup(set.calls.PossibleFuncs(result, f.Symbol)...)...)
	}
	return slices.DeleteFunc(endpoints, func(g *ir.Func) bool { return g.Parent != f.Symbol || !takesRequest(g) })
}

// declareWebhook makes the endpoint f a webhook, with the mode of d if that has one.
func (set *Set) declareWebhook(f *ir.Func, d *directive.Directive) {
	_, isDiscovered := set.roots[f.Symbol]
	set.addWebhook(f, cmp.Or(d.Broker, catalog.AnySender), basisCode)
	h, ok := set.roots[f.Symbol]
	if !ok || isDiscovered && d.Ack != "" { // the declare command only repeats what discovery has found
		return
	}
	h.Declared, h.ByName = true, false
	h.Ack, h.OnError = cmp.Or(d.Ack, h.Ack), cmp.Or(d.OnError, h.OnError)
	if len(d.Message) > 0 {
		h.Messages = shiftForReceiver(d.Message, f.Method)
	}
	set.roots[f.Symbol] = h
}

// dropDeniedHandlers removes the functions that are declared to be no handlers, with their
// closures. They become viewers, so that their subscriptions do not lack a handler.
func (set *Set) dropDeniedHandlers() {
	isDenied := func(symbol string) bool {
		f := set.prog.Funcs[symbol]
		return f != nil && summary.Annotation(set.prog.Outermost(f), directive.NoHandler) != nil
	}
	for symbol, h := range set.roots {
		if set.prog.Funcs[symbol] != nil && slices.ContainsFunc(set.UnwrapMethodValue(symbol), isDenied) {
			set.viewers[symbol] = h
			delete(set.roots, symbol)
		}
	}
}

// declareMode gives the declared mode to a discovered handler whose own is unknown, and
// to its method values.
func (set *Set) declareMode(symbol string, declared Handler) {
	for s, h := range set.roots {
		isUnknown := h.Ack == "" || h.Doubt == catalog.DoubtUnresolved
		if isUnknown && (s == symbol || slices.Contains(set.UnwrapMethodValue(s), symbol)) {
			h.Ack, h.OnError, h.Broker = declared.Ack, declared.OnError, cmp.Or(h.Broker, declared.Broker)
			h.MayAckEarly, h.Doubt = false, ""
			set.roots[s] = h
		}
	}
}

// funcPositions returns the positions of the given functions. Instances of a
// generic function share one.
func (set *Set) funcPositions(symbols iter.Seq[string]) map[ir.Position]bool {
	out := map[ir.Position]bool{}
	for s := range symbols {
		if f := set.prog.Funcs[s]; f != nil {
			out[f.Pos] = true
		}
	}
	return out
}

// addAnnotatedEntries adds the functions annotated as called by handlers, unless a
// discovered handler reaches them. In whole-module mode the annotation must give a
// reason.
func (set *Set) addAnnotatedEntries() {
	var found []string
	handled := set.funcPositions(maps.Keys(set.reached))
	for f := range set.prog.All() {
		d := summary.Annotation(f, directive.Handling)
		switch _, taken := set.HandlerFor(f.Symbol); {
		case d == nil:
			continue
		case taken, handled[f.Pos]:
			continue // discovery has already covered it
		case set.prog.Whole && d.Reason == "":
			continue
		}
		h := Handler{Symbol: f.Symbol, Discovery: ByDirective, Broker: d.Broker, Ack: d.Ack, OnError: d.OnError, Alone: d.Alone, Guarded: d.Guarded, Ordered: d.Ordered}
		h.Messages, h.Stored = shiftForReceiver(d.Message, f.Method), shiftForReceiver(d.Stored, f.Method)
		set.declared[f.Symbol], found = h, append(found, f.Symbol)
	}
	set.markReachableFrom(found)
}

// calleePositions returns the positions of the functions reachable by calls from the given ones.
func (set *Set) calleePositions(symbols []string) map[ir.Position]bool {
	callees := set.calleeMap()
	var direct []string
	for _, s := range symbols {
		direct = append(direct, callees[s]...)
	}
	return set.funcPositions(cfg.Reachable(func(s string) []string { return callees[s] }, direct...))
}
