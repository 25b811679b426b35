package handlers

import (
	"maps"
	"slices"

	"github.com/deliverylint/deliverylint/internal/callgraph"
	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// Way says how a function was found to be a handler.
type Way string

// The ways.
const (
	ByRegistration Way = "registration" // a library is given it
	ByInterface    Way = "interface"    // it is a method that a library calls
	ByLoop         Way = "loop"         // it reads deliveries in a loop
	ByWebhook      Way = "webhook"      // it serves a provider's request
	ByDirective    Way = "directive"    // the code says so
)

// Handler says how a function came to be a handler.
type Handler struct {
	Symbol string
	Way    Way
	// From is the package that registers it.
	From string
	// Broker, Ack and OnError are "" where they are not known.
	Broker, Ack, OnError string
	// Early: what acks does so before the handler has done its work, by a setting
	// that could be another.
	Early bool
	// Mode is the call whose settings say so, where it was found.
	Mode ir.Call
	// Cumulative: acking a delivery acks all that came before it.
	Cumulative bool
	// Partial: the handler says which deliveries of a batch failed.
	Partial bool
	// Messages are the parameters that are, or carry, the delivery; Stored, where a
	// comment says so, those that were read from a store.
	Messages, Stored []int
	// Alone: a comment says that nothing else runs it. Guarded: it says that what calls
	// it dedupes, or compares what is stored. Ordered: it says that no older message comes
	// after what is stored.
	Alone, Guarded, Ordered bool
	// Receive is the call or receive that takes the delivery in the handler's
	// own loop, nil where the delivery is a parameter.
	Receive *ir.Node
	// Loop is the node of the handler's own loop that takes it: Receive, or the
	// call that leads there.
	Loop *ir.Node
}

// markHandlers finds the functions that a library calls with deliveries, and
// those that read deliveries in a loop.
func (p *Set) markHandlers(types []catalog.HandlerType) {
	for _, s := range p.prog.Order {
		f := p.prog.Funcs[s]
		for _, n := range f.Nodes {
			if n != nil && n.Entry != nil && n.Entry.Kind == catalog.Handler {
				p.register(f, n)
			}
		}
	}
	for _, t := range types {
		p.markType(t)
	}
	p.markLoops()
	p.markWebhooks()
	p.markDeclared()
	for s, h := range p.roots {
		p.complete(s, &h)
		p.roots[s] = h
	}
	for s, h := range p.delegates { // loops
		if to := p.handsOn(p.prog.Funcs[s], h); to != nil {
			h.Ack, h.OnError, h.Cumulative = to.Ack, to.OnError, to.Cumulative
			p.delegates[s] = h
		}
	}
	p.markHandling()
	p.markNamedWebhooks()
	p.markPushed()
	p.markDispatched()
	p.markEntered()
}

// markType marks the methods that a library calls with deliveries through one of
// its interfaces: of what implements it, of what looks alike and is called by
// nobody, and functions that become one by an adapter.
func (p *Set) markType(t catalog.HandlerType) {
	h := Handler{Way: ByInterface, Broker: t.Broker, Ack: t.Ack, OnError: t.OnError}
	for _, s := range p.calls.HandlerMethods(callgraph.HandlerKey(t)) {
		p.addHandler(s, h)
	}
	for _, s := range p.calls.HandlerLikeFuncs(callgraph.HandlerKey(t)) {
		if f := p.prog.Funcs[s]; f != nil && !f.Test && !p.calledByCode(s) {
			p.addHandler(s, h)
		}
	}
	if h.Way = ByRegistration; t.Package != "" {
		for _, s := range p.calls.IndirectFuncsIn(callgraph.AdaptedKey(t.Package, t.Method)) {
			p.addHandler(s, h)
		}
	}
}

// register marks the functions that a call registers.
func (p *Set) register(f *ir.Func, n *ir.Node) {
	h := Handler{Way: ByRegistration, From: f.Package, Broker: n.Entry.Broker, Ack: n.Entry.Ack, OnError: n.Entry.OnError}
	p.configure(&h, p.consumer(f, n))
	for _, t := range append(p.registered(f, n.Arg(n.Entry.Func), 3), p.calls.InTable(f, n)...) {
		if g := p.prog.Funcs[t]; g == nil || !takesRequest(g) { // whoever waits for the answer delivers nothing
			p.addHandler(t, h)
		}
	}
}

// registered are the functions that a registered value runs: itself, and where
// it is wrapped, what the wrapper returns and is given.
func (p *Set) registered(f *ir.Func, v *ir.Value, depth int) []string {
	if out := p.calls.Wide(v, f.Symbol); len(out) > 0 || v == nil || depth == 0 {
		return out
	}
	var out []string
	switch v.Kind {
	case ir.ValueCall:
		if v.Index >= len(f.Nodes) || f.Nodes[v.Index] == nil {
			return nil
		}
		n := f.Nodes[v.Index]
		for _, a := range n.Args {
			out = append(out, p.registered(f, a, depth-1)...)
		}
		for _, s := range p.calls.Resolve(n).Symbols {
			if g := p.prog.Funcs[s]; v.Result < len(g.Returns) {
				out = append(out, p.calls.Wide(g.Returns[v.Result], g.Symbol)...)
			}
		}
	case ir.ValueChoice, ir.ValueCell:
		for _, x := range v.Of {
			out = append(out, p.registered(f, x, depth-1)...)
		}
	case ir.ValueField:
		if v.Name == "[]" {
			return p.registered(f, v.Of[0], depth)
		}
	}
	return out
}

func (p *Set) addHandler(symbol string, h Handler) {
	if f := p.prog.Funcs[symbol]; f != nil && p.calls.Dead(f, h.Way == ByInterface) {
		return
	}
	h.Symbol = symbol
	if _, ok := p.roots[symbol]; !ok {
		p.roots[symbol] = h
	}
	if p.prog.Funcs[symbol] == nil {
		return
	}
	for _, t := range p.Unbound(symbol) {
		if t != symbol {
			p.addHandler(t, h)
		}
	}
}

// complete fills in what the function itself tells.
func (p *Set) complete(symbol string, h *Handler) {
	f := p.prog.Funcs[symbol]
	if f == nil {
		return
	}
	if h.Broker == "" {
		h.Broker = f.MessageBroker
	}
	if h.Ack == "" && h.Way == ByRegistration {
		if acks := p.acks(f, 2); acks.any && acks.broker != "kafka" {
			h.Ack, h.OnError = ir.AckExplicit, ir.Redeliver
		}
	}
	h.Cumulative = h.Cumulative || h.Ack == ir.AckOffset || h.Ack == ir.AckAuto && h.Broker == "kafka"
	if len(h.Messages) == 0 {
		h.Messages = messageParams(f, h.Way)
	}
	p.passes(f, h)
	h.Partial = h.Broker == "lambda" && slices.ContainsFunc(f.Results, func(t string) bool {
		return t == "SQSEventResponse" || t == "KinesisEventResponse" || t == "DynamoDBEventResponse"
	})
}

// messageParams are the parameters that a delivery comes in: those of a delivery's
// type, or else all that are neither a context nor a handle.
func messageParams(f *ir.Func, way Way) []int {
	var typed, plain []int
	for i, q := range f.Params {
		switch {
		case f.Method && i == 0:
		case q.Class == catalog.Message, q.Holds:
			typed = append(typed, i)
		case way == ByWebhook:
			if q.Request {
				plain = append(plain, i)
			}
		case way != ByLoop && q.Class == "" && q.Type != "Context" && q.Type != "ResponseWriter":
			plain = append(plain, i)
		}
	}
	if len(typed) > 0 {
		return typed
	}
	return plain
}

// Takes says how a function takes deliveries: as a handler, or as one that handlers
// pass them on to.
func (p *Set) Takes(symbol string) (Handler, bool) {
	if h, ok := p.roots[symbol]; ok {
		return h, true
	}
	if h, ok := p.dispatched[symbol]; ok {
		return h, true
	}
	h, ok := p.declared[symbol]
	return h, ok
}

// IsMessageParam reports whether a parameter is a handler's delivery.
func (p *Set) IsMessageParam(f *ir.Func, index int) bool {
	h, ok := p.Takes(f.Symbol)
	return ok && slices.Contains(h.Messages, index)
}

// markHandling finds what handlers reach.
func (p *Set) markHandling() { p.handling(slices.Collect(maps.Keys(p.roots))) }

// handling marks what some functions reach as run while a delivery is handled.
func (p *Set) handling(work []string) {
	callees := p.callees()
	for len(work) > 0 {
		s := work[len(work)-1]
		work = work[:len(work)-1]
		if p.reached[s] {
			continue
		}
		p.reached[s] = true
		work = append(work, callees[s]...)
		if f := p.prog.Funcs[s]; f != nil {
			work = append(work, p.Dynamic(f)...)
		}
	}
}

// Dynamic are the functions that the calls of function values may run.
func (p *Set) Dynamic(f *ir.Func) []string {
	var out []string
	for _, n := range f.Nodes {
		if n != nil && n.Kind <= ir.NodeDefer && n.Dynamic != nil && n.Static == "" {
			out = append(out, p.calls.Wide(n.Dynamic, f.Symbol)...)
		}
		if n != nil && n.Mediated != "" {
			out = append(out, p.calls.MediatorHandlers(n.Mediated)...)
		}
	}
	return out
}

// Uncalled reports whether no program of the module runs a function: what main, the
// package-level values and what libraries offer to others name, directly or through
// functions and types that they name, doesn't come to it. A method counts as named if its
// type is, and implements an interface, the libraries' included, that has it.
func (p *Set) Uncalled(f *ir.Func) bool {
	_, handler := p.roots[f.Symbol]
	return p.calls.Dead(f, handler || f.Hook)
}
