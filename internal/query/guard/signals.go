package guard

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
)

// This file says how the results of a claim or lookup show that a delivery is a duplicate.

// A signal is the set of ways in which a call may tell a duplicate from the first delivery.
type signal uint16

const (
	// byError means that the call fails for a duplicate, as an insert on a unique key does.
	byError signal = 1 << iota
	// byNoRow means that a duplicate gets false, a count of zero or no row.
	byNoRow
	// byNotFound adds to byNoRow that the call itself fails for the missing row.
	byNotFound
	// byFinding means that a duplicate gets true or a row.
	byFinding
	// rowEitherWay marks a helper that returns a row to every delivery, as get-or-create does.
	// Code that uses the row does not thereby test for a duplicate.
	rowEitherWay
	// byUnseenTest means that code that is not analyzed may act on the outcome.
	byUnseenTest
	// byAbort means that a conflict fails the rest of the transaction, as in PostgreSQL.
	byAbort
	// byItself marks a guard that needs no test, such as an insert that panics on a conflict.
	byItself
	// byInsertFlag means that an upsert returns whether its row is new.
	byInsertFlag
	// byTwoRows means that an upsert counts two rows.
	byTwoRows
	// orNoRow adds to byTwoRows that the upsert may count none instead.
	orNoRow

	// These are for calls whose results are not understood. Any test of them is taken to be correct.
	byValue     = byNoRow | byFinding
	byAnyResult = byError | byValue

	// noSignal means that no way is known.
	noSignal signal = 0
)

// hasAny reports whether s has one of the given ways.
func (s signal) hasAny(ways signal) bool { return s&ways != 0 }

// signalOf returns the signal of e, an effect of the call n of f.
func (cs *Checks) signalOf(f *ir.Func, n *ir.Node, e *ir.Effect) signal {
	fromCatalog := !e.Annotated && !e.ByName && !e.Inferred
	isLibrary := fromCatalog && callsKnownLibrary(n)
	returnsRow := e.Statement != nil && e.Statement.Returning
	switch {
	case e.Kind == catalog.Read:
		return byFinding
	case isPlainInsert(e), e.Data.Request.IsPartiQL:
		return conflictSignal(n)
	case isLibrary && upsertSignal(e) != noSignal:
		return upsertSignal(e)
	case e.Annotated && !n.BoolResult && !n.DataResult: // a duplicate may or may not get an error
		return byUnseenTest
	case e.Annotated && n.BoolResult: // true may mean new or seen
		return byValue
	case returnsRow && !isLibrary: // a wrapper may report the missing row in any way
		return byAnyResult
	case returnsRow && n.Entry.Library == catalog.EntBuilders: // ent scans the returned row itself
		return byNoRow | byNotFound
	case e.Statement != nil:
		return byNoRow
	case cs.TestsErrorKind(f, n): // the code expects a particular error
		return byAnyResult
	case e.Op == catalog.Conditional:
		return conditionalSignal(n, e)
	case setsOnlyOnInsert(e): // some calls fail, and others count what they match or insert
		return resultSignal(n)
	}
	return byNoRow
}

// conditionalSignal is signalOf for an effect whose operation is [catalog.Conditional].
func conditionalSignal(n *ir.Node, e *ir.Effect) signal {
	switch {
	case !callsKnownLibrary(n): // the user's settings do not describe results
		return byAnyResult
	case n.BoolResult: // whether it was applied, as with ScanCAS
		return byNoRow
	case !e.Autocommit: // an ORM's insert of a missing row, such as FirstOrCreate, succeeds either way
		return byNoRow | rowEitherWay
	}
	return byAnyResult
}

// callsKnownLibrary reports whether the catalog lists the callee of n as a function of a library.
func callsKnownLibrary(n *ir.Node) bool { return n.Entry != nil && n.Entry.Library != "" }

// outcomesOf returns the outcomes that the call n, whose signal is s, may have for a duplicate.
func (s signal) outcomesOf(n *ir.Node) (all []outcome.Outcome) {
	if s.hasAny(byError) {
		failure := outcome.Fails
		if !s.hasAny(byValue) && callsKnownLibrary(n) { // the kind of error is known
			failure = outcome.Conflicts
		}
		all = append(all, failure)
	}
	if s.hasAny(byNoRow) {
		miss := outcome.NoRow
		if s.hasAny(byNotFound) {
			miss = outcome.NotFound
		}
		all = append(all, miss)
	}
	if s.hasAny(byFinding) {
		all = append(all, outcome.OneRow)
	}
	if s.hasAny(byInsertFlag) {
		all = append(all, outcome.NotInserted)
	}
	if s.hasAny(byTwoRows) {
		all = append(all, outcome.TwoRows)
	}
	return all
}

// declaredSignal returns how a function that is declared to deduplicate tells of a duplicate.
func declaredSignal(n *ir.Node) signal {
	switch {
	case n.BoolResult:
		return byValue
	case n.ErrResult, n.DataResult:
		return byAnyResult
	}
	return byUnseenTest
}

// dedupeSignal returns the signal of the call n of f, which has an effect of kind dedupe.
func dedupeSignal(f *ir.Func, n *ir.Node) signal {
	key := n.KeyAccess
	setsRemoteKey := key != nil && !key.Memory && key.Op == ir.KeySetIfAbsent
	countsMembers := n.Entry != nil && catalog.CountingAdds.Has(n.Entry.Symbol.Name)
	if setsRemoteKey && (countsMembers || catalog.IfAbsentCalls.Has(n.Text)) {
		return byNoRow
	}
	isAnswer := func(t ir.CallTest) bool { return t.Node == n.ID && t.Kind == ir.TestsBool }
	returnsAnswer := func(ret *ir.Node) bool { return slices.ContainsFunc(ret.Answer().Calls, isAnswer) }
	isListed := n.Entry != nil && catalog.BoolClaims.Has(n.Entry.Symbol.Name)
	if isListed || f.Any(returnsAnswer) || isTested(f, n, ir.TestsBool) {
		return byValue // a call that answers with a bool does not also fail
	}
	return byAnyResult
}

// conflictSignal returns the signal of the plain insert n.
func conflictSignal(n *ir.Node) signal {
	if n.Entry.IsIn(catalog.PanickingWrites) || n.Entry.IsIn(catalog.BatchQueuers) {
		return byItself
	}
	if n.Entry != nil && n.Entry.AbortsTxOnError() {
		return byError | byAbort
	}
	return byError
}
