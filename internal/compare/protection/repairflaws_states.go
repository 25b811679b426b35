package protection

import (
	"fmt"
	"go/token"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file finds conditions on a state that no row has. A state is a value of a column such as status.
// This update looks guarded against duplicates, but in fact it never changes a row:
//
//	INSERT INTO orders (id, status) VALUES ($1, 'pending')
//	UPDATE orders SET status = 'paid' WHERE id = $1 AND status = 'PENDING'
//
// setStates records the states that each statement stores and tests. [MisspelledState] and
// [UnreachedState] then compare the two over all flows of the program.
//
// States are pooled by table, so a state of one column can hide a mistake in another. In the other
// direction, a correct repair may be doubted if the comparison is one side of an OR, or if only another
// program stores the state.

// unknownState stands for a state that is not a known constant.
const unknownState = ""

// setStates sets Stored, Tested and Admitted for the database statement o.
func (b *builder) setStates(o *occurrence) {
	for _, c := range store.FilterOf(o.effect).Comparisons {
		if !heuristic.StateColumn.Matches(c.Name) {
			continue
		}
		state := unknownState
		if !c.InCall { // LOWER(status) = 'new' does not tell which state the row has
			state = c.Literal
			o.Tested = append(o.Tested, b.values.ConstsAt(o.data, c.Value)...)
		}
		o.Tested = append(o.Tested, state)
		if c.Op == "=" || c.Op == "in" {
			o.Admitted = append(o.Admitted, state)
		}
	}
	if o.Role.writes() {
		o.Stored = append(b.defaultStates(o), b.assignedStates(o)...)
	}
}

// defaultStates returns the schema's defaults for the state columns that o leaves out, if o is an insert.
func (b *builder) defaultStates(o *occurrence) (states []string) {
	table := b.Store.TableOf(o.effect)
	if table == nil || o.Verb != verbInsert {
		return nil
	}
	for _, column := range table.Columns {
		if heuristic.StateColumn.Matches(column) && !o.sets(column) {
			states = append(states, table.Defs[column].Literal)
		}
	}
	return states
}

// assignedStates returns the states that the write o may assign.
func (b *builder) assignedStates(o *occurrence) (states []string) {
	if columns, _ := o.effect.Columns(); o.effect.Statement != nil && !heuristic.StateColumn.Find(columns...).OK() {
		return nil // the SQL names no state column, so its values need not be traced
	}
	for _, set := range store.AssignedColumns(o.effect, &paths.Chain{Path: o.data, Tracer: b.values}) {
		if !heuristic.StateColumn.Matches(set.Name) {
			continue
		}
		states = append(states, set.Consts...)
		if set.From != ir.FromConst || len(set.Consts) == 0 {
			states = append(states, unknownState)
		}
	}
	return states
}

// hasState reports whether list holds state. All spellings of a boolean are one state, since SQL
// accepts TRUE, 't' and 1 alike.
func hasState(list []string, state string) bool {
	flag, err := strconv.ParseBool(state)
	if err != nil {
		return slices.Contains(list, state)
	}
	return slices.ContainsFunc(list, func(s string) bool {
		other, err := strconv.ParseBool(s)
		return err == nil && other == flag
	})
}

// MisspelledState describes a state that a new condition names, although the program stores it only
// with other capitals. It examines the tables that the flows through pos write, and returns "" if
// there is no such state.
func MisspelledState(old, now []Flow, pos token.Position) string {
	for _, table := range tablesWrittenWith(now, pos) {
		stored, tested := statesOf(now, table)
		_, testedBefore := statesOf(old, table)
		for _, state := range tested {
			if hasState(stored, state) || hasState(testedBefore, state) {
				continue
			}
			if i := slices.IndexFunc(stored, func(s string) bool { return strings.EqualFold(s, state) }); i >= 0 {
				return fmt.Sprintf("a condition on %s names the state %q, but the program stores %q",
					table, state, stored[i])
			}
		}
	}
	return ""
}

// tablesWrittenWith returns the sorted names of the tables that the flows through pos write.
func tablesWrittenWith(flows []Flow, pos token.Position) []string {
	var tables []string
	for _, l := range stepsAt(flows, pos) {
		for _, s := range l.flow.Steps {
			if s.Role.writes() && s.Target != "" {
				tables = append(tables, s.Target)
			}
		}
	}
	return sorted(tables)
}

// UnreachedState describes a condition of the write at pos that no row meets, because the program
// creates and changes the rows of that table only with other states. It returns "" if there is none.
func UnreachedState(flows []Flow, pos token.Position) string {
	for _, l := range stepsAt(flows, pos) {
		table, admitted := l.step.Target, l.step.Admitted
		if table != "" && len(admitted) > 0 && neverStores(flows, table, admitted) {
			return fmt.Sprintf("a condition on %s requires the state %q, which the program never stores",
				table, admitted[0])
		}
	}
	return ""
}

// neverStores reports whether the flows show that no row of table gets any of the states.
func neverStores(flows []Flow, table string, states []string) bool {
	stored, _ := statesOf(flows, table)
	inserts := find(flows, func(s *Step) bool { return s.Verb == verbInsert && sameTable(s.Target, table) })
	hasNoState := func(l located) bool { return len(l.step.Stored) == 0 }
	switch {
	case len(inserts) == 0: // another program creates the rows
		return false
	case slices.ContainsFunc(inserts, hasNoState): // the column's default is not known
		return false
	case slices.Contains(stored, unknownState), slices.Contains(states, unknownState):
		return false
	}
	return !slices.ContainsFunc(states, func(state string) bool { return hasState(stored, state) })
}

// statesOf returns the states that the flows store in table, and those that their conditions on it name.
func statesOf(flows []Flow, table string) (stored, tested []string) {
	usesStates := func(s *Step) bool { return len(s.Stored)+len(s.Tested) > 0 && sameTable(s.Target, table) }
	for _, l := range find(flows, usesStates) {
		stored = append(stored, l.step.Stored...)
		tested = append(tested, l.step.Tested...)
	}
	return stored, tested
}
