package guard

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file recognizes claims: calls that record a delivery, so that they fail or change
// nothing for a duplicate.
//
//	func firstTime(tx *sql.Tx, id string) bool {
//		res, _ := tx.Exec("INSERT INTO receipts (id) VALUES ($1) ON CONFLICT DO NOTHING", id)
//		n, _ := res.RowsAffected()
//		return n == 1
//	}
//
// The search takes these steps for a call such as firstTime(tx, e.ID):
//
//  1. Rule out a call that protects only itself or its callback (searchClaim).
//  2. Try a declaration, the name of unread code, each effect of the call (claimFinder.claim)
//     and any SQL that it passes. A match has a signal, by which it tells of a duplicate. That
//     of the insert above is its row count.
//  3. Otherwise search the callees (findClaimIn). A claim there counts only if the callee
//     passes its signal on, here as a bool, since the caller could not act on it otherwise.
//
// A name is only ever suspected to be a claim, and so is a claim that a helper skips for some
// kinds of message, unless it is declared. Calls of a function parameter are not followed.
//
// The strength of a claim is that of the call alone. Whether it is atomic with a write depends
// on where it is made; see otherCall.regrade.

// A claimFinder finds the claims in and below a call.
type claimFinder struct {
	*code
	claims     memo.Search[claimQuery, Evidence]
	callClaims memo.Map[claimCall, Evidence]
	mereClaims memo.Map[ir.Call, bool] // see onlyClaims
	tables     claimTables
	claimIndex func() claimIndex
	rowLookups nodeMemo[[]*ir.Node] // by insert; see createsMissingRow
}

// A claimQuery is a search for a claim in and below f.
type claimQuery struct {
	f *ir.Func
	// table is the normalized table of the write to be guarded, or "".
	table string
	// least is the weakest evidence that the caller has a use for.
	least Strength
}

// A claimCall is a call in the function of a query.
type claimCall struct {
	claimQuery
	fd *claimFinder
	n  *ir.Node
}

// findClaim returns the first claim that n or its callees make, or no evidence.
func (fd *claimFinder) findClaim(q claimQuery, n *ir.Node) Evidence {
	q = fd.generalized(q)
	return fd.callClaims.Get(claimCall{q, fd, n}, func(claimCall) Evidence { return fd.searchClaim(q, n) })
}

// searchClaim computes findClaim. Within findClaimIn, it lacks the claims of recursive calls.
func (fd *claimFinder) searchClaim(q claimQuery, n *ir.Node) Evidence {
	isKeyedRequest := func(o ir.RetryOption) bool { return o.Pos == n.Pos && !o.ByName }
	switch {
	case AtomicClaim([]ir.Call{{Func: q.f, Node: n}}).IsValid(): // it guards only its callback
		return Evidence{}
	case fd.isInboxOn(n): // it only names the pool of such a claim
		return Evidence{}
	case slices.ContainsFunc(q.f.RetryOptions, isKeyedRequest): // the key protects only its own request
		return Evidence{}
	case fd.followsMissedUpdate(q.f, n): // a redelivery updates the row instead
		return Evidence{}
	}
	return firstAtLeast(q.least, claimCall{q, fd, n},
		claimCall.declaredClaim,
		claimCall.callNamedDedupe,
		claimCall.claimingEffect,
		claimCall.claimPassedToHelper,
		claimCall.claimInCallee,
	)
}

