package guard

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// This file decides whether the results of an upsert without a condition show that its row already
// existed. If they do, the upsert can serve as a duplicate check.
//
// PostgreSQL counts one affected row either way, so only a returned column can show it:
//
//	INSERT ... ON CONFLICT (id) DO UPDATE SET seen = now() RETURNING xmax = 0
//
// For ON DUPLICATE KEY UPDATE, MySQL counts 1 for an insert, 2 for a changed row, and 0 for an unchanged
// row. With the connection option clientFoundRows, an unchanged row counts 1, like an insert.

// isPlainUpsert reports whether e is known to update any row with which it conflicts. A MERGE is not,
// since its source, its join and each of its branches may hold a condition.
func isPlainUpsert(e *ir.Effect) bool {
	s := e.Statement
	if s == nil || s.Partial || s.Verb == sqltext.VerbMerge {
		return false
	}
	return s.Conflict == sqltext.ConflictUpdate && !s.Filtered
}

// upsertSignal returns how the results of e show an existing row, on a connection without clientFoundRows.
// It returns noSignal if that is not known or e is no plain upsert.
func upsertSignal(e *ir.Effect) signal {
	switch s := e.Statement; {
	case !isPlainUpsert(e):
		return noSignal
	case len(s.OtherRows) > 0: // the results are about several rows
		return noSignal
	case s.InsertFlag != nil:
		return byInsertFlag
	case s.OnDuplicateKey && !s.Returning:
		return rowCountSignal(s)
	}
	return noSignal
}

// rowCountSignal returns the count that MySQL reports if the upsert s meets an existing row, or noSignal.
func rowCountSignal(s *sqltext.Statement) signal {
	keepsValue := func(c sqltext.Column) bool {
		// If only one column is inserted, it is taken to be the key, so VALUES(id) equals the stored id.
		isInsertedKey := c.From == sqltext.FromExcluded && len(s.Set) == 1
		isCopy := c.From == sqltext.FromColumnRef || isInsertedKey
		return isCopy && heuristic.Unqualified(c.Ref) == c.Name
	}
	increments := func(c sqltext.Column) bool { return c.Successor }
	setsTime := func(c sqltext.Column) bool { return c.From == sqltext.FromNow }
	switch {
	case len(s.ConflictSet) == 0: // the assignments were not understood
		return noSignal
	case slicex.Count(s.ConflictSet, keepsValue) == len(s.ConflictSet): // id = id
		return byNoRow
	case slices.ContainsFunc(s.ConflictSet, increments): // attempts = attempts + 1
		return byTwoRows
	case slices.ContainsFunc(s.ConflictSet, setsTime): // seen = NOW(), which a prompt duplicate leaves unchanged
		return byTwoRows | orNoRow
	}
	return noSignal
}

// isClaimingUpsert reports whether e, the effect of the call at, is an upsert that records a message
// and tells the program whether the message is new.
func (fd *claimFinder) isClaimingUpsert(at ir.Call, e *ir.Effect) bool {
	switch by := upsertSignal(e); {
	case by == noSignal, at.Node.ResultsIgnored:
		return false
	case !fd.isInboxRow(e) && !fd.checks.IsKeyedByMessage(e): // it stores business data, and records no message
		return false
	case by.hasAny(byNoRow | orNoRow): // clientFoundRows would turn that count into 1
		return fd.countsFoundRows(at.Func) == ir.No
	}
	return true
}

// hidesDuplicate reports whether e, an effect in f, is an upsert whose results are the same for a duplicate.
func (fd *claimFinder) hidesDuplicate(f *ir.Func, e *ir.Effect) bool {
	switch s := e.Statement; {
	case !isPlainUpsert(e):
		return false
	case s.OnDuplicateKey:
		return upsertSignal(e) == byNoRow && fd.countsFoundRows(f) == ir.Yes
	case s.Returning:
		// RETURNING id yields the key either way. Outside an inbox, the program may just need that key.
		return s.ReturnsOnlyKey && fd.isInboxRow(e)
	default: // ON CONFLICT DO UPDATE, UPSERT and INSERT OR UPDATE count one row either way
		return true
	}
}

// MayCountDuplicate reports whether e, an insert in f that is to skip a duplicate, may count a row for one.
// For MySQL, an ORM writes such an insert as ON DUPLICATE KEY UPDATE id = id.
func (fd *claimFinder) MayCountDuplicate(f *ir.Func, e *ir.Effect) bool {
	return e.Statement == nil && e.Data.OnConflict && fd.countsFoundRows(f) != ir.No
}

// countsFoundRows returns whether a binary that contains f connects to MySQL with clientFoundRows:
// Yes if its code sets the option, Unknown if configuration may set it, and otherwise No.
func (fd *claimFinder) countsFoundRows(f *ir.Func) ir.Outcome {
	for pkg := range fd.prog.IR.FoundRows {
		if pkg == f.Package || fd.prog.Calls.BinariesOf(pkg).Intersects(fd.prog.Calls.BinariesOf(f.Package)) {
			return ir.Yes
		}
	}
	if fd.prog.Store.MayConfigureFoundRows() {
		return ir.Unknown
	}
	return ir.No
}
