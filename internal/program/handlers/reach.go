package handlers

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/crash"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// This file finds the functions that may run during a delivery. The call graph gives a
// helper the callbacks of all of its callers:
//
//	func handle(m Message) { inTx(apply) }
//	func signUp(u User)    { inTx(insertUser) } // inTx may call either
//
// Here a helper runs only the callbacks that it is given during a delivery.

// A reachSearch extends Set.reached.
type reachSearch struct {
	*Set
	callees map[string][]string
	// setup holds the functions that lead to a handler. What their callers pass at any time
	// may run during a delivery.
	setup map[string]bool
	// supplied holds the function values in reached code that depend on a caller.
	supplied []suppliedFunc
}

type suppliedFunc struct {
	in *ir.Func
	v  *ir.Value
	// candidates holds the functions that v is for some caller.
	candidates []string
}

// markReachableFrom marks the functions reachable from work as running during a delivery.
func (set *Set) markReachableFrom(work []string) {
	if len(work) == 0 {
		return
	}
	if set.reach == nil {
		set.reach = &reachSearch{Set: set, callees: set.calleeMap(), setup: map[string]bool{}}
	}
	for s := range cfg.Reachable(set.callersAndParent, work...) {
		set.reach.setup[s] = true
	}
	for len(work) > 0 {
		set.reach.mark(work)
		work = set.reach.newCallbacks()
	}
}

func (set *Set) callersAndParent(symbol string) []string {
	if f := set.prog.Funcs[symbol]; f != nil && f.Parent != "" {
		return []string{f.Parent}
	}
	return set.calls.DirectCallers(symbol)
}

// mark marks the functions that work leads to, other than through a supplied function.
func (r *reachSearch) mark(work []string) {
	for len(work) > 0 {
		s := work[len(work)-1]
		work = work[:len(work)-1]
		if r.reached[s] {
			continue
		}
		r.reached[s] = true
		f := r.prog.Funcs[s]
		if f == nil {
			continue
		}
		later, startup := r.recordSupplied(f), r.startupCallees(s)
		for _, callee := range slices.Concat(r.callees[s], r.DynamicCallees(f), r.createdTasks(f)) {
			if !later[callee] && !slices.Contains(startup, callee) {
				work = append(work, callee)
			}
		}
	}
}

// createdTasks returns the functions that f creates, or has a callee create, and hands over.
func (set *Set) createdTasks(f *ir.Func) (tasks []string) {
	for n := range f.All() {
		for _, task := range set.prog.Lookup(set.calls.HandedOver(f, n)...) {
			if task.Parent == f.Symbol || slices.Contains(set.calls.DirectCallers(task.Parent), f.Symbol) {
				tasks = append(tasks, task.Symbol)
			}
		}
	}
	return tasks
}

// recordSupplied records the function values that f gets from its callers, and calls or passes
// on. It returns the functions that f can reach in no other way.
func (r *reachSearch) recordSupplied(f *ir.Func) map[string]bool {
	defer crash.Blame(&f.Symbol)
	if r.setup[f.Symbol] {
		return nil
	}
	only := map[string]bool{}
	var own []string
	for n := range f.Calls() {
		if !isSupplied(n.Dynamic) {
			own = append(own, r.calls.PossibleCallees(f, n)...)
		}
		for _, v := range append([]*ir.Value{n.Dynamic}, n.Args...) {
			if !isSupplied(v) {
				own = append(own, r.calls.DirectFuncs(v, f.Symbol)...)
				continue
			}
			candidates := r.calls.DirectFuncs(v, f.Symbol)
			if v == n.Dynamic {
				candidates = r.calls.PossibleFuncs(v, f.Symbol)
			}
			for _, s := range candidates {
				only[s] = true
			}
			if len(candidates) > 0 {
				r.supplied = append(r.supplied, suppliedFunc{f, v, candidates})
			}
		}
	}
	for _, s := range own {
		delete(only, s)
	}
	return only
}

// isSupplied reports whether v is a parameter or captured variable, or a field of one.
func isSupplied(v *ir.Value) bool {
	if v = v.Unwrap(); v != nil && v.Kind == ir.ValueField {
		v = v.Of[0].Unwrap()
	}
	return v != nil && (v.Kind == ir.ValueParam || v.Kind == ir.ValueFree)
}

// newCallbacks returns the functions that reached code supplies and that are not yet marked.
func (r *reachSearch) newCallbacks() (found []string) {
	r.supplied = slices.DeleteFunc(r.supplied, func(x suppliedFunc) bool {
		return !slices.ContainsFunc(x.candidates, func(s string) bool { return !r.reached[s] })
	})
	for _, x := range r.supplied {
		given, known := r.givenFuncs(x.in, x.v)
		for _, s := range x.candidates {
			if !r.reached[s] && (!known || slices.Contains(given, s)) {
				found = append(found, s)
			}
		}
	}
	return found
}

// givenFuncs returns the functions that v, a value in f, can be during a delivery, and
// whether all of them are known.
func (r *reachSearch) givenFuncs(f *ir.Func, v *ir.Value) (funcs []string, known bool) {
	definitions := r.definitions(f, v)
	if field := v.Unwrap(); field.Kind == ir.ValueField { // of a struct of options
		definitions = nil
		for _, literal := range r.definitions(f, field.Of[0]) {
			i := slices.Index(literal.Names, field.Name)
			if i < 0 {
				return nil, false
			}
			definitions = append(definitions, r.definitions(literal.Func, literal.Of[i])...)
		}
	}
	for _, d := range definitions {
		possible := r.calls.PossibleFuncs(d.Value, d.Func.Symbol)
		if len(possible) == 0 && d.Kind != ir.ValueNil && d.Kind != ir.ValueFunc {
			return nil, false
		}
		funcs = append(funcs, possible...)
	}
	return funcs, len(definitions) > 0
}

func (r *reachSearch) definitions(f *ir.Func, v *ir.Value) []valueflow.Definition {
	duringDelivery := func(call ir.Call, callee *ir.Func) bool {
		return r.reached[call.Func.Symbol] || !r.reached[callee.Symbol] || r.setup[callee.Symbol]
	}
	return r.values.DefinitionsIn(f, v, valueflow.Search{Everywhere: true, Admits: duringDelivery})
}

// DynamicCallees returns the functions that f may call through function values, a
// mediator or a remote call.
func (set *Set) DynamicCallees(f *ir.Func) []string {
	var out []string
	for n := range f.All() {
		if n.IsCall() && n.Dynamic != nil && n.Static == "" {
			out = append(out, set.calls.PossibleFuncs(n.Dynamic, f.Symbol)...)
		}
		out = append(out, set.calls.Servers(n)...)
		if n.MediatorRequest() != "" {
			out = append(out, set.calls.MediatorHandlers(n.MediatorRequest())...)
		}
	}
	return out
}
