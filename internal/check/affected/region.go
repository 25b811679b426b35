package affected

import (
	"maps"
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
)

// A Region is the part of a program whose verdicts may differ from those of an earlier revision.
type Region struct {
	*Moves
	prog *ir.Program
	// edited holds the functions that are new or have another digest.
	edited funcSet
	// flows holds those, the dependents of changed subjects, their callers, and the entry points below them.
	flows funcSet
	// members holds those, all that they call or used to call, and the dispatchers and middleware that start them.
	members funcSet
	// setup holds the other code that starts them. A walk passes through it for their arguments.
	setup funcSet
	// rivals holds the functions that write to a table in which the change may store other values.
	rivals funcSet
}

// Since returns the region that a change since an earlier revision can affect, or nil if that may be any flow.
func (r *Revision) Since(earlier *Outline) *Region {
	if earlier.Wiring != r.Wiring {
		return nil
	}
	s := &Region{Moves: newMoves(earlier, r.Outline), prog: r.prog.IR, edited: funcSet{}, setup: funcSet{}, rivals: funcSet{}}
	var recalled []*ir.Func // they have other callers
	for f := range r.prog.IR.All() {
		switch was, is := earlier.Funcs[f.Symbol], r.Funcs[f.Symbol]; {
		case was.Digest != is.Digest:
			s.edited[f] = true
		case was.Callers != is.Callers:
			recalled = append(recalled, f)
		}
	}
	g, edited := newGraph(r.prog), s.edited.list()
	seeds := slices.Clone(edited)
	for _, x := range r.changedSubjects(earlier, g, edited, recalled) {
		if x.Kind != states {
			seeds = append(seeds, r.dependents[x]...)
			continue
		}
		for _, f := range r.dependents[x] {
			s.rivals[f] = true
		}
	}
	s.addFlows(g, seeds, recalled)
	return s
}

// changedSubjects returns the subjects that differ from those of earlier, and those that the edited code
// may treat differently through other functions.
func (r *Revision) changedSubjects(earlier *Outline, g *graph, edited, recalled []*ir.Func) []subject {
	changed := map[subject]bool{}
	for x := range r.dependents {
		if r.Subjects[x] != earlier.Subjects[x] {
			changed[x] = true
		}
	}
	suppliers := slices.Concat(edited, recalled) // of the values that their callees store
	for _, f := range edited {
		suppliers = append(suppliers, g.dependentStarts(f, true)...)
	}
	for f := range g.below(suppliers) {
		for _, table := range r.written[f] {
			changed[subject{states, table}] = true
		}
	}
	for f := range g.above(edited) {
		for _, x := range r.servedBy(f) {
			changed[x] = true
		}
	}
	return slices.Collect(maps.Keys(changed))
}

// addFlows sets the flows, members and setup of s. The seeds are the affected functions.
func (s *Region) addFlows(g *graph, seeds, recalled []*ir.Func) {
	s.flows = g.above(seeds)

	var started []*ir.Func
	for f := range s.flows {
		started = append(started, g.dependentStarts(f, s.edited[f])...)
	}
	maps.Copy(s.flows, reachable(started, g.starts))

	starters := reachable(s.flows.list(), g.callers, g.starters)
	s.members = reachable(slices.Concat(s.flows.list(), recalled), g.callees, g.dispatches)
	for f := range s.members {
		if g.isEntry(f) {
			s.flows[f] = true
		}
	}
	for f := range starters {
		switch {
		case s.members[f]:
		case g.runsForDelivery(f): // a dispatcher acknowledges for its handlers
			s.members[f] = true
		default:
			s.setup[f] = true
		}
	}
}

// IsSmall reports whether analyzing only s spares enough. The work of a rule may have to be
// repeated for the whole program, so a large region would cost more than none.
func (s *Region) IsSmall() bool {
	var inside, all int
	for f := range s.prog.All() {
		all += len(f.Nodes)
		inside += len(f.Nodes) * ir.Btoi(s.members[f])
	}
	return 2*inside <= all
}

// Contains reports whether the rules must visit f.
func (s *Region) Contains(f *ir.Func) bool { return s.members[f] || s.setup[f] }

// Affects reports whether the results for a call path must be computed anew: it belongs to an affected
// flow, or lies in a helper that such a flow calls. A nil function stands for an edited or deleted one.
func (s *Region) Affects(path []ir.Call) bool {
	has := func(match func(*ir.Func) bool) bool {
		return slices.ContainsFunc(path, func(at ir.Call) bool { return match(at.Func) })
	}
	return has(func(f *ir.Func) bool { return f == nil || s.flows[f] }) || !has(func(f *ir.Func) bool { return !s.members[f] })
}

// IsSetup reports whether f only starts the affected flows. What a partial walk finds there does not count.
func (s *Region) IsSetup(f *ir.Func) bool { return s.setup[f] }

// HasRival reports whether one of the functions on a call path writes to a table in which the change may
// store other values.
func (s *Region) HasRival(path []ir.Call) bool {
	return slices.ContainsFunc(path, func(at ir.Call) bool { return s.rivals[at.Func] })
}

// Unedited returns the function with the given symbol, or nil unless it is as it was.
func (s *Region) Unedited(symbol string) *ir.Func {
	if f := s.prog.Funcs[symbol]; !s.edited[f] {
		return f
	}
	return nil
}

// IsInFlow reports whether the function with the given symbol was deleted, or is affected by itself or a callee.
func (s *Region) IsInFlow(symbol string) bool {
	f := s.prog.Funcs[symbol]
	return f == nil || s.flows[f]
}
