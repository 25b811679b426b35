package recovery

import (
	"cmp"
	"go/token"
	"maps"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/front/callgraph"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/worker"
	"github.com/deliverylint/deliverylint/internal/query/outboxes"
)

// This file describes outbox writers, relays and publishers for fixes.

// describe adds the insert and the relays to the writer w of the function f.
func (p *Index) describe(w *outboxes.Writer, f *ir.Func) {
	var tables []string
	for _, c := range p.Graph().Below(f) {
		for _, e := range p.EffectsOf(c) {
			if e.Kind == catalog.OutboxWrite || e.Op == catalog.Insert {
				w.Insert, w.Declared = c.Node.Pos.Start(), w.Declared || e.Outbox
				tables = append(tables, worker.SQLTable(&e))
			}
		}
	}
	if len(tables) != 1 {
		w.Insert = token.Position{}
	}
	table := cmp.Or(tables...)
	w.Relays = p.described.Get(table, p.describeRelays)
	w.Table = func() *sqltext.Table { return p.prog.Store.Schema().Table(table) }
}

func (p *Index) describeRelays(table string) (relays []outboxes.Relay) {
	for _, r := range p.drainers(table) {
		relays = append(relays, p.describeRelay(r))
	}
	return relays
}

func (p *Index) describeRelay(r *Relay) outboxes.Relay {
	calls := p.Graph().Below(r.Func)
	relay := outboxes.Relay{Name: ir.DeclaredName(r.Func.Name), Start: p.start(r.Func), Brokers: p.brokers(calls)}
	for _, c := range calls {
		if slices.ContainsFunc(r.Reads, func(s Statement) bool { return s.Library == c.Node }) {
			relay.Reads = append(relay.Reads, c.Node.Pos.Start())
		}
		if p.Graph().Publishes.Leading[c.Node] {
			relay.Calls = append(relay.Calls, p.publishCall(c))
		}
	}
	return relay
}

// IsLinked reports whether a main package of the module imports the package of f.
func (p *Index) IsLinked(f *ir.Func) bool {
	return p.prog.Calls.BinariesOf(f.Package) != callgraph.AllBinaries
}

// IsStarted reports whether a program may run f.
func (p *Index) IsStarted(f *ir.Func) bool { return p.prog.Handlers.IsStarted(f) }

func (p *Index) start(f *ir.Func) outboxes.Start {
	switch {
	case !p.IsStarted(f):
		return outboxes.NeverStarted
	case p.prog.IR.Whole && !p.IsLinked(f):
		return outboxes.NotLinked
	case isMain(f), slices.ContainsFunc(p.Callers(f), func(c ir.Call) bool { return isMain(c.Func) }):
		return outboxes.Started
	}
	return outboxes.MaybeStarted
}

// brokers returns the known brokers that the calls publish to directly, sorted.
func (p *Index) brokers(calls []ir.Call) []string {
	set := map[string]bool{}
	for _, c := range calls {
		for _, e := range p.EffectsOf(c) {
			if ir.KindOf(&e) == ir.Publishes && e.Broker != "" {
				set[e.Broker] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(set))
}

func (p *Index) publishCall(c ir.Call) outboxes.PublishCall {
	callees := slices.Clone(p.prog.Calls.PossibleCallees(c.Func, c.Node))
	if c.Node.Iface != "" {
		callees = append(callees, "("+c.Node.Iface+")."+c.Node.Method)
	} else if len(callees) == 0 && c.Node.Static != "" {
		callees = []string{c.Node.Static}
	}
	return outboxes.PublishCall{Pos: c.Node.Pos.Start(), Callees: callees}
}

func (p *Index) publisherAt(pos token.Position) outboxes.Publisher {
	pos.Offset = 0
	g := p.Graph()
	c, ok := g.PublishAt[pos]
	if !ok {
		return outboxes.Publisher{}
	}
	inner := g.Below(g.Callees[c.Node]...)
	return outboxes.Publisher{
		PublishCall: p.publishCall(c), Brokers: p.brokers(append(inner, c)),
		ReadsContext: slices.ContainsFunc(inner, p.mayReadContext), Linked: p.IsLinked(c.Func),
	}
}

// mayReadContext reports whether a call reads a context value or passes a context to
// library code other than the broker client.
func (p *Index) mayReadContext(c ir.Call) bool {
	n := c.Node
	switch {
	case n.Iface == "context.Context":
		return n.Method == "Value"
	case strings.HasPrefix(n.Static, "context."): // only derives another context
		return false
	case len(n.Effects) > 0, p.Graph().Publishes.Leading[n]: // a client, or the way to one
		return false
	case p.prog.IR.Funcs[n.Static] != nil: // its own calls are examined
		return false
	}
	return takesContext(n)
}
