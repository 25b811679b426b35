package callgraph

import (
	"maps"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
)

// This file states the flow of function values without SSA values, so that the flows of
// packages that are analyzed apart can be joined. One package passes a handler to Start, and
// another knows that the parameter of Start reaches the variable that its goroutine calls.

// Sources lists functions, and locations whose functions are passed on.
type Sources struct {
	Funcs, Locations []string
}

// An Inflow holds the immediate sources of a location. A search of assignments follows only
// Assigned, and a search of all edges follows Merged too.
type Inflow struct {
	Assigned, Merged Sources
	// Rewrapped reports whether a source may have been replaced by the result of a call that is not followed:
	//
	//	for _, wrap := range middleware { h = wrap(h) }
	Rewrapped bool
}

// IsEmpty reports whether in says nothing.
func (in Inflow) IsEmpty() bool {
	return !in.Rewrapped && len(in.Assigned.Funcs)+len(in.Assigned.Locations)+len(in.Merged.Funcs)+len(in.Merged.Locations) == 0
}

// Inflows maps a location to its sources, as each package knows them.
type Inflows map[string][]Inflow

// Funcs returns the functions that a location may hold, sorted: those of [Graph.FuncsIn] and
// those of [Graph.IndirectFuncsIn].
func (flows Inflows) Funcs(location string) (direct, all []string) {
	if flows[location] == nil {
		return nil, nil
	}
	return flows.search(location, assignedOnly), flows.search(location, allEdges)
}

// IsRewrapped reports whether a location, or one from which it gets functions, is [Inflow.Rewrapped].
func (flows Inflows) IsRewrapped(location string) bool {
	isRewrapped := func(key string) bool {
		return slices.ContainsFunc(flows[key], func(in Inflow) bool { return in.Rewrapped })
	}
	return cfg.Reaches(isRewrapped, func(key string) (sources []string) {
		for _, in := range flows[key] {
			sources = slices.Concat(sources, in.Assigned.Locations, in.Merged.Locations)
		}
		return sources
	}, location)
}

// SetRewrapped records that a location may hold unknown wrappers in place of its known functions.
func (l *Linker) SetRewrapped(location string) { l.out.rewrapped[location] = true }

// MayBeRewrapped reports whether the function v is one of several, of which some are made by a call. The
// graph then knows only the others, and misses middleware:
//
//	h := save; for _, wrap := range middleware { h = wrap(h) }
func (g *Graph) MayBeRewrapped(v *ir.Value, owner string) bool {
	isMade := func(option *ir.Value) bool { return option.Kind == ir.ValueCall || g.MayBeRewrapped(option, owner) }
	if v = v.Unwrap(); v != nil && v.Kind == ir.ValueChoice {
		return slices.ContainsFunc(v.Of, isMade)
	}
	return g.rewrapped[v.LocationKey(owner)]
}

func (flows Inflows) search(location string, mode flowMode) (funcs []string) {
	seen := map[string]bool{}
	for work := []string{location}; len(work) > 0; work = work[1:] {
		if seen[work[0]] {
			continue
		}
		seen[work[0]] = true
		for _, in := range flows[work[0]] {
			funcs, work = append(funcs, in.Assigned.Funcs...), append(work, in.Assigned.Locations...)
			if mode == allEdges {
				funcs, work = append(funcs, in.Merged.Funcs...), append(work, in.Merged.Locations...)
			}
		}
	}
	return sortedSet(funcs)
}

// Inflows returns the sources of each location to which the lowered code assigns functions.
// The functions include those of other packages, which may not be part of the program.
func (l *Linker) Inflows() map[string]Inflow {
	flows := map[string]Inflow{}
	for _, key := range l.flow.locations() {
		if !l.flow.holdsReceiver(key) {
			flows[key] = l.flow.inflow(key, l.flow.assigned[key], l.flow.merged[key])
		}
	}
	// An interface method has parameters of its own, since another package may implement it.
	passed := map[string][]ssa.Value{}
	for method, args := range l.ifaceArgs {
		for _, arg := range args {
			key := ir.ParamKey(method, arg.param)
			passed[key] = append(passed[key], arg.value)
		}
	}
	for key, values := range passed {
		flows[key] = l.flow.inflow(key, nil, values)
	}
	maps.DeleteFunc(flows, func(_ string, in Inflow) bool { return in.IsEmpty() })
	return flows
}

func (g *flowGraph) inflow(location string, assigned, merged []ssa.Value) Inflow {
	direct, _ := g.sources(assignedOnly, assigned)
	all, wrapped := g.sources(allEdges, slices.Concat(assigned, merged))
	inner, _ := g.sources(allEdges, wrapped)
	overlap := func(a, b []string) bool {
		return slices.ContainsFunc(a, func(s string) bool { return slices.Contains(b, s) })
	}
	isRewrapped := overlap(inner.Funcs, all.Funcs) || overlap(inner.Locations, all.Locations) || slices.Contains(inner.Locations, location)
	without := func(list, known []string) []string {
		return slices.DeleteFunc(list, func(s string) bool { _, found := slices.BinarySearch(known, s); return found })
	}
	return Inflow{direct, Sources{without(all.Funcs, direct.Funcs), without(all.Locations, direct.Locations)}, isRewrapped}
}

// sources searches from values up to the nearest locations. It also returns the functions that are wrapped on the way.
func (g *flowGraph) sources(mode flowMode, values []ssa.Value) (_ Sources, wrapped []ssa.Value) {
	s := g.search(mode)
	s.stopsAtLocations = true
	s.values(values...)
	var funcs []string
	for _, fn := range slices.Concat(s.funcs, s.bodiless) {
		funcs = append(funcs, ssax.FuncSymbol(fn))
	}
	return Sources{sortedSet(funcs), slices.Sorted(maps.Keys(s.seenLocations))}, s.wrapped
}

func sortedSet(list []string) []string {
	slices.Sort(list)
	return slices.Compact(list)
}