// declaredClaim recognizes a call of a function with a //deliverylint:dedupe comment.
// It is as sound as the declaration, if the caller acts on its result.
func (c claimCall) declaredClaim() Evidence {
	if !IsDeclaredDedupe(c.n) {
		return Evidence{}
	}
	return proven(atCall(verdict.DeclaredGuard, c.n)).signalling(declaredSignal(c.n))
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

// callNamedDedupe recognizes a call such as markProcessed(id) whose code cannot be read. It is only
// likely to be a claim.
func (c claimCall) callNamedDedupe() Evidence {
	why := heuristic.DedupeName.Find(c.fd.unreadName(c.f, c.n)).Reason(verdict.DedupeName)
	switch {
	case !why.IsValid():
		return Evidence{}
	case classifiesError(c.n): // isDuplicateKey(err) has such a name, but records nothing
		return Evidence{}
	case !c.mayHideClaim(): // what the call does is known, and outranks its name
		return Evidence{}
	}
	return suspected(why.At(c.n.Pos.Start())).signalling(byAnyResult)
}

func isInboxAccess(x Access) bool {
	return x.Effect != nil && heuristic.InboxTable.Find(x.Effect.TableNames()...).OK()
}

// mayHideClaim reports whether the call may record a message in a way that the other cases do
// not see. A helper that only computes, or whose statements are all understood, does not.
func (c claimCall) mayHideClaim() bool {
	cs := c.fd.checks
	accesses := cs.callAccesses(c.f, c.n)
	if len(accesses) == 0 {
		return !cs.effectFreeNode(c.f, c.n)
	}
	return accesses.has(func(x Access) bool {
		switch {
		case x.External:
			return true
		case x.Op == ir.KeyGet: // a read records nothing
			return false
		}
		return x.Effect.Statement == nil || x.Effect.Statement.Partial || x.Effect.Table == ""
	})
}

// classifiesError reports whether n calls a predicate on an error, such as isDuplicateKey(err).
func classifiesError(n *ir.Node) bool { return n.BoolResult && takesError(n) }

func takesError(n *ir.Node) bool {
	return slices.ContainsFunc(n.Args, func(v *ir.Value) bool { return v != nil && v.Type == "error" })
}

// claimingEffect applies the cases of claimFinder.claim to the effects of the call.
func (c claimCall) claimingEffect() Evidence {
	for _, e := range EffectsOf(c.n) {
		if found := c.fd.claim(c.claimQuery, c.n, &e); found.IsValid() {
			found.Pos = c.n.Pos.Start()
			return found
		}
	}
	return Evidence{}
}

// claimPassedToHelper recognizes a call that passes the text of a claim:
//
//	exec(tx, "INSERT INTO receipts ... ON CONFLICT DO NOTHING", id)
//
// It is only likely, because what the helper does with the row count is not known.
func (c claimCall) claimPassedToHelper() Evidence {
	if len(c.n.Effects) > 0 || c.n.Entry != nil {
		return Evidence{}
	}
	claims := func(e ir.Effect) bool { return c.fd.claim(claimQuery{c.f, c.table, Suspected}, c.n, &e).IsSafe() }
	if slices.ContainsFunc(classify.PassedEffects(c.n), claims) {
		return suspected(atCall(verdict.PossibleGuard, c.n)).signalling(byAnyResult)
	}
	return Evidence{}
}

// claimInCallee continues the search in the functions that the call may run.
func (c claimCall) claimInCallee() Evidence {
	if c.n.Entry != nil && len(c.n.Effects) == 0 {
		return Evidence{}
	}
	for _, g := range c.fd.Callees(c.f, c.n) {
		if found := c.fd.findClaimIn(claimQuery{g, c.table, c.least}); found.IsValid() {
			return found
		}
	}
	return Evidence{}
}

// findClaimIn returns the first claim among the calls of q.f whose outcome its callers can learn,
// with the signal that they get.
func (fd *claimFinder) findClaimIn(q claimQuery) Evidence {
	q = fd.generalized(q)
	return fd.claims.Visit(q, func() Evidence {
		for n := range q.f.Calls() {
			if callsParameter(n) {
				continue // it would include the closures of other callers
			}
			found := fd.searchClaim(q, n)
			if !found.IsValid() {
				continue
			}
			if isUnknownKey(found) && !cfg.MustCall(q.f, n) {
				continue // an optional insert is business data
			}
			// A success of the helper may not mean that it has made the claim.
			if found.IsSafe() && found.Code != verdict.DeclaredGuard && fd.isOptional(q.f, n) {
				found.Strength, found.Code = Suspected, verdict.PossibleGuard
			}
			if found.Code == verdict.UniqueKey && fd.mayFindInstead(q.f, n) {
				found.Strength, found.Code = Suspected, verdict.PossibleGuard
			}
			if found.Strength < q.least {
				continue
			}
			if lost := fd.checks.lostClaim(q.f, n, fd.signalToCallers(q.f, n, found.by), found.below()...); lost.isPassedOn() {
				found.by, found.inHelper = lost.by, lost
				return found
			}
		}
		return Evidence{}
	})
}

// isOptional reports whether f succeeds without its claim n for some kinds of message or row.
func (fd *claimFinder) isOptional(f *ir.Func, n *ir.Node) bool {
	g := cfg.GraphOf(f)
	selects := func(d cfg.Decision) bool {
		test := d.DataTest()
		if test == nil || testsLookupError(test) {
			return false
		}
		from := fd.tracer.Of(f, test.From)
		return from.Has(ir.FromStored) || from.Has(ir.FromMessage) && selectsKind(test)
	}
	return !cfg.MustCall(f, n) && slices.ContainsFunc(g.Decisions(n), selects) && !fd.createsMissingRow(g, n, nil)
}

// mayFindInstead reports whether f may look up the row of its insert n, and succeed with that. Without
// a bool result, its callers are not known to tell that from a new row.
func (fd *claimFinder) mayFindInstead(f *ir.Func, n *ir.Node) bool {
	insert := fd.checks.callAccesses(f, n)
	if len(insert) != 1 || f.BoolResult >= 0 || cfg.MustCall(f, n) {
		return false
	}
	return fd.checks.funcAccesses(f.Symbol).has(func(x Access) bool { return isLookup(x) && x.SameStore(insert[0]) })
}

// signalToCallers returns what f tells its callers when its claim n gives a signal.
func (fd *claimFinder) signalToCallers(f *ir.Func, n *ir.Node, by signal) signal {
	g := cfg.GraphOf(f)
	returnsRow := len(f.Results) > 1+ir.Btoi(f.BoolResult >= 0)
	switch {
	case by&byItself != 0:
		return by
	case fd.isReleasedLock(f, n):
		return 0
	case returnsRow && f.BoolResult < 0 && fd.createsMissingRow(g, n, nil): // get or create
		return 0
	case returnsRow && fd.createsMissingRow(g, n, nil): // the same, with a flag for a new row
		return byValue | rowEitherWay
	}
	readsRow := func(x Access) bool {
		return isLookup(x) && fd.checks.callAccesses(f, n).has(func(y Access) bool { return y.SameStore(&x) })
	}
	if returnsRow && fd.checks.funcAccesses(f.Symbol).has(readsRow) { // create or get
		return by | rowEitherWay
	}
	return by
}

// stoppingClaim returns a claim by n that may keep a duplicate from making the call at.
func (fd *claimFinder) stoppingClaim(at ir.Call, n *ir.Node, table string) Evidence {
	found := fd.findClaim(claimQuery{at.Func, table, Suspected}, n)
	if found.Code == verdict.DedupeName { // a name must not hide the claim behind it
		if sound := fd.findClaim(claimQuery{at.Func, table, Proven}, n); sound.IsValid() {
			found = sound
		}
	}
	switch {
	case !found.IsValid():
		return Evidence{}
	case found.by&byAbort != 0: // it aborts the transaction, whatever the caller does
	case fd.reactionTo(n, found.by, at, found.below()...) == proceeds: // the caller does not heed it
		return Evidence{}
	}
	return found
}

// UnheededClaim returns a claim before the end of the chain whose outcome does not stop a
// duplicate. It returns nil if there is none.
func (fd *claimFinder) UnheededClaim(chain *paths.Chain) *ir.Node {
	for _, at := range chain.Path {
		for n := range at.Func.Calls() {
			if !cfg.GraphOf(at.Func).Before(n, at.Node) {
				continue
			}
			found := fd.findClaim(claimQuery{at.Func, "", Suspected}, n)
			if found.IsValid() && fd.reactionTo(n, found.by, at, found.below()...) == proceeds {
				return n
			}
		}
	}
	return nil
}

// A claimEffect is one effect of a call.
type claimEffect struct {
	claimCall
	e *ir.Effect
}

// claim returns evidence if e, an effect of n, fails or changes nothing on a redelivery,
// or undoes the first delivery.
func (fd *claimFinder) claim(q claimQuery, n *ir.Node, e *ir.Effect) Evidence {
	c := claimEffect{claimCall{q, fd, n}, e}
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

// dedupeFunction recognizes a function that has kind dedupe in the settings or the
// catalog, such as SETNX. A key-value store stops a duplicate, but no transaction covers
// both the key and the write.
func (c claimEffect) dedupeFunction() Evidence {
	switch {
	case c.e.Kind != catalog.Dedupe:
		return Evidence{}
	case c.n.Entry != nil && c.n.Entry.Library == "":
		return proven(verdict.DeclaredGuard.Reason()).signalling(declaredSignal(c.n))
	case c.n.KeyAccess != nil && c.fd.hasNoIdentity(c.f, c.n.KeyAccess.Key):
		return Evidence{}
	}
	by := byAnyResult
	returnsBool := c.f.Any(func(ret *ir.Node) bool {
		return slices.ContainsFunc(ret.Answer().Calls, func(t ir.CallTest) bool { return t.Node == c.n.ID && t.Kind == ir.TestsBool })
	})
	isSetNX := c.n.Entry != nil && c.n.Entry.Symbol.Name == "SetNX"
	// A call that answers with a bool does not also fail.
	if returnsBool || isSetNX || isTested(c.f, c.n, ir.TestsBool) {
		by = byValue
	}
	if k := c.n.KeyAccess; k != nil && !k.Memory && k.Op == ir.KeySetIfAbsent && strings.HasSuffix(c.n.Text, "NX") {
		by = byNoRow
	}
	if c.n.KeyAccess != nil {
		return graded(verdict.Claimed.Reason(), Unlocked).signalling(by)
	}
	return proven(verdict.Claimed.Reason()).signalling(by)
}

// jobCompletion recognizes a job that is completed in the transaction of its effect, as
// by River's JobCompleteTx. It is only likely: a rescued copy may still be running.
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
	if IsClaimingInsert(c.e) || isPlainInsert(c.e) || c.e.Op == catalog.Conditional || c.fd.isClaimingUpsert(ir.Call{Func: c.f, Node: c.n}, c.e) {
		by = c.fd.checks.signalOf(c.f, c.n, c.e)
	}
	mayTell := isPlainInsert(c.e) || !c.n.ResultsIgnored
	if mayTell && slices.ContainsFunc(c.e.TableNames(), c.fd.prog.IR.Catalog.InboxTable) {
		return suspected(verdict.PossibleGuard.With(c.e.Table)).signalling(by)
	}
	return suspected(heuristic.DedupeName.Find(c.e.Table).Reason(verdict.DedupeName)).signalling(by)
}

// hidesConflict reports whether the write is an upsert that answers a duplicate as it does the first
// delivery, because it has no condition and returns only its key.
func (c claimEffect) hidesConflict() bool {
	if c.n.Entry != nil && catalog.ForcingSaves.Has(c.n.Entry.Symbol.String()) && c.e.Entity != nil {
		return len(c.e.Entity.Columns) == len(c.e.Entity.Primary) // another column may be unique
	}
	s := c.e.Statement
	if s == nil || s.Partial || s.Conflict != sqltext.ConflictUpdate || s.Filtered {
		return false
	}
	mayTell := func(column string) bool { return !slices.Contains(s.ConflictColumns, column) }
	return len(s.Origins) > 0 && !slices.ContainsFunc(s.Origins, mayTell)
}

// countedWrite recognizes a write that affects a row only for the first delivery, and says so:
//
//	INSERT INTO receipts (id) VALUES ($1) ON CONFLICT DO NOTHING
//	UPDATE orders SET status = 'paid' WHERE id = $1 AND status = 'open'
//	DELETE FROM holds WHERE id = $1
//
// It is only likely if the row that it inserts may get a new key in each attempt, or the state
// that it requires was just loaded or may still hold afterwards.
func (c claimEffect) countedWrite() Evidence {
	inserts := IsClaimingInsert(c.e) || c.fd.isClaimingUpsert(ir.Call{Func: c.f, Node: c.n}, c.e)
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
		mayApplyAgain = c.neverConflicts() || c.mayMissConflict()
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
	return why.Code == verdict.ValueUnresolved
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

// conditionalWrite recognizes a write to another table by a function that has op
// conditional in the catalog or the settings, such as a compare-and-swap. The condition
// is assumed to fail for a duplicate, unless SQL text shows otherwise. A script whose
// control flow was not read is only likely to be a claim.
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
	case store.HasAlternative(c.e, resolver): // a duplicate passes "OR version <= :v"
		return suspected(verdict.PossibleGuard.With(c.e.Table)).signalling(byError)
	}
	return graded(verdict.Claimed.With(c.e.Table), Unlocked).signalling(byError)
}

