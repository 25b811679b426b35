package handlers

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// Topics returns the topics, subjects or queues whose messages may reach the
// function fn. The result is never empty; an unresolved topic is a gap.
func (p *Set) Topics(fn string) []ir.Text {
	if topics := p.topics()[fn]; len(topics) > 0 {
		return topics
	}
	return []ir.Text{ir.UnknownText()}
}

// findTopics resolves the topics of each subscription and propagates them to the
// functions that its handlers call.
func (p *Set) findTopics() map[string][]ir.Text {
	out := map[string][]ir.Text{}
	tracer := valueflow.NewTracer(p.values)
	callees := func(symbol string) (list []string) {
		if f := p.prog.Funcs[symbol]; f != nil {
			for n := range f.Calls() {
				list = append(list, p.calls.PossibleCallees(f, n)...)
			}
		}
		return list
	}
	add := func(config []ir.Call, funcs ...string) {
		var topics []ir.Text
		for _, c := range config {
			topics = append(topics, tracer.TextsAt([]ir.Call{c}, c.Node.Topics())...)
		}
		if len(topics) == 0 {
			topics = []ir.Text{ir.UnknownText()}
		}
		for fn := range cfg.Reachable(callees, funcs...) {
			for _, t := range topics {
				out[fn] = ir.AddText(out[fn], t)
			}
		}
	}
	loops := map[*ir.Node][]string{} // by receive
	for _, known := range []map[string]Handler{p.roots, p.viewers, p.delegates} {
		for fn, h := range sorted(known) {
			loops[h.Receive] = append(loops[h.Receive], fn)
		}
	}
	for f, n := range p.prog.Nodes() {
		switch {
		case n.Entry != nil && n.Entry.Kind == catalog.Handler:
			add(p.consumerConfigCalls(f, n), slices.Concat(p.funcsRegisteredBy(f, n), p.jobMethodsRegisteredBy(f, n))...)
		case len(loops[n]) > 0:
			config := p.consumerConfigCalls(f, n)
			for _, c := range config { // a channel may come from a subscription that has the topic
				config = append(config, p.consumerConfigCalls(c.Func, c.Node)...)
			}
			if slices.ContainsFunc(config, func(c ir.Call) bool { return len(c.Node.Topics()) > 0 }) {
				add(config, loops[n]...)
			}
		}
	}
	for fn := range p.AllRoots() {
		if len(out[fn]) == 0 {
			add(nil, fn)
		}
	}
	return out
}

// funcsRegisteredBy returns the functions that n registers with a library.
func (p *Set) funcsRegisteredBy(f *ir.Func, n *ir.Node) []string {
	return slices.Concat(p.registeredFuncs(f, n.Arg(n.Entry.Func)), p.calls.RegisteredFuncs(f, n))
}

// jobMethodsRegisteredBy returns the handlers of the objects that n registers for a kind of job:
//
//	mux.Handle("mail:send", logged(NewMailer(db)))
func (p *Set) jobMethodsRegisteredBy(f *ir.Func, n *ir.Node) (methods []string) {
	if !catalog.JobRunners.Has(n.Static) || len(n.Topics()) != 1 {
		return nil
	}
	types := p.constructedFor(ir.Call{Func: f, Node: n})
	for symbol, h := range sorted(p.roots) {
		if g := p.prog.Funcs[symbol]; g != nil && h.Discovery == ByInterface && slices.Contains(types, g.Package+"."+g.Receiver()) {
			methods = append(methods, symbol)
		}
	}
	return methods
}

// constructedFor returns the types whose constructors supply an argument of c, also through middleware.
func (p *Set) constructedFor(c ir.Call) (types []string) {
	sources := func(n *ir.Node) (calls []*ir.Node) {
		for _, origin := range n.DirectOrigins {
			if m := c.Func.Node(origin.Index); origin.Kind == ir.OriginCall && m != nil {
				calls = append(calls, m)
			}
		}
		return calls
	}
	for n := range cfg.Reachable(sources, c.Node) {
		if g := p.prog.Funcs[n.Static]; g != nil && len(g.Results) > 0 {
			types = append(types, g.Package+"."+g.Results[0])
		}
	}
	return types
}

// RegistersEndpoint reports whether n registers a function that serves synchronous
// requests rather than messages.
func (p *Set) RegistersEndpoint(f *ir.Func, n *ir.Node) bool {
	return slices.ContainsFunc(p.funcsRegisteredBy(f, n), func(s string) bool { return p.prog.Funcs[s] != nil && takesRequest(p.prog.Funcs[s]) })
}
