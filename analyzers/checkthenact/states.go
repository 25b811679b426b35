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

// shuts: the mark stores a state of a row in which a second delivery does not come past the
// gate, and nothing else looks for rows that were left in it. That a publish is lost is
// another rule's story.
func (c *checker) shuts(g *guard.Check, s *paths.Candidate) bool {
	mark := within(g, s.First)
	if s.First.Effect == nil && mark.Node == g.Node && len(g.Claims) > 0 {
		return c.takes(g) && !lostPublish(s)
	}
	if mark.Node == nil || mark.Func != g.Func || !c.p.Handlers.Reaches(g.Func.Symbol) || lostPublish(s) {
		return false
	}
	return slices.ContainsFunc(c.states(s.First), func(set valueflow.Assignment) bool {
		return !c.ways.ReachableInState(g.Func, set.Name, set.Consts[0], mark.Node) && !c.ways.IsStateScanned(s.First.Effect.Table, set.Name, set.Consts[0])
	})
}

func lostPublish(s *paths.Candidate) bool {
	return s.Second.Effect != nil && s.Second.Effect.Kind == catalog.Publish
}

// takes: the gate changes a row from one state to another, which no other code looks for.
func (c *checker) takes(g *guard.Check) bool {
	return c.p.Handlers.Reaches(g.Func.Symbol) && !slices.ContainsFunc(g.Claims, func(t guard.Access) bool {
		return t.Effect == nil || !guard.IsStateTransition(t.Effect) || slices.ContainsFunc(c.states(paths.Witness{Path: []paths.Frame{{Func: t.Func, Node: t.Node}}, Effect: t.Effect}), func(set valueflow.Assignment) bool {
			return c.ways.IsStateScanned(t.Effect.Table, set.Name, set.Consts[0])
		})
	})
}

// meant: one who marks first and then mails or charges may want to do so once at most, and one
// whose claim is the mark too.
func meant(s *paths.Candidate) bool {
	return s.First.Effect == nil || s.Second.Effect == nil || !stored(s.Second.Effect)
}

// replaced: the state is followed by another one. That would tell nobody anything if both
// were in one transaction.
func (c *checker) replaced(s *paths.Candidate, stories []paths.Candidate) bool {
	marks := c.states(s.First)
	return slices.ContainsFunc(stories, func(x paths.Candidate) bool {
		return x.Category == stateAfter && x.First.ReportedFrame() == s.First.ReportedFrame() && slices.ContainsFunc(c.states(x.Second), func(next valueflow.Assignment) bool {
			return s.First.Effect == nil || slices.ContainsFunc(marks, func(set valueflow.Assignment) bool { return set.Name == next.Name && set.Consts[0] != next.Consts[0] })
		})
	})
}

// states are the constants that a write stores in columns which say how far a row is.
func (c *checker) states(w paths.Witness) []valueflow.Assignment {
	if w.Effect == nil {
		return nil
	}
	o := store.AnyOverwrite(w.Effect, c.ways.FromFrames(w.Path))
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

// lastAssigned is the constant that a field of an entity got last on the way to a write that
// stores it; nil where it got none.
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