// conditionalPartiQL recognizes an insert or a change of state in DynamoDB's PartiQL, both of which
// fail for a duplicate. It is only likely, because the key of the table is not known.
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
// It is sound if the schema shows a unique key that the message determines, and only
// likely if the keys of the table are unknown.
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

// handlesConflict reports whether the insert e says what to do with an existing row, and so
// does not fail for one.
func handlesConflict(e *ir.Effect) bool {
	return e.Data.OnConflict || e.Statement != nil && e.Statement.Conflict != sqltext.ConflictNone
}

// isOnGuardedTable reports whether the effect and the guarded write have the same table.
// findTableUse must list each effect for which that matters.
func (c claimEffect) isOnGuardedTable() bool {
	return c.table != "" && normalizeTable(c.e.Table) == c.table
}

// StopsDuplicate reports whether the write e of call n fails for a duplicate, or
// reports that it changed nothing.
func (fd *claimFinder) StopsDuplicate(f *ir.Func, n *ir.Node, e *ir.Effect) bool {
	if e.Op != catalog.Delete && fd.claim(claimQuery{f, "", Suspected}, n, e).IsSafe() {
		return true
	}
	return store.IsStateTransition(e) && !n.ResultsIgnored
}

// createsMissingRow reports whether n inserts a row only if a lookup finds none, while
// the call next, which may be nil, runs either way. A redelivery skips such an insert
// instead of failing on it.
func (fd *claimFinder) createsMissingRow(g *cfg.Graph, n, next *ir.Node) bool {
	lookups := fd.rowLookups.get(g.Func, n, func() []*ir.Node { return fd.lookupsThatSkip(g, n) })
	return slices.ContainsFunc(lookups, func(lookup *ir.Node) bool { return next == nil || !skipsIfFound(g, lookup, next) })
}

