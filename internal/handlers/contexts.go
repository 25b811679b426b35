package handlers

import (
	"slices"
	"sort"
	"strings"

	"github.com/deliverylint/deliverylint/internal/callgraph"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// Context says how a function comes to be run.
type Context byte

// The contexts.
const (
	// Redriven: by a handler whose failure makes the broker deliver again.
	Redriven Context = 1 << iota
	// Elsewhere: by anything else, or nobody knows.
	Elsewhere
)

// markContexts carries contexts from the functions that nobody calls down to
// what they call. A handler passes on its own alone, and nothing goes from one
// program of the module to another.
func (p *Set) markContexts() {
	callees := p.callees()
	in := map[string]map[Context]callgraph.Binaries{}
	var work []string
	set := func(s string, c Context, programs callgraph.Binaries) {
		programs &= p.calls.LinkedInto(p.prog.Funcs[s].Package)
		if in[s] == nil {
			in[s] = map[Context]callgraph.Binaries{}
		}
		if in[s][c]|programs != in[s][c] {
			in[s][c] |= programs
			p.contexts[s] |= c
			work = append(work, s)
		}
	}
	for _, s := range p.prog.Order {
		if c := p.begins(s); c != 0 {
			set(s, c, callgraph.EveryBinary)
		}
	}
	for len(work) > 0 {
		s := work[0]
		work = work[1:]
		for _, c := range callees[s] {
			if _, ok := p.roots[c]; !ok {
				set(c, Redriven, in[s][Redriven])
				set(c, Elsewhere, in[s][Elsewhere])
			}
		}
		for _, c := range p.dropped(s) {
			set(c, Elsewhere, in[s][Redriven]|in[s][Elsewhere])
		}
	}
}

// begins is the context of a function that a library calls, or nobody does; 0 for others.
func (p *Set) begins(s string) Context {
	if h, ok := p.roots[s]; ok {
		switch {
		case h.OnError == ir.Redeliver && h.Way != ByWebhook:
			return Redriven
		case p.standsIn(s):
			return 0
		}
		return Elsewhere
	}
	if h, ok := p.declared[s]; ok && h.Alone {
		return Redriven
	}
	if !p.prog.Funcs[s].Synthetic && !p.calledByCode(s) {
		return Elsewhere
	}
	return 0
}

// standsIn: the function that subscribes has two ways to do it, as it is configured, and the
// other one has what failed delivered again.
func (p *Set) standsIn(s string) bool {
	parent := p.prog.Funcs[s].Parent
	if parent == "" || len(p.prog.Funcs[s].Free) == 0 {
		return false
	}
	for other, h := range p.roots {
		f := p.prog.Funcs[other]
		if f != nil && f.Parent == parent && h.OnError == ir.Redeliver && h.Way != ByWebhook && slices.ContainsFunc(f.Free, func(q ir.Param) bool {
			return slices.ContainsFunc(p.prog.Funcs[s].Free, func(r ir.Param) bool { return r.Name == q.Name && r.Type == q.Type })
		}) {
			return true
		}
	}
	return false
}

// dropped are the functions whose error a function doesn't look at: nothing is delivered
// again for these.
func (p *Set) dropped(s string) []string {
	var out []string
	for _, n := range p.prog.Funcs[s].Nodes {
		if n == nil || n.Kind != ir.NodeCall || !n.Dropped || n.Entry != nil {
			continue
		}
		for _, c := range p.calls.Resolve(n).Symbols {
			if _, ok := p.roots[c]; !ok {
				out = append(out, c)
			}
		}
	}
	return out
}

// calledByCode reports whether some function that is no test calls s. Being put
// into a handler's wrapper counts as a call; a wrapper of the compiler's counts if it
// is called.
func (p *Set) calledByCode(s string) bool { return p.calledWithin(s, 3) }

func (p *Set) calledWithin(s string, depth int) bool {
	return depth > 0 && slices.ContainsFunc(p.calls.Callers(s), func(c string) bool {
		f := p.prog.Funcs[c]
		return c != s && !f.Test && (!f.Synthetic || p.calledWithin(c, depth-1))
	})
}

// callees are what each function calls, sorted. Who only hands a method on that
// others are known to call is none of its callers: it runs as they do. That
// is left at methods: a literal is also called in ways that aren't known.
func (p *Set) callees() map[string][]string {
	callees, wide := map[string][]string{}, p.calledWide()
	for c, callers := range p.calls.AllCallers() {
		if called := p.calls.DirectCallers(c); len(called) > 0 && strings.HasSuffix(c, "$bound") {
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

// calledWide are the functions that call one which they were given on a longer way, through
// an interface, a table or a wrapper.
func (p *Set) calledWide() map[string][]string {
	out := map[string][]string{}
	for _, s := range p.prog.Order {
		if p.prog.Funcs[s].Test {
			continue
		}
		for _, c := range p.Dynamic(p.prog.Funcs[s]) {
			if c != s && !slices.Contains(out[c], s) {
				out[c] = append(out[c], s)
			}
		}
	}
	return out
}
