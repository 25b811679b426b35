package guard

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
)

// This file decides whether a branch on a claim is a duplicate check; see shapes.go. A claim is a write that
// succeeds only for the first delivery of a message, the winner. The branch must skip the work for any
// later delivery, a loser:
//
//	if won, _ := rdb.SetNX(ctx, id, 1, ttl).Result(); !won { return nil }

// countsDeletedRows reports whether a handler tests whether the call, which does nothing else,
// has deleted a row.
func (t storeTest) countsDeletedRows() bool {
	deletesRow := len(t.accesses) == 1 && t.accesses[0].Op == ir.KeyDelete && !t.accesses[0].External
	testsCount := t.Form == ir.TestsBool || t.Form == ir.TestsPresence
	isValidation := t.Tentative && !t.Continues // a missing row is an error
	return deletesRow && testsCount && !isValidation && t.inHandler()
}

// claimByDelete is the shape in which only the first delivery finds a row:
//
//	if deleteHold(id) == 0 { return nil }
func (t storeTest) claimByDelete() (_ Check, skipsDuplicate bool) {
	t.Claims = t.accesses
	return t.Check, t.skipsLoser()
}

// isCachePredicate reports whether the call is a predicate that begins with a lookup in a cache or
// map, and touches nothing else.
func (t storeTest) isCachePredicate() bool {
	if t.Form != ir.TestsBool || t.Node.DataResult || len(t.accesses) < 2 {
		return false
	}
	first := &t.accesses[0]
	usesOtherStore := func(x Access) bool { return !x.SeemsToShareStore(first) }
	startsWithLookup := first.External && isLookup(*first)
	return startsWithLookup && len(t.with(usesOtherStore)) == 0 && !t.cs.HasEffectfulCallee(t.Func, t.Node)
}

// testAndSet is the shape of a claim in two steps:
//
//	func seen(id string) bool { ok := done[id]; done[id] = true; return ok }
func (t storeTest) testAndSet() (_ Check, skipsDuplicate bool) {
	t.Lookups = t.with(isLookup)
	t.Claims = t.with(func(x Access) bool { return isPlainSet(x) || isAtomicClaim(x) })
	return t.Check, t.skipsLoser()
}

// atomicClaim is the shape of a write that only one delivery can make, such as SETNX, an insert
// on a unique key or a conditional update.
func (t storeTest) atomicClaim() (_ Check, skipsDuplicate bool) {
	t.Lookups, t.Claims = t.with(isLookup), t.with(isAtomicClaim)
	if check, ok := t.claimByValue(); ok {
		return check, true
	}
	switch {
	case t.onlyEnsuresRow():
		return t.Check, false
	case t.Form != ir.TestsSuccess: // a count, a bool or the kind of error tells who won
		return t.Check, t.skipsLoser()
	case t.skipsOnYes: // success skips the work, which is right only if the winner gets a "not found" error
		return t.Check, t.ClaimsByMiss()
	}
	// The branch is an ordinary "if err != nil { return err }". It stops a duplicate if the
	// claim fails for one, but the author may not have meant it to.
	t.Tentative = true
	isSoleTest := len(t.accesses) == 1 && !t.cs.TestsErrorKind(t.Func, t.Node)
	if !isSoleTest || !t.inHandler() {
		return t.Check, false
	}
	claim := &t.Claims[0]
	return t.Check, t.failsForDuplicate(claim) || t.failsForNoRow(claim)
}

// onlyEnsuresRow reports whether a helper creates a missing row and then reads it, without asking
// whether it is new. Every delivery gets the same answer:
//
//	db.Exec("INSERT INTO plans ... ON CONFLICT DO NOTHING"); db.QueryRow("SELECT paid FROM plans ...")
//
// The row of a message does not count, since it may name the delivery that has inserted it.
func (t storeTest) onlyEnsuresRow() bool {
	insert := t.Claims[0]
	switch {
	case len(t.Claims) > 1, insert.Effect == nil, !IsClaimingInsert(insert.Effect), !insert.Node.ResultsIgnored:
		return false
	case isInboxAccess(insert), t.cs.IsKeyedByMessage(insert.Effect):
		return false
	}
	onTable := t.with(func(x Access) bool { return x.SeemsToShareStore(&insert) })
	mayChangeRow := func(x Access) bool { return !isLookup(x) }
	return len(onTable) > 1 && onTable[0].Node == insert.Node && !slices.ContainsFunc(onTable[1:], mayChangeRow)
}

