package assignstate

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/store"
	"github.com/deliverylint/deliverylint/internal/valueflow"
)

// arrivals finds the times of arrival that the ways to a write store where an event's own
// time decides: another way to the same write gives a time of the message, or some code
// orders by the column.
func (r *rule) arrivals(seen []sighting) []*story {
	var out []*story
	for _, x := range seen {
		name := heuristic.NormalizeColumn(x.set.Name)
		if !heuristic.DomainTimeColumn.Matches(name) || heuristic.WriteTimeColumn.Matches(name) || x.set.From&^ir.FromConst != ir.FromNondeterministic || x.ends {
			continue
		}
		ordered := r.ordered().Has(x.story.table, name)
		if !ordered && !slices.ContainsFunc(seen, func(y sighting) bool {
			return y.set.Name == x.set.Name && y.set.From.Has(ir.FromMessage) && !y.set.From.Has(ir.FromNondeterministic)
		}) {
			continue
		}
		s := *x.story
		s.set, s.arrival, s.own = x.set, true, !ordered
		s.clock = clockLevel(&s)
		out = append(out, &s)
	}
	return out
}

// sighting is a column that a way sets.
type sighting struct {
	story *story
	set   valueflow.Assignment
	// ends: the same statement sets a last state, so that nothing newer comes after the time.
	ends bool
}

func ends(o *store.Overwrite) bool {
	return slices.ContainsFunc(o.Sets, func(set valueflow.Assignment) bool {
		return isState(&set) && len(set.Consts) > 0 && !slices.ContainsFunc(set.Consts, func(c string) bool { return !heuristic.FinalState.Matches(c) })
	})
}

// clockLevel is the level of a way whose function reads the clock, -1 for none.
func clockLevel(s *story) int {
	for i := len(s.way.Path) - 1; i >= 0; i-- {
		if slices.Contains(s.set.Fresh, s.way.Path[i].Func.Symbol) {
			return i
		}
	}
	return -1
}
