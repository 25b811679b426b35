package handlers

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// A Source says which messages reach a function.
type Source struct {
	// Topic is their topic, subject or queue. It is a gap if that is unresolved.
	Topic ir.Text
	// Kind is their kind of job, or "" if the function gets all messages of the topic.
	Kind string
	// IsIndirect reports whether the topic comes from a handler object, an option or a method of the
	// client. Released settings call such a topic {?}.
	IsIndirect bool
}

// Name returns the narrowest name of the messages.
func (s Source) Name() ir.Text {
	if s.Kind != "" {
		return ir.ConstText(s.Kind)
	}
	return s.Topic
}

// Sources returns the messages that may reach the function fn. The result is never empty.
func (set *Set) Sources(fn string) []Source {
	if to := set.sources()[fn]; to.isReached() {
		return slicex.Map(to.streams, func(s *stream) Source { return s.Source })
	}
	return []Source{{Topic: ir.UnknownText()}}
}

// Topics returns the topics, subjects or queues whose messages may reach the
// function fn. The result is never empty; an unresolved topic is a gap.
func (set *Set) Topics(fn string) (topics []ir.Text) {
	for _, s := range set.Sources(fn) {
		topics = ir.AddText(topics, s.Topic)
	}
	return topics
}

// findSources resolves the topics of each subscription and propagates them to the
// functions that its handlers call.
func (set *Set) findSources() map[string]*receiver {
	r := set.newRouter()
	tracer := valueflow.NewTracer(set.values)
	add := func(config []ir.Call, isObject bool, funcs ...string) {
		var sources []Source
		for _, c := range config {
			for _, t := range tracer.TextsAt([]ir.Call{c}, c.Node.Topics()) {
				sources = append(sources, Source{Topic: t, IsIndirect: isObject || namesTopicIndirectly(c.Node)})
			}
		}
		if len(sources) == 0 {
			sources = []Source{{Topic: ir.UnknownText()}}
		}
		for _, s := range sources {
			r.deliver(s, funcs)
		}
	}
	loops := map[*ir.Node][]string{} // by receive
	for _, known := range []map[string]Handler{set.roots, set.viewers, set.delegates} {
		for fn, h := range sorted(known) {
			loops[h.Receive] = append(loops[h.Receive], fn)
		}
	}
	for f, n := range set.prog.Nodes() {
		switch {
		case n.Entry != nil && n.Entry.Kind == catalog.Handler:
			config, funcs := set.consumerConfigCalls(f, n), slices.Concat(set.funcsRegisteredBy(f, n), set.jobMethodsRegisteredBy(f, n))
			add(config, false, funcs...)
			add(config, true, slices.DeleteFunc(set.handlerMethodsOf(n.HandlerTypes()), func(fn string) bool { return slices.Contains(funcs, fn) })...)
		case len(loops[n]) > 0:
			config := set.consumerConfigCalls(f, n)
			for _, c := range config { // a channel may come from a subscription that has the topic
				config = append(config, set.consumerConfigCalls(c.Func, c.Node)...)
			}
			if slices.ContainsFunc(config, func(c ir.Call) bool { return len(c.Node.Topics()) > 0 }) {
				add(config, false, loops[n]...)
			}
		}
	}
	for fn := range set.AllRoots() {
		if !r.receivers[fn].isReached() {
			add(nil, false, fn)
		}
	}
	return r.receivers
}

// namesTopicIndirectly reports whether the library call n takes its topics from an option or a method of the client.
func namesTopicIndirectly(n *ir.Node) bool {
	return catalog.IndirectTopics.Has(n.Entry.Library) ||
		slices.ContainsFunc(n.Settings(), func(s ir.Setting) bool { return catalog.IndirectTopics.Has(s.Name) })
}

// funcsRegisteredBy returns the functions that n registers with a library.
func (set *Set) funcsRegisteredBy(f *ir.Func, n *ir.Node) []string {
	return slices.Concat(set.registeredFuncs(f, n.Arg(n.Entry.Func)), set.calls.RegisteredFuncs(f, n))
}

// jobMethodsRegisteredBy returns the handlers of the objects that n registers for a kind of job:
//
//	mux.Handle("mail:send", logged(NewMailer(db)))
func (set *Set) jobMethodsRegisteredBy(f *ir.Func, n *ir.Node) []string {
	if !catalog.JobRunners.Has(n.Static) || len(n.Topics()) != 1 {
		return nil
	}
	return set.handlerMethodsOf(set.constructedFor(ir.Call{Func: f, Node: n}))
}

// handlerMethodsOf returns the methods of the named types that a library calls with deliveries.
func (set *Set) handlerMethodsOf(types []string) (methods []string) {
	if len(types) == 0 {
		return nil
	}
	for symbol, h := range sorted(set.roots) {
		if g := set.prog.Funcs[symbol]; g != nil && h.Discovery == ByInterface && slices.Contains(types, g.Package+"."+g.Receiver()) {
			methods = append(methods, symbol)
		}
	}
	return methods
}

// constructedFor returns the types whose constructors supply an argument of c, also through middleware.
func (set *Set) constructedFor(c ir.Call) (types []string) {
	sources := func(n *ir.Node) (calls []*ir.Node) {
		for _, origin := range n.DirectOrigins {
			if m := c.Func.Node(origin.Index); origin.Kind == ir.OriginCall && m != nil {
				calls = append(calls, m)
			}
		}
		return calls
	}
	for n := range cfg.Reachable(sources, c.Node) {
		if g := set.prog.Funcs[n.Static]; g != nil && len(g.Results) > 0 {
			types = append(types, g.Package+"."+g.Results[0])
		}
	}
	return types
}

// RegistersEndpoint reports whether n registers a function that serves synchronous
// requests rather than messages.
func (set *Set) RegistersEndpoint(f *ir.Func, n *ir.Node) bool {
	return slices.ContainsFunc(set.funcsRegisteredBy(f, n), func(s string) bool { return set.prog.Funcs[s] != nil && isSynchronous(set.prog.Funcs[s]) })
}
