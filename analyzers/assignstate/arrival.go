package assignstate

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// This file finds the candidates of the category arrival-time:
//
//	UPDATE devices SET last_seen_at = now() WHERE id = $1
//
// A late message stores a recent time for an old event, so a comparison with the column misleads.

// arrivals finds the columns that are set to the current time although the event's
// time may matter: some code orders by the column, or another chain stores the
// message's time in it.
func (r *rule) arrivals(seen []columnWrite) []*candidate {
	var out []*candidate
	for _, x := range seen {
		name := heuristic.NormalizeColumn(x.set.Name)
		isEventTime := heuristic.DomainTimeColumn.Matches(name) && !heuristic.WriteTimeColumn.Matches(name)
		fromClock := x.set.From&^ir.FromConst == ir.FromNondeterministic
		if !isEventTime || !fromClock || x.final {
			continue
		}
		storesEventTime := func(y columnWrite) bool {
			return y.set.Name == x.set.Name && y.set.From.Has(ir.FromMessage) && !y.set.From.Has(ir.FromNondeterministic)
		}
		if !r.isCompared(x.candidate, name) && !slices.ContainsFunc(seen, storesEventTime) {
			continue
		}
		s := *x.candidate
		s.set, s.arrival = x.set, true
		s.clock = clockLevel(&s)
		out = append(out, &s)
	}
	return out
}

// isCompared reports whether some code compares a column in the table of s by order.
func (r *rule) isCompared(s *candidate, column string) bool {
	return s.table != "" && r.ordered(s.home()).Has(s.tableID, column)
}

// columnWrite is a column that one chain sets.
type columnWrite struct {
	candidate *candidate
	set       valueflow.Assignment
	// final reports whether the statement also sets a final state.
	final bool
}

func setsFinalState(o *store.Overwrite) bool {
	return slices.ContainsFunc(o.Sets, func(set valueflow.Assignment) bool { return isState(&set) && isFinal(&set) })
}

// clockLevel returns the index in the chain of the function that reads the clock,
// or -1.
func clockLevel(s *candidate) int {
	for i := len(s.chain.Path) - 1; i >= 0; i-- {
		if slices.Contains(s.set.Fresh, s.chain.Path[i].Func.Symbol) {
			return i
		}
	}
	return -1
}
