package guard

import (
	"slices"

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
// nothing for a duplicate. The strength of a claim is that of the call alone. Whether it
// is atomic with a write depends on where it is made; see otherCall.regrade.

// A claimFinder finds the claims in and below a call.
type claimFinder struct {
	*code
	claims     memo.Search[claimQuery, Evidence]
	rowLookups memo.Map[*ir.Node, []*ir.Node] // by insert; see createsMissingRow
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
	isKeyedRequest := func(o ir.RetryOption) bool { return o.Pos == n.Pos && !o.ByName }
	switch {
	case AtomicClaim([]paths.Frame{{Func: q.f, Node: n}}).IsValid(): // it guards only its callback
		return Evidence{}
	case fd.isInboxOn(n): // it only names the pool of such a claim
		return Evidence{}
	case slices.ContainsFunc(q.f.RetryOptions, isKeyedRequest): // the key protects only its own request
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
// It is as sound as the declaration.
func (c claimCall) declaredClaim() Evidence {
	if !IsDeclaredDedupe(c.n) {
		return Evidence{}
	}
	return proven(atCall(verdict.DeclaredGuard, c.n))
}

// callNamedDedupe recognizes a call such as markProcessed(id), which is only likely to
// be a claim. A call that merely queries tables is none, whatever its name: it guards
// only what a branch on its result skips. Nor is a predicate on an error, such as
// isDuplicateKey(err).
func (c claimCall) callNamedDedupe() Evidence {
	why := heuristic.DedupeName.Find(c.n.Text, c.n.Static).Reason(verdict.DedupeName)
	if !why.IsValid() || c.fd.onlyQueries(c.f, c.n) || classifiesError(c.n) {
		return Evidence{}
	}
	return suspected(why.At(c.n.Pos.Start()))
}

// classifiesError reports whether n calls a predicate on an error.
func classifiesError(n *ir.Node) bool {
	return n.BoolResult && slices.ContainsFunc(n.Args, func(v *ir.Value) bool { return v != nil && v.Type == "error" })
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
	for _, v := range c.n.Args {
		if v == nil || v.Kind != ir.ValueSQL {
			continue
		}
		if slices.ContainsFunc(classify.EffectsOfSQL(c.n, &ir.Effect{Data: ir.Operands{Params: c.n.SQLArgs()}}, v.Name), claims) {
			return suspected(atCall(verdict.PossibleGuard, c.n))
		}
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

// findClaimIn returns the first claim among the calls of q.f.
func (fd *claimFinder) findClaimIn(q claimQuery) Evidence {
	return fd.claims.Visit(q, func() Evidence {
		returnsRow := len(q.f.Results) > 1 && q.f.BoolResult < 0
		for n := range q.f.Calls() {
			if callsParameter(n) {
				continue // it would include the closures of other callers
			}
			if returnsRow && fd.createsMissingRow(fd.graph(q.f), n, nil) {
				continue // get or create
			}
			switch found := fd.findClaim(q, n); {
			case !found.IsValid():
			case isUnknownKey(found) && !cfg.MustCall(q.f, n): // an optional insert is business data
			default:
				return found
			}
		}
		return Evidence{}
	})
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
	return firstAtLeast(q.least, c,
		claimEffect.declaredInbox,
		claimEffect.tableNamedInbox,
		claimEffect.ignoredClaim,
		claimEffect.claimingInsert,
		claimEffect.deleteOfOwnRows,
		claimEffect.conditionalWrite,
		claimEffect.conditionalPut,
		claimEffect.uniqueInsert,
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
		return proven(verdict.DeclaredGuard.Reason())
	}
	return provenIf(c.n.KeyAccess == nil, verdict.Claimed.Reason())
}

// jobCompletion recognizes a job that is completed in the transaction of its effect, as
// by River's JobCompleteTx. It is only likely: a rescued copy may still be running.
func (c claimEffect) jobCompletion() Evidence {
	if c.e.Kind != catalog.Ack || c.e.Class != catalog.Tx {
		return Evidence{}
	}
	return suspected(verdict.PossibleGuard.With(c.n.Text))
}

// declaredInbox recognizes a write to a table that the settings list as an inbox. It is
// as sound as the declaration.
func (c claimEffect) declaredInbox() Evidence {
	if c.e.Op == catalog.Delete || !slices.ContainsFunc(c.e.TableNames(), c.fd.prog.IR.Catalog.InboxTable) {
		return Evidence{}
	}
	return proven(verdict.DeclaredGuard.With(c.e.Table))
}

// tableNamedInbox recognizes a write to a table such as processed_events, which is only
// likely to record deliveries.
func (c claimEffect) tableNamedInbox() Evidence {
	if c.e.Op == catalog.Delete {
		return Evidence{}
	}
	return suspected(heuristic.DedupeName.Find(c.e.Table).Reason(verdict.DedupeName))
}

// ignoredClaim recognizes an insert of nothing but keys whose row count is dropped:
//
//	tx.Exec("INSERT INTO receipts (id) VALUES ($1) ON CONFLICT DO NOTHING", id)
//
// It stops nothing, but it is likely meant to, and checkthenact reports the mistake.
func (c claimEffect) ignoredClaim() Evidence {
	if !IsClaimingInsert(c.e) || !c.n.ResultsIgnored || c.isOnGuardedTable() || !InsertsOnlyKeys(c.e) {
		return Evidence{}
	}
	return suspected(verdict.PossibleGuard.With(c.e.Table))
}

// claimingInsert recognizes an insert into another table whose row count is used:
//
//	res, _ := tx.Exec("INSERT INTO receipts (id) VALUES ($1) ON CONFLICT DO NOTHING", id)
//	if n, _ := res.RowsAffected(); n == 0 { return nil }
//
// Only one delivery inserts the row. That proves nothing if the count is merely logged or
// tested the wrong way round, or if each attempt has a new key.
func (c claimEffect) claimingInsert() Evidence {
	if !IsClaimingInsert(c.e) || c.n.ResultsIgnored || c.isOnGuardedTable() {
		return Evidence{}
	}
	stopsDuplicate := !c.fd.onlyLogsResult(c.f, c.n) && !c.fd.checks.skipsWinner(c.f, c.n) && !c.fd.hasNoStableOperand(c.f, c.e)
	return provenIf(stopsDuplicate, verdict.Claimed.With(c.e.Table))
}

// deleteOfOwnRows recognizes a delete from the table of the guarded write:
//
//	DELETE FROM lines WHERE order_id = $1; INSERT INTO lines ...
//
// A redelivery removes what the first delivery added. The keys are assumed to match.
func (c claimEffect) deleteOfOwnRows() Evidence {
	if c.e.Op != catalog.Delete || !c.isOnGuardedTable() || IsClaimingInsert(c.e) {
		return Evidence{}
	}
	return proven(verdict.Claimed.With(c.e.Table))
}

// conditionalWrite recognizes a write to another table by a function that has op
// conditional in the catalog or the settings, such as a compare-and-swap. The condition
// is assumed to fail for a duplicate, unless SQL text shows otherwise.
func (c claimEffect) conditionalWrite() Evidence {
	if c.e.Op != catalog.Conditional || c.isOnGuardedTable() || IsClaimingInsert(c.e) {
		return Evidence{}
	}
	if c.e.Statement != nil && !store.RejectsRepeat(c.e) {
		return Evidence{}
	}
	return proven(verdict.Claimed.With(c.e.Table))
}

// conditionalPut recognizes a DynamoDB put with the condition attribute_not_exists(id). It
// fails for a duplicate, but is durable before the write that it guards.
func (c claimEffect) conditionalPut() Evidence {
	if !store.IsConditionalPut(c.e, anyCaller{c.fd.tracer, c.f}) {
		return Evidence{}
	}
	return graded(verdict.Claimed.With(c.e.Table), Unlocked)
}

// uniqueInsert recognizes a plain insert that fails for a duplicate:
//
//	INSERT INTO payments (id, amount) VALUES ($1, $2)
//
// It is sound if the schema shows a unique key that the message determines, and only
// likely if the keys of the table are unknown.
func (c claimEffect) uniqueInsert() Evidence {
	if c.e.Op != catalog.Insert || IsClaimingInsert(c.e) || handlesConflict(c.e) {
		return Evidence{}
	}
	why := c.fd.prog.Store.UniqueViolation(c.e, anyCaller{c.fd.tracer, c.f})
	if why.IsSafe() {
		return proven(why)
	}
	return suspected(why)
}

// handlesConflict reports whether the insert e says what to do with an existing row, and so
// does not fail for one.
func handlesConflict(e *ir.Effect) bool {
	return e.Data.OnConflict || e.Statement != nil && e.Statement.Conflict != sqltext.ConflictNone
}

// isOnGuardedTable reports whether the effect and the guarded write have the same table.
func (c claimEffect) isOnGuardedTable() bool {
	return c.table != "" && normalizeTable(c.e.Table) == c.table
}

// StopsDuplicate reports whether the write e of call n fails for a duplicate, or
// reports that it changed nothing.
func (fd *claimFinder) StopsDuplicate(f *ir.Func, n *ir.Node, e *ir.Effect) bool {
	if fd.claim(claimQuery{f, "", Suspected}, n, e).IsSafe() {
		return true
	}
	return store.IsStateTransition(e) && !n.ResultsIgnored
}

// onlyQueries reports whether n reads tables and accesses no other store.
func (fd *claimFinder) onlyQueries(f *ir.Func, n *ir.Node) bool {
	accesses := fd.checks.Accesses(f, n)
	return len(accesses) > 0 && !slices.ContainsFunc(accesses, func(x Access) bool { return x.External || x.Op != ir.KeyGet })
}

// createsMissingRow reports whether n inserts a row only if a lookup finds none, while
// the call next, which may be nil, runs either way. A redelivery skips such an insert
// instead of failing on it.
func (fd *claimFinder) createsMissingRow(g *cfg.Graph, n, next *ir.Node) bool {
	lookups := fd.rowLookups.Get(n, func(n *ir.Node) []*ir.Node { return fd.lookupsThatSkip(g, n) })
	return slices.ContainsFunc(lookups, func(lookup *ir.Node) bool { return next == nil || !skipsIfFound(g, lookup, next) })
}

// lookupsThatSkip returns the lookups of the row that n inserts which skip n if they find it.
func (fd *claimFinder) lookupsThatSkip(g *cfg.Graph, n *ir.Node) (lookups []*ir.Node) {
	if !summary.CallReaches(fd.prog.Summary, n, ir.Writes) {
		return nil
	}
	for lookup := range g.Func.Calls() {
		if lookup == n || lookup.Kind != ir.NodeCall || !summary.CallReaches(fd.prog.Summary, lookup, ir.Reads) {
			continue
		}
		if !skipsIfFound(g, lookup, n) {
			continue
		}
		doesMore := func(a Access) bool { return !a.Inserts() || !fd.looksUpRow(g.Func, lookup, a.Effect) }
		if !fd.checks.callAccesses(g.Func, n).has(doesMore) {
			lookups = append(lookups, lookup)
		}
	}
	return lookups
}

// anyCaller traces values of a function across all of its callers.
type anyCaller struct {
	from *valueflow.Tracer
	f    *ir.Func
}

func (a anyCaller) Sources(o *ir.Lineage) ir.Sources { return a.from.Of(a.f, o) }

func (a anyCaller) Consts(o *ir.Lineage) []string { return a.from.ConstsAt([]ir.Call{{Func: a.f}}, o) }

func (a anyCaller) Parts(o *ir.Lineage) ([]valueflow.Assignment, ir.Sources) {
	return a.from.FieldsAt([]ir.Call{{Func: a.f}}, o)
}

func (a anyCaller) Sums(*ir.Lineage) []*ir.Delta { return nil }
