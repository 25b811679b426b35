package guard

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/store"
)

// This file decides whether a single effect, such as one SQL statement, is a claim. Each case
// returns the [Strength] of its evidence and a signal. The search in claims.go applies them.

// A claimEffect is one effect of a call.
type claimEffect struct {
	claimCall
	e *ir.Effect
}

// claimOfEffect returns evidence if e, an effect of n, fails or changes nothing on a redelivery,
// or undoes the first delivery.
//
// The first case that is as strong as q.least wins, so their order matters where they overlap.
// tableNamedInbox is first, and hides the others unless the query asks for more than a suspicion.
// deleteOfOwnRows precedes countedWrite, since such a delete needs no test of its count.
// unreadStatement is last, since it knows the least.
func (fd *claimFinder) claimOfEffect(q claimQuery, n *ir.Node, e *ir.Effect) Evidence {
	c := claimEffect{claimCall: claimCall{claimQuery: q, fd: fd, n: n}, e: e}
	if e.Kind != catalog.Write {
		return firstAtLeast(q.least, c, claimEffect.dedupeFunction, claimEffect.jobCompletion)
	}
	if e.Data.Request.IsPartiQL {
		return firstAtLeast(q.least, c, claimEffect.conditionalPartiQL)
	}
	return firstAtLeast(q.least, c,
		claimEffect.tableNamedInbox,
		claimEffect.deleteOfOwnRows,
		claimEffect.countedWrite,
		claimEffect.conditionalWrite,
		claimEffect.conditionalPut,
		claimEffect.uniqueInsert,
		claimEffect.unreadStatement,
	)
}

// StopsDuplicate reports whether the write e of call n fails for a duplicate, or
// reports that it changed nothing.
func (fd *claimFinder) StopsDuplicate(f *ir.Func, n *ir.Node, e *ir.Effect) bool {
	if e.Op != catalog.Delete && fd.claimOfEffect(claimQuery{f: f, least: Unlocked}, n, e).IsSafe() {
		return true
	}
	return store.IsStateTransition(e) && !n.ResultsIgnored
}

// dedupeFunction recognizes a function that has kind dedupe in the settings or the
// catalog, such as SETNX. A key-value store stops a duplicate, but no transaction covers
// both the key and the write.
func (c claimEffect) dedupeFunction() Evidence {
	switch {
	case c.e.Kind != catalog.Dedupe:
		return Evidence{}
	case c.n.Entry != nil && c.n.Entry.Library == "": // the entry comes from the settings
		return proven(verdict.DeclaredGuard.Reason()).signalling(declaredSignal(c.n))
	case c.n.KeyAccess != nil && c.fd.hasNoIdentity(c.f, c.n.KeyAccess.Key):
		return Evidence{}
	case c.n.KeyAccess != nil:
		return graded(verdict.Claimed.Reason(), Unlocked).signalling(dedupeSignal(c.f, c.n))
	}
	return proven(verdict.Claimed.Reason()).signalling(dedupeSignal(c.f, c.n))
}

// jobCompletion recognizes a job that is completed in the transaction of its effect, as
// by River's JobCompleteTx. It is only suspected: a rescued copy may still be running.
func (c claimEffect) jobCompletion() Evidence {
	if c.e.Kind != catalog.Ack || c.e.Class != catalog.Tx {
		return Evidence{}
	}
	return suspected(verdict.PossibleGuard.With(c.n.Text)).signalling(byItself)
}

// tableNamedInbox recognizes a write to a table such as processed_events, or to one that the
// settings list as an inbox. Neither shows that it stops a duplicate; the other cases may.
func (c claimEffect) tableNamedInbox() Evidence {
	if c.e.Op == catalog.Delete || c.hidesConflict() || onlyMovesRow(c) {
		return Evidence{}
	}
	by := byAnyResult
	if isPlainInsert(c.e) || c.e.Op == catalog.Conditional || c.insertsIfAbsent() {
		by = c.fd.checks.signalOf(c.f, c.n, c.e)
	}
	mayTell := isPlainInsert(c.e) || !c.n.ResultsIgnored
	if mayTell && slices.ContainsFunc(c.e.TableNames(), c.fd.prog.IR.Catalog.InboxTable) {
		return suspected(verdict.PossibleGuard.With(c.e.Table)).signalling(by)
	}
	return suspected(heuristic.DedupeName.Find(c.e.Table).Reason(verdict.DedupeName)).signalling(by)
}

