package handlers

import (
	"slices"
	"sort"
	"strings"

	"github.com/deliverylint/deliverylint/internal/front/callgraph"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
)

// Context is the set of circumstances in which a function may run.
type Context byte

// The contexts.
const (
	// RedeliveredOnError means that the function runs in a handler whose failure causes
	// a redelivery.
	RedeliveredOnError Context = 1 << iota
	// OtherContext covers all other callers, including unknown ones.
	OtherContext
)

// propagateContexts propagates contexts from entry points to their callees within
// each binary. A handler does not inherit the context of its callers.
func (set *Set) propagateContexts() {
	callees := set.calleeMap()
	in := map[Context]map[string]callgraph.BinarySet{RedeliveredOnError: {}, OtherContext: {}}
	var work []string
	assign := func(s string, c Context, programs callgraph.BinarySet) {
		programs = programs.And(set.calls.BinariesOf(set.prog.Funcs[s].Package))
		if all := in[c][s].Or(programs); all != in[c][s] {
			in[c][s] = all
			set.contexts[s] |= c
			work = append(work, s)
		}
	}
	for f := range set.prog.All() {
		if c := set.entryContext(f.Symbol); c != 0 {
			assign(f.Symbol, c, callgraph.AllBinaries)
		}
	}
	for len(work) > 0 {
		s := work[0]
		work = work[1:]
		startup := set.startupCallees(s)
		for _, c := range callees[s] {
			switch _, isRoot := set.roots[c]; {
			case isRoot:
			case slices.Contains(startup, c):
				assign(c, OtherContext, in[RedeliveredOnError][s].Or(in[OtherContext][s]))
			default:
				assign(c, RedeliveredOnError, in[RedeliveredOnError][s])
				assign(c, OtherContext, in[OtherContext][s])
			}
		}
		for _, c := range set.calleesWithDroppedError(s) {
			assign(c, OtherContext, in[RedeliveredOnError][s].Or(in[OtherContext][s]))
		}
	}
}

// entryContext returns the context of a handler or uncalled function, and 0 for
// other functions.
func (set *Set) entryContext(s string) Context {
	if h, ok := set.roots[s]; ok {
		switch {
		case h.Presumed: // a guess excuses no lost publish
		case h.OnError == ir.Redeliver && h.Discovery != ByWebhook:
			return RedeliveredOnError
		case set.hasRedeliveringSibling(s):
			return 0
		}
		return OtherContext
	}
	if h, ok := set.declared[s]; ok && h.Alone {
		return RedeliveredOnError
	}
	if !set.prog.Funcs[s].Synthetic && !set.hasCaller(s) {
		return OtherContext
	}
	return 0
}

// hasRedeliveringSibling reports whether closure s is a configurable alternative to
// another handler of the same parent that is redelivered on error.
func (set *Set) hasRedeliveringSibling(s string) bool {
	parent := set.prog.Funcs[s].Parent
	if parent == "" || len(set.prog.Funcs[s].Free) == 0 {
		return false
	}
	isCaptured := func(q ir.Param) bool {
		return slices.ContainsFunc(set.prog.Funcs[s].Free, func(r ir.Param) bool { return r.Name == q.Name && r.Type == q.Type })
	}
	for other, h := range set.roots {
		f := set.prog.Funcs[other]
		isSibling := f != nil && f.Parent == parent
		redelivers := h.OnError == ir.Redeliver && h.Discovery != ByWebhook
		if isSibling && redelivers && slices.ContainsFunc(f.Free, isCaptured) {
			return true
		}
	}
	return false
}

// calleesWithDroppedError returns the callees of s whose error is discarded, so
// that their failure causes no redelivery.
func (set *Set) calleesWithDroppedError(s string) []string {
	var out []string
	for n := range set.prog.Funcs[s].All() {
		if n.Kind != ir.NodeCall || n.Entry != nil || !n.ErrIgnored && !set.outcomes.StopsRedelivery(set.prog.Funcs[s], n) {
			continue
		}
		for _, c := range set.calls.Resolve(n).Symbols {
			if _, ok := set.roots[c]; !ok {
				out = append(out, c)
			}
		}
	}
	return out
}

// hasCaller reports whether another function calls s or passes it to a wrapper.
// A synthetic wrapper counts only if it is called itself.
func (set *Set) hasCaller(s string) bool {
	isSource := func(c string) bool { return c != s && !set.prog.Funcs[c].Synthetic }
	return cfg.Reaches(isSource, set.calls.Callers, s)
}

// calleeMap returns the sorted callees of every function. Passing a method value
// does not count as a call if its real callers are known. Passing a closure does,
// since it may have unknown callers.
func (set *Set) calleeMap() map[string][]string {
	callees, wide := map[string][]string{}, set.valueCallers()
	for c, callers := range set.calls.AllCallers() {
		if called := set.calls.DirectCallers(c); len(called) > 0 && strings.HasSuffix(c, "$bound") {
			callers = called
		} else if len(called) == 0 && len(wide[c]) > 0 {
			callers = wide[c]
		}
		for _, s := range callers {
			callees[s] = append(callees[s], c)
		}
	}
	for s := range callees {
		sort.Strings(callees[s])
	}
	return callees
}

// indirectCallers maps each function to those that may call it through a function
// value.
func (set *Set) indirectCallers() map[string][]string {
	out := map[string][]string{}
	for f := range set.prog.All() {
		for _, c := range set.DynamicCallees(f) {
			if c != f.Symbol && !slices.Contains(out[c], f.Symbol) {
				out[c] = append(out[c], f.Symbol)
			}
		}
	}
	return out
}
