package model

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// This file matches publishes and handlers with the topics and publishers settings.

// Topics returns the topics of the publish at the end of path. The result is never
// empty; an unresolved topic is a gap.
func Topics(tracer *valueflow.Tracer, path []ir.Call) []ir.Text {
	n := path[len(path)-1].Node
	topics := tracer.TextsAt(path, n.Topics())
	if len(topics) == 0 {
		return []ir.Text{ir.UnknownText()}
	}
	for i, t := range topics {
		// The default exchange routes to the queue that the key names.
		if len(t) > 0 && !t[0].Unknown && n.Entry != nil && catalog.ExchangeBrokers.Has(n.Entry.Broker) {
			topics[i] = ir.ConstText(strings.TrimPrefix(t[0].Value, "/")).Concat(t[1:])
		}
	}
	return topics
}

// PublishTopics returns the narrowest names by which the settings can refer to the messages of the
// publish at the end of path: the kinds of its jobs if they are known, and otherwise its topics.
func PublishTopics(tracer *valueflow.Tracer, path []ir.Call) []ir.Text {
	if kinds := JobKinds(tracer, path); len(kinds) > 0 {
		return slicex.Map(kinds, ir.ConstText)
	}
	return Topics(tracer, path)
}

// PublishIntent returns the settings that give the delivery of the publish at the end of path.
// Those of a job's kind take precedence over those of its topic, and both over those of a publisher on the path.
// A function on the path that is declared as notify overrides them all.
func (p *Program) PublishIntent(tracer *valueflow.Tracer, path []ir.Call) catalog.Intent {
	isHandler := func(f *ir.Func) bool {
		_, ok := p.Handlers.HandlerFor(f.Symbol)
		return ok
	}
	for _, at := range path {
		// On a handler, the comment is about the message that it gets.
		if f := p.IR.Outermost(at.Func); f.Expendable != "" && !isHandler(f) && !isHandler(at.Func) {
			return catalog.Intent{Delivery: catalog.BestEffort, Reason: f.Expendable}
		}
	}
	if !p.IR.Catalog.HasIntents() {
		return catalog.Intent{}
	}
	var intent catalog.Intent
	for _, s := range PublishSources(tracer, path) {
		if intent = p.IR.Catalog.Topic(Names(s)...); intent.Delivery == "" {
			intent = p.publisherIntent(path)
		}
		if !intent.ToleratesLoss() {
			break
		}
	}
	return intent
}

// PublishSources returns the messages that the publish at the end of path may send.
func PublishSources(tracer *valueflow.Tracer, path []ir.Call) (sources []handlers.Source) {
	kinds := JobKinds(tracer, path)
	if len(kinds) == 0 {
		kinds = []string{""}
	}
	for _, topic := range Topics(tracer, path) {
		for _, kind := range kinds {
			sources = append(sources, handlers.Source{Topic: topic, Kind: kind})
		}
	}
	return sources
}

// Names returns all names under which the topics setting may describe the messages s, from narrow to wide.
func Names(s handlers.Source) []string {
	names := []string{s.Name().String(), s.Topic.String()}
	if s.IsIndirect {
		names = append(names, ir.UnknownText().String())
	}
	return slices.Compact(names)
}

// OrderIntent returns the settings that say whether the publish at the end of path, which
// has the given topics, is ordered. It is unordered only if all its topics are.
func (p *Program) OrderIntent(path []ir.Call, topics []ir.Text) catalog.Intent {
	return p.OrderIntentIn(p.IR.Catalog, path, topics)
}

// OrderIntentIn is like [Program.OrderIntent], with the topics of other settings.
func (p *Program) OrderIntentIn(settings *catalog.Catalog, path []ir.Call, topics []ir.Text) catalog.Intent {
	if !settings.HasIntents() {
		return catalog.Intent{}
	}
	publisher := p.publisherIntent(path)
	all := publisher
	for i, t := range topics {
		intent := settings.Topic(t.String())
		if !intent.Ordered && !intent.Unordered {
			intent = publisher
		}
		if i == 0 || all.Unordered || intent.Ordered {
			all = intent
		}
	}
	return all
}

// publisherIntent returns the settings of the outermost declared publisher on path.
func (p *Program) publisherIntent(path []ir.Call) catalog.Intent {
	for _, c := range path {
		for _, name := range p.PublisherNames(c) {
			for _, publisher := range p.IR.Catalog.Publishers() {
				if name == publisher.Symbol {
					return publisher.Intent
				}
			}
		}
	}
	return catalog.Intent{}
}

// PublisherNames returns the names under which the publishers setting may describe a call on the
// way to a publish: that of the calling function, and that of the callee.
func (p *Program) PublisherNames(c ir.Call) (names []catalog.Symbol) {
	for _, name := range []string{p.IR.Outermost(c.Func).Symbol, c.Node.Static, "(" + c.Node.Iface + ")." + c.Node.Method} {
		if sym, err := catalog.ParseSymbol(ir.WithoutTypeArgs(name)); err == nil {
			names = append(names, sym)
		}
	}
	return names
}

// HandlerTopics returns the narrowest names by which the settings can refer to the messages that reach
// the function fn. A setting holds for fn only if it covers all of them.
func (p *Program) HandlerTopics(fn string) (topics []ir.Text) {
	for _, s := range p.Handlers.Sources(fn) {
		topics = ir.AddText(topics, s.Name())
	}
	return topics
}

// HandlerIntent returns the settings that hold for all topics whose messages reach
// the function fn.
func (p *Program) HandlerIntent(fn string) catalog.Intent {
	if !p.IR.Catalog.HasIntents() {
		return catalog.Intent{}
	}
	var all catalog.Intent
	for i, s := range p.Handlers.Sources(fn) {
		intent := p.IR.Catalog.Topic(Names(s)...)
		if reason, ok := p.orderedTopics()[s.Topic.String()]; ok && intent.Reason == "" {
			intent = catalog.Intent{Ordered: true, Reason: reason}
		}
		if i == 0 {
			all = intent
		}
		all.Ordered, all.Unordered = all.Ordered && intent.Ordered, all.Unordered && intent.Unordered
		if !intent.ToleratesLoss() {
			all.Delivery = intent.Delivery
		}
	}
	return all
}

// findOrderedTopics maps each resolved topic of an ordered publisher to the reason
// for that setting.
func (p *Program) findOrderedTopics() map[string]string {
	out := map[string]string{}
	tracer := valueflow.NewTracer(p.Values)
	var visit func(path []ir.Call, f *ir.Func, seen map[*ir.Node]bool)
	visit = func(path []ir.Call, f *ir.Func, seen map[*ir.Node]bool) {
		if f == nil || !p.Summary.Reach(f.Symbol).Has(ir.Publishes) {
			return
		}
		for n := range f.Calls() {
			path := append(slices.Clip(path), ir.Call{Func: f, Node: n})
			switch intent := p.publisherIntent(path); {
			case !intent.Ordered:
			case n.Entry != nil && n.Entry.Kind == catalog.Publish:
				for _, t := range Topics(tracer, path) {
					if !slices.ContainsFunc(t, func(part ir.TextPart) bool { return part.Unknown && part.Location == "" }) {
						out[t.String()] = intent.Reason
					}
				}
			case !seen[n]:
				seen[n] = true
				for _, callee := range p.Calls.PossibleCallees(f, n) {
					visit(path, p.IR.Funcs[callee], seen)
				}
			}
		}
	}
	for f := range p.IR.All() {
		visit(nil, f, map[*ir.Node]bool{})
	}
	return out
}
