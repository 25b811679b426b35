package guard

import (
	"iter"
	"slices"
	"sync"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/directive"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file finds the guards that may keep a redelivery from repeating a write:
//
//	func handle(e Event) error {
//		tx := begin()
//		if !claim(tx, e.ID) { return nil } // a guard of the next call
//		credit(tx, e.Amount)               // the chain continues here, and ends in the write
//		return tx.Commit()
//	}
//
// The search goes in this order:
//
//  1. A declaration or a generated inbox, which covers the whole chain.
//  2. The write's own statement, which may hold a condition or a claim.
//  3. Each function from the handler down (searchFrame): first the branches that can skip
//     its call on the chain (duplicatebranches.go, duplicatechecks.go), then its other calls,
//     which may be claims (duplicateclaims.go).
//  4. A lookup under a lock.
//  5. The middleware above the handler (middleware.go), and any that was not seen (unseen.go).
//
// From step 2 on it uses the handler's footprint: what one delivery changes. A test of anything
// else gives a duplicate the same answer. If the footprint is cut short by a limit, the search
// ends with a suspected guard that names the limit.
//
// A guard is proven only if it is declared, or if just one delivery can pass it and commit the
// write. That takes a claim in the write's transaction, or a test under a lock. Whatever falls
// short is still yielded, with a lower [Strength].

// DuplicateGuards yields the guards that may keep a redelivery from repeating the last
// call of the chain. A guard in one implementation of an interface counts.
//
// The search is lazy, so a rule can stop at the first guard that is strong enough.
func (fd *Finder) DuplicateGuards(chain *paths.Chain) iter.Seq[Evidence] {
	return (&duplicateQuery{fd: fd, chain: chain}).guards()
}

func (q *duplicateQuery) guards() iter.Seq[Evidence] {
	fd, chain := q.fd, q.chain
	return func(yield func(Evidence) bool) {
		if !offer(yield, q, (*duplicateQuery).declaredHandler, (*duplicateQuery).inboxTransaction) {
			return
		}
		q.describeWrite()
		if q.changes.isTruncated() { // every test would seem to be a guard
			yield(suspected(verdict.Reached(limit.FootprintFunctions, chain.Path[0].Func.Name)))
			return
		}
		if !offer(yield, q, (*duplicateQuery).conditionChangedElsewhere, (*duplicateQuery).claimInStatement, (*duplicateQuery).claimInRequest) {
			return
		}
		for _, path := range fd.guardedPaths(chain) {
			if !q.searchFrame(path, yield) {
				return
			}
		}
		if !offer(yield, q, (*duplicateQuery).lookupUnderLock) {
			return
		}
		for _, found := range q.guardsInMiddleware() {
			if !yield(found) {
				return
			}
		}
		offer(yield, q, (*duplicateQuery).unseenMiddleware)
	}
}

// searchFrame yields the guards of the last call of path within its function. It reports
// whether the consumer wants more.
func (q *duplicateQuery) searchFrame(path []ir.Call, yield func(Evidence) bool) bool {
	at := q.frame(path)
	if !offer(yield, at,
		(*guardedCall).declaredWrapper,
		(*guardedCall).branchOnOwnChange,
		(*guardedCall).branchOnStoredState,
		(*guardedCall).checkForOwnRow,
		(*guardedCall).checkInHelper,
		(*guardedCall).claimInEarlierLoop,
	) {
		return false
	}
	other := &otherCall{guardedCall: at}
	for n := range at.Func.Calls() {
		if !at.mayBeGuardedBy(n) {
			continue
		}
		other.n = n
		if !offer(yield, other, (*otherCall).ignoredClaim) {
			return false
		}
		if at.isBrokenClaim(n) {
			continue
		}
		other.first = q.fd.claimOfCall(claimQuery{f: at.Func, table: q.table, least: Suspected}, n)
		if !offer(yield, other, (*otherCall).firstClaim, (*otherCall).provenClaim, (*otherCall).rejectingCall) {
			return false
		}
	}
	return true
}

// DuplicateGuard returns the reason of the first of [Finder.DuplicateGuards], however
// weak it is, or no reason.
func (fd *Finder) DuplicateGuard(chain *paths.Chain) verdict.Reason {
	for found := range fd.DuplicateGuards(chain) {
		return found.Reason
	}
	return verdict.Reason{}
}

// StrongestGuard returns the first of the strongest [Finder.DuplicateGuards], or none.
func (fd *Finder) StrongestGuard(chain *paths.Chain) (best Evidence) {
	q := &duplicateQuery{fd: fd, chain: chain}
	for found := range q.guards() {
		isBetterShown := found.Strength == best.Strength && best.LacksRecord && !found.LacksRecord
		if found.Strength > best.Strength || isBetterShown {
			best = found
		}
		if best.Strength >= Suspected { // weaker evidence is also ranked by its details
			q.floor = best.Strength
		}
		if best.Strength == Proven {
			break
		}
	}
	return best
}

// ProvenGuard returns the first of [Finder.DuplicateGuards] that is proven, or none.
func (fd *Finder) ProvenGuard(chain *paths.Chain) Evidence {
	q := &duplicateQuery{fd: fd, chain: chain, floor: Unlocked}
	for found := range q.guards() {
		if found.Strength == Proven {
			return found
		}
	}
	return Evidence{}
}

// GuardedByCallers reports whether any function between a handler and f may contain
// a duplicate guard, for any table. It passes over the calls toward f that are named like a duplicate
// check: there f is a part of the guard itself, and not work that the guard protects.
func (fd *Finder) GuardedByCallers(f *ir.Func) bool {
	unknown := func() bool { return false }
	q := &duplicateQuery{fd: fd, chain: &paths.Chain{}, atomic: unknown, locked: unknown}
	stop := func(Evidence) bool { return false }
	above := fd.middlewareOf(f)
	for _, call := range above.calls {
		if !heuristic.DedupeName.Matches(call.Node.Text) && !q.searchFrame([]ir.Call{call}, stop) {
			return true
		}
	}
	return above.truncated.IsValid()
}

// A duplicateQuery is the search for the duplicate guards of the write that ends a chain.
//
// [Finder.GuardedByCallers] asks about no particular write. Its query has an empty chain, no table and
// no footprint, and supports only searchFrame.
type duplicateQuery struct {
	fd    *Finder
	chain *paths.Chain
	// floor is the strength that a guard must exceed to be of use. A costly case that cannot is skipped.
	floor Strength
	// statements are the effects of the write, with the SQL text that the chain supplies.
	statements []ir.Effect
	// table is the table of the write. It may be unknown.
	table ir.TableID
	// changes is the handler's footprint. A lookup can only detect a redelivery if the
	// handler changes what it reads. Nil means that anything may change.
	changes *footprint
	// autocommit reports whether the write is known to run outside a transaction.
	autocommit bool
	// condition holds the comparisons of the write itself.
	condition []sqltext.Column
	// atomic reports whether the write runs in a transaction, and locked whether that
	// also holds a lock. They are computed when a guard is found.
	atomic, locked func() bool
}

// hasWrite reports whether q is about a particular write.
func (q *duplicateQuery) hasWrite() bool { return len(q.chain.Path) > 0 }

// write returns the last call of the chain. It requires hasWrite.
func (q *duplicateQuery) write() *ir.Node { return q.chain.Path[len(q.chain.Path)-1].Node }

// describeWrite sets the fields of q that follow from its chain.
func (q *duplicateQuery) describeWrite() {
	q.changes = q.fd.footprintAlong(q.chain.Path)
	for _, e := range q.write().Effects {
		resolved, _ := q.chain.Effects(&e)
		if len(resolved) == 0 {
			resolved = []ir.Effect{e}
		}
		q.statements = append(q.statements, resolved...)
	}
	for _, e := range q.statements {
		if paths.IsWrite(&e) {
			q.table, q.autocommit = e.KnownTable(), !q.fd.mayRollBack(q.chain)
			q.condition, _ = store.Conditions(&e)
			break
		}
	}
	q.atomic = sync.OnceValue(func() bool { return !q.autocommit && q.fd.inTransaction(q.chain) })
	q.locked = sync.OnceValue(func() bool { return q.atomic() && q.fd.holdsLock(q.chain) })
}

// declaredHandler recognizes a handler whose //deliverylint:handling comment says that it
// is guarded, or a function that is declared idempotent. It is as sound as the declaration.
func (q *duplicateQuery) declaredHandler() Evidence {
	for _, at := range q.chain.Path {
		if d := summary.Annotation(q.fd.prog.IR.Outermost(at.Func), directive.Idempotent); d != nil {
			return proven(verdict.DeclaredGuard.With(d.Reason))
		}
	}
	if !q.chain.Handler.Guarded {
		return Evidence{}
	}
	return proven(verdict.DeclaredGuard.Reason())
}

// inboxTransaction recognizes a write in the callback of a generated inbox:
//
//	inbox.Do(ctx, db, id, func(ctx context.Context) error { return credit(ctx) })
//
// It is sound because the claim and the write commit together, unless the write uses a
// pool that the inbox does not control.
func (q *duplicateQuery) inboxTransaction() Evidence {
	why := AtomicClaim(q.chain.Path)
	if !why.IsValid() || q.fd.bypassesUnit(q.chain.Path) {
		return Evidence{}
	}
	return proven(why)
}

// conditionChangedElsewhere recognizes a write that requires a state which another
// statement of the handler changes:
//
//	UPDATE orders SET total = total + $2 WHERE id = $1 AND status = 'open'
//	UPDATE orders SET status = 'closed' WHERE id = $1
//
// It is only suspected: the other statement may not run, or may change another row.
func (q *duplicateQuery) conditionChangedElsewhere() Evidence {
	for _, c := range q.condition {
		isState := c.From == sqltext.FromLiteral || c.From == sqltext.FromNull || c.Op == "<" && heuristic.VersionColumn.Matches(c.Name)
		changesColumn := func(t *footprint) bool { return t.detectsRepeat([]valueflow.Read{valueflow.ReadOf(q.table, c.Name)}) }
		if isState && changesColumn(q.changes) && q.fd.changesOnPath(q.chain.Path, changesColumn) {
			return suspected(verdict.PossibleGuard.With("the condition on " + c.Name))
		}
	}
	return Evidence{}
}

// claimInStatement recognizes a WITH query in which one part returns a row only for the
// first delivery:
//
//	WITH c AS (INSERT ... ON CONFLICT DO NOTHING RETURNING id) UPDATE ...
//
// It is sound if the other parts need that row, and the claim meets its own obligations.
func (q *duplicateQuery) claimInStatement() Evidence {
	returnsClaim := func(e ir.Effect) bool {
		if e.Statement == nil || !e.Statement.Feeds {
			return false
		}
		return IsClaimingInsert(&e) || // a duplicate conflicts with the row
			e.Op == catalog.Delete || // a duplicate finds no row
			store.RejectsRepeat(&e) // a duplicate fails the condition
	}
	if !slices.ContainsFunc(q.statements, returnsClaim) {
		return Evidence{}
	}
	for _, e := range q.statements {
		if returnsClaim(e) && e.Statement.Gates && q.admitsOneDelivery(&e) {
			return proven(verdict.Claimed.With(e.Table))
		}
	}
	return suspected(verdict.PossibleGuard.With("a claim in the same statement"))
}

// claimInRequest recognizes a transaction of DynamoDB that one of its parts cancels for a duplicate:
//
//	{Put: {Item: id, ConditionExpression: "attribute_not_exists(id)"}}, {Update: ...}
//
// Any other condition, and a request token, is only suspected to do so.
func (q *duplicateQuery) claimInRequest() (found Evidence) {
	for _, e := range q.statements {
		if store.ClaimsInTransaction(&e, q.chain) {
			return proven(verdict.Claimed.With("a conditional put in the same transaction"))
		}
		if store.MayCancelRepeat(&e, q.chain) {
			found = suspected(verdict.PossibleGuard.With("a condition or token of the transaction"))
		}
	}
	return found
}

// admitsOneDelivery reports whether e, a part of the write, is known to change no row for a duplicate.
func (q *duplicateQuery) admitsOneDelivery(e *ir.Effect) bool {
	claim := q.fd.newClaim(q.chain, e)
	switch {
	case claim == nil, claim.KeyDefect() != NoDefect:
		return false
	case IsClaimingInsert(e):
		return claim.key() == store.KeyStable && !q.fd.HasUntracedKey(claim)
	}
	return !mayTransitionAgain(e, q.chain)
}

// A guardedCall is a call that leads to the write, in a function that may guard it.
type guardedCall struct {
	*duplicateQuery
	ir.Call
	graph *cfg.Graph
	block int
	// upper is the chain that ends in the call. It also traces conditions.
	upper *paths.Chain
}

func (q *duplicateQuery) frame(path []ir.Call) *guardedCall {
	at := path[len(path)-1]
	g := cfg.GraphOf(at.Func)
	return &guardedCall{q, at, g, g.BlockOf(at.Node), &paths.Chain{Handler: q.chain.Handler, Path: path, Tracer: q.fd.conditions}}
}

// declaredWrapper recognizes a write below a function with a //deliverylint:dedupe
// comment. It is as sound as the declaration.
func (c *guardedCall) declaredWrapper() Evidence {
	if !IsDeclaredDedupe(c.Node) {
		return Evidence{}
	}
	return proven(atCall(verdict.DeclaredGuard, c.Node))
}

// tested returns evidence for a test of the result of n.
func (c *guardedCall) tested(n *ir.Node, s Strength, why verdict.Reason) Evidence {
	usesResult := slices.ContainsFunc(c.Func.Blocks, func(b ir.Block) bool { return TestsResult(&b, n) })
	inCallee := n != c.Node && n.Entry == nil && !usesResult
	return Evidence{Reason: why, Strength: s, Test: ir.Call{Func: c.Func, Node: n}, Guarded: c.Call, InCallee: inCallee}
}

// mayBeGuardedBy reports whether the call n of the same function is worth examining.
func (c *guardedCall) mayBeGuardedBy(n *ir.Node) bool {
	switch {
	case n == c.Node:
		return false
	case c.graph.OnSamePath(n, c.Node): // a delivery makes both calls
	case c.graph.Precedes(c.Node, n) && c.atomic(): // n may run after the write, or a loop around it, and roll it back
	case c.clearsInLoop(n): // n may delete what the first delivery wrote
	default:
		return false
	}
	if field, _ := c.fd.prog.Calls.UnwiredBy(c.Func, n); field != "" { // n never runs, given how the program sets that field
		return false
	}
	// A redelivery gets past both of these.
	return !c.fd.createsMissingRow(c.graph, n, c.Node) && !c.fd.isReleasedLock(c.Func, n)
}

// clearsInLoop reports whether n only deletes from the table of the write, in an earlier loop.
func (c *guardedCall) clearsInLoop(n *ir.Node) bool {
	if !n.InLoop || !c.graph.Precedes(n, c.Node) {
		return false
	}
	accesses := c.fd.checks.callAccesses(c.Func, n)
	return len(accesses) == 1 && accesses[0].Op == ir.KeyDelete && !accesses[0].External && c.table.IsLikelyOrBothUnknown(accesses[0].Effect.KnownTable())
}
