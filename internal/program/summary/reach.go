package summary

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file computes the reach of each function: the kinds of effect that it or its callees may have.
// It also decides which functions are relevant, which means that later stages must not skip them.

// writesOrSends are the kinds of effect that write to a database or send a message.
const writesOrSends = ir.Writes | ir.WritesOutbox | ir.Publishes

// keyAccesses are the kinds of effect on a key-value store. They alone do not make a function relevant.
const keyAccesses = ir.AccessesKeys | ir.AccessesDurableKeys

// AnyReaches reports whether one of the functions may have an effect of one of the
// kinds.
func (tab *Table) AnyReaches(symbols []string, kinds ir.Kinds) bool {
	return slices.ContainsFunc(symbols, func(s string) bool { return tab.reach[s]&kinds != 0 })
}

// computeReach fills tab.reach and tab.relevant.
func (tab *Table) computeReach() {
	for f := range tab.prog.All() {
		var kinds ir.Kinds
		for n := range f.All() {
			kinds |= tab.nodeKinds(f, n)
		}
		tab.reach[f.Symbol] = kinds
	}
	tab.markCallbackWrappers()
	tab.propagate()

	// Whether a send on a channel publishes depends on the reach of the receivers, so it needs a second round.
	tab.markChannels()
	tab.markChannelSenders()
	tab.propagate()

	for _, symbol := range tab.prog.Order {
		if tab.reach[symbol]&^keyAccesses != 0 {
			tab.relevant[symbol] = true
		}
	}
	tab.markDispatchers()
}

// markChannelSenders gives [ir.Publishes] to the functions that send on a channel whose receivers publish.
func (tab *Table) markChannelSenders() {
	for f, n := range tab.prog.Nodes() {
		publishes := func(channel *ir.Value) bool { return tab.ChannelPublishes(f, channel) }
		if n.Kind == ir.NodeSend && slices.ContainsFunc(n.Args, publishes) {
			tab.reach[f.Symbol] |= ir.Publishes
		}
	}
}

// markDispatchers makes relevant the functions that dispatch work, and their transitive callers.
// The reach of such a function does not show the effects of the work.
func (tab *Table) markDispatchers() {
	var dispatchers []string
	for f := range tab.prog.All() {
		if !tab.makesCallersRelevant(f.Symbol) && f.Any(func(n *ir.Node) bool { return tab.dispatches(f, n) }) {
			dispatchers = append(dispatchers, f.Symbol)
		}
	}
	for symbol := range cfg.Reachable(tab.calls.Callers, dispatchers...) {
		tab.relevant[symbol] = true
	}
}

// makesCallersRelevant reports whether the reach of fn is enough to make it and all its callers relevant.
// CallsParam is not, because it is not propagated.
func (tab *Table) makesCallersRelevant(fn string) bool {
	return tab.reach[fn]&^(keyAccesses|ir.CallsParam) != 0
}

// dispatches reports whether the node n of f passes on work with lasting effects through a channel,
// a goroutine or a function value.
func (tab *Table) dispatches(f *ir.Func, n *ir.Node) bool {
	if n.Kind == ir.NodeSend && tab.HasDurableReader(n) { // jobs <- job
		return true
	}
	if n.StartsGoroutine() { // go run(work)
		started := append(tab.calls.TasksOf(f, n), n.Static)
		if slices.ContainsFunc(started, tab.runsDurableCallback) {
			return true
		}
	}
	callsValue := n.Kind == ir.NodeCall && n.Static == "" && n.Dynamic != nil // handlers[kind](job)
	return callsValue && tab.AnyReaches(tab.calls.PossibleCallees(f, n), writesOrSends)
}

// runsDurableCallback reports whether fn calls a supplied function that may write or publish.
func (tab *Table) runsDurableCallback(fn string) bool {
	f := tab.prog.Funcs[fn]
	return tab.reach[fn].Has(ir.CallsParam) && f.Any(func(n *ir.Node) bool {
		return n.CallsFuncValue() && tab.AnyReaches(tab.calls.PossibleCallees(f, n), writesOrSends)
	})
}

// nodeKinds returns the kinds of effect of the node n of f, without those in the bodies of its callees.
func (tab *Table) nodeKinds(f *ir.Func, n *ir.Node) (kinds ir.Kinds) {
	for i := range n.Effects {
		kinds |= ir.KindOf(&n.Effects[i])
	}
	if n.KeyAccess != nil {
		kinds |= ir.AccessesKeys
		if !n.KeyAccess.Memory {
			kinds |= ir.AccessesDurableKeys
		}
	}
	if !n.IsCall() {
		return kinds
	}
	callees := tab.calls.ResolveIn(f, n)
	if callsGivenFunc(n) {
		kinds |= ir.CallsParam
	}
	if len(callees.Symbols) > 0 {
		for _, e := range classify.PassedEffects(n) {
			kinds |= ir.KindOf(&e)
		}
	}
	if callees.Entry != nil && n.Entry == nil { // only the call graph shows that n calls a library
		kinds |= entryKinds(callees.Entry)
	}
	return kinds
}

// entryKinds returns the kinds of effect that a function of the catalog may have, whatever its arguments.
func entryKinds(entry *catalog.Entry) ir.Kinds {
	kinds := ir.KindOf(&ir.Effect{Kind: entry.Kind})
	if classify.KeyOpOf(entry.Kind) != 0 {
		kinds |= keyAccesses
	}
	if entry.Kind == catalog.SQL { // the statement may be a write
		kinds |= ir.Writes
	}
	return kinds
}

// propagate adds the kinds of callees to their callers until it reaches a fixpoint.
func (tab *Table) propagate() {
	for work := slices.Clone(tab.prog.Order); len(work) > 0; work = work[1:] {
		kinds := tab.reach[work[0]] &^ ir.CallsParam // that kind is about the callee's own parameters
		for _, caller := range tab.calls.Callers(work[0]) {
			if !tab.reach[caller].Has(kinds) {
				tab.reach[caller] |= kinds
				work = append(work, caller)
			}
		}
	}
}

// CallReaches reports whether n or its callees have an effect of kind k.
// Unlike for [Table.AnyReaches], several kinds in k must all occur in one effect or callee.
func CallReaches(tab *Table, n *ir.Node, k ir.Kinds) bool {
	if n.HasEffect(func(e *ir.Effect) bool { return ir.KindOf(e).Has(k) }) {
		return true
	}
	return slices.ContainsFunc(tab.calls.Resolve(n).Symbols, func(s string) bool { return tab.reach[s].Has(k) })
}

// WritesOutbox reports whether a function reaches an outbox write, or is the method
// of an adapter type such as PublisherFunc that may wrap a function that does.
func (tab *Table) WritesOutbox(symbol string) bool {
	return tab.reach[symbol].Has(ir.WritesOutbox) ||
		tab.AnyReaches(tab.calls.IndirectFuncsIn(ir.ParamKey(symbol, 0)), ir.WritesOutbox)
}
