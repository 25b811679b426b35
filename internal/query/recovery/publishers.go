package recovery

import (
	"cmp"
	"go/token"
	"maps"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/front/callgraph"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/worker"
	"github.com/deliverylint/deliverylint/internal/query/outboxes"
)

// This file describes outbox writers, relays and publishers for fixes.

// describe adds the insert and the relays to the writer w of the function f.
func (ix *Index) describe(w *outboxes.Writer, f *ir.Func) {
	var tables []ir.TableName
	var sqlTable string
	for _, c := range ix.Graph().Below(f) {
		for _, e := range ix.EffectsOf(c) {
			if e.Kind == catalog.OutboxWrite || e.Op == catalog.Insert {
				w.Insert, w.Declared = c.Node.Pos.Start(), w.Declared || e.Outbox
				tables, sqlTable = append(tables, e.TableName()), cmp.Or(sqlTable, worker.SQLTable(&e))
			}
		}
	}
	if len(tables) != 1 {
		w.Insert = token.Position{}
	}
	w.Relays = memo.Get(&ix.described, cmp.Or(tables...), ix.describeRelays)
	w.Table = func() *sqltext.Table { return ix.prog.Store.Schema().Table(sqlTable) }
}

func (ix *Index) describeRelays(table ir.TableName) (relays []outboxes.Relay) {
	for _, r := range ix.drainers(table) {
		relays = append(relays, ix.describeRelay(r))
	}
	return relays
}

func (ix *Index) describeRelay(r *Relay) outboxes.Relay {
	calls := ix.Graph().Below(r.Func)
	relay := outboxes.Relay{Name: ir.DeclaredName(r.Func.Name), Start: ix.start(r.Func), Brokers: ix.brokers(calls)}
	for _, c := range calls {
		if slices.ContainsFunc(r.Reads, func(s Statement) bool { return s.Library == c.Node }) {
			relay.Reads = append(relay.Reads, c.Node.Pos.Start())
		}
		if ix.Graph().Publishes.Leading[c.Node] {
			relay.Calls = append(relay.Calls, ix.publishCall(c))
		}
	}
	return relay
}

// IsLinked reports whether a main package of the module imports the package of f.
func (ix *Index) IsLinked(f *ir.Func) bool {
	return ix.prog.Calls.BinariesOf(f.Package) != callgraph.AllBinaries
}

// IsStarted reports whether a program may run f.
func (ix *Index) IsStarted(f *ir.Func) bool { return ix.prog.Handlers.IsStarted(f) }

func (ix *Index) start(f *ir.Func) outboxes.Start {
	switch {
	case !ix.IsStarted(f):
		return outboxes.NeverStarted
	case ix.prog.IR.Whole && !ix.IsLinked(f):
		return outboxes.NotLinked
	case isMain(f), slices.ContainsFunc(ix.Callers(f), func(c ir.Call) bool { return isMain(c.Func) }):
		return outboxes.Started
	}
	return outboxes.MaybeStarted
}

// brokers returns the known brokers that the calls publish to directly, sorted.
func (ix *Index) brokers(calls []ir.Call) []string {
	set := map[string]bool{}
	for _, c := range calls {
		for _, e := range ix.EffectsOf(c) {
			if ir.KindOf(&e) == ir.Publishes && e.Broker != "" {
				set[e.Broker] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(set))
}

func (ix *Index) publishCall(c ir.Call) outboxes.PublishCall {
	callees := slices.Clone(ix.prog.Calls.PossibleCallees(c.Func, c.Node))
	if c.Node.Iface != "" {
		callees = append(callees, "("+c.Node.Iface+")."+c.Node.Method)
	} else if len(callees) == 0 && c.Node.Static != "" {
		callees = []string{c.Node.Static}
	}
	return outboxes.PublishCall{Pos: c.Node.Pos.Start(), Callees: callees}
}

func (ix *Index) publisherAt(pos token.Position) outboxes.Publisher {
	pos.Offset = 0
	g := ix.Graph()
	c, ok := g.PublishAt[pos]
	if !ok {
		return outboxes.Publisher{}
	}
	inner := g.Below(g.Callees[c.Node]...)
	return outboxes.Publisher{
		PublishCall: ix.publishCall(c), Brokers: ix.brokers(append(inner, c)),
		ReadsContext: slices.ContainsFunc(inner, ix.mayReadContext), Linked: ix.IsLinked(c.Func),
	}
}

// mayReadContext reports whether a call reads a context value or passes a context to
// library code other than the broker client.
func (ix *Index) mayReadContext(c ir.Call) bool {
	n := c.Node
	switch {
	case n.Iface == "context.Context":
		return n.Method == "Value"
	case strings.HasPrefix(n.Static, "context."): // only derives another context
		return false
	case len(n.Effects) > 0, ix.Graph().Publishes.Leading[n]: // a client, or the way to one
		return false
	case ix.prog.IR.Funcs[n.Static] != nil: // its own calls are examined
		return false
	}
	return takesContext(n)
}
