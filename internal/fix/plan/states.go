package plan

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// This file finds the state that a write sets, and what the code and the schema say of it.

func isState(c facts.SetColumn) bool { return heuristic.StateColumn.Matches(c.Name) }

// stateOf returns the state that op sets. It prefers one that is a constant.
func stateOf(op *facts.Operation) (state facts.SetColumn, ok bool) {
	for _, c := range op.Columns() {
		if isState(c) && (!ok || len(state.Values) == 0 && len(c.Values) > 0) {
			state, ok = c, true
		}
	}
	return state, ok
}

// showsOrder reports whether the stored value of a column may show that a message is late. It does not
// if a row goes back and forth, as a subscription does between active and cancelled.
func showsOrder(c facts.SetColumn, states []string) bool {
	alternates := func(s string) bool {
		return heuristic.StageOf(s) == heuristic.StageAlternating || s == "true" || s == "false"
	}
	mayBeUndone := func(s string) bool {
		return alternates(s) || heuristic.StageOf(s) == heuristic.StageCancelled || heuristic.StageOf(s) == heuristic.StageExpired
	}
	if !slices.ContainsFunc(states, alternates) {
		return isState(c)
	}
	return isState(c) && len(c.Values) > 0 && !slices.ContainsFunc(c.Values, mayBeUndone)
}

// definition returns what the migrations say of a column of op.
func (p *planner) definition(op *facts.Operation, column string) (def sqltext.ColumnDef, ok bool) {
	if t := facts.Of(p.pkg).Table(op.Table); t != nil {
		def, ok = t.Defs[columnName(column)]
	}
	return def, ok
}

// statesOf returns the values that the code and the schema give a column.
func (p *planner) statesOf(op *facts.Operation, c facts.SetColumn) (states []string) {
	def, _ := p.definition(op, c.Name)
	states = slices.Concat([]string{def.Literal}, def.Values, c.Values, op.OtherValues(c))
	if o := p.f.Overwrite; o != nil && c.Name == p.overwritten(op).Name {
		states = append(states, o.Known...)
	}
	return distinct(states)
}

// setsState reports whether op changes the state of an existing row.
func setsState(op *facts.Operation) bool {
	_, ok := stateOf(op)
	return ok && op.Kind == facts.TableWrite && !op.Inserts()
}

// setsLastingState is like setsState, but false for a state such as active, which a renewal sets again.
func setsLastingState(op *facts.Operation) bool {
	state, _ := stateOf(op)
	return setsState(op) && showsOrder(state, state.Values)
}

// isTestedState reports whether op sets a constant state that the handler has tested before.
func isTestedState(op *facts.Operation) bool {
	state, _ := stateOf(op)
	test, _ := statusTest(op, state)
	return setsState(op) && len(state.Values) > 0 && test != ""
}

// statusTest returns the condition of the nearest if statement before op that leaves its function
// because of a state, or "".
func statusTest(op *facts.Operation, state facts.SetColumn) (source string, pos token.Position) {
	for _, frame := range slices.Backward(op.Frames()) {
		s := frame.Site()
		if s == nil {
			continue
		}
		readsState := func(x *ast.SelectorExpr) bool {
			row := s.Info.TypeOf(x.X)
			return row != nil && columnName(x.Sel.Name) == columnName(state.Name) &&
				heuristic.EntityName(heuristic.Unqualified(edit.TypeName(row))) == heuristic.EntityName(op.Table)
		}
		for _, stmt := range slices.Backward(s.Ahead()) {
			if test, ok := stmt.(*ast.IfStmt); ok &&
				edit.FinalReturn(test.Body.List) != nil && edit.Contains(test.Cond, readsState) {
				return types.ExprString(test.Cond), s.Fset.Position(test.Pos())
			}
		}
	}
	return "", pos
}

// mayBeNull reports whether a column of op is unknown, or has neither NOT NULL nor a default.
func (p *planner) mayBeNull(op *facts.Operation, column string) bool {
	def, ok := p.definition(op, column)
	return !ok || !def.NotNull && def.Default == ""
}

// setsRunning reports whether op sets one constant state, which says that work is in progress.
func setsRunning(op *facts.Operation) bool {
	state, _ := stateOf(op)
	values := distinct(state.Values)
	return len(values) == 1 && heuristic.StageOf(values[0]) == heuristic.StageRunning
}
