package sqltext

import (
	"slices"
)

// This file decides whether the RETURNING clause of an upsert tells a new row from an updated one:
//
//	INSERT ... ON CONFLICT (id) DO UPDATE SET ... RETURNING xmax = 0  -- it does
//	INSERT ... ON CONFLICT (id) DO UPDATE SET ... RETURNING id        -- it cannot

// An InsertFlag is a returned column such as xmax = 0. PostgreSQL leaves the system column xmax zero in
// a new row, and sets it in one that an upsert has updated.
type InsertFlag struct {
	// Index is its position in the RETURNING clause, and IfInserted its value for a new row.
	Index      int
	IfInserted bool
}

// upsertResults computes Statement.InsertFlag and Statement.ReturnsOnlyKey.
func (r *reader) upsertResults() {
	at := r.find(r.s, "RETURNING")
	if at == r.s.hi || r.st.Conflict != ConflictUpdate {
		return
	}
	items, _ := r.items(at)
	r.st.ReturnsOnlyKey = !r.hasStar
	for i, item := range items {
		inputs := r.leaves(item)
		if !r.dependsOnlyOnKey(inputs) {
			r.st.ReturnsOnlyKey = false
		}
		tests := r.compared(item)
		isSingleTest := len(tests) == 1 && len(inputs.cols) == 1
		if isSingleTest && isXmaxTest(tests[0]) {
			r.st.InsertFlag = &InsertFlag{Index: i, IfInserted: tests[0].Op == "="}
		}
	}
}

// dependsOnlyOnKey reports whether an expression with these inputs reads nothing from the database
// but the columns of the conflict target.
func (r *reader) dependsOnlyOnKey(inputs leaves) bool {
	if inputs.query || inputs.gap || inputs.impure != "" { // each of these may yield anything
		return false
	}
	for _, column := range inputs.cols {
		if !slices.Contains(r.st.ConflictColumns, column.name) {
			return false
		}
		if column.qualifier == "old" { // old.id is NULL for a new row
			return false
		}
	}
	return true
}

// isXmaxTest reports whether test is xmax = 0, xmax <> 0 or xmax > 0.
func isXmaxTest(test Column) bool {
	return test.Name == "xmax" && test.Literal == "0" && oneOf(test.Op, "=", "<>", ">")
}