// followsMissedUpdate reports whether n only inserts a row that a plain update has not found.
func (fd *claimFinder) followsMissedUpdate(f *ir.Func, n *ir.Node) bool {
	insert := fd.checks.callAccesses(f, n)
	if len(insert) != 1 || !insert[0].Inserts() {
		return false
	}
	updatesRow := func(x Access) bool {
		return x.Op == ir.KeySet && x.SameStore(insert[0]) && x.Effect.Op == catalog.Update
	}
	decisions := cfg.GraphOf(f).Decisions(n)
	return f.Any(func(m *ir.Node) bool {
		return m.IsCall() && requiresMiss(decisions, m) && fd.checks.callAccesses(f, m).has(updatesRow)
	})
}

// lookupsThatSkip returns the lookups of the row that n inserts which skip n if they find it.
func (fd *claimFinder) lookupsThatSkip(g *cfg.Graph, n *ir.Node) (lookups []*ir.Node) {
	if !summary.CallReaches(fd.prog.Summary, n, ir.Writes) {
		return nil
	}
	decisions := g.Decisions(n)
	for lookup := range g.Func.Calls() {
		if lookup == n || lookup.Kind != ir.NodeCall || !requiresMiss(decisions, lookup) {
			continue
		}
		if !summary.CallReaches(fd.prog.Summary, lookup, ir.Reads) {
			continue
		}
		doesMore := func(a Access) bool { return !a.Inserts() || !fd.looksUpRow(g.Func, lookup, a.Effect) }
		if !fd.checks.callAccesses(g.Func, n).has(doesMore) {
			lookups = append(lookups, lookup)
		}
	}
	return lookups
}

// anyCaller returns a resolver for the values of f across all of its callers. It traces no sums.
func anyCaller(tracer *valueflow.Tracer, f *ir.Func) store.Resolver {
	return withoutSums{&paths.Chain{Path: []ir.Call{{Func: f}}, Tracer: tracer}}
}

type withoutSums struct{ store.Resolver }

func (withoutSums) Sums(*ir.Lineage) []*ir.Delta { return nil }