// insertsIfAbsent reports whether the write is an insert or upsert whose result tells if its row is new.
func (c claimEffect) insertsIfAbsent() bool {
	return IsClaimingInsert(c.e) || c.fd.isClaimingUpsert(ir.Call{Func: c.f, Node: c.n}, c.e)
}

// hidesConflict reports whether the write is an upsert that answers a duplicate as it does the first
// delivery, because it has no condition and returns only its key.
func (c claimEffect) hidesConflict() bool {
	if c.n.Entry != nil && catalog.ForcingSaves.Has(c.n.Entry.Symbol.String()) && c.e.Entity != nil {
		return len(c.e.Entity.Columns) == len(c.e.Entity.Primary) // another column may be unique
	}
	return isPlainUpsert(c.e) && c.e.Statement.ReturnsOnlyKey
}

// deleteOfOwnRows recognizes a delete from the table of the guarded write:
//
//	DELETE FROM lines WHERE order_id = $1; INSERT INTO lines ...
//
// A redelivery removes what the first delivery added, if the keys match; see clearingStrength.
func (c claimEffect) deleteOfOwnRows() Evidence {
	if c.e.Op != catalog.Delete || !c.isOnGuardedTable() || IsClaimingInsert(c.e) {
		return Evidence{}
	}
	found := proven(verdict.Claimed.With(c.e.Table)).signalling(byItself)
	found.clearsTable = true
	return found
}

// countedWrite recognizes a write that affects a row only for the first delivery, and says so:
//
//	INSERT INTO receipts (id) VALUES ($1) ON CONFLICT DO NOTHING
//	UPDATE orders SET status = 'paid' WHERE id = $1 AND status = 'open'
//	DELETE FROM holds WHERE id = $1
//
// It is only suspected if the row that it inserts may get a new key in each attempt, or the state
// that it requires was just loaded or may still hold afterwards.
func (c claimEffect) countedWrite() Evidence {
	inserts := c.insertsIfAbsent()
	switch {
	case !inserts && !AppliesOnce(c.e), c.n.ResultsIgnored:
		return Evidence{}
	case c.fd.hasNoIdentity(c.f, c.e.Data.All()...):
		return Evidence{}
	}
	by := c.fd.checks.signalOf(c.f, c.n, c.e)
	if !inserts && c.e.Statement == nil { // a library may return the row or a count, but does not fail
		by &= byValue
	}
	var mayApplyAgain bool
	if inserts {
		mayApplyAgain = c.neverConflicts() || c.mayMissConflict() || c.fd.MayCountDuplicate(c.f, c.e)
	} else {
		mayApplyAgain = mayTransitionAgain(c.e, anyCaller(c.fd.tracer, c.f))
	}
	if mayApplyAgain {
		return suspected(verdict.PossibleGuard.With(c.e.Table)).signalling(by)
	}
	return proven(verdict.Claimed.With(c.e.Table)).signalling(by)
}

// neverConflicts reports whether a second run of the insert is known to add another row.
func (c claimEffect) neverConflicts() bool {
	repeat, _ := c.fd.prog.Store.RepeatOf(c.e, anyCaller(c.fd.tracer, c.f))
	return repeat != nil && repeat.AddsRow()
}

// mayMissConflict reports whether the key of the insert may combine the message with a value
// that differs between attempts, as id + "/" + now does.
func (c claimEffect) mayMissConflict() bool {
	isMixed := func(v *ir.Lineage) bool {
		return c.fd.tracer.Of(c.f, v).Has(ir.FromMessage | ir.FromNondeterministic)
	}
	if !slices.ContainsFunc(c.e.Data.Params, isMixed) {
		return false
	}
	_, why := c.fd.prog.Store.RepeatOf(c.e, anyCaller(c.fd.tracer, c.f))
	return why.Code == verdict.ValueUnresolved || why.Code == verdict.ColumnsUnresolved
}

