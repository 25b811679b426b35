package checkthenact

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file examines a record that is a state of the row rather than a row of its own:
//
//	if order.Status != "new" { return nil }
//	setStatus(order, "shipping"); ship(order)
//
// It finds the constant that the write assigns to a tested column, and asks whether the check skips
// a row in that state.

// blocksRedelivery reports whether mark sets a state that makes the check skip a
// redelivery, and no other code resumes such rows.
func (a *assessment) blocksRedelivery(mark paths.Witness) bool {
	g := a.check
	at := callInCheckFunc(g, mark)
	if at.Node == g.Node { // the check itself moves the row to the state
		return len(g.Claims) > 0 && !slices.ContainsFunc(g.Claims, func(x guard.Access) bool {
			claim := paths.Witness{Path: []ir.Call{{Func: x.Func, Node: x.Node}}, Effect: x.Effect}
			return x.Effect == nil || !store.IsStateTransition(x.Effect) || slices.ContainsFunc(a.states(claim), func(set valueflow.Assignment) bool {
				return a.guards.IsStateScanned(x.Effect.TableID(), set.Name, set.Consts[0])
			})
		})
	}
	return slices.ContainsFunc(a.states(mark), func(set valueflow.Assignment) bool {
		return a.isSkipped(set) && !a.guards.IsStateScanned(mark.Effect.TableID(), set.Name, set.Consts[0])
	})
}

// isSkipped reports whether the check is known to skip a row in the given state.
func (a *assessment) isSkipped(state valueflow.Assignment) bool {
	return a.guards.SkipsInState(a.check, state.Name, state.Consts[0]) == ir.Yes
}

// isIntermediate reports whether the state that mark sets is later replaced, which
// would be pointless within one transaction.
func (a *assessment) isIntermediate(mark paths.Witness) bool {
	states := a.states(mark)
	return a.has(stateAfter, func(s *paths.Candidate) bool {
		return s.First.ReportedFrame() == mark.ReportedFrame() && slices.ContainsFunc(a.states(s.Second), func(next valueflow.Assignment) bool {
			return mark.Effect == nil || slices.ContainsFunc(states, func(set valueflow.Assignment) bool { return set.Name == next.Name && set.Consts[0] != next.Consts[0] })
		})
	})
}

// assignments returns what w assigns to the columns that the check tests.
func (a *assessment) assignments(w paths.Witness) []valueflow.Assignment {
	if w.Effect == nil {
		return nil
	}
	o := store.AnyOverwrite(w.Effect, a.guards.FromFrames(w.Path))
	if o == nil {
		return nil
	}
	return slices.DeleteFunc(o.Sets, func(set valueflow.Assignment) bool { return !hasColumn(a.columns, set.Name) })
}

// mayBlockRedelivery reports whether w sets a tested column to a constant, a value from
// the message or the current time, and the check is not known to pass afterwards.
func (a *assessment) mayBlockRedelivery(w paths.Witness) bool {
	if states := a.states(w); len(states) > 0 {
		return slices.ContainsFunc(states, func(set valueflow.Assignment) bool {
			return a.guards.SkipsInState(a.check, set.Name, set.Consts[0]) != ir.No
		})
	}
	return slices.ContainsFunc(a.assignments(w), func(set valueflow.Assignment) bool {
		if set.From == ir.FromNondeterministic { // as in processed_at = now()
			return a.check.Form != ir.TestsState
		}
		return set.From != 0 && set.From&^(ir.FromConst|ir.FromMessage|ir.FromJobID) == 0
	})
}

// setsOutcome reports whether the check admits a single state and w replaces it with
// a value from the message, so that only the first message is meant to count.
func (a *assessment) setsOutcome(w paths.Witness) bool {
	g := a.check
	b := g.Func.Blocks[g.Block].DataTest()
	return b != nil && len(b.Consts) == 1 && b.Op == [2]string{"!=", "=="}[g.Skip] &&
		slices.ContainsFunc(a.assignments(w), func(set valueflow.Assignment) bool { return set.From.IsOnlyMessage() })
}

// states returns the assignments of w that store exactly one constant.
func (a *assessment) states(w paths.Witness) []valueflow.Assignment {
	var out []valueflow.Assignment
	sets := a.assignments(w)
	if len(sets) == 0 && w.Effect != nil && w.Effect.Op == catalog.Update { // the values were not traced
		columns, _ := w.Effect.Columns()
		for _, name := range columns {
			if hasColumn(a.columns, name) {
				sets = append(sets, valueflow.Assignment{Name: name, From: ir.FromConst})
			}
		}
	}
	for _, set := range sets {
		if len(set.Consts) != 1 || set.From != ir.FromConst {
			set.Consts = a.lastAssigned(w, set.Name)
		}
		if set.From.Has(ir.FromConst) && len(set.Consts) == 1 {
			out = append(out, set)
		}
	}
	return out
}

// lastAssigned returns the constant last assigned to the column's field before the
// write, or nil. Of the assignments on alternative paths, the lowest in the file counts.
func (a *assessment) lastAssigned(w paths.Witness, column string) []string {
	for _, l := range slices.Backward(w.Path) {
		var last *ir.Assign
		for _, set := range a.assignsIn(l.Func, column) {
			if runsBefore(&set, l) && (last == nil || set.Pos.Line > last.Pos.Line) {
				last = &set
			}
		}
		if last != nil && last.Const != "" {
			return []string{last.Const}
		}
	}
	return nil
}

// assignsIn returns the assignments of f to the column's field of an existing entity. The call
// of a setter with one such assignment, as in task.MarkRunning(), stands for it.
func (a *assessment) assignsIn(f *ir.Func, column string) []ir.Assign {
	own := func(f *ir.Func) []ir.Assign {
		return slices.DeleteFunc(slices.Clone(f.Assigns), func(set ir.Assign) bool {
			return set.Initializes || heuristic.NormalizeColumn(set.Field) != heuristic.NormalizeColumn(column)
		})
	}
	sets := own(f)
	for n := range f.Calls() {
		g := a.p.IR.Funcs[n.Static]
		if g == nil || !n.Recv || a.p.Summary.Reach(g.Symbol) != 0 {
			continue
		}
		if inner := own(g); len(inner) == 1 {
			inner[0].Block, inner[0].Pos = f.BlockOf(n), n.Pos
			sets = append(sets, inner[0])
		}
	}
	return sets
}

// runsBefore reports whether some path runs the assignment a and then the call at, within
// one iteration of their loops.
func runsBefore(a *ir.Assign, at ir.Call) bool {
	g := cfg.GraphOf(at.Func)
	block := g.BlockOf(at.Node)
	if a.Block == block { // an assignment is not a node, so only its position orders it
		return a.Pos.Line < at.Node.Pos.Line
	}
	for side := range at.Func.Blocks[a.Block].Succs {
		if g.LeadsTo(a.Block, side, block) {
			return true
		}
	}
	return false
}
