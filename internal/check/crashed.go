package check

import (
	"cmp"
	"maps"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
)

// This file finds the sites that depend on a function whose analysis has panicked. Its body is
// missing, and may hold the other half of a bug as well as a protection.

// crashes holds what is known about such functions.
type crashes struct {
	search *Search
	// first is the reason for one of them, and is zero in a run without a panic.
	first verdict.Reason
	// below holds the functions that they may run.
	below map[*ir.Func]verdict.Reason
}

func (p *Pass) findCrashes() crashes {
	prog := p.Prog.IR
	c := crashes{search: p.NewSearch(p.crashIn, nil), below: map[*ir.Func]verdict.Reason{}}
	callees := func(f *ir.Func) (list []*ir.Func) {
		for _, name := range prog.Crashed[f.Symbol] {
			list = slices.Concat(list, prog.Lookup(name), prog.Lookup(p.Prog.Calls.Implementations(name)...))
		}
		for n := range f.Calls() {
			list = append(list, p.Callees(n)...)
		}
		return list
	}
	for _, crashed := range prog.Lookup(slices.Sorted(maps.Keys(prog.Crashed))...) {
		why := p.crashIn(crashed)
		c.first = cmp.Or(c.first, why)
		for f := range cfg.Reachable(callees, crashed) {
			c.below[f] = why
		}
	}
	return c
}

func (p *Pass) crashIn(f *ir.Func) verdict.Reason {
	if !p.Prog.IR.HasCrashed(f.Symbol) {
		return verdict.Reason{}
	}
	why := verdict.CalleeUnresolved.With(f.Name + ", whose analysis failed").At(f.Pos.Start())
	why.Symbol = f.Symbol
	return why
}

// near returns a reason if a function of s may run a missing body, or may be run by one.
func (c crashes) near(s Site) verdict.Reason {
	if !c.first.IsValid() {
		return verdict.Reason{}
	}
	return cmp.Or(c.below[s.At.Func], first(s.frames(), func(at ir.Call) verdict.Reason { return c.search.Within(at.Func) }))
}

// doubt returns the reason to record in place of a safe one, which may be the same.
func (c crashes) doubt(s Site, safe verdict.Reason) verdict.Reason {
	switch {
	case !c.first.IsValid():
		return safe
	case safe.Code == verdict.OnlyValue, safe.Code == verdict.OrderedDelivery: // they speak of all writes to a column
		return c.first
	}
	return cmp.Or(c.near(s), c.before(s), c.search.Before(s.frames()), safe)
}

// before returns a reason if a missing body runs on the way to s, where it may be a guard.
func (c crashes) before(s Site) verdict.Reason {
	if !c.first.IsValid() {
		return verdict.Reason{}
	}
	// The calls of a site leave out the helper that runs a literal, as inbox.Once(id, func() { ... }) does.
	inHelper := func(at ir.Call) verdict.Reason {
		if at.Func.Parent == "" {
			return verdict.Reason{}
		}
		return first(c.search.pass.Prog.Calls.Edges().Callers[at.Func], c.search.At)
	}
	return cmp.Or(c.search.Earlier(s.frames()), first(s.frames(), inHelper))
}
