package callgraph

import (
	"maps"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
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
}

// IsEmpty reports whether in has no source.
func (in Inflow) IsEmpty() bool {
	return len(in.Assigned.Funcs)+len(in.Assigned.Locations)+len(in.Merged.Funcs)+len(in.Merged.Locations) == 0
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
			flows[key] = l.flow.inflow(l.flow.assigned[key], l.flow.merged[key])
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
		flows[key] = l.flow.inflow(nil, values)
	}
	maps.DeleteFunc(flows, func(_ string, in Inflow) bool { return in.IsEmpty() })
	return flows
}

func (g *flowGraph) inflow(assigned, merged []ssa.Value) Inflow {
	direct, all := g.sources(assignedOnly, assigned), g.sources(allEdges, slices.Concat(assigned, merged))
	without := func(list, known []string) []string {
		return slices.DeleteFunc(list, func(s string) bool { _, found := slices.BinarySearch(known, s); return found })
	}
	return Inflow{direct, Sources{without(all.Funcs, direct.Funcs), without(all.Locations, direct.Locations)}}
}

// sources searches from values up to the nearest locations.
func (g *flowGraph) sources(mode flowMode, values []ssa.Value) Sources {
	s := g.search(mode)
	s.stopsAtLocations = true
	s.values(values...)
	var funcs []string
	for _, fn := range slices.Concat(s.funcs, s.bodiless) {
		funcs = append(funcs, ssax.FuncSymbol(fn))
	}
	return Sources{sortedSet(funcs), slices.Sorted(maps.Keys(s.seenLocations))}
}

func sortedSet(list []string) []string {
	slices.Sort(list)
	return slices.Compact(list)
}