// mayTransitionAgain reports whether a redelivery may find a row for e, a conditional update or a delete.
func mayTransitionAgain(e *ir.Effect, values store.Resolver) bool {
	assigned, _ := e.Columns()
	compared, operand := store.Conditions(e)
	requiresLoadedValue := slices.ContainsFunc(compared, func(test sqltext.Column) bool { // a redelivery loads the new one
		return slices.Contains(assigned, test.Name) && values.Sources(operand(test)).Has(ir.FromStored)
	})
	return requiresLoadedValue || store.MayMatchAgain(e, values) || store.TakesNextRow(e)
}

// conditionalWrite recognizes a write to another table by a function that has op
// conditional in the catalog or the settings, such as a compare-and-swap. The condition
// is assumed to fail for a duplicate, unless SQL text shows otherwise. A script whose
// control flow was not read is only suspected to be a claim.
func (c claimEffect) conditionalWrite() Evidence {
	if c.e.Op != catalog.Conditional || c.isOnGuardedTable() || IsClaimingInsert(c.e) {
		return Evidence{}
	}
	if c.e.Statement != nil && !store.RejectsRepeat(c.e) {
		return Evidence{}
	}
	if c.e.Inferred || c.e.Incomplete {
		return suspected(verdict.PossibleGuard.With(c.e.Table)).signalling(byAnyResult)
	}
	return proven(verdict.Claimed.With(c.e.Table)).signalling(conditionalSignal(c.n, c.e))
}

// conditionalPut recognizes a DynamoDB put with the condition attribute_not_exists(id). It
// fails for a duplicate, but is durable before the write that it guards.
func (c claimEffect) conditionalPut() Evidence {
	switch resolver := anyCaller(c.fd.tracer, c.f); {
	case !store.IsConditionalPut(c.e, resolver):
		return Evidence{}
	case store.PutsFreshKey(c.e, resolver): // each delivery puts an item of its own
		return Evidence{}
	case store.HasAlternative(c.e, resolver): // a duplicate passes "OR version <= :v"
		return suspected(verdict.PossibleGuard.With(c.e.Table)).signalling(byError)
	}
	return graded(verdict.Claimed.With(c.e.Table), Unlocked).signalling(byError)
}

// conditionalPartiQL recognizes an insert or a change of state in DynamoDB's PartiQL, both of which
// fail for a duplicate. It is only suspected, because the key of the table is not known.
func (c claimEffect) conditionalPartiQL() Evidence {
	if c.e.Op != catalog.Insert && !store.IsStateTransition(c.e) {
		return Evidence{}
	}
	return suspected(verdict.PossibleGuard.With(c.e.Table)).signalling(byError)
}

// uniqueInsert recognizes a plain insert that fails for a duplicate:
//
//	INSERT INTO payments (id, amount) VALUES ($1, $2)
//
// It is proven if the schema shows a unique key that the message determines, and only
// suspected if the keys of the table are unknown.
func (c claimEffect) uniqueInsert() Evidence {
	if !isPlainInsert(c.e) {
		return Evidence{}
	}
	why := c.fd.prog.Store.UniqueViolation(c.e, anyCaller(c.fd.tracer, c.f))
	if why.IsValid() && c.n.Entry.IsIn(catalog.BatchQueuers) { // a conflict fails the batch, which may hold the write
		return suspected(verdict.PossibleGuard.With(c.e.Table)).signalling(byItself)
	}
	if why.IsSafe() {
		return proven(why).signalling(conflictSignal(c.n))
	}
	return suspected(why).signalling(conflictSignal(c.n))
}

// unreadStatement recognizes a statement with an unknown text whose count of rows is used.
func (c claimEffect) unreadStatement() Evidence {
	s := c.e.Statement
	isUnknown := s != nil && s.Verb == sqltext.VerbUnknown && !s.Routine
	if !isUnknown || c.e.SQLParam != nil || c.n.ResultsIgnored {
		return Evidence{}
	}
	return suspected(verdict.SQLUnresolved.Reason()).signalling(byValue)
}

// isOnGuardedTable reports whether the effect and the guarded write have the same table.
// findTableUse must list each effect for which that matters.
func (c claimEffect) isOnGuardedTable() bool {
	return c.table.IsLikely(c.e.KnownTable())
}
