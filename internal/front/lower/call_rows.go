package lower

import (
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file follows the error of a query whose rows report it again:
//
//	rows, _ := conn.Query(ctx, q)
//	return pgx.CollectRows(rows, scan)

// readsErrorFromRows reports whether the function checks the error of query through its rows,
// or returns them.
func (ix *funcIndex) readsErrorFromRows(query *ssa.Call) bool {
	if query == nil || !ix.hasErrorInRows(query) {
		return false
	}
	return ssax.HasUse(query, func(rows *ssa.Extract) bool {
		return rows.Index == 0 && slices.ContainsFunc(*rows.Referrers(), passesRowsError)
	})
}

func passesRowsError(use ssa.Instruction) bool {
	switch use := use.(type) {
	case *ssa.Return:
		return true
	case *ssa.Call:
		readsRow := use.Call.IsInvoke() && use.Call.Method.Name() != "Err" // it is not reached after a failure
		return !readsRow && !ignoresError(use)
	}
	return false
}

// collectedQuery returns the query whose ignored error the call c reports, or nil.
func (ix *funcIndex) collectedQuery(c *ssa.Call) *ssa.Call {
	for _, a := range c.Call.Args {
		if rows, ok := ssax.Unbox(a).(*ssa.Extract); ok && rows.Index == 0 {
			if query, ok := rows.Tuple.(*ssa.Call); ok && ignoresError(query) && ix.hasErrorInRows(query) {
				return query
			}
		}
	}
	return nil
}

func (ix *funcIndex) hasErrorInRows(query *ssa.Call) bool {
	e := ix.entries.of(&query.Call)
	return e != nil && slices.ContainsFunc(e.Modes, func(m catalog.Mode) bool { return m.ErrorInRows })
}
