package checkthenact

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/guard"
	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/paths"
	"github.com/deliverylint/deliverylint/internal/store"
	"github.com/deliverylint/deliverylint/internal/valueflow"
)

// blocksRedelivery reports whether the mark sets a state that makes the check skip
// a redelivery, and no other code resumes such rows. A lost publish is left to
// publishoutsidetx.
func (c *checker) blocksRedelivery(g *guard.Check, s *paths.Candidate) bool {
	mark := callInCheckFunc(g, s.First)
	if s.First.Effect == nil && mark.Node == g.Node && len(g.Claims) > 0 {
		return c.claimsForGood(g) && !lostPublish(s)
	}
	if mark.Node == nil || mark.Func != g.Func || !c.p.Handlers.Reaches(g.Func.Symbol) || lostPublish(s) {
		return false
	}
	return slices.ContainsFunc(c.states(s.First), func(set valueflow.Assignment) bool {
		return !c.guards.ReachableInState(g.Func, set.Name, set.Consts[0], mark.Node) && !c.guards.IsStateScanned(s.First.Effect.Table, set.Name, set.Consts[0])
	})
}

func lostPublish(s *paths.Candidate) bool {
	return s.Second.Effect != nil && s.Second.Effect.Kind == catalog.Publish
}

// claimsForGood reports whether g moves a row to a state that no other code
// resumes.
func (c *checker) claimsForGood(g *guard.Check) bool {
	return c.p.Handlers.Reaches(g.Func.Symbol) && !slices.ContainsFunc(g.Claims, func(t guard.Access) bool {
		return t.Effect == nil || !guard.IsStateTransition(t.Effect) || slices.ContainsFunc(c.states(paths.Witness{Path: []paths.Frame{{Func: t.Func, Node: t.Node}}, Effect: t.Effect}), func(set valueflow.Assignment) bool {
			return c.guards.IsStateScanned(t.Effect.Table, set.Name, set.Consts[0])
		})
	})
}

// mayBeAtMostOnce reports whether marking first may be deliberate: the effect is
// external, or the claim is the mark.
func mayBeAtMostOnce(s *paths.Candidate) bool {
	return s.First.Effect == nil || s.Second.Effect == nil || !isDatabaseEffect(s.Second.Effect)
}

// isIntermediateState reports whether the state that s sets is later replaced,
// which would be pointless within one transaction.
func (c *checker) isIntermediateState(s *paths.Candidate, candidates []paths.Candidate) bool {
	marks := c.states(s.First)
	return slices.ContainsFunc(candidates, func(x paths.Candidate) bool {
		return x.Category == stateAfter && x.First.ReportedFrame() == s.First.ReportedFrame() && slices.ContainsFunc(c.states(x.Second), func(next valueflow.Assignment) bool {
			return s.First.Effect == nil || slices.ContainsFunc(marks, func(set valueflow.Assignment) bool { return set.Name == next.Name && set.Consts[0] != next.Consts[0] })
		})
	})
}

// states returns the constants that a write assigns to state columns.
func (c *checker) states(w paths.Witness) []valueflow.Assignment {
	if w.Effect == nil {
		return nil
	}
	o := store.AnyOverwrite(w.Effect, c.guards.FromFrames(w.Path))
	if o == nil {
		return nil
	}
	var out []valueflow.Assignment
	for _, set := range o.Sets {
		if !heuristic.StateColumn.Matches(set.Name) || !set.From.Has(ir.FromConst) {
			continue
		}
		if len(set.Consts) != 1 || set.From != ir.FromConst {
			set.Consts = lastAssigned(w, set.Name)
		}
		if len(set.Consts) == 1 {
			out = append(out, set)
		}
	}
	return out
}

// lastAssigned returns the constant last assigned to the column's field before the
// write, or nil.
func lastAssigned(w paths.Witness, column string) []string {
	for _, l := range slices.Backward(w.Path) {
		var last *ir.Assign
		for i := range l.Func.Assigns {
			a := &l.Func.Assigns[i]
			if heuristic.NormalizeColumn(a.Field) == heuristic.NormalizeColumn(column) && !a.Initializes && a.Pos.Line < l.Node.Pos.Line && (last == nil || a.Pos.Line > last.Pos.Line) {
				last = a
			}
		}
		if last != nil && last.Const != "" {
			return []string{last.Const}
		}
	}
	return nil
}
