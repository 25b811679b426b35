package impact

import (
	"cmp"
	"fmt"
	"go/token"
	"iter"
	"slices"
	"strings"
	"sync"

	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/check/explain"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file describes the handlers of a program as the receivers of its messages.

// Consumers returns the handlers of the main modules that take messages from a broker. A
// dispatcher is represented by the handlers that it calls, unless it chooses among them by
// something other than the topic, such as the type of an event.
func Consumers(p *engine.Result) []finding.Consumer {
	var out []finding.Consumer
	listed := map[token.Position]bool{}
	chosen := map[token.Position]bool{} // the handlers of such a dispatcher
	registered := sync.OnceValue(func() map[string][]string { return constantsBesideFuncs(p) })
	for _, seq := range []iter.Seq2[string, handlers.Handler]{p.Handlers.AllRoots(), p.Handlers.AllDispatched(), p.Handlers.AllViewers()} {
		for symbol, h := range seq {
			f := p.IR.Funcs[symbol]
			if f == nil || f.Synthetic || !p.IR.Own[f.Package] || h.Discovery == handlers.ByWebhook {
				continue
			}
			if p.Handlers.IsDeadCode(f) { // no program starts it
				continue
			}
			effects, tables, targets := effectsOf(p, f)
			topics := texts(p.Handlers.Topics(symbol))
			chooses := len(targets) > 1 && len(topics) == 1 && topics[0] != "{?}"
			if len(targets) > 0 && !chooses || listed[f.Pos.Start()] {
				continue
			}
			listed[f.Pos.Start()] = true
			c := finding.Consumer{Function: explain.Title(p.Program, f), Pos: f.Pos.Start(), Effects: effects}
			if c.Stores = len(tables) > 0; c.Stores {
				c.Effects = slices.Insert(effects, 0, "writes "+tableList(tables)) // package report matches the verb
			}
			if chooses {
				c.Effects = []string{fmt.Sprintf("dispatches to %d handlers", len(targets))}
			}
			for _, target := range targets {
				chosen[target.Pos.Start()] = true
				c.Stores = c.Stores || p.Summary.Reach(target.Symbol).Has(ir.Writes)
			}
			if c.Broker, c.Topics = h.Broker, topics; isUnresolved(topics) {
				c.Topics = texts(p.HandlerTopics(symbol))
			}
			if _, dispatched := p.Handlers.Dispatched(symbol); dispatched && len(c.Topics) > 1 {
				narrow(&c, registered()[symbol])
			} else if len(c.Topics) > 1 {
				c.Topics = subscribedBy(p, f, c.Topics)
			}
			out = append(out, c)
		}
	}
	for i, c := range out {
		out[i].Possible = c.Possible || chosen[c.Pos]
	}
	return out
}

// narrow reduces the topics of c, which are those of its dispatcher, to the ones that it is registered with.
func narrow(c *finding.Consumer, constants []string) {
	own := slices.DeleteFunc(slices.Clone(c.Topics), func(topic string) bool {
		return !slices.ContainsFunc(constants, func(name string) bool { return topic == name || strings.HasSuffix(topic, "."+name) })
	})
	if c.Possible = len(own) == 0; !c.Possible {
		c.Topics = own
	}
}

// subscribedBy returns those of the topics that the loop f, or the function around it, passes to a helper
// which subscribes, or else all of them. They are those of all the helper's callers:
//
//	for d := range consume("stock") { ... }
func subscribedBy(p *engine.Result, f *ir.Func, topics []string) []string {
	subscribes := func(symbol string) bool {
		g := p.IR.Funcs[symbol]
		return g != nil && g.Any(func(n *ir.Node) bool {
			return n.Entry != nil && (n.Entry.Kind == catalog.Consumer || n.Entry.Kind == catalog.Receive) && len(n.Topics()) > 0
		})
	}
	for ; f != nil; f = p.IR.Funcs[f.Parent] {
		var own []string
		for n := range f.Calls() {
			if !slices.ContainsFunc(p.Calls.PossibleCallees(f, n), subscribes) {
				continue
			}
			named := slices.DeleteFunc(constantsOf(n), func(name string) bool { return !slices.Contains(topics, name) })
			if len(named) == 0 { // it may subscribe to any of them
				return topics
			}
			own = append(own, named...)
		}
		if len(own) > 0 {
			return slices.Compact(slices.Sorted(slices.Values(own)))
		}
	}
	return topics
}

// constantsOf returns the constant arguments of a call.
func constantsOf(n *ir.Node) (list []string) {
	for _, arg := range n.Args {
		if arg != nil && arg.Kind == ir.ValueConst {
			list = append(list, strings.Trim(arg.Name, `"`))
		}
	}
	return list
}

// constantsBesideFuncs maps each function that is passed to a call to the call's constant arguments.
func constantsBesideFuncs(p *engine.Result) map[string][]string {
	out := map[string][]string{}
	for _, n := range p.IR.Calls() {
		for _, fn := range n.Args {
			if !fn.IsFunc() {
				continue
			}
			name := strings.TrimSuffix(fn.Name, "$bound")
			out[name] = append(out[name], constantsOf(n)...)
		}
	}
	return out
}

// effectsOf returns phrases for what the handler f does besides writing, the tables that it
// writes, and the handlers to which it passes its messages.
func effectsOf(p *engine.Result, f *ir.Func) (phrases, tables []string, targets []*ir.Func) {
	callees := func(g *ir.Func) (list []*ir.Func) {
		add := func(symbol string) {
			if callee := p.IR.Funcs[symbol]; callee != nil && p.Summary.Reach(symbol)&(work|ir.CallsParam) != 0 {
				list = append(list, callee)
			}
		}
		for n := range g.Calls() {
			for _, symbol := range p.Calls.PossibleCallees(g, n) {
				switch target := dispatchedAs(p, symbol); {
				case target != nil && n.Static == "" && target != f:
					if !slices.Contains(targets, target) {
						targets = append(targets, target)
					}
				case n.CallsParameter() && g != f: // a shared helper runs only the function that this handler passes
				default:
					add(symbol)
				}
			}
			for _, arg := range n.Args {
				if arg.IsFunc() {
					add(arg.Name)
				}
			}
		}
		return list
	}
	for g := range cfg.Reachable(callees, f) {
		for n := range g.Calls() {
			for _, e := range p.Recovery.EffectsOf(ir.Call{Func: g, Node: n}) {
				if e.Kind == catalog.Write {
					tables = append(tables, e.Shown(e.Table))
				} else if phrase := describe(g, n, &e); phrase != "" && !slices.Contains(phrases, phrase) {
					phrases = append(phrases, phrase)
				}
			}
		}
	}
	slices.Sort(phrases)
	return phrases, tables, targets
}

// dispatchedAs returns the handler that a dispatcher runs by calling symbol, which may be a method value, or nil.
func dispatchedAs(p *engine.Result, symbol string) *ir.Func {
	for _, name := range append(p.Handlers.UnwrapMethodValue(symbol), symbol) {
		if _, ok := p.Handlers.Dispatched(name); ok {
			return p.IR.Funcs[name]
		}
	}
	return nil
}

// describe returns a phrase for an effect other than a write, or "" if it does not outlast the handler.
func describe(f *ir.Func, n *ir.Node, e *ir.Effect) string {
	var action catalog.Action
	if n.Entry != nil {
		action = n.Entry.Action
	}
	switch kinds := ir.KindOf(e); {
	case kinds&(ir.Publishes|ir.WritesOutbox) != 0:
		return "publishes"
	case kinds != ir.CallsExternal:
		return ""
	case action == catalog.ActionPayment:
		return "moves money"
	case heuristic.MailName.Find(n.Text, f.Name).OK():
		return "sends mail"
	case action == catalog.ActionMessage:
		return "sends a notification"
	}
	return "calls another service"
}

// tableList names the first two of the tables. An unknown one is "".
func tableList(tables []string) string {
	var names []string
	for _, name := range tables {
		if name != "" && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	if len(names) > 2 {
		return fmt.Sprintf("%s and %d more tables", names[0], len(names)-1)
	}
	return cmp.Or(strings.Join(names, " and "), "to a store")
}