// claimByValue is the shape of a helper that records the message, and tells who won by a value of its
// own, such as an enum:
//
//	if turn, _ := reserve(id); turn == taken { return nil }
func (t storeTest) claimByValue() (_ Check, skipsDuplicate bool) {
	// A helper that inserts business data does not count, since its value may just be the new row.
	isRecord := func(x Access) bool {
		return x.Node != t.Node && x.Inserts() && (InsertsOnlyKeys(x.Effect) || isInboxAccess(x))
	}
	switch {
	case t.Form != ir.TestsState && t.Form != ir.TestsPresence:
		return Check{}, false
	case !t.inHandler(), !slices.ContainsFunc(t.Claims, isRecord):
		return Check{}, false
	case t.skipsLoser(): // the value is a plain count, which atomicClaim handles
		return Check{}, false
	}
	t.Claims = slices.DeleteFunc(slices.Clone(t.Claims), t.isOfOtherCaller)
	if len(t.Claims) != 1 || !isRecord(t.Claims[0]) {
		return Check{}, false
	}
	t.Lookups = slices.DeleteFunc(slices.Clone(t.Lookups), t.isOfOtherCaller)
	t.Form = ir.TestsBool // the value is the answer of the claim, and no state of a row
	lost := t.cs.claimBelow(t.Func, t.Node, &t.Claims[0])
	work, ok := t.firstGuardedWork()
	if !ok {
		return Check{}, false
	}
	return t.Check, lost.reactionTo(work) == stops
}

// firstGuardedWork returns the first call that the branch can skip, and that does more than read.
func (t storeTest) firstGuardedWork() (work ir.Call, ok bool) {
	graph, workSide := cfg.GraphOf(t.Func), 1-t.Skip
	for _, call := range t.Func.CallSites() {
		if graph.RequiredSide(t.Block, graph.BlockOf(call.Node)) == workSide && !t.cs.isReadOnly(t.Func, call.Node) {
			return call, true
		}
	}
	return ir.Call{}, false
}

// isOfOtherCaller reports whether x is in a callback that the tested call does not pass. The accesses
// of a transaction helper include those of all its callers. claimBelow enters the callbacks of the tested
// call directly, so a path through the call of a parameter is taken to lead to another one.
func (t storeTest) isOfOtherCaller(x Access) bool {
	below := t.cs.claimBelow(t.Func, t.Node, &x).path[1:]
	return slices.ContainsFunc(below, func(at ir.Call) bool { return at.Node.CallsParameter() })
}

// isInCallee reports whether x is in a direct callee of the tested call.
func (t storeTest) isInCallee(x *Access) bool {
	return slices.Contains(t.cs.tracer.Callees(t.Func, t.Node), x.Func.Symbol)
}

// failsForNoRow reports whether x is in a helper that turns a row count of zero into an error:
//
//	if n, _ := res.RowsAffected(); n != 1 { return errConflict }
func (t storeTest) failsForNoRow(x *Access) bool {
	if x.Node == t.Node { // there is no helper
		return false
	}
	if x.Effect == nil || !AppliesOnce(x.Effect) || !t.isInCallee(x) {
		return false
	}
	return t.cs.lostClaim(x.Func, x.Node, byNoRow).after(outcome.NoRow).Succeeds() == outcome.Never
}

// failsForDuplicate reports whether x is an insert that violates a unique key when it is repeated,
// and whose error the call returns.
func (t storeTest) failsForDuplicate(x *Access) bool {
	cs, e := t.cs, x.Effect
	if e == nil || e.Op != catalog.Insert {
		return false
	}
	if IsClaimingInsert(e) || e.Data.OnConflict { // a conflict is no error
		return false
	}
	if x.Node != t.Node { // a helper makes the insert, and must pass its error on
		if !t.isInCallee(x) || mayTolerateConflict(ir.Call{Func: x.Func, Node: x.Node}) {
			return false
		}
	}
	// After a lookup, a duplicate does not reach the insert.
	looksUp := cs.funcAccesses(t.Func.Symbol).has(func(y Access) bool { return isLookup(y) && y.SeemsToShareStore(x) })
	return !looksUp && cs.prog.Store.UniqueViolation(e, anyCaller(cs.tracer, x.Func)).IsSafe()
}

// skipsLoser reports whether the work is skipped when another delivery holds the claim. If the
// meaning of a helper's boolean result is unknown, either side qualifies.
func (t storeTest) skipsLoser() bool {
	if len(t.accesses) == 1 && testsAnswer(t.Node, t.Form) {
		if answer := t.cs.claimBelow(t.Func, t.Node, &t.accesses[0]).answer(); answer != ir.Unknown {
			return t.skipsOnYes == (answer == ir.Yes)
		}
	}
	// The code does not show what a loser gets, so go by convention.
	switch t.Form {
	case ir.TestsErrorKind: // a loser gets the error, but a script may report either case that way
		return t.skipsOnYes || t.Claims[0].Op == ir.KeyScript
	case ir.TestsPresence: // a loser gets no row, but a helper for duplicates may return the winner's result
		if t.skipsOnYes {
			return t.Node.Entry == nil && heuristic.DedupeName.Matches(t.Node.Text)
		}
		return true
	case ir.TestsBool: // a loser gets false from SETNX, but may get true from a helper or from LoadOrStore
		return !t.skipsOnYes || t.Node.KeyAccess == nil || t.Node.KeyAccess.Memory
	}
	return false
}

// testsAnswer reports whether a test of the given kind is about the bool that n returns or, if it
// has none, about its count.
func testsAnswer(n *ir.Node, kind ir.TestKind) bool {
	if n.BoolResult {
		return kind == ir.TestsBool
	}
	return kind == ir.TestsPresence
}
